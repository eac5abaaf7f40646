//! Scheduled submissions that are held: after a new password, or by an administrator.

use std::collections::BTreeMap;

use cluster_directory::testing::credential;
use cluster_directory::{Read, RemoveAccount, RenewCredentials, RestoreAccount, SetCredentials};
use localization::Language;
use mail_model::SubmissionId;
use mailstore::command::{Operation, SubmissionStep};
use mailstore::record::SubmissionHoldReason;
use node_testing::node_at_latest_level;
use node_testing::notices::says;

use super::*;

const TO: &str = "user2@demo.test";

/// A node, the owner of the scheduled mail, and its recipient.
async fn start() -> (TestNode, Client, Client) {
    let node = node_at_latest_level(2).await;
    let (owner, recipient) = (
        Client::new(&node.services, 1).await,
        Client::new(&node.services, 2).await,
    );
    (node, owner, recipient)
}

async fn set_password(node: &TestNode, client: &Client) {
    let (account, credentials) = (client.user.account, vec![credential("new")]);
    let command = SetCredentials { account, credentials };
    node.services.directory.change(command).await.unwrap();
}

/// Lets the time of [`Client::schedule_draft`] come, and runs the worker twice.
async fn pass_the_time(node: &TestNode, client: &Client) {
    for _ in 0..2 {
        node.log_clock.advance_ms(61_000);
        run_worker(&node.services, client).await;
    }
}

async fn advance(client: &Client, id: &str, step: SubmissionStep) {
    let operations = vec![Operation::AdvanceSubmission(SubmissionId::parse(id).unwrap(), step)];
    let changed = client.account.change_objects(None, operations).await.unwrap();
    changed.into_outcome().unwrap();
}

async fn is_held(client: &Client, id: &str) -> bool {
    let submission = client.get("EmailSubmission", id).await;
    let reply = text(&submission["deliveryStatus"][TO]["smtpReply"]);
    submission["undoStatus"] == "pending" && reply.starts_with("450 4.7.0 held: ")
}

#[tokio::test]
async fn notice_of_held_mail_is_in_the_language_of_its_owner() {
    let (node, owner, _) = start().await;
    owner.account.set_language(Some("de")).await.unwrap();
    owner.schedule_draft(&[TO]).await;
    set_password(&node, &owner).await;
    pass_the_time(&node, &owner).await;
    let notice = owner.inbox_sources().await.concat();
    assert!(notice.contains("Content-Language: de"), "{notice}");
    for expected in [
        Language::German.format("mail-held-subject", &[("count", 1_u32.into())]),
        Language::German.text("mail-held-reason-password"),
    ] {
        assert!(says(&notice, &expected), "{expected} in {notice}");
    }
}

#[tokio::test]
async fn new_password_holds_scheduled_mail_and_one_notice_names_all_of_it() {
    let (node, owner, recipient) = start().await;
    let (_, first) = owner.schedule_draft(&[TO]).await;
    let (_, hidden) = owner.schedule_draft(&[TO]).await;
    assert!(owner.try_destroy("EmailSubmission", &hidden).await.is_null());
    let later = envelope(&[TO], json!({"HOLDFOR": "600"}));
    let last = owner.submit_email(&owner.new_draft(&[]).await, later).await;
    set_password(&node, &owner).await;
    pass_the_time(&node, &owner).await;
    assert!(is_held(&owner, &first).await && is_held(&owner, &last).await);
    node.log_clock.advance_ms(600_000);
    pass_the_time(&node, &owner).await;
    assert!(recipient.inbox_sources().await.is_empty());

    let notices = owner.inbox_sources().await;
    assert_eq!(notices.len(), 1, "{notices:?}");
    for part in [first.as_str(), &hidden, &last, TO, "Lunch", "Cancel sending"] {
        assert!(notices[0].contains(part), "{part} in {}", notices[0]);
    }
    let cancel = json!({"update": {&first: {"undoStatus": "canceled"}}});
    owner.call("EmailSubmission/set", cancel).await;
    assert_eq!(owner.get("EmailSubmission", &first).await["undoStatus"], "canceled");

    let account = node.services.directory.account(owner.user.account, Read::Fresh).await;
    let version = account.unwrap().unwrap().password_set_at();
    advance(&owner, &last, SubmissionStep::Release(version)).await;
    pass_the_time(&node, &owner).await;
    assert_eq!(recipient.inbox_sources().await.len(), 1);
}

#[tokio::test]
async fn owner_is_notified_of_the_hold_before_the_mail_is_due() {
    let (node, owner, _) = start().await;
    let (_, id) = owner.schedule_draft(&[TO]).await;
    let (worker, mut checked) = (SubmissionWorker(node.services.delivery.clone()), BTreeMap::new());
    worker.check_passwords(&mut checked).await;
    assert!(!is_held(&owner, &id).await);
    let state = owner.state("EmailSubmission").await;
    set_password(&node, &owner).await;
    worker.check_passwords(&mut checked).await;
    run_worker(&node.services, &owner).await;
    assert_eq!(
        owner.changes_since("EmailSubmission", &state).await["updated"],
        json!([id])
    );
    assert!(is_held(&owner, &id).await);
    assert_eq!(owner.inbox_sources().await.len(), 1);
}

#[tokio::test]
async fn request_that_logged_in_before_the_new_password_is_held_and_a_later_one_is_sent() {
    let (node, earlier_login, recipient) = start().await;
    set_password(&node, &earlier_login).await;
    let (_, id) = earlier_login.schedule_draft(&[TO]).await;
    let owner = Client::new(&node.services, 1).await;
    owner.schedule_draft(&[TO]).await;
    pass_the_time(&node, &owner).await;
    assert!(is_held(&owner, &id).await);
    assert_eq!(recipient.inbox_sources().await.len(), 1);
}

#[tokio::test]
async fn rehash_and_end_of_sessions_hold_nothing() {
    let (node, owner, recipient) = start().await;
    owner.schedule_draft(&[TO]).await;
    let rehash = RenewCredentials {
        account: owner.user.account,
        version: owner.user.credential_version,
        credentials: vec![credential("same password")],
    };
    node.services.directory.change(rehash).await.unwrap();
    // The end of a lock ends all sessions.
    set_locked(&node, &owner, true).await;
    set_locked(&node, &owner, false).await;
    let later_login = Client::new(&node.services, 1).await;
    assert_ne!(later_login.user.credential_version, owner.user.credential_version);
    later_login.schedule_draft(&[TO]).await;
    pass_the_time(&node, &owner).await;
    assert_eq!(recipient.inbox_sources().await.len(), 2);
}

#[tokio::test]
async fn new_password_stops_the_retries_of_an_attempt_that_has_begun() {
    let (node, owner, recipient) = start().await;
    let (_, id) = owner.schedule_draft(&[TO]).await;
    node.log_clock.advance_ms(61_000);
    advance(&owner, &id, SubmissionStep::Claim).await;
    set_password(&node, &owner).await;
    pass_the_time(&node, &owner).await;
    assert!(recipient.inbox_sources().await.is_empty());
    let notices = owner.inbox_sources().await;
    assert!(notices.len() == 1 && notices[0].contains("550 5.7.8"), "{notices:?}");
}

#[tokio::test]
async fn hold_by_an_administrator_is_reported_when_the_mail_would_have_left() {
    let (node, owner, recipient) = start().await;
    let (_, id) = owner.schedule_draft(&[TO]).await;
    advance(&owner, &id, SubmissionStep::Hold(SubmissionHoldReason::Administrator)).await;
    run_worker(&node.services, &owner).await;
    assert!(is_held(&owner, &id).await && owner.inbox_sources().await.is_empty());
    pass_the_time(&node, &owner).await;
    assert!(recipient.inbox_sources().await.is_empty());
    let notices = owner.inbox_sources().await;
    assert!(notices.len() == 1 && notices[0].contains("on hold"), "{notices:?}");
}

#[tokio::test]
async fn restored_account_does_not_send_what_was_scheduled_before_its_removal() {
    let (node, owner, recipient) = start().await;
    let (_, id) = owner.schedule_draft(&[TO]).await;
    let (directory, account) = (&node.services.directory, owner.user.account);
    directory.change(RemoveAccount { account }).await.unwrap();
    let credentials = vec![credential("new")];
    directory.change(RestoreAccount { account, credentials }).await.unwrap();
    pass_the_time(&node, &owner).await;
    assert!(is_held(&owner, &id).await && recipient.inbox_sources().await.is_empty());
}

#[tokio::test]
async fn restored_mail_is_reported_at_once_and_its_release_approves_no_earlier_password() {
    for has_new_password in [false, true] {
        let (node, owner, recipient) = start().await;
        let (_, id) = owner.schedule_draft(&[TO]).await;
        advance(&owner, &id, SubmissionStep::Hold(SubmissionHoldReason::Restored)).await;
        run_worker(&node.services, &owner).await;
        let notices = owner.inbox_sources().await;
        assert!(
            notices.len() == 1 && notices[0].contains("had an outage"),
            "{notices:?}"
        );
        if has_new_password {
            set_password(&node, &owner).await;
        }
        let record = node.services.directory.account(owner.user.account, Read::Fresh).await;
        let version = record.unwrap().unwrap().password_set_at();
        advance(&owner, &id, SubmissionStep::Release(version)).await;
        pass_the_time(&node, &owner).await;
        assert_eq!(is_held(&owner, &id).await, has_new_password);
        assert_eq!(recipient.inbox_sources().await.len(), usize::from(!has_new_password));
    }
}
