//! Whether a cluster has enough nodes for a number of replicas.

use admin::internals::resize::ensure_enough_nodes;
use cluster_directory::testing::{empty_group, large_bootstrap_command};
use cluster_directory::{Directory, Read};
use placement::SeatGoal;

/// Whether a cluster with three replicas of each group accepts another number of replicas.
async fn accepts_replicas((nodes, groups): (usize, usize), replicas: usize) -> bool {
    let directory = Directory::new(empty_group());
    let bootstrap = large_bootstrap_command(nodes, 2 * nodes, groups);
    directory.change(bootstrap).await.unwrap();
    let topology = directory.topology(Read::Local).await.unwrap().unwrap();
    let goal = SeatGoal {
        replicas: Some(replicas),
        ..SeatGoal::default()
    };
    ensure_enough_nodes(&topology, goal).is_ok()
}

#[tokio::test]
async fn more_replicas_of_existing_groups_need_enough_nodes() {
    assert!(!accepts_replicas((4, 1_024), 5).await);
    assert!(accepts_replicas((5, 1_024), 5).await);
}

#[tokio::test]
async fn overloaded_cluster_may_keep_or_shed_replicas() {
    assert!(accepts_replicas((3, 4_096), 3).await);
    assert!(accepts_replicas((3, 4_096), 1).await);
}
