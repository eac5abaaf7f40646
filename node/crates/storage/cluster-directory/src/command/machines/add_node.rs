//! AddNode: a machine joins the cluster. SetAddress: a node reports its address.

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use placement::NodeSite;
use replication::{AppliedAt, StateTxn};

use super::add_shelf::ensure_new;
use super::remove::Removal;
use super::sites::{ensure_roles_fit, ensure_site_name, nodes_except};
use super::{AddedShelf, ChangeReply, already_exists, ensure_at_most, existing_node, load_topology, record_change};
use crate::limits::{LIFETIME_NODES_MAX, MACHINE_TEXT_BYTES_MAX, NAME_BYTES_MAX};
use crate::query::Topology;
use crate::record::{Node, NodeAddress};
use crate::rejection::{CommandError, Rejection, SiteRejection};
use crate::{key, rows};

/// Registers a node with its empty shelves.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddNode {
    /// The node id, as in the node's certificate.
    #[n(0)]
    pub node: NodeId,
    /// The node's name in the cluster file.
    #[n(1)]
    pub name: String,
    /// The node's address.
    #[n(2)]
    pub address: NodeAddress,
    /// The node's shelves, at least one.
    #[n(3)]
    pub shelves: Vec<AddedShelf>,
    /// A node that is removed in the same step. Its replicas are retired.
    #[n(4)]
    pub replaces: Option<NodeId>,
    /// The node's site, from [`mail_model::Level::SITES`] on. It is known from the start, so that no voter is planned at a standby.
    #[n(5)]
    pub site: Option<NodeSite>,
}

impl AddNode {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let topology = load_topology(txn, applied)?;
        if existing_node(&topology, self.node).is_ok_and(|node| node.name == self.name)
            && self.replaces != Some(self.node)
        {
            return Ok(ChangeReply::Done);
        }
        self.check(&topology)?;
        if let Some(old) = self.replaces {
            Removal::of_node(&topology, old, true, false)?.write(txn);
        }
        let record = Node {
            address: Some(self.address.clone()),
            site: self.site.clone(),
            ..Node::new(self.name.clone())
        };
        rows::write(txn, key::node(self.node), &record);
        for shelf in &self.shelves {
            shelf.write(txn, self.node);
        }
        Ok(record_change(txn, &topology))
    }

    /// Checks the new node against the cluster.
    ///
    /// # Errors
    /// When the node's id, name or address is already in use, a limit is exceeded, or its site does not fit.
    pub fn check(&self, topology: &Topology) -> Result<(), Rejection> {
        if let Some(removed) = topology.removed_nodes.iter().find(|removed| removed.id == self.node) {
            return Err(Rejection::MachineRemoved {
                name: removed.name.clone(),
            });
        }
        if let Ok(other) = existing_node(topology, self.node) {
            return Err(already_exists("this id", &other.name));
        }
        let mut others = topology.nodes.iter().filter(|info| Some(info.id) != self.replaces);
        if others.any(|info| info.record.name == self.name) {
            return Err(already_exists("this name", &self.name));
        }
        if self.shelves.is_empty() {
            return Err(Rejection::NoShelfLeft {
                name: self.name.clone(),
            });
        }
        let lifetime_count = topology.nodes.len() + topology.removed_nodes.len();
        ensure_at_most("nodes that a cluster ever had", lifetime_count + 1, LIFETIME_NODES_MAX)?;
        ensure_at_most("octets of a name", self.name.len(), NAME_BYTES_MAX)?;
        ensure_host(&self.address)?;
        let is_same =
            |other: &NodeAddress| other.host == self.address.host && other.node_port == self.address.node_port;
        let mut others = topology.nodes.iter().filter(|info| Some(info.id) != self.replaces);
        if let Some(other) = others.find(|info| info.record.address.as_ref().is_some_and(is_same)) {
            return Err(already_exists("this address", &other.record.name));
        }
        self.check_site(topology).map_err(Rejection::Site)?;
        ensure_new(topology, self.node, &self.shelves)
    }

    fn check_site(&self, topology: &Topology) -> Result<(), SiteRejection> {
        match &self.site {
            Some(site) => ensure_site_name(&site.name)?,
            None if topology.sites().is_empty() => {}
            // One node without a site would end the protection of all sites.
            None => {
                return Err(SiteRejection::NodeWithoutSite {
                    node: self.name.clone(),
                });
            }
        }
        let mut nodes = nodes_except(topology, self.replaces);
        nodes.push((self.name.as_str(), self.site.as_ref()));
        ensure_roles_fit(&topology.site_roles, &nodes)
    }
}

/// Records a node's address. Another node's row may still have that address, because two nodes may have swapped theirs.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetAddress {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// The address from the node's own cluster file.
    #[n(1)]
    pub address: NodeAddress,
}

impl SetAddress {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let topology = load_topology(txn, applied)?;
        let mut record = existing_node(&topology, self.node)?.clone();
        ensure_host(&self.address)?;
        if record.address.as_ref() == Some(&self.address) {
            return Ok(ChangeReply::Done);
        }
        record.address = Some(self.address.clone());
        rows::write(txn, key::node(self.node), &record);
        Ok(record_change(txn, &topology))
    }
}

fn ensure_host(address: &NodeAddress) -> Result<(), Rejection> {
    ensure_at_most("octets of a host name", address.host.len(), MACHINE_TEXT_BYTES_MAX)
}
