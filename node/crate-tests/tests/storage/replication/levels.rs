//! A group raises its level while nodes run different releases.

use std::time::Duration;

use bytes::Bytes;
use mail_model::{Level, NodeId, ReplicaId};
use replication::{Command, GroupClient};

use super::rig::{GROUP, REPLICAS, ReplicaHost, Rig, WAIT_TIMEOUT, eventually};

/// A command that needs this group level.
fn command_requiring_level(level: u32) -> Command {
    Command {
        payload: Bytes::new(),
        blob: None,
        level: Level(level),
    }
}

/// The level at which a group applies a command, as its state machine sees it.
async fn applied_level(home: &ReplicaHost, command: Command) -> Level {
    let applied = home
        .replicator
        .propose(GROUP, command, WAIT_TIMEOUT)
        .await
        .expect("taken");
    Level(u32::from_be_bytes(applied.reply[..].try_into().expect("a level")))
}

/// Asks the group's leader to raise the level by one, up to `max_level`.
async fn raise_level(homes: &[ReplicaHost], max_level: u32) -> Result<Level, String> {
    loop {
        for home in homes {
            if let Some(level) = home.replicator.raise_level(GROUP, Level(max_level)).await? {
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
async fn group_raises_its_level_stepwise_and_shelves_record_it() {
    let rig = Rig::with_max_levels(REPLICAS, |_| Level(2)).await;
    assert_eq!(applied_level(&rig.homes[0], command_requiring_level(0)).await, Level(0));
    for (max_level, level) in [(0, 0), (2, 1), (2, 2), (2, 2)] {
        assert_eq!(raise_level(&rig.homes, max_level).await, Ok(Level(level)));
        assert!(rig.homes.iter().all(|home| home.disk.level().level == Level(level)));
    }
    assert_eq!(applied_level(&rig.homes[0], command_requiring_level(0)).await, Level(2));

    // The level is stored in the state, so it survives a restart.
    let (replica, home) = rig.leader();
    home.replicator.stop_replica(replica).await;
    let store = home.shelf.replica(replica).expect("it was only stopped");
    let started = home
        .replicator
        .start_replica(store, home.place, std::sync::Arc::new(super::rig::BlobStateMachine));
    started.await.expect("it runs");
    assert_eq!(home.replicator.level(GROUP), Level(2));
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn command_waits_until_its_group_reaches_its_level() {
    let rig = Rig::with_max_levels(REPLICAS, |_| Level(1)).await;
    applied_level(&rig.homes[0], command_requiring_level(0)).await;
    let (at, raise_result) = tokio::join!(
        applied_level(&rig.homes[1], command_requiring_level(1)),
        raise_level(&rig.homes, 1)
    );
    assert_eq!((at, raise_result), (Level(1), Ok(Level(1))));
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn level_is_not_raised_while_an_older_version_answers() {
    let rig = Rig::with_max_levels(REPLICAS, |node| Level(u32::from(node < REPLICAS))).await;
    applied_level(&rig.homes[0], command_requiring_level(0)).await;
    let refused = raise_level(&rig.homes, 1).await;
    assert!(refused.is_err(), "{refused:?}");
    assert_eq!(applied_level(&rig.homes[0], command_requiring_level(0)).await, Level(0));
    let old_host = &rig.homes[2];
    assert_eq!(old_host.disk.level().level, Level(0));
    assert_eq!(old_host.replicator.wait_for_unsupported_level().await.level, Level(1));
    stop(&rig).await;
}

/// A node with an older release that was unavailable while its group raised its level receives no data of that level afterwards.
/// `has_log` selects catch-up from the log or from a snapshot.
async fn check_older_version_gets_no_data(has_log: bool) {
    const PIECES: u8 = 12;
    let rig = Rig::with_max_levels(REPLICAS, |node| Level(u32::from(node < REPLICAS))).await;
    rig.write(1).await;
    let (node, (others, old)) = (NodeId([REPLICAS; 16]), rig.homes.split_at(2));
    let old = &old[0];
    rig.wires.partitioned.lock().insert(node);
    assert_eq!(raise_level(others, 1).await, Ok(Level(1)));
    if !has_log {
        for number in 0..PIECES {
            rig.propose(number).await;
        }
        others.iter().for_each(|home| home.replicator.start_log_retention(1));
        let is_purged =
            |(id, home): (u64, &ReplicaHost)| home.count_keys(ReplicaId(id), shelf::Column::Log) < PIECES.into();
        eventually(|| (1..).zip(others).all(is_purged)).await;
    }
    rig.wires.partitioned.lock().clear();
    assert_eq!(old.replicator.wait_for_unsupported_level().await.level, Level(1));
    assert_eq!(applied_level(&others[0], command_requiring_level(1)).await, Level(1));
    assert_eq!(old.replicator.level(GROUP), Level(0));
    assert_eq!(old.disk.level().level, Level(0));
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn older_version_gets_no_entry_of_an_unsupported_level() {
    check_older_version_gets_no_data(true).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn older_version_gets_no_snapshot_of_an_unsupported_level() {
    check_older_version_gets_no_data(false).await;
}
