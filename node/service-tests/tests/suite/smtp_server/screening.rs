//! Tests of the verdicts of a filter, as senders and recipients experience them.

use ::screening::filters::testing::{Behavior, FakeSpamd, inbound_with};
use cluster_directory::AddDomain;
use mail_model::Domain;
use node_testing::{TestNode, node_with_screening};

use super::*;

const BOTH: &[&str] = &["user1@demo.test", "bob@other.test"];

/// Starts a node with a filter that does not apply to Bob.
async fn node_with(spamd: &FakeSpamd, lines: &str) -> TestNode {
    let inbound = inbound_with(&[spamd], &format!("domains = ['demo.test']\n{lines}"));
    let node = node_with_screening(inbound, 1).await;
    let (services, domain) = (&node.services, Domain::new("other.test").unwrap());
    services.directory.change(AddDomain { domain }).await.unwrap();
    let (bob, password) = (address(BOTH[1]), Secret::new(PASSWORD.to_owned()));
    let created = accounts::create(
        &services.directory,
        &services.store,
        &services.auth,
        bob,
        &password,
        None,
    );
    created.await.unwrap();
    node
}

#[tokio::test]
async fn smtp_refuses_a_message_only_if_the_filters_of_all_recipients_do() {
    let spamd = FakeSpamd::start(Behavior::Healthy).await;
    let node = node_with(&spamd, "").await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    let reply = deliver(&mut client, &BOTH[..1], "\r\nWORST").await;
    assert_eq!(reply, "550 5.7.1 the message looks like spam");
    assert!(deliver(&mut client, BOTH, "\r\nWORST").await.starts_with("250 "));
    let records = logged(&node.services, BOTH[0]).await;
    let screened = Vec::from_iter(records.iter().filter_map(|record| record.screened.as_deref()));
    let expected_finding = "spamd: score 20.0 of 5.0 A_RULE";
    assert_eq!(
        screened,
        [
            format!("refused; {expected_finding}"),
            format!("junk; {expected_finding}")
        ]
    );
    assert!(!inbox(&node.services, BOTH[1]).await[0].contains("spamd"));
    let request = &spamd.requests.lock()[0];
    assert!(
        request.contains("<ann@example.org>\r\nReceived: from client.example"),
        "{request}"
    );
}

#[tokio::test]
async fn lmtp_answers_for_each_recipient() {
    let spamd = FakeSpamd::start(Behavior::Healthy).await;
    let node = node_with(&spamd, "").await;
    let mut client = connect_from(&node.services, Profile::Lmtp, Peer::Local, None);
    client.run("S: 220 …\nC: LHLO client.example\nS# 7").await;
    let reply = deliver(&mut client, &[BOTH[0], BOTH[1], BOTH[0]], "\r\nWORST").await;
    assert!(reply.starts_with("550 5.7.1 "), "{reply}");
    client
        .run("S: 250 2.0.0 delivered as …\nS: 550 5.7.1 …\nC: NOOP\nS: 250 …")
        .await;
    assert_eq!(inbox(&node.services, BOTH[0]).await.len(), 0);
    assert_eq!(inbox(&node.services, BOTH[1]).await.len(), 1);
}

#[tokio::test]
async fn i18_absent_filter_marks_or_defers_mail_and_is_reported() {
    let spamd = FakeSpamd::start(Behavior::Dead).await;
    for (policy, reply, count) in [("deliver", "250 ", 1), ("defer", "451 4.7.1 ", 0)] {
        let node = node_with(&spamd, &format!("when_absent = '{policy}'")).await;
        let mut client = greeted(&node.services, Profile::Smtp).await;
        assert!(deliver(&mut client, BOTH, "\r\nWORST").await.starts_with(reply));
        assert_eq!(inbox(&node.services, BOTH[1]).await.len(), count);
        let marked = inbox(&node.services, BOTH[0]).await.concat();
        assert_eq!(marked.matches("\r\nX-Holdfast-Filter: spamd; absent; ").count(), count);
        let rows = node.services.screening.filters().rows("n1");
        assert!(rows[0].all_hosts_down(&rows));
    }
}

#[tokio::test]
async fn a_filter_sees_the_end_of_a_large_message() {
    let spamd = FakeSpamd::start(Behavior::Healthy).await;
    let node = node_with(&spamd, "").await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    let message = format!("\r\n{}WORST", format!("{}\r\n", "a".repeat(900)).repeat(700));
    assert!(deliver(&mut client, &BOTH[..1], &message).await.starts_with("550 "));
}
