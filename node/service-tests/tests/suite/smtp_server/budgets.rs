//! Tests of the replies to a sender that has exhausted a budget.

use std::time::Duration;

use net::budget::limits::{REFUSED_PAUSE_MAX, SENT_BYTES_MAX};
use net::budget::{self, ReachedLimit};
use net::refusals::RefusalKind;
use node_testing::node_with_accounts;
use smtp_wire::limits::MESSAGE_TIMEOUT;
use tokio::time::{Instant, sleep};

use super::*;

const ENVELOPE: &str = "C: MAIL FROM:<ann@example.org>\nS: 250 …\nC: RCPT TO:<user1@demo.test>\nS: 250 …";
const BOTH: [&str; 2] = ["user1@demo.test", "user2@demo.test"];

fn unauthenticated_client() -> budget::Client {
    budget::Client::Unauthenticated(REMOTE_IP.into())
}

fn large() -> String {
    format!("Subject: large\r\n\r\n{}", "x".repeat(300_000))
}

#[tokio::test]
async fn without_memory_a_message_is_deferred_at_its_start_and_the_session_goes_on() {
    let node = node_with_accounts(2).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    let memory = node
        .services
        .budgets
        .uploads
        .occupy(unauthenticated_client(), 200 << 20, 0);
    let script = format!(
        "{ENVELOPE}
        C: DATA
        S: 452 4.3.1 too many messages are arriving at once, try later
        C: RCPT TO:<user2@demo.test>
        S: 452 …
        C: DATA
        S: 452 …
        C: RSET
        S: 250 …
        {ENVELOPE}
        C: BDAT 3 LAST
        C: x
        S: 452 4.3.1 …"
    );
    client.run(&script).await;
    assert_eq!(logged(&node.services, "user1@demo.test").await.len(), 2);
    drop(memory);
    assert!(deliver(&mut client, &BOTH, "Subject: x").await.starts_with("250 "));
}

#[tokio::test]
async fn a_message_is_charged_for_each_group_and_deferred_for_each_recipient() {
    let node = node_with_accounts(2).await;
    let uploads = &node.services.budgets.uploads;
    let mut client = greeted(&node.services, Profile::Lmtp).await;
    client
        .run(&format!("{ENVELOPE}\nC: RCPT TO:<user2@demo.test>\nS: 250 …"))
        .await;
    let chunk = format!("BDAT {}\r\n{}", large().len() + 2, large());
    assert!(client.ask(&chunk).await.starts_with("250 "));
    assert_eq!(uploads.total_charge().disk_bytes, 2 * (256 << 10));
    assert!(uploads.total_charge().memory_bytes > 300_000);
    let disk = uploads.occupy(budget::Client::Trusted, 0, 32 << 30);
    client.ask(&chunk).await;
    drop(disk);
    assert_eq!(uploads.total_charge(), Default::default());
    client.run("C: BDAT 0 LAST\nS: 452 4.3.1 …\nS: 452 4.3.1 …").await;
    assert!(deliver(&mut client, &BOTH, &large()).await.starts_with("250 "));
    assert_eq!(inbox(&node.services, "user1").await.len(), 1);
    assert_eq!(uploads.total_charge(), Default::default());
}

#[tokio::test]
async fn chunks_below_the_minimum_rate_time_out() {
    let node = node_with_accounts(1).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    client.run(ENVELOPE).await;
    client.run("C: BDAT 8\nC: A: b\nC:\nS: 250 …").await;
    tokio::time::pause();
    for bytes in [100_000, 100_000, 3, 3, 3] {
        sleep(Duration::from_mins(3)).await;
        client
            .run(&format!("C: BDAT {bytes}\nC: {}\nS: 250 …", "x".repeat(bytes - 2)))
            .await;
    }
    sleep(Duration::from_mins(2)).await;
    client.run("S: 421 4.4.2 …\nS!").await;
    assert_eq!(node.services.budgets.uploads.total_charge(), Default::default());
}

#[tokio::test]
async fn upload_at_the_minimum_rate_times_out_after_six_hours_and_is_reported() {
    let node = node_with_accounts(1).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    client.run(ENVELOPE).await;
    client.run("C: BDAT 8\nC: A: b\nC:\nS: 250 …").await;
    tokio::time::pause();
    let chunk = format!("C: BDAT 100000\nC: {}\nS: 250 …", "x".repeat(100_000 - 2));
    for _ in 0..MESSAGE_TIMEOUT.as_secs() / 190 {
        sleep(Duration::from_secs(190)).await;
        client.run(&chunk).await;
    }
    sleep(Duration::from_secs(MESSAGE_TIMEOUT.as_secs() % 190 + 1)).await;
    client.run("S: 421 4.4.2 the client was silent or too slow\nS!").await;
    let next_report = node
        .services
        .refusals
        .count(RefusalKind::Limit(ReachedLimit::UploadTime), REMOTE_IP.into());
    assert_eq!(next_report, None, "it was reported a moment ago");
}

#[tokio::test]
async fn a_network_that_has_sent_too_much_is_deferred_except_over_lmtp() {
    let node = node_with_accounts(2).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    node.services
        .budgets
        .senders
        .count_bytes(unauthenticated_client(), 2 * SENT_BYTES_MAX);
    client
        .run(&format!("{ENVELOPE}\nC: DATA\nS: 451 4.7.1 too much mail …"))
        .await;
    let mut relay = greeted(&node.services, Profile::Lmtp).await;
    assert!(deliver(&mut relay, &BOTH, "Subject: x").await.starts_with("250 "));
}

#[tokio::test]
async fn a_network_that_guesses_addresses_waits_after_each_refusal() {
    let node = node_with_accounts(1).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    client.run(ENVELOPE).await;
    tokio::time::pause();
    while node
        .services
        .budgets
        .senders
        .count_refused_recipient(unauthenticated_client())
        < REFUSED_PAUSE_MAX
    {}
    let start = Instant::now();
    // Use an address literal: a directory lookup would let the paused clock advance.
    client.run("C: RCPT TO:<nobody@[192.0.2.1]>\nS: 550 …").await;
    assert_eq!(start.elapsed(), Duration::ZERO);
    client.run("C: NOOP\nS: 250 …").await;
    assert_eq!(start.elapsed().as_secs(), REFUSED_PAUSE_MAX.as_secs());
}
