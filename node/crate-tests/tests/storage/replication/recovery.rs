//! Recovery of a group on a new replica: from a retired replica, or without any state.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use mail_model::{BlobId, Level, LogIndex, ReplicaId};
use replication::{CopySource, DirectoryRetiredReplicas, GroupClient, GroupPlan, RecoveryError, Refill, timeline_of};

use super::rig::{BlobStateMachine, GROUP, REPLICAS, Rig, WAIT_TIMEOUT, piece_command};

const NEW: ReplicaId = ReplicaId(9);

/// Retires the three replicas, and starts an empty one on the third node. The directory lists the group at `level`.
async fn give_up_all(rig: &Rig, level: Level) {
    let plan = GroupPlan {
        group: GROUP,
        voters: Vec::new(),
        learners: vec![(NEW, rig.homes[2].place)],
        level,
    };
    for (replica, home) in (1..).map(ReplicaId).zip(&rig.homes) {
        home.replicator.stop_replica(replica).await;
        home.shelf.retire_replica(replica).unwrap();
        let retired = DirectoryRetiredReplicas {
            replicas: [1, 2, 3].map(ReplicaId).into(),
            ..DirectoryRetiredReplicas::default()
        };
        home.replicator.set_placement(vec![plan.clone()], retired);
        home.replicator.register_shelf(home.place.shelf, home.shelf.clone());
        home.replicator.offer_retired_replicas(Arc::new(BlobStateMachine));
    }
    rig.homes[2].start_replica(NEW).await;
}

/// Returns the number of lost pieces.
async fn recover(rig: &Rig, source: Option<&mut dyn CopySource>, known_term: u64) -> u64 {
    let (replicator, copied_bytes) = (&rig.homes[2].replicator, &AtomicU64::new(0));
    let source = source.map(|source| source as &mut dyn CopySource);
    let refill = Refill {
        group: GROUP,
        replica: NEW,
        source,
        known_term,
        copied_bytes,
    };
    let (survivor, lost_pieces) = replicator.refill(refill).await.unwrap();
    replicator.recover_alone(&survivor, None).await.unwrap();
    let applied = replicator
        .propose(GROUP, piece_command(99), WAIT_TIMEOUT)
        .await
        .unwrap();
    assert_eq!(
        applied.reply[..],
        Level::ONE_ZERO.0.to_be_bytes(),
        "the group has the directory's level"
    );
    assert_eq!(replicator.sole_voter(GROUP), Some(NEW));
    lost_pieces
}

async fn is_readable(rig: &Rig, index: LogIndex) -> bool {
    let read = rig.homes[2]
        .replicator
        .read_blob(BlobId { group: GROUP, index }, WAIT_TIMEOUT);
    read.await.is_ok()
}

#[tokio::test(flavor = "multi_thread")]
async fn group_continues_under_a_new_id_from_the_best_retired_replica_of_any_node() {
    let rig = Rig::new(REPLICAS).await;
    let mut indexes = rig.write(6).await;
    let replicator = &rig.homes[2].replicator;
    replicator.stop_replica(ReplicaId(3)).await;
    indexes.push(rig.propose(6).await);
    give_up_all(&rig, Level::ONE_ZERO).await;
    // Only the replica that is behind still has the first piece, and none has the second.
    (0..2).for_each(|home| rig.damage(home, indexes[0]));
    let lost = indexes.remove(1);
    (0..3).for_each(|home| rig.damage(home, lost));

    let copies = replicator.survey_copies(GROUP).await;
    assert_eq!((copies.best_member, copies.retired.len()), (None, 3));
    let best = copies.better_retired().unwrap().clone();
    assert_ne!(best.replica, ReplicaId(3));
    let mut reader = replicator.read_retired(GROUP, best);
    assert_eq!(recover(&rig, Some(&mut *reader), 0).await, 1);
    assert_eq!(replicator.survey_copies(GROUP).await.better_retired(), None);
    for (replica, home) in (1..).map(ReplicaId).zip(&rig.homes) {
        home.shelf.remove_retired(replica).unwrap();
    }
    for index in indexes {
        assert!(is_readable(&rig, index).await, "{index}");
    }
    replicator.stop_replica(NEW).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn retired_replica_that_does_not_reach_its_last_entry_is_not_offered_again() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    give_up_all(&rig, Level::ONE_ZERO).await;
    let replicator = &rig.homes[2].replicator;
    let mut copies = replicator.survey_copies(GROUP).await.retired;
    let mut best = copies.remove(0);
    best.last.entry.index.0 += 1;
    let error = replicator.read_retired(GROUP, best).next_rows().await.unwrap_err();
    assert!(error.contains("next best copy"), "{error}");
    assert_eq!(replicator.survey_copies(GROUP).await.retired, copies);
    replicator.stop_replica(NEW).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn empty_replica_is_no_survivor_and_continues_only_on_request() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    give_up_all(&rig, Level::ONE_ZERO).await;
    let replicator = &rig.homes[2].replicator;
    let refused = replicator.find_survivor(GROUP).await;
    assert!(matches!(refused, Err(RecoveryError::NotHere(_))), "{refused:?}");
    recover(&rig, None, 2 * replication::limits::RECOVERY_TERM_GAP).await;
    let last = replicator.survey_copies(GROUP).await.best_member;
    assert_eq!(last.map(timeline_of), Some(3));
    replicator.stop_replica(NEW).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn survey_needs_no_finished_upgrade_and_names_the_silent_nodes() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    give_up_all(&rig, Level::SITES).await;
    rig.wires.partitioned.lock().insert(rig.homes[1].place.node);
    let copies = rig.replicator().survey_copies(GROUP).await;
    assert_eq!((copies.retired.len(), copies.silent_nodes.len()), (2, 1));
    rig.homes[2].replicator.stop_replica(NEW).await;
}
