//! A requested purge removes a log and its freed bodies, unless a backup or a member needs them.

use std::time::Duration;

use bytes::Bytes;
use mail_model::{LogIndex, ReplicaId};
use replication::{Command, GroupClient, LogPurgeError};
use shelf::Column;

use super::rig::{GROUP, REPLICAS, ReplicaHost, Rig, WAIT_TIMEOUT, piece_command};

async fn purge(home: &ReplicaHost, timeout: Duration) -> Result<(), LogPurgeError> {
    let mut results = home.replicator.purge_logs(home.place.shelf, timeout).await;
    results.pop_first().expect("it has a replica").1
}

async fn delete(home: &ReplicaHost, piece: LogIndex) {
    let command = Command {
        payload: Bytes::copy_from_slice(&piece.0.to_be_bytes()),
        blob: None,
        ..piece_command(0)
    };
    let applied = home.replicator.propose(GROUP, command, WAIT_TIMEOUT).await;
    applied.expect("taken");
}

#[tokio::test(flavor = "multi_thread")]
async fn every_replica_loses_its_entries_its_freed_bodies_and_an_abandoned_snapshot() {
    let rig = Rig::new(REPLICAS).await;
    let pieces = rig.write(3).await;
    delete(&rig.homes[0], pieces[1]).await;
    let store = rig.homes[0].shelf.replica(ReplicaId(1)).expect("opens");
    let staged = store
        .stage(b"abandoned")
        .and_then(|staging| staging.put_blobs([(pieces[1], Bytes::from("body"))]));
    staged.expect("written");
    for (id, home) in (1..).map(ReplicaId).zip(&rig.homes) {
        assert_eq!(purge(home, WAIT_TIMEOUT).await, Ok(()));
        assert_eq!(home.count_keys(id, Column::Blob), 2);
        let bounds = home.shelf.replica(id).and_then(|store| store.bounds()).expect("read");
        assert!(bounds.purged.is_some_and(|(index, _)| index > pieces[2]));
    }
    rig.write(1).await;
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn log_stays_until_the_backup_has_it() {
    let rig = Rig::new(1).await;
    let (home, pieces) = (&rig.homes[0], rig.write(2).await);
    delete(home, pieces[0]).await;
    home.replicator.hold_logs([(GROUP, pieces[1])].into(), [].into());
    assert_eq!(purge(home, Duration::ZERO).await, Err(LogPurgeError::HeldForBackup));
    assert_eq!(home.count_keys(ReplicaId(1), Column::Blob), 2);
    home.replicator
        .hold_logs([(GROUP, LogIndex(u64::MAX))].into(), [].into());
    assert_eq!(purge(home, WAIT_TIMEOUT).await, Ok(()));
    assert_eq!(home.count_keys(ReplicaId(1), Column::Blob), 1);
    home.replicator.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn leader_keeps_its_log_for_a_stopped_member_and_names_it() {
    let rig = Rig::new(REPLICAS).await;
    let pieces = rig.write(1).await;
    let (leader_id, leader) = rig.leader();
    let mut followers = (1..).map(ReplicaId).zip(&rig.homes).filter(|(id, _)| *id != leader_id);
    let (stopped_id, stopped) = followers.next().expect("there are two");
    stopped.replicator.stop_replica(stopped_id).await;
    delete(leader, pieces[0]).await;
    let result = purge(leader, Duration::from_secs(1)).await;
    assert!(
        matches!(result, Err(LogPurgeError::HeldForMember { place, .. }) if place == stopped.place),
        "{result:?}"
    );
    assert_eq!(leader.count_keys(leader_id, Column::Blob), 1);
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}
