//! Which numbers of replicas a cluster accepts without `--accept-risk`.

use admin::internals::resize::{ensure_enough_nodes, ensure_growth_continues};
use cluster_directory::testing::{empty_group, large_bootstrap_command};
use cluster_directory::{Directory, Read};
use placement::{SeatGoal, SiteRole};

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
async fn promoted_site_does_not_stay_at_one_replica_unasked() {
    let directory = Directory::new(empty_group());
    directory.change(large_bootstrap_command(3, 6, 2)).await.unwrap();
    let mut topology = directory.topology(Read::Local).await.unwrap().unwrap();
    let goal = |replicas| SeatGoal {
        replicas: Some(replicas),
        ..SeatGoal::default()
    };
    topology.seats.goal = goal(3);
    topology.site_roles.epoch = 2;
    topology.site_roles.inactive = Some(("oslo".to_owned(), SiteRole::Former));
    assert!(ensure_growth_continues(&topology, goal(1)).is_err());
    assert!(ensure_growth_continues(&topology, goal(3)).is_ok());
}

#[tokio::test]
async fn overloaded_cluster_may_keep_or_shed_replicas() {
    assert!(accepts_replicas((3, 4_096), 3).await);
    assert!(accepts_replicas((3, 4_096), 1).await);
}
