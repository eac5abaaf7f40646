//! Submissions that are not created (7.5).

use cluster_directory::{PolicyChange, SetPolicy};
use mailstore::limits::OUTBOUND_RECIPIENTS_MAX;

use super::*;
use crate::jmap_server::client::start;

/// The error for a submission. Asserts that it has left no trace.
async fn refusal(node: &TestNode, client: &Client, submission: Value) -> Value {
    let error = client.creation_error("EmailSubmission", submission).await;
    assert_eq!(client.found("EmailSubmission", json!({})).await, json!([]));
    assert!(queued(&node.services).await.is_empty());
    assert!(Client::new(&node.services, 2).await.inbox_sources().await.is_empty());
    error
}

#[tokio::test]
async fn s7_5_unknown_ids_and_parameters_are_invalid_properties() {
    let (node, client) = start().await;
    let good = client
        .submission_of(&client.new_draft(&["user2@demo.test"]).await, Value::Null)
        .await;
    let with_parameters = |parameters| envelope(&["user2@demo.test"], parameters);
    for (property, value) in [
        ("emailId", json!("unknown")),
        (
            "emailId",
            json!(
                Client::new(&node.services, 3)
                    .await
                    .new_draft(&["user2@demo.test"])
                    .await
            ),
        ),
        ("identityId", json!("unknown")),
        ("envelope", json!({"rcptTo": []})),
        ("envelope", with_parameters(json!({"MT-PRIORITY": "1"}))),
        ("envelope", with_parameters(json!({"HOLDFOR": "soon"}))),
        ("envelope", with_parameters(json!({"HOLDFOR": "99999999"}))),
        (
            "envelope",
            with_parameters(json!({"HOLDFOR": "1", "HOLDUNTIL": utc(1)})),
        ),
        ("sendAt", json!(utc(1))),
    ] {
        let mut submission = good.clone();
        submission[property] = value;
        assert_invalid(&refusal(&node, &client, submission).await, &[property]);
    }
}

#[tokio::test]
async fn s7_5_recipients_have_to_be_there_and_valid_and_not_too_many() {
    let (node, client) = start().await;
    let email = client.new_draft(&[]).await;
    let many = Vec::from_iter((0..=OUTBOUND_RECIPIENTS_MAX).map(|number| format!("u{number}@far.example")));
    let mixed = ["user2@demo.test", "a@far.example", "nobody@demo.test", "no address"];
    for (envelope, expected) in [
        (Value::Null, json!({"type": "noRecipients"})),
        (envelope(&[], Value::Null), json!({"type": "noRecipients"})),
        (
            envelope(&mixed, Value::Null),
            json!({"type": "invalidRecipients", "invalidRecipients": mixed[2..]}),
        ),
        (
            envelope(&Vec::from_iter(many.iter().map(String::as_str)), Value::Null),
            json!({"type": "tooManyRecipients", "maxRecipients": OUTBOUND_RECIPIENTS_MAX}),
        ),
    ] {
        assert_has(
            &refusal(&node, &client, client.submission_of(&email, envelope).await).await,
            expected,
        );
    }
}

#[tokio::test]
async fn s7_5_email_needs_an_author_and_recipient_fields_that_can_be_read_whole() {
    let (node, client) = start().await;
    let long_list = format!("\"{}\" <a@far.example>,\n ", "n".repeat(900)).repeat(80);
    for (header, property) in [
        ("To: user2@demo.test".to_owned(), "from"),
        (format!("From: user1@demo.test\nCc: {long_list}user2@demo.test"), "cc"),
    ] {
        let email = client.import(&format!("{header}\n\ntext\n"), json!({})).await;
        let error = refusal(&node, &client, client.submission_of(&email, Value::Null).await).await;
        assert_has(&error, json!({"type": "invalidEmail", "properties": [property]}));
    }
}

#[tokio::test]
async fn s7_5_i31_foreign_sender_is_refused_in_the_envelope_and_by_policy_in_from() {
    let (node, client) = start().await;
    let changes = vec![PolicyChange::RefusesForeignFrom(true)];
    node.services.directory.change(SetPolicy { changes }).await.unwrap();
    let mut foreign = envelope(&["user2@demo.test"], Value::Null);
    foreign["mailFrom"]["email"] = "user3@demo.test".into();
    for (from, envelope, expected) in [
        ("From: user1@demo.test", foreign, "forbiddenMailFrom"),
        ("From: user3@demo.test", Value::Null, "forbiddenFrom"),
        (
            "From: user3@demo.test\nFrom: user1@demo.test",
            Value::Null,
            "forbiddenFrom",
        ),
    ] {
        let email = client
            .import(&format!("{from}\nTo: user2@demo.test\n\ntext\n"), json!({}))
            .await;
        assert_eq!(
            refusal(&node, &client, client.submission_of(&email, envelope).await).await["type"],
            expected
        );
    }
}

#[tokio::test]
async fn s7_5_locked_account_is_forbidden_to_send_until_it_is_unlocked() {
    let (node, client) = start().await;
    let email = client.new_draft(&["user2@demo.test", "a@far.example"]).await;
    let submission = client.submission_of(&email, Value::Null).await;
    set_locked(&node, &client, true).await;
    assert_eq!(
        refusal(&node, &client, submission.clone()).await["type"],
        "forbiddenToSend"
    );
    set_locked(&node, &client, false).await;
    client.create("EmailSubmission", submission).await;
    assert_eq!(queued(&node.services).await.len(), 1);
}

#[tokio::test]
async fn s7_5_message_over_the_size_limit_is_too_large_and_the_error_has_max_size() {
    let (node, client) = start().await;
    let email = client.new_draft(&["user2@demo.test"]).await;
    let size = client.get("Email", &email).await["size"].as_u64().unwrap();
    let submission = client.submission_of(&email, Value::Null).await;
    let other = node_testing::OtherNode::with_message_bytes_max(&node, size - 1);
    let client = Client::new(&other.services, 1).await;
    let error = client.creation_error("EmailSubmission", submission).await;
    assert_has(&error, json!({"type": "tooLarge", "maxSize": size - 1}));
    assert!(Client::new(&node.services, 2).await.inbox_sources().await.is_empty());
}
