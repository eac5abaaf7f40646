//! Tests of the module `mail_model::raise`.

use mail_model::{GroupId, Level, NodeId, RaiseLevelError, may_raise};

const fn node(number: u8) -> NodeId {
    NodeId([number; 16])
}

/// Tries to raise a cluster from level 1. Nodes and groups are numbered from 1.
fn raise(supported_levels: &[Option<u32>], group_levels: &[u32], to: u32) -> Result<(), RaiseLevelError> {
    let nodes = (1..).map(node).zip(
        supported_levels
            .iter()
            .map(|supported_levels| supported_levels.map(Level)),
    );
    let groups = (1..).map(GroupId).zip(group_levels.iter().copied().map(Level));
    may_raise(Level(1), nodes, groups, Level(to))
}

#[test]
fn raise_requires_all_nodes_and_groups_to_be_ready() {
    assert_eq!(raise(&[Some(2), Some(3)], &[1, 1], 2), Ok(()));
    let held_back = |nodes: &[u8], groups: &[u32]| {
        let nodes = nodes.iter().copied().map(node).collect();
        let groups = groups.iter().copied().map(GroupId).collect();
        Err(RaiseLevelError::HeldBack { nodes, groups })
    };
    assert_eq!(raise(&[Some(2), Some(1), None], &[1, 1], 2), held_back(&[2, 3], &[]));
    assert_eq!(raise(&[Some(2)], &[1, 0, 0], 2), held_back(&[], &[2, 3]));
    assert_eq!(raise(&[None], &[0], 2), held_back(&[1], &[1]));
}

#[test]
fn levels_cannot_be_skipped_or_repeated() {
    for to in [0, 1, 3] {
        assert_eq!(raise(&[Some(9)], &[1], to), Err(RaiseLevelError::NotTheNext), "{to}");
    }
}

#[test]
fn group_at_a_higher_level_does_not_block_a_raise() {
    // A directory that was recovered from an older copy does not record that the cluster's level was raised.
    assert_eq!(raise(&[Some(2)], &[2], 2), Ok(()));
}
