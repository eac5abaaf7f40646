//! The rule for raising a cluster to its next level. The directory and its test doubles all use it.

use crate::{GroupId, Level, NodeId};

/// Why a cluster's level cannot be raised.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotRaised {
    /// Levels cannot be skipped, and the requested one is not the next.
    NotTheNext,
    /// Some nodes or groups are not ready. At least one of the lists is non-empty.
    HeldBack {
        /// Nodes that do not support the level, or have not reported that they do.
        nodes: Vec<NodeId>,
        /// Groups that have not activated the current level yet.
        groups: Vec<GroupId>,
    },
}

/// Checks whether a cluster at level `cluster` may be raised to level `to`. `nodes` lists all its nodes, each with the highest
/// level that it has reported to support. `groups` lists all its groups, each with its active level.
///
/// # Errors
/// Returns everything that blocks the change.
pub fn may_raise(
    cluster: Level,
    nodes: impl Iterator<Item = (NodeId, Option<Level>)>,
    groups: impl Iterator<Item = (GroupId, Level)>,
    to: Level,
) -> Result<(), NotRaised> {
    if to != cluster.next() {
        return Err(NotRaised::NotTheNext);
    }
    let nodes = nodes.filter(|(_, knows)| knows.is_none_or(|knows| knows < to));
    let groups = groups.filter(|(_, level)| *level < cluster);
    let nodes: Vec<NodeId> = nodes.map(|(node, _)| node).collect();
    let groups: Vec<GroupId> = groups.map(|(group, _)| group).collect();
    if nodes.is_empty() && groups.is_empty() {
        return Ok(());
    }
    Err(NotRaised::HeldBack { nodes, groups })
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn node(number: u8) -> NodeId {
        NodeId([number; 16])
    }

    /// From level 1, with nodes and groups numbered from 1.
    fn raise(knows: &[Option<u32>], at: &[u32], to: u32) -> Result<(), NotRaised> {
        let nodes = (1..).map(node).zip(knows.iter().map(|knows| knows.map(Level)));
        let groups = (1..).map(GroupId).zip(at.iter().copied().map(Level));
        may_raise(Level(1), nodes, groups, Level(to))
    }

    #[test]
    fn every_node_knows_the_next_level_and_every_group_is_at_the_present_one() {
        assert_eq!(raise(&[Some(2), Some(3)], &[1, 1], 2), Ok(()));
        let held_back = |nodes: &[u8], groups: &[u32]| {
            let nodes = nodes.iter().copied().map(node).collect();
            let groups = groups.iter().copied().map(GroupId).collect();
            Err(NotRaised::HeldBack { nodes, groups })
        };
        assert_eq!(raise(&[Some(2), Some(1), None], &[1, 1], 2), held_back(&[2, 3], &[]));
        assert_eq!(raise(&[Some(2)], &[1, 0, 0], 2), held_back(&[], &[2, 3]));
        assert_eq!(raise(&[None], &[0], 2), held_back(&[1], &[1]));
    }

    #[test]
    fn no_level_is_left_out_or_comes_again() {
        for to in [0, 1, 3] {
            assert_eq!(raise(&[Some(9)], &[1], to), Err(NotRaised::NotTheNext), "{to}");
        }
    }

    #[test]
    fn a_group_that_is_ahead_holds_nobody_back() {
        // A directory that was recovered from an older copy has forgotten that the cluster was raised.
        assert_eq!(raise(&[Some(2)], &[2], 2), Ok(()));
    }
}
