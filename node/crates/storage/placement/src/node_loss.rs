//! Estimates whether the other nodes could rebuild the replicas of a node that is lost for ever.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, NodeId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::assignment::Assignment;
use crate::forecast::groups_after_moves;
use crate::required_moves::PlacementView;
use crate::situation::PlannerInput;

/// What would happen to the replicas of a lost node, from best to worst.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NodeLoss {
    /// Each fits on a node that has no replica of its group.
    #[default]
    Absorbed,
    /// Every other node has a replica of some group already, or is at the wrong site. The group runs with fewer until the node is replaced.
    NoSpareNode,
    /// The other nodes lack the space.
    NoSpace,
    /// The node has all replicas of some group.
    NoOtherCopy,
}

impl PlannerInput<'_> {
    /// The outcome for each node, once the current moves are done. The largest replica goes first, to the shelf with the most
    /// space. Classes and labels are ignored, because the planner gives them up before it leaves a group incomplete.
    /// Sites are not: a replica waits for its site.
    #[must_use]
    pub fn node_losses(&self) -> BTreeMap<NodeId, NodeLoss> {
        let mut groups = groups_after_moves(self.groups);
        groups.remove(&GroupId::SYSTEM);
        groups.values_mut().for_each(|rows| rows.retain(|row| !row.retired));
        let mut by_node: BTreeMap<NodeId, Vec<Assignment>> =
            self.sites.iter().map(|location| (location.node, vec![])).collect();
        for row in groups.values().flatten() {
            by_node.entry(row.place.node).or_default().push(*row);
        }
        let mail_bytes = self.capacity.mail_bytes_by_shelf(self.sites, &groups);
        let usable_locations = self.sites.iter().filter(|location| {
            let condition = self.shelves.get(&location.shelf);
            condition.is_some_and(|condition| !condition.is_unavailable && condition.drain.is_none())
        });
        let by_space = BTreeSet::from_iter(usable_locations.map(|location| {
            let usage = self.capacity.usage.shelves.get(&location.shelf);
            let bytes_max = usage.map_or(u64::MAX, |usage| usage.mail_bytes_max);
            (
                bytes_max.saturating_sub(mail_bytes[&location.shelf]),
                location.node,
                location.shelf,
            )
        }));
        let uses = self.expected_uses(&BTreeSet::new());
        let view = PlacementView::new(self.sites, &groups, &uses, self.capacity);
        let outcome = |node: NodeId, mut lost: Vec<Assignment>| {
            let mut by_space = by_space.clone();
            lost.sort_by_key(|row| Reverse(self.capacity.group_bytes(row.group)));
            let outcomes = lost.into_iter().map(|lost_row| {
                let group = lost_row.group;
                let neighbours = view.neighbours(&groups[&group], &lost_row);
                let is_allowed = |shelf| view.location(shelf).is_some_and(|to| neighbours.sites_allow(to));
                let nodes = BTreeSet::from_iter(groups[&group].iter().map(|row| row.place.node));
                let best = by_space
                    .iter()
                    .rfind(|(_, node, shelf)| !nodes.contains(node) && is_allowed(*shelf))
                    .copied();
                let bytes = self.capacity.group_bytes(group);
                match best {
                    _ if nodes.len() == 1 => NodeLoss::NoOtherCopy,
                    None => NodeLoss::NoSpareNode,
                    Some((free_bytes, ..)) if free_bytes < bytes => NodeLoss::NoSpace,
                    Some((free_bytes, node, shelf)) => {
                        by_space.remove(&(free_bytes, node, shelf));
                        by_space.insert((free_bytes - bytes, node, shelf));
                        NodeLoss::Absorbed
                    }
                }
            });
            (node, outcomes.max().unwrap_or_default())
        };
        by_node.into_iter().map(|(node, lost)| outcome(node, lost)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use crate::{GroupUsage, ShelfUsage};

    /// Sixteen groups of 100 bytes each.
    fn worst_outcome(shelves: &[u8], mail_bytes_max: u64) -> NodeLoss {
        let mut world = World::with_shelves(shelves);
        let group = GroupUsage {
            bytes: 100,
            ..GroupUsage::default()
        };
        let shelf = ShelfUsage {
            mail_bytes_max,
            ..ShelfUsage::default()
        };
        world.capacity.usage.groups = (1..=16).map(|id| (GroupId(id), group)).collect();
        world.capacity.usage.shelves = world.sites.iter().map(|site| (site.shelf, shelf)).collect();
        world.planner_input(&[]).node_losses().into_values().max().unwrap()
    }

    #[test]
    fn a_loss_is_absorbed_only_by_other_nodes_with_enough_space() {
        assert_eq!(worst_outcome(&[1, 1, 1, 1], 1_600), NodeLoss::Absorbed);
        assert_eq!(worst_outcome(&[1, 1, 1, 1], 1_599), NodeLoss::NoSpace);
        assert_eq!(worst_outcome(&[2, 2, 2], 9_999), NodeLoss::NoSpareNode);
        assert_eq!(worst_outcome(&[3], 9_999), NodeLoss::NoOtherCopy);
    }
}
