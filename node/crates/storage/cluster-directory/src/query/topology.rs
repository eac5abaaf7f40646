//! The complete topology of the cluster.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use mail_model::{GroupId, Level, NodeId, RaiseLevelError, ReplicaId, ShelfId, may_raise};
use minicbor::{Decode, Encode};
use placement::{ActiveSite, Assignment, Capacity, Drain, Rebalance, RetiredReplicaIds, Seats, Site, SiteRoles};
use replication::{DirectoryRetiredReplicas, KeyRange, ReplicaPlace, ShelfError};

use crate::group_choice::{self, Candidate};
use crate::key;
use crate::limits::{LIFETIME_NODES_MAX, LIFETIME_SHELVES_MAX, MAIL_GROUPS_MAX, REPLICAS_MAX};
use crate::record::{
    self, Cluster, FloatingTerm, Group, Node, RecoveryFork, RemovedNode, RemovedShelf, Replica, Shelf,
};
use crate::rows::{self, Rows};

/// A node with its id.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NodeInfo {
    /// The node id.
    #[n(0)]
    pub id: NodeId,
    /// The node's record.
    #[n(1)]
    pub record: Node,
}

/// A shelf with its id.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ShelfInfo {
    /// The shelf id.
    #[n(0)]
    pub id: ShelfId,
    /// The shelf's record.
    #[n(1)]
    pub record: Shelf,
}

/// A group with its id.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GroupInfo {
    /// The group id.
    #[n(0)]
    pub id: GroupId,
    /// The group's record.
    #[n(1)]
    pub record: Group,
}

/// A replica with its id.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReplicaInfo {
    /// The replica id.
    #[n(0)]
    pub id: ReplicaId,
    /// The replica's record.
    #[n(1)]
    pub record: Replica,
}

/// The cluster and its nodes, shelves, groups and replicas, each sorted by id.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Topology {
    /// Identity, version and id counters.
    #[n(0)]
    pub cluster: Cluster,
    /// All nodes.
    #[n(1)]
    pub nodes: Vec<NodeInfo>,
    /// The shelves of all nodes.
    #[n(2)]
    pub shelves: Vec<ShelfInfo>,
    /// All groups, the system group first.
    #[n(3)]
    pub groups: Vec<GroupInfo>,
    /// The replicas of all groups, including retired replicas.
    #[n(4)]
    pub replicas: Vec<ReplicaInfo>,
    /// The goal for seats and groups, and the groups that are forming.
    #[cbor(n(6), skip_if = "Seats::is_empty")]
    pub seats: Seats,
    /// Retired replicas whose rows have been deleted.
    #[cbor(n(7), skip_if = "RetiredReplicaIds::is_empty")]
    pub deleted_replicas: RetiredReplicaIds,
    /// The current or most recent rebalance, from [`Level::GROWTH`] on.
    #[n(5)]
    pub rebalance: Option<Rebalance>,
    /// Removed nodes.
    #[cbor(n(8), skip_if = "Vec::is_empty")]
    pub removed_nodes: Vec<RemovedNode>,
    /// Removed shelves.
    #[cbor(n(9), skip_if = "Vec::is_empty")]
    pub removed_shelves: Vec<RemovedShelf>,
    /// The number of changes to nodes, shelves, addresses and labels; `None` if there were none.
    #[n(10)]
    pub machine_changes: Option<u64>,
    /// The current term of the floating addresses, if any node has ever held them.
    #[n(11)]
    pub floating_term: Option<FloatingTerm>,
    /// Sizes and classes, from [`Level::CAPACITY`] on.
    #[cbor(n(12), skip_if = "Capacity::is_empty")]
    pub capacity: Box<Capacity>,
    /// The roles of the sites, from [`Level::SITES`] on.
    #[cbor(n(13), skip_if = "SiteRoles::is_initial")]
    pub site_roles: SiteRoles,
}

impl Topology {
    /// The recoveries of the groups that have had any.
    #[must_use]
    pub fn forks(&self) -> BTreeMap<GroupId, Vec<RecoveryFork>> {
        let recovered = self.groups.iter().filter(|info| !info.record.forks.is_empty());
        recovered.map(|info| (info.id, info.record.forks.clone())).collect()
    }

    /// The site of each node, with its role. Empty unless every node has a site.
    #[must_use]
    pub fn sites(&self) -> BTreeMap<NodeId, Site> {
        let nodes = self.nodes.iter().map(|info| (info.id, info.record.site.as_ref()));
        self.site_roles.resolve_all(nodes)
    }

    /// One entry of [`Self::sites`].
    #[must_use]
    pub fn site_of(&self, node: NodeId) -> Option<Site> {
        let site = self.nodes.iter().find(|info| info.id == node)?.record.site.as_ref()?;
        let is_complete = self.nodes.iter().all(|info| info.record.site.is_some());
        is_complete.then(|| self.site_roles.resolve(site))
    }

    /// See [`Site::is_serving`]. Without sites, every node serves.
    #[must_use]
    pub fn is_serving(&self, node: NodeId) -> bool {
        self.site_of(node).is_none_or(|site| site.is_serving())
    }

    /// The only active site, while another site is the standby or the former primary.
    #[must_use]
    pub fn primary_site(&self) -> Option<&str> {
        let (inactive, _) = self.site_roles.inactive.as_ref()?;
        let sites = self.nodes.iter().filter_map(|info| info.record.site.as_ref());
        sites
            .map(|site| site.name.as_str())
            .find(|name| *name != inactive.as_str())
    }

    /// The shelves that may hold voters.
    #[must_use]
    pub fn active_site(&self) -> ActiveSite {
        let sites = self.sites();
        let nodes = self.shelves.iter().map(|info| info.record.node);
        nodes
            .map(|node| (node, sites.get(&node).map(|site| site.role).unwrap_or_default()))
            .collect::<ActiveSite>()
            .with_roles(&self.site_roles)
    }

    /// The groups that accept accounts.
    pub fn open_mail_groups(&self) -> impl Iterator<Item = &GroupInfo> {
        let groups = self.groups.iter();
        groups.filter(|info| info.id != GroupId::SYSTEM && !self.seats.forming.contains(&info.id))
    }

    /// Whether a group is bound to a class.
    #[must_use]
    pub fn is_group_of_class(&self, group: GroupId, class: &str) -> bool {
        self.capacity.group_classes.get(&group).is_some_and(|own| own == class)
    }

    /// The group for the next account that moves to a class, or `None` if no group is bound to the class. The groups take turns as
    /// the number of their accounts grows.
    #[must_use]
    pub fn best_group_of_class(&self, class: &str) -> Option<GroupId> {
        let groups = self
            .open_mail_groups()
            .filter(|info| self.is_group_of_class(info.id, class));
        let candidates = groups.map(|info| Candidate {
            id: info.id,
            accounts: info.record.accounts,
            class: Some(class),
            free_tenths: self.capacity.usage.groups.get(&info.id).map(|usage| usage.free_tenths),
        });
        let candidates = Vec::from_iter(candidates);
        let accounts = candidates.iter().map(|group| group.accounts).sum();
        group_choice::choose(&candidates, Some(class), accounts)
    }

    /// Whether an administrator has marked a shelf for draining.
    #[must_use]
    pub fn is_drained(&self, shelf: ShelfId) -> bool {
        self.drain(shelf).is_some()
    }

    /// The drain mode of a shelf, or `None` if the shelf is not being drained.
    #[must_use]
    pub fn drain(&self, shelf: ShelfId) -> Option<Drain> {
        let index = self.shelves.binary_search_by_key(&shelf, |info| info.id).ok()?;
        let info = self.shelves.get(index).filter(|info| info.record.drained)?;
        Some(if info.record.accepts_risk {
            Drain::AtAnyRisk
        } else {
            Drain::Safely
        })
    }

    /// The groups that have not adopted the cluster's level yet.
    #[must_use]
    pub fn groups_below_level(&self) -> Vec<GroupId> {
        let lagging_groups = self.groups.iter().filter(|info| info.record.level < self.cluster.level);
        lagging_groups.map(|info| info.id).collect()
    }

    /// Whether the cluster may be raised to a level, see [`may_raise`].
    ///
    /// # Errors
    /// The reason, with the nodes and groups that block the raise.
    pub fn may_raise(&self, target: Level) -> Result<(), RaiseLevelError> {
        let nodes = self.nodes.iter().map(|info| (info.id, info.record.supported_level));
        let groups = self.groups.iter().map(|info| (info.id, info.record.level));
        may_raise(self.cluster.level, nodes, groups, target)
    }

    /// All replicas with their locations, in the form that placement uses.
    #[must_use]
    pub fn assignments(&self) -> Vec<Assignment> {
        let mut nodes: BTreeMap<ShelfId, NodeId> =
            self.shelves.iter().map(|info| (info.id, info.record.node)).collect();
        nodes.extend(self.removed_shelves.iter().map(|shelf| (shelf.id, shelf.node)));
        let assignments = self.replicas.iter().filter_map(|ReplicaInfo { id, record }| {
            Some(Assignment {
                replica: *id,
                group: record.group,
                place: ReplicaPlace {
                    node: *nodes.get(&record.shelf)?,
                    shelf: record.shelf,
                },
                votes: !record.learner,
                retired: record.retired,
                succeeds: record.succeeds,
                stage: record.stage,
                lost_ms: record.lost_ms,
                vote_change: record.vote_change,
            })
        });
        assignments.collect()
    }

    /// The replicas that must never run again.
    #[must_use]
    pub fn given_up(&self) -> DirectoryRetiredReplicas {
        let retired = self.replicas.iter().filter(|info| info.record.retired);
        DirectoryRetiredReplicas {
            recovered_ms: self.cluster.recovered_ms.unwrap_or(0),
            replicas: retired.map(|info| info.id).collect(),
            deleted: self.deleted_replicas.clone(),
        }
    }
}

/// `None` before bootstrap.
pub(crate) fn topology(rows: &dyn Rows) -> Result<Option<Topology>, ShelfError> {
    let Some(mut topology) = without_groups(rows)? else {
        return Ok(None);
    };
    topology.groups = read_table(rows, key::GROUPS, 1 + MAIL_GROUPS_MAX, |row, record| {
        let id = GroupId(key::last_u32(row)?);
        Some(GroupInfo { id, record })
    })?;
    topology.replicas = read_table(rows, key::REPLICAS, REPLICAS_MAX, |row, record| {
        let id = ReplicaId(key::last_u64(row)?);
        Some(ReplicaInfo { id, record })
    })?;
    Ok(Some(topology))
}

/// The topology with only one group and its replicas, and the number of all replicas. Replicas have no index by group, so all are
/// visited, but only these are kept.
pub(crate) fn topology_of_group(rows: &dyn Rows, id: GroupId) -> Result<Option<(Topology, usize)>, ShelfError> {
    let Some(mut topology) = without_groups(rows)? else {
        return Ok(None);
    };
    let group = rows::group(rows, id)?;
    topology.groups.extend(group.map(|record| GroupInfo { id, record }));
    let (mut count, mut failure) = (0, None);
    rows.scan_rows(&KeyRange::prefix(key::REPLICAS), &mut |row, value| {
        match (key::last_u64(row).map(ReplicaId), rows::decode::<Replica>(row, value)) {
            (Some(replica), Ok(record)) if record.group == id => {
                topology.replicas.push(ReplicaInfo { id: replica, record });
            }
            (Some(_), Ok(_)) => {}
            (None, _) => failure = Some(record::damaged_row_error(row, "key of another shape")),
            (_, Err(error)) => failure = Some(error),
        }
        count += 1;
        if failure.is_none() && count < REPLICAS_MAX {
            ControlFlow::Continue(())
        } else {
            ControlFlow::Break(())
        }
    })?;
    failure.map_or(Ok(Some((topology, count))), Err)
}

/// The topology with empty lists of groups and replicas. Each table that it reads belongs to [`crate::Part::Topology`].
pub(super) fn without_groups(rows: &dyn Rows) -> Result<Option<Topology>, ShelfError> {
    let Some(cluster) = rows::cluster(rows)? else {
        return Ok(None);
    };
    let nodes = read_table(rows, key::NODES, LIFETIME_NODES_MAX, |row, record| {
        let id = NodeId(key::last_id(row)?);
        Some(NodeInfo { id, record })
    })?;
    let shelves = read_table(rows, key::SHELVES, LIFETIME_SHELVES_MAX, |row, record| {
        let id = ShelfId(key::last_id(row)?);
        Some(ShelfInfo { id, record })
    })?;
    let mut deleted_ids = RetiredReplicaIds::default();
    for (first, last) in read_table(rows, key::DELETED_REPLICAS, usize::MAX, |row, last| {
        Some((key::last_u64(row)?, last))
    })? {
        deleted_ids.add(first, last);
    }
    let mut shelf_classes = rows::shelf_classes(rows)?;
    // A removed shelf keeps its row.
    shelf_classes.retain(|id, _| shelves.binary_search_by_key(id, |info| info.id).is_ok());
    let capacity = Capacity {
        shelf_classes,
        group_classes: rows::group_classes(rows)?,
        usage: rows::read(rows, key::USAGE)?.unwrap_or_default(),
        counts_bytes: rows::read(rows, key::COUNTS_BYTES)?.unwrap_or(false),
    };
    Ok(Some(Topology {
        cluster,
        nodes,
        shelves,
        groups: Vec::new(),
        replicas: Vec::new(),
        seats: rows::seats(rows)?,
        deleted_replicas: deleted_ids,
        rebalance: rows::read(rows, key::REBALANCE)?,
        removed_nodes: read_table(rows, key::REMOVED_NODES, LIFETIME_NODES_MAX, |_, node| Some(node))?,
        removed_shelves: read_table(rows, key::REMOVED_SHELVES, LIFETIME_SHELVES_MAX, |_, shelf| Some(shelf))?,
        machine_changes: rows::read(rows, key::MACHINE_CHANGES)?,
        floating_term: rows::read(rows, key::FLOATING_TERM)?,
        capacity: Box::new(capacity),
        site_roles: rows::read(rows, key::SITE_ROLES)?.unwrap_or_default(),
    }))
}

fn read_table<T, S>(
    rows: &dyn Rows,
    table: &[u8],
    limit: usize,
    info: impl Fn(&[u8], T) -> Option<S>,
) -> Result<Vec<S>, ShelfError>
where
    T: for<'b> Decode<'b, ()>,
{
    let records = rows::list(rows, &KeyRange::prefix(table), limit)?;
    let infos = records.into_iter().map(|(row, record)| {
        let info = info(&row, record);
        info.ok_or_else(|| record::damaged_row_error(&row, "key of another shape"))
    });
    infos.collect()
}

#[cfg(test)]
mod tests {
    use super::super::{Reply, Request};
    use crate::testing::{Replica, bootstrap_command};

    #[test]
    fn topology_reflects_the_bootstrap_command() {
        assert_eq!(Replica::new().query(&Request::Topology), Reply::Topology(None));
        let topology = Replica::bootstrapped().topology();
        let command = bootstrap_command();
        assert_eq!(topology.cluster.id, command.cluster);
        assert_eq!(topology.cluster.version, command.version);
        let nodes: Vec<_> = topology
            .nodes
            .iter()
            .map(|node| (node.id, node.record.name.clone()))
            .collect();
        assert_eq!(
            nodes,
            command
                .nodes
                .iter()
                .map(|node| (node.id, node.name.clone()))
                .collect::<Vec<_>>()
        );
        let placements: Vec<_> = topology
            .replicas
            .iter()
            .map(|info| (info.id, info.record.group, info.record.shelf))
            .collect();
        let expected: Vec<_> = command
            .replicas
            .iter()
            .map(|new| (new.id, new.group, new.shelf))
            .collect();
        assert_eq!(placements, expected);
        assert!(topology.groups.iter().all(|group| group.record.accounts == 0));
    }
}
