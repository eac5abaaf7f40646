//! Tests which connections are admitted and which are displaced.

use crate::admission::*;

fn peer_at(address: &str) -> Peer {
    Peer::Ip(address.parse().unwrap())
}

fn admission(total_max: usize, client_max: usize) -> Admission {
    Admission::new(AdmissionLimits {
        client_max,
        ..AdmissionLimits::total(total_max)
    })
}

#[tokio::test]
async fn one_client_cannot_take_all_slots() {
    let admission = admission(4, 2);
    let first = admission.admit(peer_at("192.0.2.1")).unwrap();
    let _second = admission.admit(peer_at("::ffff:192.0.2.1")).unwrap();
    assert!(admission.admit(peer_at("192.0.2.1")).is_none());
    let _other = admission.admit(peer_at("192.0.2.2")).unwrap();
    drop(first);
    assert!(admission.admit(peer_at("192.0.2.1")).is_some());
}

#[tokio::test]
async fn the_addresses_of_one_ipv6_host_count_together() {
    let admission = admission(4, 1);
    let _first = admission.admit(peer_at("2001:db8::1")).unwrap();
    assert!(admission.admit(peer_at("2001:db8::2")).is_none());
    assert!(admission.admit(peer_at("2001:db8:0:1::1")).is_some());
}

#[tokio::test]
async fn proxied_client_is_counted_under_its_own_address() {
    let admission = admission(4, 1);
    let first = admission.admit_unassigned().unwrap();
    let second = admission.admit_unassigned().unwrap();
    assert!(first.try_assign_client(peer_at("192.0.2.1")));
    assert!(!second.try_assign_client(peer_at("192.0.2.1")), "it has one");
    drop(second);
    let third = admission.admit_unassigned().unwrap();
    assert!(third.try_assign_client(peer_at("192.0.2.2")));
    drop((first, third));
    assert!(admission.inner.counts().members.is_empty());
    let _all: Vec<_> = (0..4).map(|_| admission.admit_unassigned().unwrap()).collect();
    assert!(
        admission.admit_unassigned().is_none(),
        "unnamed ones count in the total"
    );
}

#[tokio::test]
async fn localhost_counts_only_toward_the_total() {
    let admission = admission(3, 1);
    let _first = admission.admit(peer_at("127.0.0.1")).unwrap();
    let _second = admission.admit(peer_at("::1")).unwrap();
    let third = admission.admit(Peer::Local).unwrap();
    assert!(admission.admit(Peer::Local).is_none());
    drop(third);
    let _other = admission.admit(peer_at("127.0.0.2")).unwrap();
    assert!(admission.admit(peer_at("127.0.0.2")).is_none());
}

#[tokio::test(start_paused = true)]
async fn connection_rate_limit_affects_only_the_offending_client() {
    let limits = AdmissionLimits {
        client_max: 10,
        client_interval: Duration::from_millis(100),
        ..AdmissionLimits::total(1_000)
    };
    let admission = Admission::new(limits);
    let admitted = |from_address: &str, times: usize| {
        let tries = (0..times).filter(|_| admission.admit(peer_at(from_address)).is_some());
        tries.count()
    };
    assert_eq!(admitted("192.0.2.1", 100), 10);
    assert_eq!(admitted("192.0.2.2", 5), 5);
    tokio::time::sleep(Duration::from_millis(350)).await;
    assert_eq!(
        admitted("192.0.2.1", 100),
        3,
        "what was refused meanwhile costs nothing"
    );
    tokio::time::sleep(Duration::from_mins(1)).await;
    assert_eq!(
        admitted("192.0.2.1", 100),
        10,
        "and no more than before however long it waits"
    );
}

/// Returns an `Admission` configured by a cluster file that has `lines` below `[service]`.
fn admission_from_config(lines: &str) -> Admission {
    let text = format!(
        "[cluster]\nname = 'c'\n[service]\nnames = ['mail.example.org']\n{lines}\n\
         [[node]]\nname = 'n'\nhost = 'n.example.org'\nstate_dir = 'n'\nshelf = [{{ name = 'a', path = 'a' }}]\n"
    );
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("cluster.toml");
    std::fs::write(&path, text).unwrap();
    Admission::new(AdmissionLimits::from_config(
        &ClusterConfig::load(&path, cluster_config::SyntaxChecks::NONE).unwrap(),
    ))
}

fn numbered_peer(provider: u16, site: u16, host: u16) -> Peer {
    Peer::Ip([0x3fff, provider, site, host, 0, 0, 0, 1].into())
}

fn logged_in(admission: &Admission, peer: Peer, account: u16) -> Option<Ticket> {
    admission
        .admit(peer)
        .filter(|ticket| ticket.log_in(AccountId(account.into())))
}

/// Attempts 3,000 connections, and returns how many remain open.
fn count_open(connect: impl Fn(u16) -> Option<Ticket>) -> usize {
    let tickets: Vec<_> = (0..3_000).filter_map(connect).collect();
    tickets
        .iter()
        .filter(|ticket| !ticket.abort_handle.is_aborted())
        .count()
}

#[test]
fn full_network_displaces_its_oldest_unauthenticated_client() {
    let admission = admission(10_000, 10);
    let other_provider = admission.admit(numbered_peer(1, 0, 0)).unwrap();
    let neighbour = logged_in(&admission, numbered_peer(0, 0, 0), 1).unwrap();
    assert_eq!(
        count_open(|host| Some(admission.admit(numbered_peer(0, 0, host)).unwrap())),
        40
    );
    assert_eq!(
        count_open(|site| Some(admission.admit(numbered_peer(0, site, 0)).unwrap())),
        160
    );
    assert!(!other_provider.abort_handle.is_aborted() && !neighbour.abort_handle.is_aborted());
    drop((other_provider, neighbour));
    let counts = admission.inner.counts();
    assert!(counts.members.is_empty() && counts.slots.is_empty() && counts.live_tickets == 0);
}

#[test]
fn full_node_displaces_only_the_oldest_unauthenticated_client() {
    let admission = admission(3, 1);
    let user = logged_in(&admission, numbered_peer(0, 0, 0), 1).unwrap();
    let [old, young] = [1, 2].map(|provider| admission.admit(numbered_peer(provider, 0, 0)).unwrap());
    assert!(admission.admit(numbered_peer(2, 0, 0)).is_none());
    assert!(!old.abort_handle.is_aborted(), "a refused connection displaces nobody");
    let _new = logged_in(&admission, numbered_peer(3, 0, 0), 2).unwrap();
    assert_eq!(
        [&user, &old, &young].map(|one| one.abort_handle.is_aborted()),
        [false, true, false]
    );
    assert!(!old.log_in(AccountId(3)) && young.log_in(AccountId(3)));
    assert!(admission.admit(numbered_peer(4, 0, 0)).is_none());
}

#[test]
fn displaced_sessions_that_are_slow_to_end_are_bounded_too() {
    let admission = admission(10, 1);
    let tickets: Vec<_> = (0..100)
        .filter_map(|provider| admission.admit(numbered_peer(provider, 0, 0)))
        .collect();
    assert_eq!(tickets.len(), 20);
}

#[tokio::test(start_paused = true)]
async fn defaults_admit_many_logged_in_users_behind_one_address() {
    let admission = admission_from_config("");
    assert_eq!(
        count_open(|number| logged_in(&admission, peer_at("192.0.2.1"), number / 3)),
        3_000
    );
    // A webmail client logs in again for every request.
    assert!((0..3_000).all(|number| logged_in(&admission, peer_at("192.0.2.2"), number % 5).is_some()));
    assert_eq!(count_open(|_| admission.admit(peer_at("192.0.2.3"))), 256);
}

#[tokio::test(start_paused = true)]
async fn explicit_per_client_limit_counts_all_but_trusted_hosts() {
    let admission = admission_from_config("trusted_from = ['192.0.2.9']\n[limits]\nconnections_per_client_max = 20");
    assert_eq!(
        count_open(|number| logged_in(&admission, peer_at("192.0.2.1"), number)),
        20
    );
    assert_eq!(
        count_open(|host| logged_in(&admission, numbered_peer(0, 0, host), host)),
        3_000
    );
    assert_eq!(count_open(|_| logged_in(&admission, peer_at("192.0.2.9"), 1)), 3_000);
}

#[tokio::test(start_paused = true)]
async fn account_connections_are_limited_per_address_and_in_total() {
    let admission = admission_from_config("");
    assert_eq!(count_open(|_| logged_in(&admission, peer_at("192.0.2.1"), 1)), 256);
    assert!(logged_in(&admission, peer_at("192.0.2.1"), 2).is_some());
    assert_eq!(
        count_open(|provider| logged_in(&admission, numbered_peer(provider, 0, 0), 1)),
        2_048
    );
    let raised = admission_from_config("[limits]\nconnections_per_client_max = 2500");
    assert_eq!(count_open(|_| logged_in(&raised, peer_at("192.0.2.1"), 1)), 2_500);
}

#[test]
fn unauthenticated_clients_do_not_displace_a_known_admin_host() {
    let admission = Admission::new(AdmissionLimits::admin());
    admission.admit(peer_at("192.0.2.1")).unwrap().mark_authenticated();
    let waiting = ["192.0.2.1", "127.0.0.1", "192.0.2.2"].map(|peer| admission.admit(peer_at(peer)).unwrap());
    let crowd = (0..1_100).map(|provider| admission.admit(numbered_peer(provider, 0, 0)).unwrap());
    let _crowd: Vec<_> = crowd.collect();
    assert_eq!(
        waiting.each_ref().map(|one| one.abort_handle.is_aborted()),
        [false, false, true]
    );
    assert!(
        admission.admit(peer_at("192.0.2.3")).is_some(),
        "a new administrator gets a place"
    );
}

#[tokio::test]
async fn exempt_connections_count_only_for_the_node() {
    let admission = admission(3, 1);
    let website = || admission.admit(peer_at("192.0.2.1"));
    let pool = Vec::from_iter((0..3).map(|_| website().inspect(Ticket::exempt)));
    assert!(pool.iter().all(Option::is_some));
    assert!(website().is_none() && admission.admit(peer_at("192.0.2.2")).is_none());
}
