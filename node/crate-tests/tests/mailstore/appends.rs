//! MULTIAPPEND: a command stores all its messages or none, and failed messages leave nothing behind.

use std::time::Duration;

use mail_model::{MailboxId, SystemFlags};
use mailstore::front::{Body, ErrorClass, Freshness, NewMessage, PendingAppend, SelectMode, Sweeper};
use mailstore::limits::{KEYWORDS_PER_MESSAGE, MESSAGES_PER_APPEND, UPLOAD_IDLE_TIMEOUT_MS};
use mailstore::testing::{ANN, Cluster, DATE, ONE, flags, incompressible_bytes, keyword, message, name};
use mailstore::{Account, LimitKind, Rejection, StoreError};
use replication::testing::Fault;

fn new_message(body: Body) -> NewMessage {
    NewMessage {
        body,
        flags: flags(SystemFlags::NONE, &[]),
        date: DATE,
        pop3: None,
    }
}

async fn with_inbox() -> (Cluster, Account, MailboxId) {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    (cluster, ann, inbox)
}

async fn small_message(cluster: &Cluster, number: u64) -> NewMessage {
    new_message(cluster.body(&[ONE], &message(number)).await)
}

/// Begins an append with two small messages and one message of three pieces. The caller supplies the final message.
async fn append_with_three_messages(cluster: &Cluster, account: &Account, mailbox: MailboxId) -> PendingAppend {
    let mut pending_append = account.begin_append(mailbox);
    pending_append.push(small_message(cluster, 1).await).await.unwrap();
    pending_append
        .push(new_message(cluster.body(&[ONE], &incompressible_bytes(600_000)).await))
        .await
        .unwrap();
    pending_append.push(small_message(cluster, 3).await).await.unwrap();
    pending_append
}

/// Asserts that no message, body or upload is stored.
async fn assert_nothing_left(cluster: &Cluster, account: &Account) {
    assert_eq!(account.quota(Freshness::Latest).await.unwrap().messages, 0);
    let (blobs, uploads) = cluster.replica(ONE, |replica| {
        let uploads = (0x0C..=0x0E).map(|table| replica.count_rows(table)).sum::<usize>();
        (replica.live_blobs().len(), uploads)
    });
    assert_eq!((blobs, uploads), (0, 0));
    cluster.check(ONE, &[ANN]);
}

async fn sweep(cluster: &Cluster) {
    cluster.advance_time(ONE, Duration::from_millis(UPLOAD_IDLE_TIMEOUT_MS));
    let sweeper = Sweeper::new(cluster.mailstore().clone());
    sweeper.sweep(ONE, cluster.now_ms(ONE)).await.unwrap();
}

#[tokio::test]
async fn d18_multiappend_is_one_entry_and_one_modseq() {
    let (cluster, ann, inbox) = with_inbox().await;
    let modseq_before = ann.quota(Freshness::Latest).await.unwrap().modseq;
    let pending_append = append_with_three_messages(&cluster, &ann, inbox).await;
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, 0, "not yet");
    let last = small_message(&cluster, 4).await;
    let appended = pending_append.finish(last).await.unwrap();
    assert_eq!((appended.uids.first.get(), appended.uids.last.get()), (1, 4));
    // One proposal per piece of the first three messages, and one for the command, which carries the body of the last message.
    assert_eq!(cluster.groups.counts(ONE).proposals, 1 + 1 + 3 + 1 + 1);
    let quota_after = ann.quota(Freshness::Latest).await.unwrap();
    assert_eq!((quota_after.messages, quota_after.modseq.0), (4, modseq_before.0 + 1));
    let view = ann.select(inbox, SelectMode::ReadOnly).await.unwrap();
    let expected = [message(1), incompressible_bytes(600_000), message(3), message(4)];
    for (entry, bytes) in view.entries().iter().zip(expected) {
        let (details, _) = ann.details(inbox, &[entry.uid], false).await.unwrap();
        let mut reader = ann.read(&details[0], 0..u64::MAX);
        let mut read_bytes = Vec::new();
        while let Some(some) = reader.next().await.unwrap() {
            read_bytes.extend_from_slice(&some);
        }
        assert!(read_bytes == bytes, "UID {}", entry.uid);
    }
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn rejected_multiappend_stores_nothing_and_frees_uploads() {
    let (cluster, ann, inbox) = with_inbox().await;
    let rejection = |outcome: Result<_, StoreError>| outcome.map(drop).unwrap_err().rejection();

    // The mailbox is deleted while the messages arrive.
    let deleted_mailbox = ann.create(name("gone")).await.unwrap();
    let pending_append = append_with_three_messages(&cluster, &ann, deleted_mailbox).await;
    ann.delete(name("gone")).await.unwrap();
    let outcome = pending_append.finish(small_message(&cluster, 4).await).await;
    assert_eq!(rejection(outcome), Some(Rejection::NoSuchMailbox));
    assert_nothing_left(&cluster, &ann).await;

    // The first two messages use up the quota.
    ann.set_quota(Some(600_000)).await.unwrap();
    let pending_append = append_with_three_messages(&cluster, &ann, inbox).await;
    let outcome = pending_append.finish(small_message(&cluster, 4).await).await;
    assert_eq!(rejection(outcome), Some(Rejection::OverQuota));
    assert_nothing_left(&cluster, &ann).await;
    ann.set_quota(None).await.unwrap();

    // The last message has too many keywords.
    let pending_append = append_with_three_messages(&cluster, &ann, inbox).await;
    let mut last = small_message(&cluster, 4).await;
    last.flags.keywords = (0..=KEYWORDS_PER_MESSAGE)
        .map(|at| keyword(&format!("k{at}")))
        .collect();
    let outcome = pending_append.finish(last).await;
    let limit = LimitKind::KeywordsOfMessage;
    assert_eq!(rejection(outcome), Some(Rejection::Limit(limit)));
    assert_nothing_left(&cluster, &ann).await;
}

#[tokio::test]
async fn abandoned_multiappend_leaves_nothing() {
    let (cluster, ann, inbox) = with_inbox().await;
    append_with_three_messages(&cluster, &ann, inbox).await.abort().await;
    assert_nothing_left(&cluster, &ann).await;

    // The session ends without finishing the append.
    let appending = append_with_three_messages(&cluster, &ann, inbox).await;
    for _ in 0..8 {
        tokio::task::yield_now().await;
    }
    drop(appending);
    assert_eq!(cluster.replica(ONE, |replica| replica.live_blobs().len()), 5);
    sweep(&cluster).await;
    assert_nothing_left(&cluster, &ann).await;
}

#[tokio::test]
async fn p6_unanswered_upload_is_a_definite_failure() {
    let (cluster, ann, inbox) = with_inbox().await;
    for fault in [Fault::LostAnswer, Fault::NotDone] {
        let mut appending = ann.begin_append(inbox);
        appending.push(small_message(&cluster, 1).await).await.unwrap();
        cluster.groups.queue_faults(ONE, [Some(fault)]);
        let error = appending.finish(small_message(&cluster, 2).await).await.unwrap_err();
        assert_eq!(error.class(), ErrorClass::Temporary, "{fault:?}");
        assert_nothing_left(&cluster, &ann).await;
    }
}

#[tokio::test]
async fn p6_unanswered_multiappend_is_uncertain_but_atomic() {
    let (cluster, ann, inbox) = with_inbox().await;
    let mut appending = ann.begin_append(inbox);
    appending.push(small_message(&cluster, 1).await).await.unwrap();
    cluster.groups.queue_faults(ONE, [None, Some(Fault::LostAnswer)]);
    let error = appending.finish(small_message(&cluster, 2).await).await.unwrap_err();
    assert_eq!(error.class(), ErrorClass::Uncertain);
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, 2);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn abort_waits_only_once_for_an_unreachable_group() {
    let (cluster, ann, inbox) = with_inbox().await;
    let mut appending = ann.begin_append(inbox);
    for number in 0..10 {
        appending.push(small_message(&cluster, number).await).await.unwrap();
    }
    for _ in 0..30 {
        tokio::task::yield_now().await;
    }
    let proposals_before = cluster.groups.counts(ONE).proposals;
    cluster.groups.queue_faults(ONE, [Some(Fault::NotDone); 10]);
    appending.abort().await;
    assert_eq!(cluster.groups.counts(ONE).proposals, proposals_before + 1);
    cluster.groups.clear_faults();
    sweep(&cluster).await;
    assert_nothing_left(&cluster, &ann).await;
}

#[tokio::test]
async fn multiappend_message_count_is_limited() {
    let (cluster, ann, inbox) = with_inbox().await;
    let mut appending = ann.begin_append(inbox);
    for number in 1..MESSAGES_PER_APPEND as u64 {
        appending.push(small_message(&cluster, number).await).await.unwrap();
    }
    appending.finish(small_message(&cluster, 0).await).await.unwrap();
    let messages = ann.quota(Freshness::Latest).await.unwrap().messages;
    assert_eq!(messages, MESSAGES_PER_APPEND as u64);

    let mut appending = ann.begin_append(inbox);
    for number in 0..MESSAGES_PER_APPEND as u64 {
        appending.push(small_message(&cluster, number).await).await.unwrap();
    }
    let error = appending.finish(small_message(&cluster, 0).await).await.unwrap_err();
    assert_eq!(error.rejection(), Some(Rejection::Limit(LimitKind::Messages)));
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, messages);
    cluster.check(ONE, &[ANN]);
}
