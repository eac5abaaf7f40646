//! A group's history, read through a backup reader, reproduces the same state elsewhere.

use std::sync::Arc;

use bytes::Bytes;
use mail_model::{Level, LogIndex, ReplicaId};
use replication::{BackupReadError, BaseLoader, ShelfLabel, StateSnapshot};
use shelf::{MemDisk, Shelf};

use crate::rig::{Blobs, GROUP, PIECE_SIZE, REPLICAS, Rig, eventually, with_piece};

async fn rows_of(frozen: &mut StateSnapshot) -> Vec<(Bytes, Bytes)> {
    let mut rows = Vec::new();
    while let Some(page) = frozen.next_rows().await.expect("read") {
        rows.extend(page);
    }
    rows
}

#[tokio::test(flavor = "multi_thread")]
async fn base_and_log_reproduce_the_state_despite_damage_and_a_new_level() {
    let rig = Rig::new(REPLICAS).await;
    let first = rig.write(2).await;
    let taps: Vec<_> = rig
        .homes
        .iter()
        .flat_map(|home| home.replicator.backup_reader(GROUP))
        .collect();
    let mut ranks: Vec<_> = taps.iter().map(|tap| tap.rank()).collect();
    ranks.sort_unstable();
    assert_eq!(ranks, [0, 1, 2]);
    let mut base = taps[1].snapshot().await.expect("read").expect("founded");
    let leader = &rig.leader().1.replicator;
    assert_eq!(leader.raise_level(GROUP, Level(1)).await, Ok(Some(Level(1))));
    // Write enough that the damaged pieces are read from disk.
    let later = rig.write(12).await;
    rig.damage(1, first[0]);
    rig.damage(1, later[1]);

    let shelf = Shelf::start(ShelfLabel::new("past", 1), Arc::new(MemDisk::new("past").open())).expect("starts");
    let loading = BaseLoader::new(shelf.create_replica(ReplicaId(1), GROUP).expect("created"));
    loading.add_rows(rows_of(&mut base).await).await.expect("written");
    assert_eq!(base.blobs().await.expect("read"), first);
    let records = taps[1].blobs(&base, &first).await.expect("read");
    assert_eq!(records[0], (first[0], with_piece(0).blob));
    let mut replay = loading.finish(base.position, Arc::new(Blobs)).await.expect("it fits");
    while let Some(next) = taps[1]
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
    let mut now = taps[0].snapshot().await.expect("read").expect("founded");
    assert_eq!(
        rows_of(&mut replay.snapshot().await.expect("read")).await,
        rows_of(&mut now).await
    );
    assert_eq!(replay.blobs(vec![later[1]]).await.expect("read"), [with_piece(1).blob]);

    // The same index from a leader of an earlier term, as in an archive of an abandoned history.
    let mut lost = base.position;
    lost.entry.term -= 1;
    assert!(matches!(
        taps[1].entries_after(lost, PIECE_SIZE).await,
        Err(BackupReadError::Recovered)
    ));
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_piece_is_lost_only_if_every_replica_says_so() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let tap = rig.replicator().backup_reader(GROUP).expect("it runs here");
    let before = tap.snapshot().await.expect("read").expect("founded").position;
    // Write enough that the first piece is read from disk.
    let pieces = [rig.write(12).await[0]];
    let state = tap.snapshot().await.expect("read").expect("founded");
    (0..2).for_each(|replica| rig.damage(replica, pieces[0]));
    let away = || rig.wires.partitioned.lock().expect("not poisoned");
    away().insert(rig.homes[2].place.node);
    let (of_base, of_log) = tokio::join!(tap.blobs(&state, &pieces), tap.entries_after(before, PIECE_SIZE));
    assert!(matches!(of_base, Err(BackupReadError::Unreachable(_))), "{of_base:?}");
    assert!(matches!(of_log, Err(BackupReadError::Unreachable(_))), "{of_log:?}");

    rig.damage(2, pieces[0]);
    away().clear();
    assert_eq!(
        tap.blobs(&state, &pieces).await.expect("all answer"),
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
    let tap = rig.replicator().backup_reader(GROUP).expect("it runs here");
    let early = tap.snapshot().await.expect("read").expect("founded").position;
    rig.write(1).await;
    let archived = tap.snapshot().await.expect("read").expect("founded").position;
    rig.write(2).await;
    rig.replicator()
        .hold_logs([(GROUP, archived.entry.index)].into(), [].into());
    rig.replicator().start_log_retention(PIECE_SIZE as u64);
    eventually(|| rig.entries().iter().all(|entries| *entries <= 3)).await;
    let held = tap.entries_after(archived, usize::MAX).await.expect("held");
    assert_eq!(held.expect("there are some").entries.len(), 2);
    assert!(matches!(
        tap.entries_after(early, PIECE_SIZE).await,
        Err(BackupReadError::Purged)
    ));
    rig.replicator().stop().await;
}
