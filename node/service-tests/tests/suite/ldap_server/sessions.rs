//! TLS, refused requests, and the end of a session.

use std::time::Duration;

use ldap_server::limits::STRANGER_IDLE_TIMEOUT;
use ldap_wire::{Scope, oid, testing};
use node_testing::{PASSWORD, node_at_sieve_level};

use super::site::{ANN, BASE, CAMPUS, LOOPBACK, Site};

#[tokio::test]
async fn passwords_need_tls_and_cleartext_after_start_tls_is_dropped() {
    let site = Site::new().await;
    let mut client = site.connect(CAMPUS);
    assert_eq!(client.persons().await, (0, "ann cat".to_owned()));
    assert_eq!(
        (
            client.bind(ANN, PASSWORD).await,
            client.modify_password("", "a", "b").await
        ),
        (13, 13)
    );
    let reply = client
        .ask(&[testing::extended(7, oid::START_TLS), testing::bind(8, ANN, PASSWORD)].concat())
        .await;
    assert_eq!((reply.id, reply.code, reply.extension.as_str()), (7, 0, oid::START_TLS));
    client.stream = site.tls.handshake(client.stream).await;
    let reply = client.ask(&testing::extended(9, oid::WHO_AM_I)).await;
    assert_eq!((reply.id, reply.extension.as_str()), (9, ""));
    assert_eq!(client.bind(ANN, PASSWORD).await, 0);
    assert_eq!(client.ask(&testing::extended(10, oid::START_TLS)).await.code, 1);
}

#[tokio::test]
async fn refused_requests_leave_the_connection_open() {
    let site = Site::new().await;
    let mut client = site.bound_as(ANN, PASSWORD).await;
    let delete = testing::message(5, 0x4a, |out| out.extend_from_slice(ANN.as_bytes()));
    assert_eq!(client.ask(&delete).await.code, 53);
    for (is_critical, code) in [(true, 12), (false, 0)] {
        let search = testing::search(6, ANN, Scope::Base, "(&)", &[], &[("1.2.3", is_critical, b"")]);
        assert_eq!(client.ask(&search).await.code, code);
    }
    // Folding this value exceeds the quick budget.
    let heavy = format!("(|(uid=cat)(cn={}))", "x".repeat(100_000));
    assert_eq!(
        client
            .ask(&testing::search(7, BASE, Scope::Subtree, &heavy, &[], &[]))
            .await
            .entries
            .len(),
        1
    );
    let version_2 = testing::message(8, 0x60, |out| out.extend_from_slice(b"\x02\x01\x02\x04\0\x80\0"));
    assert_eq!(client.ask(&version_2).await.code, 2);
    assert_eq!(client.who_am_i().await, "");
    let notice = client.ask(b"\x30\x83\x01\0\0").await;
    assert_eq!(
        (notice.id, notice.code, notice.message.as_str()),
        (0, 2, "the request is too large")
    );
    assert_eq!(client.reply().await, None);
}

#[tokio::test]
async fn abandon_stops_a_search_that_is_being_sent() {
    let site = Site::new().await;
    site.follower.abort();
    let person = |account| ldap_tree::Person {
        account,
        uid: format!("u{account}"),
        ..Default::default()
    };
    let contents = ldap_tree::Contents {
        persons: (0..1_500).map(person).collect(),
        ..Default::default()
    };
    site.context.replace_tree(&contents);
    let mut client = site.connect(CAMPUS);
    let search = testing::search(5, BASE, Scope::Subtree, "(uid=*)", &[], &[]);
    assert_eq!(client.ask(&search).await.entries.len(), 1_500);
    let abandon = testing::message(6, 0x50, |out| out.extend_from_slice(&[5]));
    let reply = client
        .ask(&[search, abandon, testing::extended(7, oid::WHO_AM_I)].concat())
        .await;
    assert!(
        reply.id == 7 && reply.entries.len() < 500,
        "{} {}",
        reply.id,
        reply.entries.len()
    );
}

#[tokio::test]
async fn below_the_level_only_the_root_dse_is_served() {
    let site = Site::on(node_at_sieve_level(1).await);
    let mut client = site.connect(LOOPBACK);
    let root = client
        .ask(&testing::search(1, "", Scope::Base, "(objectClass=*)", &["+"], &[]))
        .await;
    assert_eq!(root.entries[0].attributes["namingContexts"], [BASE]);
    assert_eq!(
        (
            client.bind("user1", PASSWORD).await,
            site.connect(CAMPUS).persons().await.0
        ),
        (52, 52)
    );
}

#[tokio::test]
async fn idle_strangers_and_a_stopping_node_end_sessions_with_a_notice() {
    let site = Site::new().await;
    site.follower.abort();
    let (mut bound, mut stranger) = (site.bound_as(ANN, PASSWORD).await, site.connect(LOOPBACK));
    assert_eq!(stranger.who_am_i().await, "");
    tokio::time::pause();
    tokio::time::advance(STRANGER_IDLE_TIMEOUT + Duration::from_secs(1)).await;
    tokio::time::resume();
    assert_eq!(
        stranger.reply().await.unwrap().message,
        "the connection was idle for too long"
    );
    site.node.stop.send_replace(true);
    let notice = bound.reply().await.unwrap();
    assert_eq!(
        (notice.message.as_str(), notice.extension.as_str()),
        ("the server is shutting down", oid::DISCONNECTION)
    );
    assert_eq!((bound.reply().await, stranger.reply().await), (None, None));
}
