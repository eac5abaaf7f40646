//! The planned locations of replicas: from the bootstrap at first, later from the layer above. A group's own membership takes
//! precedence wherever it is known.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, Level, NodeId, ReplicaId, Votes};
use parking_lot::{RwLock, RwLockReadGuard};
use placement::GroupPlan;

use super::MemberList;
use crate::types::ReplicaPlace;

/// The plan of each group.
pub(crate) struct Plans(RwLock<BTreeMap<GroupId, GroupPlan>>);

fn by_group(groups: Vec<GroupPlan>) -> BTreeMap<GroupId, GroupPlan> {
    groups.into_iter().map(|plan| (plan.group, plan)).collect()
}

impl Plans {
    pub(crate) fn new(groups: Vec<GroupPlan>) -> Self {
        Self(RwLock::new(by_group(groups)))
    }

    fn read(&self) -> RwLockReadGuard<'_, BTreeMap<GroupId, GroupPlan>> {
        self.0.read()
    }

    /// Replaces all plans. Returns the groups that are new or have another level.
    pub(crate) fn replace(&self, groups: Vec<GroupPlan>) -> Vec<GroupId> {
        let new = by_group(groups);
        let mut plans = self.0.write();
        let changed = new
            .values()
            .filter(|plan| plans.get(&plan.group).is_none_or(|old| old.level != plan.level));
        let changed = changed.map(|plan| plan.group).collect();
        *plans = new;
        changed
    }

    /// All plans, ordered by group.
    pub(crate) fn all(&self) -> Vec<GroupPlan> {
        self.read().values().cloned().collect()
    }

    /// The groups that have a plan, in ascending order.
    pub(crate) fn groups(&self) -> Vec<GroupId> {
        self.read().keys().copied().collect()
    }

    /// Whether a group has a plan.
    pub(crate) fn contains(&self, group: GroupId) -> bool {
        self.read().contains_key(&group)
    }

    /// The planned members of a group, with their locations.
    pub(crate) fn members(&self, group: GroupId) -> MemberList {
        let to_members =
            |rows: &[(ReplicaId, ReplicaPlace)], votes| rows.iter().map(|(id, place)| (*id, *place, votes)).collect();
        self.read().get(&group).map_or_else(Vec::new, |plan| {
            let voters: Vec<_> = to_members(&plan.voters, Votes::BOTH);
            [voters, to_members(&plan.learners, Votes::NONE)].concat()
        })
    }

    /// A level that the cluster has reached: that of its first group.
    pub(crate) fn cluster_level(&self) -> Level {
        self.read().values().next().map(|plan| plan.level).unwrap_or_default()
    }

    /// The level of a group.
    pub(crate) fn level(&self, group: GroupId) -> Level {
        self.read().get(&group).map(|plan| plan.level).unwrap_or_default()
    }

    /// The nodes other than `node` that have a replica of any group.
    pub(crate) fn other_nodes(&self, node: NodeId) -> BTreeSet<NodeId> {
        let plans = self.read();
        let replicas = plans.values().flat_map(|plan| plan.voters.iter().chain(&plan.learners));
        let nodes = replicas.map(|(_, place)| place.node);
        nodes.filter(|other| *other != node).collect()
    }
}
