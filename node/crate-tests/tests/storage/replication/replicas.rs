//! Tests of how the replicas of a group restore one that lacks data.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{BlobId, GroupId, Level, LogIndex, ReplicaId};
use replication::{
    Command, DirectoryRetiredReplicas, FreeSpaceClass, GroupClient, Handler, MemberChangeError, MemberProgress,
    ReadError, RecoveryError, RepairPieceError, ReplicaSpec, ShelfLabel, StartError, Token,
};
use shelf::{Column, Crash, DamagedPiece, ErrorClass, MemFaults, ReplicaState, Shelf};

use super::rig::{
    BlobStateMachine, GROUP, PIECE_SIZE, REPLICAS, ReplicaHost, Rig, WAIT_TIMEOUT, eventually, piece_command,
    reply_contains,
};

#[tokio::test(flavor = "multi_thread")]
async fn damaged_piece_is_repaired_on_the_affected_replica() {
    let rig = Rig::new(1).await;
    // Write enough that the first piece is read from disk.
    let index = rig.write(12).await[0];
    rig.damage(2, index);
    let replica = ReplicaId(REPLICAS.into());
    assert_eq!(rig.damaged_pieces(2), [DamagedPiece { replica, index }]);
    let repaired = rig.replicator().repair_piece(replica, index, WAIT_TIMEOUT).await;
    repaired.expect("two others have it");
    assert_eq!(rig.damaged_pieces(2), []);
    let repaired = rig.homes.iter().map(|home| home.shelf.repaired_recently());
    assert!(repaired.eq([0, 0, 1]), "the others had nothing to repair");

    // If all copies are damaged, the repair must not report success.
    (0..3).for_each(|replica| rig.damage(replica, index));
    let repair_timeout = Duration::from_secs(5);
    let repaired = rig.replicator().repair_piece(replica, index, repair_timeout).await;
    assert!(matches!(repaired, Err(RepairPieceError::NoCopy(_))), "{repaired:?}");
    assert_eq!(rig.damaged_pieces(2).len(), 1);
    rig.replicator().stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_that_stopped_by_itself_is_started_again_and_catches_up() {
    let rig = Rig::new(1).await;
    rig.write(1).await;
    let (replica, home) = (ReplicaId(REPLICAS.into()), &rig.homes[2]);
    let status = || {
        let mut all = home.replicator.status().into_iter();
        all.find(|status| status.replica == replica).expect("it is here")
    };
    // Reads fail briefly, which does not fail the shelf.
    home.disk.set_faults(MemFaults {
        fail_reads: Some(ErrorClass::Permission),
        ..MemFaults::default()
    });
    let missed = rig.propose(1).await;
    eventually(|| status().stopped.is_some()).await;
    assert!(home.shelf.failure().is_none());
    home.disk.set_faults(MemFaults::default());
    home.replicator.restart_stopped(home.place.shelf).await;
    assert_eq!(status().stopped, None);
    eventually(|| status().applied_index >= missed.0).await;

    // A replica that fails to start is retried too.
    let new = ReplicaId(9);
    let store = home.shelf.create_replica(new, GroupId(2)).expect("created");
    home.disk.set_faults(MemFaults {
        fail_reads: Some(ErrorClass::Permission),
        ..MemFaults::default()
    });
    let started = home
        .replicator
        .start_replica(store, home.place, Arc::new(BlobStateMachine))
        .await;
    assert!(started.is_err() && !home.replicator.is_running(new));
    home.disk.set_faults(MemFaults::default());
    home.replicator.restart_stopped(home.place.shelf).await;
    assert!(home.replicator.is_running(new));
    rig.replicator().stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn comparison_stays_at_one_entry_while_a_digest_is_slow() {
    let rig = Rig::new(1).await;
    rig.write(1).await;
    // A shelf that is busy with another group's digest.
    let (release_sender, release_receiver) = mpsc::channel::<()>();
    let busy = move || assert!(release_receiver.recv().is_err(), "it ends with the other end");
    rig.homes[2].shelf.run_background(busy).expect("taken");
    let compare = async || {
        let compared = rig.replicator().compare(GROUP).await.expect("taken");
        compared.expect("it is led from here")
    };
    let first = compare().await;
    assert!(first.in_progress.iter().eq([&ReplicaId(REPLICAS.into())]) && first.digests.len() == 2);
    drop(release_sender);
    let second = compare().await;
    assert!(second.is_finished() && second.is_equal() && second.digests.len() == 3);
    assert_eq!(first.index, second.index, "nobody has to start over");
    assert!(compare().await.index > second.index);
    rig.replicator().stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn replica_retired_while_stopped_never_runs_again() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let (replica, home) = (ReplicaId(REPLICAS.into()), &rig.homes[2]);
    home.replicator.stop_replica(replica).await;
    // The replica's own node does not know that the replica is retired.
    for other in &rig.homes[..2] {
        let given_up = DirectoryRetiredReplicas {
            recovered_ms: 0,
            replicas: [replica].into(),
            ..DirectoryRetiredReplicas::default()
        };
        other.replicator.set_placement(Vec::new(), given_up);
    }
    let store = home.shelf.replica(replica).expect("it was only stopped");
    let started = home
        .replicator
        .start_replica(store, home.place, Arc::new(BlobStateMachine));
    let started = started.await;
    assert!(
        matches!(started, Err(replication::StartError::GivenUp { .. })),
        "{started:?}"
    );
    assert!(home.shelf.replica(replica).is_err(), "that is on its disk");
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn replica_that_lost_acknowledged_data_is_kept_but_does_not_run() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(4).await;
    let (replica, home) = (ReplicaId(REPLICAS.into()), &rig.homes[2]);
    home.replicator.stop_replica(replica).await;
    home.disk.crash(Crash::LoseSynced { batches: 3 });
    let shelf = Shelf::start(ShelfLabel::new("s", 2), Arc::new(home.disk.open())).expect("starts");
    let store = shelf.replica(replica).expect("it does not know");
    let started = home
        .replicator
        .start_replica(store, home.place, Arc::new(BlobStateMachine));
    let started = started.await;
    assert!(
        matches!(started, Err(replication::StartError::LostData { .. })),
        "{started:?}"
    );
    assert!(home.replicator.status().is_empty());
    // The replica may be the group's best remaining copy.
    assert_eq!(shelf.replicas().expect("listed")[0].state, ReplicaState::Doubtful);
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn successor_reuses_bodies_left_on_its_shelf() {
    const PIECES: u8 = 40;
    let rig = Rig::new(REPLICAS).await;
    rig.write(PIECES).await;
    rig.purge_logs(PIECES).await;

    // The old replica must not run again, but its data is intact.
    let bytes_before = rig.wires.bytes.load(Ordering::Relaxed);
    let new = ReplicaId(4);
    rig.replace_replica(ReplicaId(3), new).await;
    let transferred_bytes = rig.wires.bytes.load(Ordering::Relaxed) - bytes_before;
    let total_bytes = usize::from(PIECES) * PIECE_SIZE;
    assert!(
        transferred_bytes < total_bytes / 10,
        "{transferred_bytes} bytes crossed the network for {total_bytes}"
    );
    assert_eq!(rig.homes[2].count_keys(new, Column::Blob), usize::from(PIECES));
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn empty_replica_gets_a_snapshot_regardless_of_log_retention() {
    const PIECES: u8 = 12;
    let rig = Rig::new(REPLICAS).await;
    rig.write(PIECES).await;
    let before = rig.log_row_counts();
    rig.homes
        .iter()
        .for_each(|home| home.replicator.start_log_retention(u64::MAX));
    let has_shrunk = |(now, before): (usize, &usize)| (usize::from(PIECES)..*before).contains(&now);
    eventually(|| rig.log_row_counts().into_iter().zip(&before).all(has_shrunk)).await;

    let new = ReplicaId(4);
    rig.replace_replica(ReplicaId(3), new).await;
    assert_eq!(rig.homes[2].count_keys(new, Column::Blob), usize::from(PIECES));
    assert!(rig.homes[2].count_keys(new, Column::Log) < PIECES.into());
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn piece_lost_on_all_replicas_does_not_block_replication() {
    const PIECES: u8 = 12;
    let rig = Rig::new(REPLICAS).await;
    let (replica, last) = (ReplicaId(REPLICAS.into()), &rig.homes[2]);
    // Catch-up through the log: the replica was unavailable when the piece was written, and then both other copies were damaged.
    let store = last.shelf.replica(replica).expect("it is there");
    last.replicator.stop_replica(replica).await;
    let mut written = Vec::new();
    for number in 0..PIECES {
        written.push(rig.propose(number).await);
    }
    let (first, end) = (written[0], written[written.len() - 1]);
    [0, 1].into_iter().for_each(|home| rig.damage(home, first));
    let started = last
        .replicator
        .start_replica(store, last.place, Arc::new(BlobStateMachine));
    started.await.expect("it runs");
    eventually(|| last.replicator.applied(GROUP) >= Some(Token(end.0))).await;
    for home in &rig.homes {
        let id = BlobId {
            group: GROUP,
            index: first,
        };
        let read = home.replicator.read_blob(id, WAIT_TIMEOUT).await;
        assert!(matches!(read, Err(ReadError::Damaged(lost)) if lost == id), "{read:?}");
    }
    // Catch-up through a snapshot.
    rig.purge_logs(PIECES).await;
    let new = ReplicaId(4);
    rig.replace_replica(replica, new).await;
    assert_eq!(last.count_keys(new, Column::Blob), usize::from(PIECES));
    assert_eq!(
        rig.damaged_pieces(2),
        [DamagedPiece {
            replica: new,
            index: first
        }]
    );
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn filling_shelf_frees_deleted_bodies_despite_few_writes() {
    let rig = Rig::new(REPLICAS).await;
    let written = rig.write(3).await;
    let command = Command {
        payload: Bytes::copy_from_slice(&written[0].0.to_be_bytes()),
        blob: None,
        level: Level::FIRST,
    };
    let deleted = rig.replicator().propose(GROUP, command, WAIT_TIMEOUT).await;
    deleted.expect("taken");
    for home in &rig.homes {
        home.replicator.start_log_retention(u64::MAX);
        home.replicator
            .set_low_space_shelves(vec![(home.place.shelf, FreeSpaceClass::NoReplicas)]);
    }
    let bodies = |(number, home): (u64, &ReplicaHost)| home.count_keys(ReplicaId(number), Column::Blob);
    eventually(|| (1..).zip(&rig.homes).map(bodies).eq([2; 3])).await;
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_replica_does_not_fill_its_shelf_up() {
    const PIECES: u8 = 12;
    let rig = Rig::new(REPLICAS).await;
    rig.write(PIECES).await;
    rig.purge_logs(PIECES).await;
    let (new, home) = (ReplicaId(4), &rig.homes[2]);
    home.replicator
        .set_low_space_shelves(vec![(home.place.shelf, FreeSpaceClass::NoGrowth)]);
    let make_room = async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(home.count_keys(new, Column::Blob), 0);
        home.replicator.set_low_space_shelves(Vec::new());
    };
    tokio::join!(rig.replace_replica(ReplicaId(3), new), make_room);
    assert_eq!(home.count_keys(new, Column::Blob), usize::from(PIECES));
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_replica_answers_no_query_until_it_has_joined() {
    let rig = Rig::new(REPLICAS).await;
    let (written, home) = (rig.write(3).await[2], &rig.homes[2]);
    let read = async || {
        let query = home.replicator.query(GROUP, Token(0), Bytes::new(), WAIT_TIMEOUT);
        query.await.expect("a replica answers").token
    };
    home.replicator.stop_replica(ReplicaId(3)).await;
    home.start_replica(ReplicaId(4)).await;
    assert!(read().await >= Token(written.0), "the empty replica has answered");
    home.replicator.stop_replica(ReplicaId(4)).await;

    rig.replace_replica(ReplicaId(3), ReplicaId(5)).await;
    let joined = rig.propose(3).await;
    eventually(|| home.replicator.applied(GROUP) >= Some(Token(joined.0))).await;
    for other in &rig.homes[..2] {
        other.replicator.stop().await;
    }
    assert!(read().await >= Token(joined.0));
    home.replicator.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn membership_change_is_done_only_once_committed() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let leader = rig.homes.iter().position(|home| home.replicator.leads(GROUP));
    let leader = leader.expect("it was written by one");
    for (number, home) in (1..).zip(&rig.homes).filter(|(number, _)| *number != leader as u64 + 1) {
        home.replicator.stop_replica(ReplicaId(number)).await;
    }
    let places = rig.homes.iter().map(|home| (home.place, true));
    let mut desired_members: BTreeMap<_, _> = (1..).map(ReplicaId).zip(places).collect();
    desired_members.insert(ReplicaId(4), (rig.homes[0].place, false));
    let replicator = &rig.homes[leader].replicator;
    let proposed = replicator
        .reconcile_members(GROUP, &desired_members, async { true })
        .await;
    assert!(
        matches!(proposed, Err(MemberChangeError::NotAccepted { .. })),
        "{proposed:?}"
    );
    // The entry is only in the leader's log.
    assert_eq!(
        replicator
            .reconcile_members(GROUP, &desired_members, async { true })
            .await,
        Ok(MemberProgress::InProgress)
    );
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn proposer_learns_the_commit_index_from_the_reply() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let (leading, following): (Vec<_>, Vec<_>) = rig.homes.iter().partition(|home| home.replicator.leads(GROUP));
    let (leader, proposer) = (leading[0], following[0]);
    let muted_link = (leader.place.node, proposer.place.node);
    assert!(rig.wires.muted_link.set(muted_link).is_ok());
    let command = Command {
        payload: Bytes::new(),
        blob: None,
        level: Level::FIRST,
    };
    let written = proposer.replicator.propose(GROUP, command, WAIT_TIMEOUT).await;
    let written = Token(written.expect("taken").index.0);
    eventually(|| proposer.replicator.applied(GROUP) >= Some(written)).await;
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_is_started_again_leads_only_after_an_election() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let (replica, home) = rig.leader();
    let term = home.replicator.status()[0].term;
    home.replicator.stop_replica(replica).await;
    let store = home.shelf.replica(replica).expect("it was only stopped");
    let started = home
        .replicator
        .start_replica(store, home.place, Arc::new(BlobStateMachine));
    started.await.expect("it runs");
    let leads = |home: &ReplicaHost| home.replicator.leads(GROUP);
    eventually(|| rig.homes.iter().any(leads)).await;
    // Entries of the previous term may be on both other disks, but not on the restarted leader's disk.
    let (_, leader) = rig.leader();
    assert!(leader.replicator.status()[0].term > term);
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn data_loss_in_one_group_makes_the_whole_shelf_doubtful() {
    let rig = Rig::new(REPLICAS).await;
    let (replica, other, home) = (ReplicaId(REPLICAS.into()), ReplicaId(9), &rig.homes[2]);
    home.shelf.create_replica(other, GroupId(2)).expect("created");
    rig.write(4).await;
    home.replicator.stop_replica(replica).await;
    home.disk.crash(Crash::LoseSynced { batches: 3 });
    let shelf = Shelf::start(ShelfLabel::new("s", 2), Arc::new(home.disk.open())).expect("starts");
    let starting = [replica, other].map(|id| ReplicaSpec {
        store: shelf.replica(id).expect("it does not know"),
        place: home.place,
        app: Arc::new(BlobStateMachine),
    });
    let started = home.replicator.start_replicas(starting.into()).await;
    assert!(
        matches!(
            started.as_slice(),
            [Err(StartError::LostData { .. }), Err(StartError::ShelfLostData { .. })]
        ),
        "{started:?}"
    );
    assert!(home.replicator.status().is_empty());
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_learner_is_promoted_while_replicas_differ() {
    let rig = Rig::new(REPLICAS).await;
    let index = rig.write(1).await[0];
    let disk = &rig.homes[1].disk;
    let keys = disk.keys(Column::State);
    let row = keys.iter().find(|key| key.ends_with(&index.0.to_be_bytes()));
    disk.alter(Column::State, row.expect("written"), |row| row.push(1));
    let succeeded = rig.try_replace_replica(ReplicaId(3), ReplicaId(4)).await;
    assert!(
        matches!(succeeded, Err(MemberChangeError::Diverged { .. })),
        "{succeeded:?}"
    );
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn piece_of_an_uncommitted_entry_is_not_served() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let (leader, home) = rig.leader();
    let proposal = home.replicator.propose(GROUP, piece_command(1), WAIT_TIMEOUT).await;
    let index = LogIndex(proposal.expect("taken").index.0 + 1);
    for (id, other) in (1..).map(ReplicaId).zip(&rig.homes).filter(|(id, _)| *id != leader) {
        other.replicator.stop_replica(id).await;
    }
    let short_timeout = Duration::from_secs(1);
    let proposed = home.replicator.propose(GROUP, piece_command(2), short_timeout).await;
    assert!(proposed.is_err(), "nobody else has it");
    let store = home.shelf.replica(leader).expect("it runs");
    assert!(store.blob(index).expect("reads").is_some(), "it is in the log");
    let read = home
        .replicator
        .read_blob(BlobId { group: GROUP, index }, short_timeout)
        .await;
    assert!(matches!(read, Err(ReadError::Unavailable { .. })), "{read:?}");
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn piece_from_a_newer_version_is_not_reported_damaged_or_replaced() {
    let rig = Rig::new(REPLICAS).await;
    let mut command = piece_command(1);
    let record = command.blob.take().expect("it has one");
    // Every record begins with its version.
    let newer = [&[record[0] + 1], &record[1..]].concat();
    command.blob = Some(Bytes::from(newer));
    let proposal = rig.replicator().propose(GROUP, command, WAIT_TIMEOUT).await;
    let index = proposal.expect("taken").index;
    let id = BlobId { group: GROUP, index };
    let read = rig.replicator().read_blob(id, Duration::from_secs(1)).await;
    assert!(matches!(read, Err(ReadError::Unavailable { .. })), "{read:?}");
    assert!(rig.homes.iter().all(|home| home.shelf.repaired_recently() == 0));
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn entries_for_a_remote_replica_or_from_a_retired_one_are_refused() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let (leader, home) = rig.leader();
    let from = home.place.node;
    let frame = rig.wires.last_frames.lock()[&from].clone();
    // The frame was addressed to another replica.
    let answer = home.replicator.handle(from, frame.clone()).await;
    assert!(reply_contains(&answer, "does not run here"), "{answer:?}");
    for other in rig.homes.iter().filter(|other| other.place.node != from) {
        let given_up = DirectoryRetiredReplicas {
            recovered_ms: 0,
            replicas: [leader].into(),
            ..DirectoryRetiredReplicas::default()
        };
        other.replicator.set_placement(Vec::new(), given_up);
        let answer = other.replicator.handle(from, frame.clone()).await;
        assert!(reply_contains(&answer, "is retired"), "{answer:?}");
    }
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn recovery_requires_quorum_loss_and_the_longest_log() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let refused = rig.replicator().find_survivor(GROUP).await;
    assert!(matches!(refused, Err(RecoveryError::HasMajority(_))), "{refused:?}");

    let [longest, gone, behind] = &rig.homes[..] else {
        panic!("three replicas");
    };
    behind.replicator.stop_replica(ReplicaId(3)).await;
    rig.propose(1).await;
    longest.replicator.stop_replica(ReplicaId(1)).await;
    gone.replicator.stop_replica(ReplicaId(2)).await;
    let copy = |id, home: &ReplicaHost| ReplicaSpec {
        store: home.shelf.replica(id).expect("it was only stopped"),
        place: home.place,
        app: Arc::new(BlobStateMachine),
    };
    longest
        .replicator
        .register_doubtful(vec![copy(ReplicaId(1), longest)])
        .await;
    let started = behind.replicator.start_replicas(vec![copy(ReplicaId(3), behind)]).await;
    assert!(matches!(started.as_slice(), [Ok(())]), "{started:?}");
    let (longest_result, behind_result) = tokio::join!(
        longest.replicator.find_survivor(GROUP),
        behind.replicator.find_survivor(GROUP)
    );
    assert_eq!(longest_result.expect("it has most").replica, ReplicaId(1));
    assert!(
        matches!(behind_result, Err(RecoveryError::NotHere(_))),
        "{behind_result:?}"
    );
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}
