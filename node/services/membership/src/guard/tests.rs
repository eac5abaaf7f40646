//! Tests the guard on a directory of three nodes with one shelf each. Group 1 has the replicas 4 to 6.

use cluster_directory::testing::{Replica, add_active_account, node_site};
use cluster_directory::{Directory, Read};
use mail_model::NodeId;
use placement::{Evidence, LocalStep};
use replication::BoxFuture;
use shelf::{ReplicaState, StoredReplica};

use super::*;
use crate::upkeep::{permitted_steps, retire, retire_shelf};

const GROUP: GroupId = GroupId(1);
const SECOND_SHELF: ShelfId = ShelfId([0x12; 16]);

/// These replicas do not answer, and all others are complete.
struct Down(&'static [u64]);

impl CopySurvey for Down {
    fn survey<'a>(&'a self, group: GroupId, rows: &'a [Assignment]) -> BoxFuture<'a, Evidence> {
        let running = Vec::from_iter(rows.iter().copied().filter(|row| !self.0.contains(&row.replica.0)));
        let has_quorum = voter_count(&running, group) * 2 > voter_count(rows, group);
        Box::pin(std::future::ready(Evidence {
            has_quorum,
            ..Evidence::assumed(&running)
        }))
    }
}

async fn cluster() -> (Directory, Topology) {
    let directory = Directory::new(Replica::with_domain("a.test").into_group());
    for address in ["ann@a.test", "bob@a.test"] {
        add_active_account(&directory, address).await;
    }
    let topology = directory.topology(Read::Fresh).await.unwrap().unwrap();
    (directory, topology)
}

#[tokio::test]
async fn shelf_that_a_majority_needs_is_not_retired() {
    let (directory, before) = cluster().await;
    let refusal = retire_shelf(&directory, &Down(&[5, 6]), SECOND_SHELF)
        .await
        .unwrap_err()
        .to_string();
    for part in [
        "of 1 account ",
        "in group 1.",
        "on n2/shelf1, n3/shelf1.",
        "holdfast group recover",
    ] {
        assert!(refusal.contains(part), "{refusal}");
    }
    assert!(retire(&directory, &Down(&[6]), ReplicaId(5)).await.is_err());
    assert_eq!(directory.topology(Read::Fresh).await.unwrap(), Some(before));
    retire_shelf(&directory, &Down(&[2, 5, 8]), SECOND_SHELF).await.unwrap();
    let after = directory.topology(Read::Fresh).await.unwrap().unwrap();
    assert_eq!(after.replicas.iter().filter(|info| info.record.retired).count(), 3);
}

#[tokio::test]
async fn drain_and_reduction_need_a_group_that_serves() {
    let (_, topology) = cluster().await;
    for change in [Change::Drain(vec![SECOND_SHELF]), Change::Reduce([GROUP].into())] {
        assert_eq!(check(&Down(&[6]), &topology, change.clone()).await, Ok(()));
        let refusal = check(&Down(&[4, 6]), &topology, change).await.unwrap_err();
        assert_eq!(refusal.groups, BTreeMap::from([(GROUP, Shortfall::NoQuorum)]));
    }
}

#[tokio::test]
async fn node_neither_retires_nor_deletes_a_replica_of_a_group_that_is_down() {
    let (_, topology) = cluster().await;
    let on_shelf = [StoredReplica {
        id: ReplicaId(99),
        group: GROUP,
        state: ReplicaState::Retired,
    }];
    let steps = [
        LocalStep::GiveUp(ReplicaId(8)),
        LocalStep::GiveUp(ReplicaId(5)),
        LocalStep::Remove(ReplicaId(99)),
    ];
    for (down, count) in [(Down(&[5, 8]), 3), (Down(&[5, 6, 8]), 1)] {
        let permitted = permitted_steps(&down, &topology, NodeId([2; 16]), &on_shelf, steps.to_vec()).await;
        assert_eq!(permitted, steps[..count]);
    }
}

#[tokio::test]
async fn former_primary_keeps_its_replicas_until_the_promoted_site_has_two() {
    let (_, mut topology) = cluster().await;
    for (info, site) in topology.nodes.iter_mut().zip(["b", "a", "b"]) {
        info.record.site = Some(node_site(site));
    }
    topology.site_roles.inactive = Some(("a".to_owned(), SiteRole::Former));
    topology.seats.goal.replicas = Some(3);
    topology.replicas.retain(|info| info.record.shelf != SECOND_SHELF);
    for info in &mut topology.replicas {
        info.record.learner = info.id.0.is_multiple_of(3);
    }
    for (change, down, shortfall) in [
        (Change::ReleaseFormer, Down(&[6]), Shortfall::TooFewCopies),
        (Change::Delete([GROUP].into()), Down(&[6]), Shortfall::TooFewCopies),
        (Change::Abandon(vec![SECOND_SHELF]), Down(&[4]), Shortfall::NoQuorum),
    ] {
        assert_eq!(check(&Down(&[]), &topology, change.clone()).await, Ok(()));
        let refusal = check(&down, &topology, change).await.unwrap_err();
        assert_eq!(refusal.groups, BTreeMap::from([(GROUP, shortfall)]));
    }
}

#[tokio::test]
async fn no_shelf_is_given_up_while_a_piece_awaits_repair() {
    let (_, topology) = cluster().await;
    assert_eq!(check_pieces(&topology, &[NodeReport::default()]), Ok(()));
    let report = NodeReport {
        groups_awaiting_repair: vec![GROUP.0],
        ..NodeReport::default()
    };
    let refusal = check_pieces(&topology, &[report]).unwrap_err().to_string();
    for part in ["of 1 account ", "in group 1.", "--accept-risk"] {
        assert!(refusal.contains(part), "{refusal}");
    }
}

#[tokio::test]
async fn group_awaits_its_promotion_while_it_is_down_and_the_promoted_site_has_a_replica() {
    let (_, mut topology) = cluster().await;
    for (info, site) in topology.nodes.iter_mut().zip(["a", "a", "b"]) {
        info.record.site = Some(node_site(site));
    }
    topology.site_roles.inactive = Some(("a".to_owned(), SiteRole::Former));
    assert_eq!(awaiting_promotion(&Down(&[4, 5]), &topology).await, [GROUP.0]);
    assert!(awaiting_promotion(&Down(&[4, 5, 6]), &topology).await.is_empty());
}
