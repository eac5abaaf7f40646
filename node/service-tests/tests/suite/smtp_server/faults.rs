//! Tests in which some groups fail while others do not (DESIGN M13, P6).

use std::time::Duration;

use delivery::log::LoggedOutcome;
use mail_model::GroupId;
use node_testing::faults::{Fault, FaultyNode, faulty_node};
use smtp_wire::Profile;
use smtp_wire::limits::FINAL_REPLY_TIME_MAX;

use super::*;

/// Asserts that the two accounts are in different groups, and returns the group of the second account.
pub(super) async fn two_groups(node: &FaultyNode) -> GroupId {
    let first_group = account(&node.services, "user1").await.group();
    let second_group = account(&node.services, "user2").await.group();
    assert_ne!(first_group, second_group);
    second_group
}

const BOTH: [&str; 2] = ["user1@demo.test", "user2@demo.test"];
const MESSAGE: &str = "Message-ID: <one@example.org>\r\n\r\nx";

#[tokio::test]
async fn m13_message_for_a_failing_group_is_queued_and_delivered_once() {
    let node = faulty_node(2).await;
    let group = two_groups(&node).await;
    let worker = node_base::testing::spawn(delivery::QueueWorker::new(&node.services.delivery));
    let mut client = greeted(&node.services, Profile::Smtp).await;
    let mut ids = Vec::new();
    for fault in [Fault::NotDone, Fault::LostAnswer] {
        node.groups.set(group, fault);
        let reply = deliver(&mut client, &BOTH, &format!("Subject: {fault:?}\r\n\r\nx")).await;
        assert!(reply.starts_with("250 2.0.0 queued as "), "{reply}");
        ids.push(id_of(&reply).to_owned());
    }
    assert_eq!(inbox(&node.node.services, "user1").await.len(), 2);
    node.groups.set(group, None);
    let settled = async || {
        let records = logged(&node.services, "user2@demo.test").await;
        records.iter().filter(|record| record.protocol == "queue").count()
    };
    let both_settled = async {
        while settled().await < 2 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(120), both_settled)
        .await
        .expect("the queue is worked off");
    worker.abort();
    for name in ["user1", "user2"] {
        assert_eq!(inbox(&node.node.services, name).await.len(), 2, "{name}");
    }
    let records = logged(&node.services, "user2@demo.test").await;
    for id in ids {
        let message_records: Vec<_> = records.iter().filter(|record| record.id == id).collect();
        let [accepted, delivered] = message_records.as_slice() else {
            panic!("{message_records:?}");
        };
        assert!(
            matches!(
                accepted.outcome,
                LoggedOutcome::Accepted {
                    queued: true,
                    uid: None,
                    ..
                }
            ),
            "{accepted:?}"
        );
        assert!(
            matches!(
                delivered.outcome,
                LoggedOutcome::Accepted {
                    queued: false,
                    uid: Some(_),
                    ..
                }
            ),
            "{delivered:?}"
        );
    }
}

#[tokio::test]
async fn m13_a_message_that_no_group_takes_is_deferred() {
    let node = faulty_node(2).await;
    let second_group = two_groups(&node).await;
    let first_group = account(&node.services, "user1").await.group();
    let mut client = greeted(&node.services, Profile::Smtp).await;
    node.groups.set(first_group, Fault::NotDone);
    node.groups.set(second_group, Fault::LostAnswer);
    let reply = deliver(&mut client, &BOTH, MESSAGE).await;
    assert_eq!(reply, "451 4.3.0 not stored for now, try later");
    node.groups.set(first_group, None);
    node.groups.set(second_group, None);
    let reply = deliver(&mut client, &BOTH, MESSAGE).await;
    assert!(reply.starts_with("250 2.0.0 delivered as "), "{reply}");
    for name in ["user1", "user2"] {
        assert_eq!(inbox(&node.node.services, name).await.len(), 1, "{name}");
    }
    let records = logged(&node.services, "user2@demo.test").await;
    let [first, second] = records.as_slice() else {
        panic!("{records:?}");
    };
    let (LoggedOutcome::Deferred { code: 451, .. }, LoggedOutcome::Accepted { first: at_first, .. }) =
        (&first.outcome, &second.outcome)
    else {
        panic!("{records:?}");
    };
    assert_eq!(
        at_first.as_deref(),
        Some(first.id.as_str()),
        "it was there since its answer was lost"
    );
}

#[tokio::test]
async fn lmtp_answers_each_recipient_by_its_own_group() {
    let node = faulty_node(2).await;
    let group = two_groups(&node).await;
    node.groups.set(group, Fault::LostAnswer);
    let mut client = greeted(&node.services, Profile::Lmtp).await;
    let reply = deliver(&mut client, &BOTH, MESSAGE).await;
    assert!(reply.starts_with("250 2.0.0 delivered as "), "{reply}");
    client.run("S: 451 4.3.0 not stored for now, try later").await;
    node.groups.set(group, None);
    // The message is resent to the recipient for whom it was refused, and turns out to be stored already.
    let second = deliver(&mut client, &BOTH[1..], MESSAGE).await;
    assert_eq!(second, format!("250 2.0.0 delivered before as {}", id_of(&reply)));
    for name in ["user1", "user2"] {
        assert_eq!(inbox(&node.node.services, name).await.len(), 1, "{name}");
    }
}

#[tokio::test]
async fn a_group_that_hangs_makes_the_reply_451_in_time() {
    let node = faulty_node(2).await;
    let group = two_groups(&node).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    node.groups.set(group, Fault::Hangs);
    let start = tokio::time::Instant::now();
    client.run("C: MAIL FROM:<ann@example.org>\nS: 250 …").await;
    client.run("C: RCPT TO:<user2@demo.test>\nS: 250 …").await;
    assert!(
        start.elapsed() < Duration::from_secs(10),
        "RCPT does not wait for the group"
    );
    client.run("C: DATA\nS: 354 …\nC: x").await;
    let (start, proposals) = (tokio::time::Instant::now(), node.groups.counts(group).proposals);
    client.run("C: .").await;
    // Screening reads the directory on another thread, and a paused clock would make that read time out.
    while node.groups.counts(group).proposals == proposals {
        assert!(start.elapsed() < FINAL_REPLY_TIME_MAX, "the delivery is never proposed");
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    tokio::time::pause();
    client.run("S: 451 4.3.0 not stored for now, try later").await;
    assert!(start.elapsed() <= FINAL_REPLY_TIME_MAX);
}
