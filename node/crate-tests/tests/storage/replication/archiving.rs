//! A group's history, read through a backup reader, reproduces the same state elsewhere.

use std::sync::Arc;

use bytes::Bytes;
use mail_model::{Level, LogIndex, ReplicaId};
use replication::{BackupReadError, BaseLoader, Replay, ShelfLabel, StateSnapshot, retired_log_end};
use shelf::{LogEntry, MemDisk, Shelf};

use super::rig::{BlobStateMachine, GROUP, PIECE_SIZE, REPLICAS, Rig, eventually, piece_command};

async fn rows_of(snapshot: &mut StateSnapshot) -> Vec<(Bytes, Bytes)> {
    let mut rows = Vec::new();
    while let Some(page) = snapshot.next_rows().await.expect("read") {
        rows.extend(page);
    }
    rows
}

#[tokio::test(flavor = "multi_thread")]
async fn base_and_log_reproduce_the_state_despite_damage_and_a_new_level() {
    let rig = Rig::new(REPLICAS).await;
    let first_pieces = rig.write(2).await;
    let readers: Vec<_> = rig
        .homes
        .iter()
        .flat_map(|home| home.replicator.backup_reader(GROUP))
        .collect();
    let mut ranks: Vec<_> = readers.iter().map(|tap| tap.rank()).collect();
    ranks.sort_unstable();
    assert_eq!(ranks, [0, 1, 2]);
    let mut base = readers[1].snapshot().await.expect("read").expect("founded");
    let leader = &rig.leader().1.replicator;
    assert_eq!(leader.raise_level(GROUP, Level(1)).await, Ok(Some(Level(1))));
    // Write enough that the damaged pieces are read from disk.
    let later_pieces = rig.write(12).await;
    rig.damage(1, first_pieces[0]);
    rig.damage(1, later_pieces[1]);

    let shelf = Shelf::start(ShelfLabel::new("past", 1), Arc::new(MemDisk::new("past").open())).expect("starts");
    let loader = BaseLoader::new(shelf.create_replica(ReplicaId(1), GROUP).expect("created"));
    loader.add_rows(rows_of(&mut base).await).await.expect("written");
    assert_eq!(Vec::from_iter(base.blobs().await.expect("read")), first_pieces);
    let records = readers[1].blobs(&base, &first_pieces).await.expect("read");
    assert_eq!(records[0], (first_pieces[0], piece_command(0).blob));
    let mut replay = loader
        .finish(base.position, Arc::new(BlobStateMachine))
        .await
        .expect("it fits");
    while let Some(next) = readers[1]
        .entries_after(replay.position(), PIECE_SIZE)
        .await
        .expect("read")
    {
        replay
            .apply(next.entries, LogIndex(u64::MAX), u64::MAX)
            .await
            .expect("applied");
        assert_eq!(replay.position(), next.last);
    }
    assert_eq!((base.level.level, replay.level()), (Level::FIRST, Level(1)));
    let mut current_snapshot = readers[0].snapshot().await.expect("read").expect("founded");
    assert_eq!(
        rows_of(&mut replay.snapshot().await.expect("read")).await,
        rows_of(&mut current_snapshot).await
    );
    assert_eq!(
        replay.blobs(vec![later_pieces[1]]).await.expect("read"),
        [piece_command(1).blob]
    );

    // The same index from a leader of an earlier term, as in an archive of an abandoned history.
    let mut abandoned_position = base.position;
    abandoned_position.entry.term -= 1;
    assert!(matches!(
        readers[1].entries_after(abandoned_position, PIECE_SIZE).await,
        Err(BackupReadError::Recovered)
    ));
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn piece_is_lost_only_if_every_replica_reports_it_lost() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let reader = rig.replicator().backup_reader(GROUP).expect("it runs here");
    let start_position = reader.snapshot().await.expect("read").expect("founded").position;
    // Write enough that the first piece is read from disk.
    let pieces = [rig.write(12).await[0]];
    let state = reader.snapshot().await.expect("read").expect("founded");
    (0..2).for_each(|replica| rig.damage(replica, pieces[0]));
    let partitioned_nodes = || rig.wires.partitioned.lock();
    partitioned_nodes().insert(rig.homes[2].place.node);
    let (base_result, log_result) = tokio::join!(
        reader.blobs(&state, &pieces),
        reader.entries_after(start_position, PIECE_SIZE)
    );
    assert!(
        matches!(base_result, Err(BackupReadError::Unreachable(_))),
        "{base_result:?}"
    );
    assert!(
        matches!(log_result, Err(BackupReadError::Unreachable(_))),
        "{log_result:?}"
    );

    rig.damage(2, pieces[0]);
    partitioned_nodes().clear();
    assert_eq!(
        reader.blobs(&state, &pieces).await.expect("all answer"),
        [(pieces[0], None)]
    );
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_is_purged_as_far_as_it_is_archived() {
    let rig = Rig::new(1).await;
    rig.write(4).await;
    let reader = rig.replicator().backup_reader(GROUP).expect("it runs here");
    let initial_position = reader.snapshot().await.expect("read").expect("founded").position;
    rig.write(1).await;
    let archived = reader.snapshot().await.expect("read").expect("founded").position;
    rig.write(2).await;
    rig.replicator()
        .hold_logs([(GROUP, archived.entry.index)].into(), [].into());
    rig.replicator().start_log_retention(PIECE_SIZE as u64);
    eventually(|| rig.log_row_counts().iter().all(|entries| *entries <= 3)).await;
    let retained_entries = reader.entries_after(archived, usize::MAX).await.expect("held");
    assert_eq!(retained_entries.expect("there are some").entries.len(), 2);
    assert!(matches!(
        reader.entries_after(initial_position, PIECE_SIZE).await,
        Err(BackupReadError::Purged)
    ));
    rig.replicator().stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retired_replica_is_read_with_the_entries_that_it_has_not_applied() {
    let rig = Rig::new(1).await;
    rig.write(1).await;
    let reader = rig.replicator().backup_reader(GROUP).expect("it runs here");
    let mut base = reader.snapshot().await.expect("read").expect("founded");
    let pieces = rig.write(2).await;
    let later = reader.entries_after(base.position, usize::MAX).await.expect("read");
    let (later, id) = (later.expect("there are some"), ReplicaId(1));

    let shelf = Shelf::start(ShelfLabel::new("old", 1), Arc::new(MemDisk::new("old").open())).expect("starts");
    let store = shelf.create_replica(id, GROUP).expect("created");
    let loader = BaseLoader::new(store.clone());
    loader.add_rows(rows_of(&mut base).await).await.expect("written");
    let loaded = loader.finish(base.position, Arc::new(BlobStateMachine)).await;
    drop(loaded.expect("it fits"));
    let entries = (base.position.entry.index.0 + 1..).zip(later.entries);
    let entries = entries.map(|(index, (head, blob))| LogEntry::new(LogIndex(index), head, blob));
    store.append(entries.collect(), Box::new(|_| {}));
    assert!(retired_log_end(&shelf, id).await.is_err(), "it may still run");
    shelf.retire_replica(id).expect("retired");

    assert_eq!(retired_log_end(&shelf, id).await.expect("read"), Some(later.last.entry));
    for _ in 0..2 {
        let replay = Replay::of_retired(&shelf, id, Arc::new(BlobStateMachine)).await;
        let replay = replay.expect("read");
        assert_eq!(replay.position(), later.last);
        let blobs = replay.blobs(vec![pieces[1]]).await.expect("read");
        assert_eq!(blobs, [piece_command(1).blob]);
    }
    assert!(shelf.replica(id).is_err(), "it never runs again");
    rig.replicator().stop().await;
}
