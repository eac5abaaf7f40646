//! RemoveNode and RemoveShelf: permanently remove a machine or disk from the cluster.
//!
//! Invariant: a removal retires voters only if the command allows it, and never the majority of a group.

use mail_model::{NodeId, ShelfId};
use minicbor::{Decode, Encode};
use placement::may_retire;
use replication::{AppliedAt, StateTxn};

use super::sites::{ensure_roles_fit, nodes_except};
use super::{ChangeReply, existing_node, load_topology, record_change, shelves_of};
use crate::query::{ReplicaInfo, ShelfInfo, Topology};
use crate::record::{RemovedNode, RemovedShelf, Replica};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Removes a node with its shelves.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveNode {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// Allows retiring the voters that the node still holds.
    #[n(1)]
    pub give_up: bool,
    /// See [`RemovedNode::is_refused`].
    #[n(2)]
    pub is_refused: bool,
}

impl RemoveNode {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let topology = load_topology(txn, applied)?;
        if topology.removed_nodes.iter().any(|removed| removed.id == self.node) {
            return Ok(ChangeReply::Done);
        }
        let removal = Removal::of_node(&topology, self.node, self.give_up, self.is_refused)?;
        // A compromised node must be excluded whatever remains of its site.
        if !self.is_refused {
            let remaining = nodes_except(&topology, Some(self.node));
            ensure_roles_fit(&topology.site_roles, &remaining).map_err(Rejection::Site)?;
        }
        removal.write(txn);
        Ok(record_change(txn, &topology))
    }
}

/// Removes a shelf that is not the last one of its node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveShelf {
    /// The shelf.
    #[n(0)]
    pub shelf: ShelfId,
    /// Allows retiring the voters that the shelf still holds.
    #[n(1)]
    pub give_up: bool,
}

impl RemoveShelf {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let topology = load_topology(txn, applied)?;
        let shelf = self.shelf;
        if topology.removed_shelves.iter().any(|removed| removed.id == shelf) {
            return Ok(ChangeReply::Done);
        }
        let info = topology.shelves.iter().find(|info| info.id == shelf);
        let info = info.ok_or(Rejection::NoSuchShelf { shelf })?;
        if shelves_of(&topology, info.record.node).count() == 1 {
            let name = existing_node(&topology, info.record.node)?.name.clone();
            return Err(Rejection::NoShelfLeft { name }.into());
        }
        Removal::of_shelves(&topology, &info.record.name, vec![info], self.give_up)?.write(txn);
        Ok(record_change(txn, &topology))
    }
}

/// A removal that has passed all checks.
pub(super) struct Removal<'t> {
    node: Option<RemovedNode>,
    shelves: Vec<&'t ShelfInfo>,
    replicas: Vec<&'t ReplicaInfo>,
}

impl<'t> Removal<'t> {
    pub(super) fn of_node(
        topology: &'t Topology,
        id: NodeId,
        give_up: bool,
        is_refused: bool,
    ) -> Result<Self, Rejection> {
        let name = existing_node(topology, id)?.name.clone();
        let removal = Self::of_shelves(topology, &name, shelves_of(topology, id).collect(), give_up)?;
        let node = Some(RemovedNode { id, name, is_refused });
        Ok(Self { node, ..removal })
    }

    fn of_shelves(
        topology: &'t Topology,
        name: &str,
        shelves: Vec<&'t ShelfInfo>,
        give_up: bool,
    ) -> Result<Self, Rejection> {
        let is_on_shelves =
            |info: &&ReplicaInfo| !info.record.retired && shelves.iter().any(|shelf| shelf.id == info.record.shelf);
        let replicas: Vec<_> = topology.replicas.iter().filter(is_on_shelves).collect();
        if !give_up && replicas.iter().any(|info| info.record.may_vote()) {
            return Err(Rejection::HoldsReplicas { name: name.to_owned() });
        }
        let lost = replicas.iter().map(|info| info.id).collect();
        may_retire(&topology.assignments(), &lost).map_err(|group| Rejection::NoMajorityLeft { group })?;
        Ok(Self {
            node: None,
            shelves,
            replicas,
        })
    }

    pub(super) fn write(self, txn: &mut StateTxn<'_>) {
        for ReplicaInfo { id, record } in self.replicas {
            let retired = Replica {
                retired: true,
                ..record.clone()
            };
            rows::write(txn, key::replica(*id), &retired);
        }
        for ShelfInfo { id, record } in self.shelves {
            let (id, node, name) = (*id, record.node, record.name.clone());
            txn.delete(key::shelf(id));
            rows::write(txn, key::removed_shelf(id), &RemovedShelf { id, node, name });
        }
        if let Some(node) = self.node {
            txn.delete(key::node(node.id));
            rows::write(txn, key::removed_node(node.id), &node);
        }
    }
}
