//! Deliveries and appended messages: recipients, shared bodies, and the errors when a group fails.

use mail_model::{SystemFlags, Uid};
use mailstore::front::{
    Accepted, DeliverRecipient, Delivery, DeliveryCloser, ErrorClass, Freshness, NewMessage, StoredDelivery,
};
use mailstore::limits::{DEDUP_WINDOW_MS, RECIPIENTS_PER_COMMAND};
use mailstore::testing::{ANN, BOB, Cluster, DATE, ONE, TWO, flags, incompressible_bytes, message, name, uid, uids};
use mailstore::{Rejection, StoreError};
use replication::testing::Fault;

pub(super) fn recipient_in_group(account: mail_model::AccountId, group: mail_model::GroupId) -> DeliverRecipient {
    let prefix = format!("Delivered-To: {account}\r\n").into_bytes();
    let path = format!("{account}@test.example");
    DeliverRecipient {
        account,
        group,
        prefix,
        path,
        has_free_quota: true,
        requested_dsn: None,
        is_junk: false,
        filtering: None,
    }
}

/// A transaction that no client can retry.
pub(super) fn one_shot_delivery() -> Delivery {
    Delivery {
        id: mailstore::DeliveryId::random(),
        date: DATE,
        sender: None,
        received_ms: 1_790_000_000_000,
        message_id: None,
        may_queue: false,
        outgoing: None,
        author: None,
    }
}

const CARL: &str = "carl@test.example";

/// A transaction of a client that retries if it gets no reply.
pub(super) fn retryable_delivery(sender: &str) -> Delivery {
    Delivery {
        sender: Some(sender.to_owned()),
        ..one_shot_delivery()
    }
}

pub(super) async fn bytes_of(account: &mailstore::Account, mailbox: mail_model::MailboxId, uid: Uid) -> Vec<u8> {
    let (details, more) = account.details(mailbox, &[uid], false).await.expect("read");
    assert!(!more);
    let mut reader = account.read(&details[0], 0..u64::MAX);
    let mut bytes = Vec::new();
    while let Some(part) = reader.next().await.expect("read") {
        bytes.extend_from_slice(&part);
    }
    assert_eq!(reader.remaining(), 0);
    bytes
}

fn expect_stored(answer: &Result<Accepted, StoreError>) -> StoredDelivery {
    match answer.as_ref().expect("delivered") {
        Accepted::Stored(placed) => *placed,
        Accepted::Queued(queued) => panic!("{queued:?}"),
    }
}

#[tokio::test]
async fn m01_recipients_share_the_body_and_not_the_prefix() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let bob = cluster.mailstore().account(BOB, ONE);
    bob.ensure(None).await.unwrap();
    let body = cluster.body(&[ONE], &message(1)).await;
    let answers = cluster
        .mailstore()
        .deliver(
            body,
            &one_shot_delivery(),
            &[recipient_in_group(ANN, ONE), recipient_in_group(BOB, ONE)],
        )
        .await
        .results;
    let (ann_delivery, bob_delivery) = (expect_stored(&answers[0]), expect_stored(&answers[1]));
    assert_ne!(
        ann_delivery.email, bob_delivery.email,
        "ids of accounts have nothing in common"
    );
    assert_eq!(cluster.replica(ONE, |replica| replica.live_blobs().len()), 1);
    for (account, placed) in [(&ann, ann_delivery), (&bob, bob_delivery)] {
        let expected = [format!("Delivered-To: {}\r\n", account.id()).as_bytes(), &message(1)].concat();
        assert_eq!(bytes_of(account, placed.mailbox, placed.uid).await, expected);
        assert_eq!(
            account.list(Freshness::Seen).await.unwrap().mailboxes[0].bytes,
            expected.len() as u64
        );
    }
    cluster.check(ONE, &[ANN, BOB]);
}

#[tokio::test]
async fn multi_piece_message_reads_back_in_any_range() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let bytes = incompressible_bytes(600_000);
    let body = cluster.body(&[ONE], &bytes).await;
    let answers = cluster
        .mailstore()
        .deliver(body, &one_shot_delivery(), &[recipient_in_group(ANN, ONE)])
        .await
        .results;
    let placed = expect_stored(&answers[0]);
    assert_eq!(cluster.replica(ONE, |replica| replica.live_blobs().len()), 3);
    let full_message = [b"Delivered-To: 11\r\n".as_slice(), &bytes].concat();
    assert_eq!(bytes_of(&ann, placed.mailbox, placed.uid).await, full_message);
    let (details, _) = ann.details(placed.mailbox, &[placed.uid], true).await.unwrap();
    for (from, to) in [
        (0, 5),
        (17, 19),
        (100, 100),
        (262_161, 262_162),
        (599_000, 9_999_999),
        (250_000, 530_000),
    ] {
        let mut reader = ann.read(&details[0], from..to);
        let mut part = Vec::new();
        while let Some(bytes) = reader.next().await.unwrap() {
            part.extend_from_slice(&bytes);
        }
        let end = usize::try_from(to).unwrap().min(full_message.len());
        assert_eq!(part, full_message[usize::try_from(from).unwrap()..end]);
    }
    // A structure that was too large to store is parsed again, with the same result.
    let mut summary = details[0].summary.clone();
    let stored_structure = summary.structure.as_mut().map(|row| std::mem::take(&mut row.bytes));
    assert_eq!(
        Some(ann.structure(&summary).await.unwrap().into_owned()),
        stored_structure
    );
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn mismatched_piece_is_never_served() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let body = cluster.body(&[ONE], &message(1)).await;
    let placed = expect_stored(
        &cluster
            .mailstore()
            .deliver(body, &one_shot_delivery(), &[recipient_in_group(ANN, ONE)])
            .await
            .results[0],
    );
    let (details, _) = ann.details(placed.mailbox, &[placed.uid], false).await.unwrap();
    let other_piece = replication::piece::encode(&message(2), replication::piece::PiecePosition::Whole).unwrap();
    let blob = details[0].body.pieces[0].blob;
    cluster.replica(ONE, |replica| replica.blobs.insert(blob.0, other_piece.record));
    let mut reader = ann.read(&details[0], 0..u64::MAX);
    assert!(reader.next().await.unwrap().is_some(), "the prefix");
    let error = reader.next().await.unwrap_err();
    assert_eq!(error.class(), ErrorClass::Server);
}

#[tokio::test]
async fn m13_each_recipient_gets_its_own_result() {
    let cluster = Cluster::new(&[ONE, TWO]);
    let (ann, bob) = (
        cluster.mailstore().account(ANN, ONE),
        cluster.mailstore().account(BOB, TWO),
    );
    ann.ensure(None).await.unwrap();
    bob.ensure(None).await.unwrap();
    let missing = mail_model::AccountId(99);
    let body = cluster.body(&[ONE, TWO], &message(1)).await;
    cluster.groups.queue_faults(TWO, [Some(Fault::NotDone)]);
    let recipients = [
        recipient_in_group(ANN, ONE),
        recipient_in_group(BOB, TWO),
        recipient_in_group(missing, ONE),
        recipient_in_group(ANN, ONE),
    ];
    let answers = cluster
        .mailstore()
        .deliver(body, &one_shot_delivery(), &recipients)
        .await
        .results;
    assert_eq!(
        expect_stored(&answers[0]),
        expect_stored(&answers[3]),
        "one account, one message"
    );
    assert_eq!(answers[1].as_ref().unwrap_err().class(), ErrorClass::Temporary);
    assert_eq!(
        answers[2].as_ref().unwrap_err().rejection(),
        Some(Rejection::NoSuchAccount)
    );
    assert_eq!(bob.quota(Freshness::Latest).await.unwrap().messages, 0);
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, 1);
    cluster.check(ONE, &[ANN]);
    cluster.check(TWO, &[BOB]);
}

#[tokio::test]
async fn lost_reply_is_reported_as_uncertain() {
    let (cluster, _) = Cluster::with_account(ANN).await;
    let body = cluster.body(&[ONE], &message(1)).await;
    cluster.groups.queue_faults(ONE, [Some(Fault::LostAnswer)]);
    let answers = cluster
        .mailstore()
        .deliver(body, &one_shot_delivery(), &[recipient_in_group(ANN, ONE)])
        .await
        .results;
    assert_eq!(answers[0].as_ref().unwrap_err().class(), ErrorClass::Uncertain);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m13_one_message_may_exceed_the_quota_and_the_next_is_rejected() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    ann.set_quota(Some(50)).await.unwrap();
    assert!(ann.quota(Freshness::Latest).await.unwrap().fits(50));
    assert!(!ann.quota(Freshness::Latest).await.unwrap().fits(51));
    for (number, expected) in [(1, None), (2, Some(Rejection::OverQuota))] {
        let body = cluster.body(&[ONE], &message(number)).await;
        let answers = cluster
            .mailstore()
            .deliver(body, &one_shot_delivery(), &[recipient_in_group(ANN, ONE)])
            .await
            .results;
        assert_eq!(answers[0].as_ref().err().and_then(StoreError::rejection), expected);
    }
    let large = cluster.body(&[ONE], &incompressible_bytes(300_000)).await;
    let answers = cluster
        .mailstore()
        .deliver(large, &one_shot_delivery(), &[recipient_in_group(ANN, ONE)])
        .await
        .results;
    assert_eq!(answers[0].as_ref().unwrap_err().rejection(), Some(Rejection::OverQuota));
    assert_eq!(
        cluster.replica(ONE, |replica| replica.live_blobs().len()),
        1,
        "nobody took the upload: it is gone"
    );
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn recipients_split_across_commands_share_one_body() {
    let (cluster, _) = Cluster::with_account(ANN).await;
    let count = RECIPIENTS_PER_COMMAND as u64 + 6;
    let accounts: Vec<_> = (100..100 + count).map(mail_model::AccountId).collect();
    for account in &accounts {
        cluster.mailstore().account(*account, ONE).ensure(None).await.unwrap();
    }
    let body = cluster.body(&[ONE], &message(1)).await;
    let recipients: Vec<_> = accounts
        .iter()
        .map(|account| recipient_in_group(*account, ONE))
        .collect();
    let answers = cluster
        .mailstore()
        .deliver(body, &one_shot_delivery(), &recipients)
        .await
        .results;
    assert!(answers.iter().all(Result::is_ok));
    assert_eq!(cluster.replica(ONE, |replica| replica.live_blobs().len()), 1);
    cluster.check(ONE, &accounts);
}

#[tokio::test]
async fn append_is_atomic_and_returns_uids() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info;
    let new_message = |body, keywords: &[&str]| NewMessage {
        body,
        flags: flags(SystemFlags::SEEN, keywords),
        date: DATE,
        pop3: None,
    };
    let mut appending = ann.begin_append(inbox.id);
    for number in 1..=2 {
        let message = new_message(cluster.body(&[ONE], &message(number)).await, &["$work"]);
        appending.push(message).await.unwrap();
    }
    let last = new_message(cluster.body(&[ONE], &message(3)).await, &["$work"]);
    let appended = appending.finish(last).await.unwrap();
    assert_eq!((appended.uids.first, appended.uids.last), (uid(1), uid(3)));
    assert_eq!(appended.uid_validity, inbox.uid_validity);
    let too_many: Vec<String> = (0..101).map(|number| format!("k{number}")).collect();
    let too_many: Vec<&str> = too_many.iter().map(String::as_str).collect();
    let mut appending = ann.begin_append(inbox.id);
    let message = new_message(cluster.body(&[ONE], &message(4)).await, &[]);
    appending.push(message).await.unwrap();
    let last = new_message(cluster.body(&[ONE], &incompressible_bytes(300_000)).await, &too_many);
    assert_eq!(appending.finish(last).await.unwrap_err().class(), ErrorClass::User);
    let inbox_after = ann.mailbox(inbox.id, Freshness::Latest).await.unwrap().info;
    assert_eq!((inbox_after.messages, inbox_after.uid_next), (3, 4));
    assert_eq!(
        cluster.replica(ONE, |replica| replica.live_blobs().len()),
        3,
        "refused uploads are freed"
    );
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m10_append_stores_what_was_sent() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    let malformed_message: &[u8] = b"no header\nbare \r and \0 and 8\xFFbit";
    for bytes in [malformed_message, b""] {
        let body = cluster.body(&[ONE], bytes).await;
        let message = NewMessage {
            body,
            flags: flags(SystemFlags::NONE, &[]),
            date: DATE,
            pop3: None,
        };
        let appended = ann.append(inbox, message).await.unwrap();
        assert_eq!(bytes_of(&ann, inbox, appended.uids.first).await, bytes);
    }
    let maildrop = ann.open_maildrop().await.unwrap();
    let sizes: Vec<_> = maildrop.items().iter().map(|item| item.size as usize).collect();
    assert_eq!(
        sizes,
        [malformed_message.len() + 4, 0],
        "bare LF and CR become CRLF, and CRLF ends it"
    );
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m07_reply_joins_its_parent_thread_and_threads_never_merge() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let texts = [
        "Message-ID: <a@x>\r\n\r\n1\r\n",
        "Message-ID: <b@x>\r\n\r\n2\r\n",
        "Message-ID: <c@x>\r\nIn-Reply-To: <a@x>\r\n\r\n3\r\n",
        "Message-ID: <d@x>\r\nReferences: <b@x> <c@x>\r\n\r\n4\r\n",
    ];
    for text in texts {
        let body = cluster.body(&[ONE], text.as_bytes()).await;
        cluster
            .mailstore()
            .deliver(body, &one_shot_delivery(), &[recipient_in_group(ANN, ONE)])
            .await
            .results[0]
            .as_ref()
            .unwrap();
    }
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    let (details, _) = ann.details(inbox, &uids(&[1, 2, 3, 4]), false).await.unwrap();
    let threads: Vec<_> = details.iter().map(|details| details.cold.thread).collect();
    assert_ne!(threads[0], threads[1]);
    assert_eq!(
        (threads[2], threads[3]),
        (threads[0], threads[0]),
        "the nearest one counts"
    );
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn i07_inbox_is_never_replaced_by_an_empty_one() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let body = cluster.body(&[ONE], &message(1)).await;
    cluster
        .mailstore()
        .deliver(body, &one_shot_delivery(), &[recipient_in_group(ANN, ONE)])
        .await
        .results[0]
        .as_ref()
        .unwrap();
    let inbox_before = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info;
    // Creating the account again, on any node and any number of times, finds the existing one.
    let ann_on_other_node = cluster.other_node().account(ANN, ONE);
    cluster.groups.queue_faults(ONE, [Some(Fault::Twice)]);
    assert!(!ann_on_other_node.ensure(Some(7)).await.unwrap());
    assert_eq!(
        ann.mailbox(name("inbox"), Freshness::Latest).await.unwrap().info,
        inbox_before
    );
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().quota_bytes, None);
    // A group that does not hold the account returns an error instead of an empty mailbox.
    let cluster = Cluster::new(&[TWO]);
    let error = cluster
        .mailstore()
        .account(ANN, TWO)
        .list(Freshness::Latest)
        .await
        .unwrap_err();
    assert_eq!(error.class(), ErrorClass::Temporary);
    cluster.check(TWO, &[]);
}

#[tokio::test]
async fn m14_retry_after_lost_reply_is_stored_once_and_returns_first_delivery() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let store = cluster.mailstore().clone();
    let first = retryable_delivery(CARL);
    cluster.groups.queue_faults(ONE, [Some(Fault::LostAnswer)]);
    let body = cluster.body(&[ONE], &message(1)).await;
    let lost = store.deliver(body, &first, &[recipient_in_group(ANN, ONE)]).await;
    assert_eq!(lost.results[0].as_ref().unwrap_err().class(), ErrorClass::Uncertain);
    // Any node may receive the retry.
    let retry = retryable_delivery(CARL);
    let body = cluster.body(&[ONE], &message(1)).await;
    let repeated = cluster
        .other_node()
        .deliver(body, &retry, &[recipient_in_group(ANN, ONE)])
        .await;
    assert_eq!(expect_stored(&repeated.results[0]).delivery, first.id);
    let quota = ann.quota(Freshness::Latest).await.unwrap();
    assert_eq!((quota.messages, quota.suppressed), (1, 1));
    assert_eq!(cluster.replica(ONE, |replica| replica.live_blobs().len()), 1);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m14_duplicate_requires_same_content_and_sender() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let store = cluster.mailstore().clone();
    let cases = [
        (retryable_delivery(CARL), 1),
        (retryable_delivery(CARL), 2),
        (retryable_delivery("dora@test.example"), 1),
        (retryable_delivery(""), 1),
    ];
    for (delivery, number) in &cases {
        let body = cluster.body(&[ONE], &message(*number)).await;
        let delivered = store.deliver(body, delivery, &[recipient_in_group(ANN, ONE)]).await;
        assert_eq!(expect_stored(&delivered.results[0]).delivery, delivery.id);
    }
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, cases.len() as u64);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m14_identical_message_after_close_is_stored_again() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let store = cluster.mailstore().clone();
    let closer = DeliveryCloser::new(store.clone());
    for round in 1..=3 {
        let body = cluster.body(&[ONE], &message(1)).await;
        let delivered = store
            .deliver(body, &retryable_delivery(CARL), &[recipient_in_group(ANN, ONE)])
            .await;
        assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, round);
        delivered.open.close();
        cluster.groups.queue_faults(ONE, [Some(Fault::NotDone)]);
        closer.run_once().await;
        closer.run_once().await;
    }
    assert_eq!(
        cluster.replica(ONE, |replica| (replica.count_rows(0x13), replica.count_rows(0x09))),
        (0, 0)
    );
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m14_identical_message_is_stored_again_while_its_close_is_pending() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    for round in 1..=3 {
        let body = cluster.body(&[ONE], &message(1)).await;
        let delivery = retryable_delivery(CARL);
        let delivered = cluster
            .mailstore()
            .deliver(body, &delivery, &[recipient_in_group(ANN, ONE)])
            .await;
        assert_eq!(expect_stored(&delivered.results[0]).delivery, delivery.id);
        assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, round);
        delivered.open.close();
    }
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m14_dedup_window_ends_five_days_after_the_last_attempt() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let sweeper = mailstore::front::Sweeper::new(cluster.mailstore().clone());
    let mut stored = Vec::new();
    for wait_ms in [0, DEDUP_WINDOW_MS - 1, 1, DEDUP_WINDOW_MS] {
        cluster.advance_time(ONE, std::time::Duration::from_millis(wait_ms));
        sweeper.sweep(ONE, cluster.now_ms(ONE)).await.unwrap();
        let body = cluster.body(&[ONE], &message(1)).await;
        drop(
            cluster
                .mailstore()
                .deliver(body, &retryable_delivery(CARL), &[recipient_in_group(ANN, ONE)])
                .await,
        );
        stored.push(ann.quota(Freshness::Latest).await.unwrap().messages);
    }
    assert_eq!(stored, [1, 1, 1, 2]);
    cluster.check(ONE, &[ANN]);
}
