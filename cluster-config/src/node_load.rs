//! Decides whether a cluster has more replicas than its nodes should run.

use crate::limits::{REPLICAS_PER_NODE_MAX, VERSION_1_ROWS_MAX};

/// The replicas that each node would run on average, if they exceed [`REPLICAS_PER_NODE_MAX`]. A number of groups that releases
/// before level 21 allowed never counts as too many.
#[must_use]
pub fn excessive_replicas_per_node(mail_groups: usize, replicas_per_group: usize, nodes: usize) -> Option<usize> {
    let per_node = mail_groups.saturating_mul(replicas_per_group).div_ceil(nodes.max(1));
    (mail_groups >= VERSION_1_ROWS_MAX && per_node > REPLICAS_PER_NODE_MAX).then_some(per_node)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_large_clusters_have_too_many_replicas() {
        assert_eq!(excessive_replicas_per_node(1_023, 5, 1), None);
        assert_eq!(excessive_replicas_per_node(1_024, 3, 3), None);
        assert_eq!(excessive_replicas_per_node(1_024, 5, 3), Some(1_707));
        assert_eq!(excessive_replicas_per_node(4_096, 3, 11), Some(1_118));
        assert_eq!(excessive_replicas_per_node(4_096, 3, 12), None);
    }
}
