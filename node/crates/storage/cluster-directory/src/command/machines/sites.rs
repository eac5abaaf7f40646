//! SetNodeSite: a node reports its site. SetSiteRoles: an administrator declares a standby, switches, or ends the roles. Also the
//! change of roles in a promotion. `docs/developer/sites.md` has the states.
//!
//! Invariants
//! - While a site is the standby or the former primary, every node has a site, and exactly one other site has nodes.
//! - If every node has a site, an active site has a node that serves clients.
//! - The epoch rises with each change of the roles. Of two senders that have read the same epoch, only one changes them.
//! - The role of the former primary ends only on a command that releases its data. Until then no node changes to or from that site.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use mail_model::{GroupId, NodeId, ReplicaId};
use minicbor::{Decode, Encode};
use placement::{NodeSite, SiteRole, SiteRoles};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, existing_node, load_topology, record_change};
use crate::command::AppendEvents;
use crate::limits::{RECOVERY_ID_GAP, SITE_NAME_BYTES_MAX};
use crate::query::Topology;
use crate::record::{Event, Node, Subject};
use crate::rejection::{CommandError, Rejection, SiteRejection};
use crate::{key, rows};

/// Records a node's site.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetNodeSite {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// The site from the node's own cluster file.
    #[n(1)]
    pub site: Option<NodeSite>,
}

impl SetNodeSite {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let topology = load_topology(txn, applied)?;
        let old = existing_node(&topology, self.node)?;
        if old.site == self.site {
            return Ok(ChangeReply::Done);
        }
        self.check(&topology, old).map_err(Rejection::Site)?;
        let record = Node {
            site: self.site.clone(),
            ..old.clone()
        };
        rows::write(txn, key::node(self.node), &record);
        Ok(record_change(txn, &topology))
    }

    fn check(&self, topology: &Topology, old: &Node) -> Result<(), SiteRejection> {
        let [old_name, new_name] = [&old.site, &self.site].map(|site| site.as_ref().map(|site| site.name.as_str()));
        new_name.map_or(Ok(()), ensure_site_name)?;
        if let Some(former) = topology.site_roles.site_with(SiteRole::Former)
            && (old_name == Some(former)) != (new_name == Some(former))
        {
            let former = former.to_owned();
            return Err(SiteRejection::FormerNotMerged { former });
        }
        let mut nodes = nodes_except(topology, Some(self.node));
        nodes.push((old.name.as_str(), self.site.as_ref()));
        ensure_roles_fit(&topology.site_roles, &nodes)
    }
}

/// Declares a standby, or ends the roles. Naming the present primary switches the roles.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetSiteRoles {
    /// The epoch of the roles that the sender has read.
    #[n(0)]
    pub epoch: u64,
    /// The standby, which need not have nodes yet. `None` makes all sites active.
    #[n(1)]
    pub standby: Option<String>,
    /// Confirms that the data of the former primary is merged or may be discarded.
    #[n(2)]
    pub releases_former: bool,
}

impl SetSiteRoles {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let topology = load_topology(txn, applied)?;
        self.check(&topology)?;
        let next = self.next_roles();
        if next.inactive == topology.site_roles.inactive {
            return Ok(ChangeReply::Done);
        }
        write_roles(txn, applied, topology, next)
    }

    fn next_roles(&self) -> SiteRoles {
        SiteRoles {
            epoch: self.epoch.saturating_add(1),
            inactive: self.standby.clone().map(|site| (site, SiteRole::Standby)),
        }
    }

    /// Checks the new roles against the present ones, and against the sites of the nodes.
    ///
    /// # Errors
    /// [`Rejection::Site`], with the reason.
    pub fn check(&self, topology: &Topology) -> Result<(), Rejection> {
        let (current, next) = (&topology.site_roles, self.next_roles());
        if *current == next {
            return Ok(());
        }
        if current.epoch != self.epoch {
            return Err(Rejection::Site(SiteRejection::RolesChanged));
        }
        let standby = self.standby.as_deref();
        standby.map_or(Ok(()), ensure_site_name).map_err(Rejection::Site)?;
        if let Some(former) = current.site_with(SiteRole::Former).map(str::to_owned) {
            if standby.is_some() && standby == topology.primary_site() {
                return Err(Rejection::Site(SiteRejection::FormerCannotLead { former }));
            }
            if !self.releases_former {
                return Err(Rejection::Site(SiteRejection::FormerNotMerged { former }));
            }
        }
        ensure_roles_fit(&next, &nodes_except(topology, None)).map_err(Rejection::Site)
    }
}

/// Makes the site of `survivor` the primary, and the other site the former primary. Changes nothing unless there is exactly one
/// other site. It rejects nothing, because the recovery that it belongs to must take effect.
pub(in crate::command) fn promote(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    survivor: ReplicaId,
) -> Result<(), CommandError> {
    let topology = load_topology(txn, applied)?;
    let assignments = topology.assignments();
    let row = assignments.iter().find(|row| row.replica == survivor);
    let Some(own) = row.and_then(|row| topology.site_of(row.place.node)) else {
        return Ok(());
    };
    let names = topology.sites().into_values().map(|site| site.name);
    let mut others = BTreeSet::from_iter(names.filter(|name| *name != own.name));
    let Some(former) = others.pop_first().filter(|_| others.is_empty()) else {
        return Ok(());
    };
    if topology.site_roles.role_of(&former) == SiteRole::Former {
        return Ok(());
    }
    let next = SiteRoles {
        // Lost entries may have used the next epochs.
        epoch: topology.site_roles.epoch.saturating_add(RECOVERY_ID_GAP.into()),
        inactive: Some((former, SiteRole::Former)),
    };
    write_roles(txn, applied, topology, next).map(drop)
}

/// Writes the roles, and an event about them. No node could report that event exactly once.
fn write_roles(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    mut topology: Topology,
    roles: SiteRoles,
) -> Result<ChangeReply, CommandError> {
    rows::write(txn, key::SITE_ROLES.to_vec(), &roles);
    topology.site_roles = roles;
    let primary = topology.primary_site().unwrap_or_default();
    let text = match &topology.site_roles.inactive {
        Some((site, SiteRole::Former)) => format!("site {primary} was promoted, and site {site} is the former primary"),
        Some((site, _)) => format!("site {primary} is the primary, and site {site} is the standby"),
        None => "all sites are active, and there is no standby".to_owned(),
    };
    let serving = topology.nodes.iter().find(|info| topology.is_serving(info.id));
    let event = serving.or(topology.nodes.first()).map(|info| Event {
        time_ms: applied.log_time_ms,
        node: info.id,
        kind: "site-roles-changed".to_owned(),
        subject: Subject::Group(GroupId::SYSTEM),
        text,
        evidence: vec![format!("the epoch of the roles is {}", topology.site_roles.epoch)],
    });
    let events = Vec::from_iter(event);
    AppendEvents { events }.apply(txn)?;
    Ok(record_change(txn, &topology))
}

/// The name and the site of a node.
type LocatedNode<'t> = (&'t str, Option<&'t NodeSite>);

pub(super) fn nodes_except(topology: &Topology, excluded: Option<NodeId>) -> Vec<LocatedNode<'_>> {
    let nodes = topology.nodes.iter().filter(|info| Some(info.id) != excluded);
    nodes
        .map(|info| (info.record.name.as_str(), info.record.site.as_ref()))
        .collect()
}

/// Checks the first two invariants for a cluster of these nodes.
pub(super) fn ensure_roles_fit(roles: &SiteRoles, nodes: &[LocatedNode<'_>]) -> Result<(), SiteRejection> {
    if let Some((node, _)) = nodes.iter().find(|(_, site)| site.is_none()) {
        if roles.inactive.is_none() {
            return Ok(());
        }
        let node = (*node).to_owned();
        return Err(SiteRejection::NodeWithoutSite { node });
    }
    let sites = nodes.iter().filter_map(|(_, site)| *site);
    let active = Vec::from_iter(sites.filter(|site| roles.role_of(&site.name) == SiteRole::Active));
    let names = BTreeSet::from_iter(active.iter().map(|site| site.name.clone()));
    if let Some((inactive, _)) = roles.inactive.as_ref().filter(|_| names.len() != 1) {
        let (inactive, others) = (inactive.clone(), Vec::from_iter(names));
        return Err(SiteRejection::NotOnePrimary { inactive, others });
    }
    if !active.is_empty() && active.iter().all(|site| site.storage_only) {
        return Err(SiteRejection::NoServingNode);
    }
    Ok(())
}

/// Accepts the names that a cluster file accepts.
pub(in crate::command) fn ensure_site_name(name: &str) -> Result<(), SiteRejection> {
    let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let is_valid = (1..=SITE_NAME_BYTES_MAX).contains(&name.len())
        && name.bytes().all(is_allowed)
        && !name.starts_with('-')
        && !name.ends_with('-');
    if is_valid { Ok(()) } else { Err(SiteRejection::BadName) }
}
