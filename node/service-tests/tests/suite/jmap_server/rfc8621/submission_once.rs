//! Each submission is sent once (7.5): neither twice after a retry or an outage, nor not at all because it resembles another.

use mailstore::limits::SUBMISSION_LEASE_MS;
use node_testing::faults::{Fault, FaultyNode, with_faults};

use super::*;
use crate::jmap_server::client::start;

const RECIPIENTS: [&str; 2] = ["user2@demo.test", "a@far.example"];

/// Asserts how often each of [`RECIPIENTS`] has got a message.
async fn assert_sent(node: &TestNode, times: usize) {
    let local = Client::new(&node.services, 2).await.inbox_sources().await;
    assert_eq!([local.len(), queued(&node.services).await.len()], [times; 2]);
}

/// Creates and submits a draft in one request. Returns the id of the submission.
async fn compose_and_send(client: &Client, body: &str) -> String {
    let mut draft = client.draft_object(&RECIPIENTS).await;
    draft["messageId"] = json!(["fixed@demo.test"]);
    draft["sentAt"] = utc(1).into();
    draft["bodyValues"]["1"]["value"] = body.into();
    draft["attachments"] =
        json!([{"blobId": client.upload(b"menu").await, "name": "menu.pdf", "type": "application/pdf"}]);
    let submission = client.submission_of("#draft", Value::Null).await;
    let calls = json!([
        ["Email/set", {"create": {"draft": draft}}, "a"],
        ["EmailSubmission/set", {"create": {"send": submission}}, "b"],
    ]);
    text(&client.batch(calls).await[1][1]["created"]["send"]["id"])
}

/// Lets the lease end, and the worker try again without faults.
async fn recover(faulty: &FaultyNode, client: &Client) {
    faulty.groups.clear_faults();
    faulty.node.log_clock.advance_ms(SUBMISSION_LEASE_MS);
    run_worker(&faulty.node.services, client).await;
}

#[tokio::test]
async fn s7_5_repeated_request_sends_once_also_at_the_same_time_through_another_node() {
    let (node, client) = start().await;
    let other_node = node_testing::OtherNode::sharing_groups_with(&node);
    let (email, other) = (
        client.new_draft(&RECIPIENTS).await,
        Client::new(&other_node.services, 1).await,
    );
    let (one, two) = tokio::join!(
        client.submit_email(&email, Value::Null),
        other.submit_email(&email, Value::Null)
    );
    assert_eq!(
        [two, client.submit_email(&email, Value::Null).await],
        [one.clone(), one]
    );
    assert_sent(&node, 1).await;
}

#[tokio::test]
async fn s7_5_draft_that_is_created_again_is_sent_once_unless_it_was_edited() {
    let (node, client) = start().await;
    let first = compose_and_send(&client, "At 1 o'clock").await;
    assert_eq!(compose_and_send(&client, "At 1 o'clock").await, first);
    assert_sent(&node, 1).await;
    assert_ne!(compose_and_send(&client, "At 2 o'clock").await, first);
    assert_sent(&node, 2).await;
}

#[tokio::test]
async fn s7_5_two_submissions_of_one_email_send_twice() {
    let (node, client) = start().await;
    let submission = client
        .submission_of(&client.new_draft(&RECIPIENTS).await, Value::Null)
        .await;
    client
        .call(
            "EmailSubmission/set",
            json!({"create": {"one": submission, "two": submission}}),
        )
        .await;
    assert_sent(&node, 2).await;
}

#[tokio::test]
async fn s7_5_request_after_a_submission_that_has_reached_nobody_is_no_repetition() {
    let (node, client) = start().await;
    let (email, failed) = client.schedule_draft(&RECIPIENTS).await;
    set_locked(&node, &client, true).await;
    node.log_clock.advance_ms(61_000);
    run_worker(&node.services, &client).await;
    set_locked(&node, &client, false).await;
    assert_ne!(
        client
            .submit_email(&email, envelope(&RECIPIENTS, json!({"HOLDFOR": "60"})))
            .await,
        failed
    );
    node.log_clock.advance_ms(61_000);
    run_worker(&node.services, &client).await;
    assert_sent(&node, 1).await;
}

#[tokio::test]
async fn s7_5_outage_after_any_step_of_an_attempt_sends_once() {
    // The submission itself, perhaps the local delivery, the queueing, and the result.
    for entries_before_outage in 1..=4 {
        let faulty = with_faults(start().await.0);
        let client = Client::new(&faulty.services, 1).await;
        let submission = client
            .submission_of(&client.new_draft(&RECIPIENTS).await, Value::Null)
            .await;
        faulty
            .groups
            .queue_faults(client.user.group, vec![None; entries_before_outage]);
        faulty.groups.set(client.user.group, Fault::NotDone);
        let id = client.create("EmailSubmission", submission).await;
        recover(&faulty, &client).await;
        assert_sent(&faulty.node, 1).await;
        let status = client.get("EmailSubmission", &id).await["deliveryStatus"].clone();
        assert_eq!(
            status["a@far.example"]["smtpReply"], "250 2.0.0 queued",
            "{entries_before_outage}"
        );
        assert!(client.inbox_sources().await.is_empty());
    }
}

#[tokio::test]
async fn s7_5_lost_answer_to_any_step_sends_once_whether_or_not_the_client_retries() {
    for (answered_entries, retries) in [(0, false), (0, true), (1, false), (2, true)] {
        let faulty = with_faults(start().await.0);
        let client = Client::new(&faulty.services, 1).await;
        let submission = client
            .submission_of(&client.new_draft(&RECIPIENTS).await, Value::Null)
            .await;
        let faults = std::iter::repeat_n(None, answered_entries).chain([Some(Fault::LostAnswer)]);
        faulty.groups.queue_faults(client.user.group, faults);
        client
            .batch(json!([["EmailSubmission/set", {"create": {"new": submission}}, "a"]]))
            .await;
        if retries {
            client.create("EmailSubmission", submission).await;
        }
        recover(&faulty, &client).await;
        assert_sent(&faulty.node, 1).await;
    }
}
