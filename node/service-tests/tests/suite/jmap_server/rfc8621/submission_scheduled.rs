//! Submissions that are sent later (7, RFC 4865).

use super::*;
use crate::jmap_server::client::start;

/// Lets the time of [`Client::schedule_draft`] come.
async fn pass_the_time(node: &TestNode, client: &Client) {
    node.log_clock.advance_ms(61_000);
    run_worker(&node.services, client).await;
}

#[tokio::test]
async fn s7_held_message_is_pending_until_its_time_and_is_then_sent_once() {
    let (node, client) = start().await;
    let (recipient, time) = (Client::new(&node.services, 2).await, now_seconds() + 600);
    let held = envelope(&["user2@demo.test"], json!({"HOLDUNTIL": utc(time)}));
    let submission = client.submission_of(&client.new_draft(&[]).await, held).await;
    let created = client
        .call("EmailSubmission/set", json!({"create": {"new": submission}}))
        .await["created"]["new"]
        .clone();
    assert_has(&created, json!({"sendAt": utc(time), "undoStatus": "pending"}));
    assert_eq!(created["deliveryStatus"]["user2@demo.test"]["delivered"], "queued");
    let worker = SubmissionWorker(node.services.delivery.clone());
    assert_eq!(
        worker.send_due(client.user.group, 0).await.unwrap(),
        time.cast_unsigned() * 1_000
    );
    run_worker(&node.services, &client).await;
    assert!(recipient.inbox_sources().await.is_empty());

    let state = client.state("EmailSubmission").await;
    node.log_clock.advance_ms(600_000);
    tokio::join!(run_worker(&node.services, &client), run_worker(&node.services, &client));
    assert_eq!(recipient.inbox_sources().await.len(), 1);
    assert_eq!(
        client.changes_since("EmailSubmission", &state).await["updated"],
        json!([created["id"]])
    );
    assert_has(
        &client.get("EmailSubmission", &text(&created["id"])).await,
        json!({"sendAt": utc(time), "undoStatus": "final"}),
    );
    assert_eq!(worker.send_due(client.user.group, u64::MAX).await.unwrap(), u64::MAX);
}

#[tokio::test]
async fn s7_running_worker_sends_what_becomes_due() {
    let (node, client) = start().await;
    let held = envelope(&["user2@demo.test"], json!({"HOLDFOR": "1"}));
    client.submit_email(&client.new_draft(&[]).await, held).await;
    let (recipient, worker) = (
        Client::new(&node.services, 2).await,
        SubmissionWorker(node.services.delivery.clone()),
    );
    assert!(first_arrival(&recipient, worker).await.contains("Subject: Lunch"));
}

#[tokio::test]
async fn s7_time_that_has_passed_sends_at_once() {
    let (node, client) = start().await;
    let held = envelope(&["user2@demo.test"], json!({"holduntil": utc(1)}));
    client.submit_email(&client.new_draft(&[]).await, held).await;
    assert_eq!(Client::new(&node.services, 2).await.inbox_sources().await.len(), 1);
}

#[tokio::test]
async fn s7_cancelled_message_reaches_nobody_and_can_be_submitted_again() {
    let (node, client) = start().await;
    let recipient = Client::new(&node.services, 2).await;
    let (email, id) = client.schedule_draft(&["user2@demo.test"]).await;
    let arguments =
        json!({"update": {&id: {"undoStatus": "canceled"}}, "onSuccessUpdateEmail": {&id: {"keywords/undone": true}}});
    client.call("EmailSubmission/set", arguments).await;
    assert_eq!(client.get("Email", &email).await["keywords"]["undone"], true);
    pass_the_time(&node, &client).await;
    assert!(recipient.inbox_sources().await.is_empty());
    assert_eq!(client.get("EmailSubmission", &id).await["undoStatus"], "canceled");
    assert_invalid(
        &client
            .update_error("EmailSubmission", &id, json!({"undoStatus": "pending"}))
            .await,
        &["undoStatus"],
    );

    assert_ne!(
        client
            .submit_email(&email, envelope(&["user2@demo.test"], json!({"HOLDFOR": "60"})))
            .await,
        id
    );
    pass_the_time(&node, &client).await;
    assert_eq!(recipient.inbox_sources().await.len(), 1);
}

#[tokio::test]
async fn s7_5_destroying_the_email_or_the_submission_does_not_cancel() {
    let (node, client) = start().await;
    let (email, kept) = client.schedule_draft(&["user2@demo.test"]).await;
    let (_, destroyed) = client.schedule_draft(&["user2@demo.test"]).await;
    let before = client.get("EmailSubmission", &kept).await;
    assert!(client.try_destroy("Email", &email).await.is_null());
    assert!(client.try_destroy("EmailSubmission", &destroyed).await.is_null());
    assert_eq!(
        client.call("EmailSubmission/get", json!({})).await["list"],
        json!([before])
    );
    pass_the_time(&node, &client).await;
    let received = Client::new(&node.services, 2).await.inbox_sources().await;
    assert_eq!(received.iter().filter(|source| source.contains("o'clock")).count(), 2);
    assert_eq!(client.found("EmailSubmission", json!({})).await, json!([kept]));
}

#[tokio::test]
async fn s7_5_account_that_was_locked_meanwhile_sends_nothing_and_gets_a_notice() {
    let (node, client) = start().await;
    let (_, id) = client.schedule_draft(&["user2@demo.test", "a@far.example"]).await;
    set_locked(&node, &client, true).await;
    pass_the_time(&node, &client).await;
    set_locked(&node, &client, false).await;
    pass_the_time(&node, &client).await;
    assert!(queued(&node.services).await.is_empty());
    assert!(Client::new(&node.services, 2).await.inbox_sources().await.is_empty());
    let status = client.get("EmailSubmission", &id).await["deliveryStatus"]["a@far.example"].clone();
    assert_has(
        &status,
        json!({"delivered": "no", "smtpReply": "550 5.7.13 the sender's account is locked or disabled"}),
    );
    let notices = client.inbox_sources().await;
    assert!(
        notices.len() == 1 && notices[0].contains("Subject: Not sent: Lunch"),
        "{notices:?}"
    );
}

#[tokio::test]
async fn s7_5_full_recipient_does_not_hold_up_the_others_and_is_named_in_a_notice() {
    let (node, client) = start().await;
    let (_, id) = client.schedule_draft(&["user2@demo.test", "user3@demo.test"]).await;
    Client::new(&node.services, 3)
        .await
        .account
        .set_quota(Some(10))
        .await
        .unwrap();
    client.account.set_quota(Some(10)).await.unwrap();
    pass_the_time(&node, &client).await;
    assert_eq!(Client::new(&node.services, 2).await.inbox_sources().await.len(), 1);
    let status = client.get("EmailSubmission", &id).await["deliveryStatus"].clone();
    assert_eq!(
        [
            &status["user2@demo.test"]["delivered"],
            &status["user3@demo.test"]["delivered"]
        ],
        ["yes", "no"]
    );
    let notice = client.inbox_sources().await.remove(0);
    assert!(
        notice.contains("user3@demo.test: 552 5.2.3 ") && !notice.contains("user2"),
        "{notice}"
    );
}
