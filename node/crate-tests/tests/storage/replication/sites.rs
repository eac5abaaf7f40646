//! A group whose nodes are at several sites.

use std::collections::BTreeMap;
use std::time::Duration;

use mail_model::{NodeId, ReplicaId};
use placement::{Site, SiteRole};
use replication::{Clock, GroupClient, SystemClock, Token};

use super::rig::{GROUP, PIECE_SIZE, REPLICAS, Rig, WAIT_TIMEOUT, eventually, piece_command};

fn site(name: &str, role: SiteRole, storage_only: bool) -> Site {
    let name = name.to_owned();
    Site {
        name,
        role,
        storage_only,
    }
}

/// Gives the rig's three nodes their sites.
fn set_sites(rig: &Rig, sites: [Site; 3]) {
    let sites: BTreeMap<NodeId, Site> = rig.homes.iter().map(|home| home.place.node).zip(sites).collect();
    for home in &rig.homes {
        home.replicator.set_sites(sites.clone());
    }
}

fn watch_peers(rig: &Rig) {
    for home in &rig.homes {
        home.replicator.watch_peers();
    }
}

async fn stop(rig: &Rig) {
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn recovery_point_of_an_idle_group_advances_only_while_the_primary_answers() {
    let rig = Rig::new(REPLICAS).await;
    let index = rig.write(1).await[0];
    let primary = site("a", SiteRole::Active, false);
    set_sites(&rig, [primary.clone(), primary, site("b", SiteRole::Standby, false)]);
    let (standby, written_ms) = (&rig.homes[2], SystemClock.now_ms());
    watch_peers(&rig);
    let point_ms = || standby.replicator.recovery_points()[&GROUP].time_ms;
    eventually(|| point_ms() > written_ms).await;
    let points = rig.replicator().standby_points(WAIT_TIMEOUT).await;
    assert_eq!(points[&GROUP].replica, ReplicaId(3));
    assert!(rig.replicator().standby_has(GROUP, Token(index.0), WAIT_TIMEOUT).await);
    assert!(!rig.replicator().standby_has(GROUP, Token(u64::MAX), WAIT_TIMEOUT).await);

    rig.wires.partitioned.lock().insert(standby.place.node);
    tokio::time::sleep(Duration::from_millis(10)).await;
    let cut_ms = SystemClock.now_ms();
    tokio::time::sleep(Duration::from_millis(1_100)).await;
    assert!(point_ms() <= cut_ms);
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn storage_only_leader_hands_over() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let (leader, home) = rig.leader();
    let sites = [(1, "a"), (2, "b"), (3, "c")].map(|(id, name)| site(name, SiteRole::Active, leader == ReplicaId(id)));
    set_sites(&rig, sites);
    watch_peers(&rig);
    let mut others = rig.homes.iter().filter(|other| other.place != home.place);
    let (one, other) = (others.next().expect("three"), others.next().expect("three"));
    eventually(|| one.replicator.leads(GROUP) || other.replicator.leads(GROUP)).await;
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn site_that_is_cut_off_from_another_reaches_it_through_the_third() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let (leader, home) = rig.leader();
    // With a single serving node, no leader moves for balance.
    let sites = [(1, "a"), (2, "b"), (3, "c")].map(|(id, name)| site(name, SiteRole::Active, leader != ReplicaId(id)));
    set_sites(&rig, sites);
    let cut_off = rig.homes.iter().find(|other| other.place != home.place).expect("three");
    assert!(rig.wires.cut_link.set([home.place.node, cut_off.place.node]).is_ok());
    watch_peers(&rig);
    let applied = cut_off.replicator.propose(GROUP, piece_command(9), WAIT_TIMEOUT).await;
    let index = applied.expect("it reaches the leader").index;
    eventually(|| cut_off.replicator.applied(GROUP) >= Some(Token(index.0))).await;
    eventually(|| rig.homes.iter().all(|any| any.replicator.health().dead.is_empty())).await;
    stop(&rig).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn new_replica_takes_the_bodies_from_its_own_site() {
    const PIECES: u8 = 12;
    let rig = Rig::new(REPLICAS).await;
    let indexes = rig.write(PIECES).await;
    for home in &rig.homes {
        let purged = home.replicator.purge_logs(home.place.shelf, WAIT_TIMEOUT).await;
        assert!(purged.values().all(Result::is_ok), "{purged:?}");
    }
    // Otherwise the new replica would reuse the bodies on its shelf.
    indexes.into_iter().for_each(|index| rig.damage(2, index));
    let far = site("b", SiteRole::Active, false);
    set_sites(&rig, [site("a", SiteRole::Active, false), far.clone(), far]);
    rig.replace_replica(ReplicaId(3), ReplicaId(4)).await;
    let bytes = rig.wires.bulk_bytes.lock().clone();
    let between_sites = bytes.get(&[rig.homes[0].place.node, rig.homes[2].place.node]);
    assert!(between_sites.is_none_or(|bytes| *bytes < PIECE_SIZE), "{bytes:?}");
    stop(&rig).await;
}
