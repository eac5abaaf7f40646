//! What the roles of the sites mean for seats: which nodes may get a vote, and how many voters fit there.
//!
//! Invariant: the directory's `apply` runs this file, so its results may change only with a new level.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, NodeId};

use super::SeatGoal;
use crate::assignment::{Assignment, Groups};
use crate::domains::replication_default;
use crate::site::{SiteRole, SiteRoles};
use crate::succession::seat_holders;

/// The shelves that may hold voters. It is collected from the node and the role of each shelf. The default allows everything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ActiveSite {
    nodes: BTreeSet<NodeId>,
    shelves: usize,
    other_nodes: BTreeMap<NodeId, SiteRole>,
    has_had_roles: bool,
}

impl FromIterator<(NodeId, SiteRole)> for ActiveSite {
    fn from_iter<I: IntoIterator<Item = (NodeId, SiteRole)>>(shelves: I) -> Self {
        let mut active = Self::default();
        for (node, role) in shelves {
            if role == SiteRole::Active {
                active.nodes.insert(node);
                active.shelves += 1;
            } else {
                active.other_nodes.insert(node, role);
            }
        }
        active
    }
}

impl ActiveSite {
    /// Adds what the shelves cannot tell. A goal that was kept for a larger site outlasts that site's nodes, and the roles too.
    #[must_use]
    pub fn with_roles(mut self, roles: &SiteRoles) -> Self {
        self.has_had_roles = !roles.is_initial();
        self
    }

    /// The role of a node's site. An unknown node counts as active.
    #[must_use]
    pub fn role_of(&self, node: NodeId) -> SiteRole {
        self.other_nodes.get(&node).copied().unwrap_or_default()
    }

    /// Whether a node may get a vote.
    #[must_use]
    pub fn contains(&self, node: NodeId) -> bool {
        !self.other_nodes.contains_key(&node)
    }

    /// The most voters of `group` that fit: an odd number, one to a shelf. More than three voters of the directory need a node
    /// each. There is no limit in a cluster that has never had roles.
    #[must_use]
    pub fn voters_max(&self, group: GroupId) -> usize {
        let largest_odd = |count: usize| count.saturating_sub(1) | 1;
        if self.other_nodes.is_empty() && !self.has_had_roles {
            usize::MAX
        } else if group == GroupId::SYSTEM {
            largest_odd(self.nodes.len()).max(replication_default(self.shelves))
        } else {
            largest_odd(self.shelves)
        }
    }

    /// Limits a group's `goal` to the voters that fit. A group whose `voters` are all at the active site loses none for this
    /// reason.
    pub(super) fn reachable_goal(&self, group: GroupId, voters: &[&Assignment], goal: usize) -> usize {
        if voters.iter().all(|row| self.contains(row.place.node)) {
            goal.min(self.voters_max(group).max(voters.len()))
        } else {
            goal.min(self.voters_max(group))
        }
    }

    /// The part of `goal` that the planner pursues. The last mail group stands for all.
    #[must_use]
    pub fn limit(&self, goal: SeatGoal, groups: &Groups) -> SeatGoal {
        let limit = |group: Option<(&GroupId, &Vec<Assignment>)>, goal: usize| {
            group.map_or(goal, |(group, rows)| {
                let voters = Vec::from_iter(seat_holders(rows, *group).filter(|row| row.votes));
                self.reachable_goal(*group, &voters, goal)
            })
        };
        SeatGoal {
            replicas: goal.replicas.map(|voters| limit(groups.last_key_value(), voters)),
            directory: goal.directory.map(|voters| limit(groups.first_key_value(), voters)),
            groups: goal.groups,
        }
    }
}
