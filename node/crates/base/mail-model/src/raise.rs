//! The rule for raising a cluster to its next level. The directory and its test doubles all use it.

use crate::{GroupId, Level, NodeId};

/// Why a cluster's level cannot be raised.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RaiseLevelError {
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
) -> Result<(), RaiseLevelError> {
    if to != cluster.next() {
        return Err(RaiseLevelError::NotTheNext);
    }
    let nodes = nodes.filter(|(_, supported)| supported.is_none_or(|supported| supported < to));
    let groups = groups.filter(|(_, level)| *level < cluster);
    let nodes: Vec<NodeId> = nodes.map(|(node, _)| node).collect();
    let groups: Vec<GroupId> = groups.map(|(group, _)| group).collect();
    if nodes.is_empty() && groups.is_empty() {
        return Ok(());
    }
    Err(RaiseLevelError::HeldBack { nodes, groups })
}
