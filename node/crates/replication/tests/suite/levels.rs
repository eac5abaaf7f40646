//! A group raises its level while nodes run different versions.

use std::time::Duration;

use bytes::Bytes;
use mail_model::{Level, NodeId, ReplicaId};
use replication::{Command, GroupClient};

use crate::rig::{GROUP, Home, PATIENCE, REPLICAS, Rig, eventually};

/// A command that needs this group level.
fn from_level(level: u32) -> Command {
    Command {
        payload: Bytes::new(),
        blob: None,
        level: Level(level),
    }
}

/// The level at which a group applies a command, as its state machine sees it.
async fn applied_at(home: &Home, command: Command) -> Level {
    let applied = home.replicator.propose(GROUP, command, PATIENCE).await.expect("taken");
    Level(u32::from_be_bytes(applied.reply[..].try_into().expect("a level")))
}

/// Asks the group's leader to raise the level by one, up to `allowed`.
async fn take_up(homes: &[Home], allowed: u32) -> Result<Level, String> {
    loop {
        for home in homes {
            if let Some(level) = home.replicator.take_up_level(GROUP, Level(allowed)).await? {
                return Ok(level);
            }
        }
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
}

async fn stop(rig: &Rig) {
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_takes_up_one_level_after_the_other_and_its_shelves_say_so() {
    let rig = Rig::of_programs(REPLICAS, |_| Level(2)).await;
    assert_eq!(applied_at(&rig.homes[0], from_level(0)).await, Level(0));
    for (allowed, level) in [(0, 0), (2, 1), (2, 2), (2, 2)] {
        assert_eq!(take_up(&rig.homes, allowed).await, Ok(Level(level)));
        assert!(rig.homes.iter().all(|home| home.disk.level().level == Level(level)));
    }
    assert_eq!(applied_at(&rig.homes[0], from_level(0)).await, Level(2));

    // The level is in the state, which the next start reads.
    let (replica, home) = rig.leader();
    home.replicator.end_replica(replica).await;
    let store = home.shelf.replica(replica).expect("it was only stopped");
    let started = home
        .replicator
        .start_replica(store, home.place, std::sync::Arc::new(crate::rig::Blobs));
    started.await.expect("it runs");
    assert_eq!(home.replicator.level(GROUP), Level(2));
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_waits_until_its_group_has_taken_up_its_level() {
    let rig = Rig::of_programs(REPLICAS, |_| Level(1)).await;
    applied_at(&rig.homes[0], from_level(0)).await;
    let (at, taken_up) = tokio::join!(applied_at(&rig.homes[1], from_level(1)), take_up(&rig.homes, 1));
    assert_eq!((at, taken_up), (Level(1), Ok(Level(1))));
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_stays_at_its_level_while_a_program_answers_that_does_not_know_the_next_one() {
    let rig = Rig::of_programs(REPLICAS, |node| Level(u32::from(node < REPLICAS))).await;
    applied_at(&rig.homes[0], from_level(0)).await;
    let refused = take_up(&rig.homes, 1).await;
    assert!(refused.is_err(), "{refused:?}");
    assert_eq!(applied_at(&rig.homes[0], from_level(0)).await, Level(0));
    let old = &rig.homes[2];
    assert_eq!(old.disk.level().level, Level(0));
    assert_eq!(old.replicator.met_newer_level().await.level, Level(1));
    stop(&rig).await;
}

/// A node with an older version that was unavailable while its group raised its level receives no data of that level afterwards.
/// `has_log` selects catch-up from the log or from a snapshot.
async fn keep_from_old_program(has_log: bool) {
    const PIECES: u8 = 12;
    let rig = Rig::of_programs(REPLICAS, |node| Level(u32::from(node < REPLICAS))).await;
    rig.write(1).await;
    let (node, (others, old)) = (NodeId([REPLICAS; 16]), rig.homes.split_at(2));
    let old = &old[0];
    rig.wires.away.lock().expect("not poisoned").insert(node);
    assert_eq!(take_up(others, 1).await, Ok(Level(1)));
    if !has_log {
        for number in 0..PIECES {
            rig.propose(number).await;
        }
        others.iter().for_each(|home| home.replicator.start_log_retention(1));
        let is_purged = |(id, home): (u64, &Home)| home.keys_of(ReplicaId(id), shelf::Column::Log) < PIECES.into();
        eventually(|| (1..).zip(others).all(is_purged)).await;
    }
    rig.wires.away.lock().expect("not poisoned").clear();
    assert_eq!(old.replicator.met_newer_level().await.level, Level(1));
    assert_eq!(applied_at(&others[0], from_level(1)).await, Level(1));
    assert_eq!(old.replicator.level(GROUP), Level(0));
    assert_eq!(old.disk.level().level, Level(0));
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_older_program_gets_no_entry_of_a_level_that_it_does_not_know() {
    keep_from_old_program(true).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_older_program_gets_no_snapshot_of_a_level_that_it_does_not_know() {
    keep_from_old_program(false).await;
}
