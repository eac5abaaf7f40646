//! Full accounts: what they reject, that they can always delete, and the allowance for retained bodies.

use std::time::Duration;

use mail_model::{Level, MailboxId, SystemFlags, Uid};
use mailstore::command::StoreMode;
use mailstore::front::{Freshness, NewMessage, Sweeper};
use mailstore::limits::{EXPUNGED_BODY_RETENTION_MS, MESSAGES_PER_ACCOUNT, MESSAGES_PER_MAILBOX, RETENTION_BYTES_MIN};
use mailstore::record::{AccountRow, Amount};
use mailstore::state::{INBOX, account_row, mailbox_row};
use mailstore::testing::{ANN, ARCHIVE, Cluster, DATE, DRAFTS, ONE, SENT, TRASH, flags, message, name, uid, uid_range};
use mailstore::{Account, LimitKind, MailMachine, Rejection, StoreError, codec, key};
use replication::testing::Fault;
use replication::{PIECE_BYTES, StateMachine};

use super::deliveries::{one_shot_delivery, recipient_in_group};

pub(super) async fn expunge(ann: &Account, mailbox: MailboxId, uids: &[Uid]) {
    let deleted = flags(SystemFlags::DELETED, &[]);
    ann.store_flags(mailbox, uids, StoreMode::Add, &deleted).await.unwrap();
    ann.expunge(mailbox, uids).await.unwrap();
}

fn refusal<T>(outcome: Result<T, StoreError>) -> Option<Rejection> {
    outcome.err().map(|error| error.rejection().expect("a rejection"))
}

async fn append(cluster: &Cluster, ann: &Account, mailbox: MailboxId) -> Option<Rejection> {
    let new_message = NewMessage {
        body: cluster.body(&[ONE], &message(1)).await,
        flags: flags(SystemFlags::NONE, &[]),
        date: DATE,
        pop3: None,
    };
    refusal(ann.append(mailbox, new_message).await)
}

fn ann_account_row(cluster: &Cluster) -> AccountRow {
    cluster.replica(ONE, |replica| account_row(&replica.view(), ANN).unwrap())
}

/// Sets the message counts directly, since storing millions of messages would take too long.
fn set_message_counts(cluster: &Cluster, in_account: u64, mailbox: MailboxId, in_mailbox: u64) {
    let account = AccountRow {
        messages: in_account,
        ..ann_account_row(cluster)
    };
    cluster.replica(ONE, |replica| {
        let mut row = mailbox_row(&replica.view(), ANN, mailbox).unwrap();
        row.messages = in_mailbox.try_into().unwrap();
        replica.damage(key::mailbox(ANN, mailbox), Some(codec::encode(&row)));
        replica.damage(key::account(ANN), Some(codec::encode(&account)));
    });
}

#[tokio::test]
async fn over_quota_account_can_copy_all_to_trash_and_at_most_triples() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.fill(&ann, INBOX, 10, 5_000);
    ann.set_quota(Some(1)).await.unwrap();
    let trash_child = ann.create(name("Deleted Items/old")).await.unwrap();
    let over_quota = Some(Rejection::OverQuota);
    assert_eq!(refusal(ann.copy(INBOX, &uid_range(1, 1), ARCHIVE).await), over_quota);
    for (uids, target) in [(uid_range(1, 9), TRASH), (uid_range(10, 10), trash_child)] {
        ann.copy(INBOX, &uids, target).await.unwrap();
        expunge(&ann, INBOX, &uids).await;
    }
    assert_eq!(ann_account_row(&cluster).overdraft, None);
    assert_eq!(refusal(ann.copy(TRASH, &uid_range(1, 1), TRASH).await), over_quota);
    // Moving the copies out of Trash does not allow more copies.
    for number in 10..30 {
        ann.copy(trash_child, &uid_range(1, 1), TRASH).await.unwrap();
        ann.move_messages(TRASH, &[uid(number)], ARCHIVE).await.unwrap();
    }
    assert_eq!(
        refusal(ann.copy(trash_child, &uid_range(1, 1), TRASH).await),
        over_quota
    );
    ann.delete(name("Archive")).await.unwrap();
    assert_eq!(ann_account_row(&cluster).overdraft, None);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn full_shelves_accept_only_copies_to_trash() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.fill(&ann, INBOX, 2, 10);
    let last_grows = || {
        cluster.replica(ONE, |replica| {
            MailMachine.increases_disk_usage(&replica.log.last().unwrap().payload)
        })
    };
    ann.copy(INBOX, &uid_range(1, 1), ARCHIVE).await.unwrap();
    assert!(last_grows());
    cluster
        .groups
        .queue_faults(ONE, [Some(Fault::NoSpace), None, Some(Fault::NoSpace)]);
    let refused = ann.copy(INBOX, &uid_range(1, 2), ARCHIVE).await;
    assert!(matches!(refused, Err(StoreError::NoSpace(_))), "{refused:?}");
    ann.copy(INBOX, &uid_range(1, 2), TRASH).await.unwrap();
    assert!(!last_grows());
    ann.set_subscription(name("Archive"), false).await.unwrap();
    assert!(!last_grows());
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn minimum_quota_charge_applies_once_the_level_is_raised() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.set_level(ONE, Level::RISKY_DRAINS);
    ann.set_quota(Some(10 << 10)).await.unwrap();
    cluster.fill(&ann, INBOX, 20, 1);
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().used_bytes, 20);
    cluster.set_level(ONE, Level::ACCOUNT_RULES);
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().used_bytes, 20 << 10);
    expunge(&ann, INBOX, &uid_range(1, 11)).await;
    assert_eq!(append(&cluster, &ann, INBOX).await, None);
    assert_eq!(append(&cluster, &ann, INBOX).await, Some(Rejection::OverQuota));
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn message_count_limits_apply_to_all_commands_except_deleting() {
    for (in_account, in_inbox, kind) in [
        (
            MESSAGES_PER_MAILBOX + 9,
            MESSAGES_PER_MAILBOX,
            LimitKind::MessagesOfMailbox,
        ),
        (MESSAGES_PER_ACCOUNT, 9, LimitKind::MessagesOfAccount),
    ] {
        let (cluster, ann) = Cluster::with_account(ANN).await;
        let limit = Some(Rejection::Limit(kind));
        let quota = async || ann.quota(Freshness::Latest).await.unwrap();
        cluster.fill(&ann, ARCHIVE, 3, 10);
        set_message_counts(&cluster, in_account - 1, INBOX, in_inbox - 1);
        assert!(quota().await.fits(1));
        assert_eq!(refusal(ann.copy(ARCHIVE, &uid_range(1, 2), INBOX).await), limit);
        assert_eq!(append(&cluster, &ann, INBOX).await, None);
        assert_eq!(append(&cluster, &ann, INBOX).await, limit);
        assert!(!quota().await.fits(1));
        let one_message = Amount { messages: 1, bytes: 1 };
        assert_eq!(
            quota()
                .await
                .check_append(in_inbox.try_into().unwrap(), one_message)
                .err(),
            limit
        );
        let body = cluster.body(&[ONE], &message(2)).await;
        let mut delivered = cluster
            .mailstore()
            .deliver(body, &one_shot_delivery(), &[recipient_in_group(ANN, ONE)])
            .await;
        assert_eq!(refusal(delivered.results.remove(0)), Some(Rejection::OverQuota));
        let moved = ann.move_messages(ARCHIVE, &uid_range(1, 1), INBOX).await;
        let expected = limit.filter(|_| kind == LimitKind::MessagesOfMailbox);
        assert_eq!(refusal(moved.map_err(|(_, error)| error)), expected);

        // An account created before these limits existed may be far above them.
        set_message_counts(&cluster, 3 * MESSAGES_PER_ACCOUNT, TRASH, 3 * MESSAGES_PER_MAILBOX);
        ann.copy(ARCHIVE, &uid_range(2, 2), TRASH).await.unwrap();
        ann.move_messages(ARCHIVE, &uid_range(3, 3), TRASH).await.unwrap();
        cluster.set_level(ONE, Level::RISKY_DRAINS);
        assert_eq!(append(&cluster, &ann, TRASH).await, None);
        assert_eq!(quota().await.check_append(u32::MAX, one_message), Ok(()));
    }
}

/// Appends a message, and asserts that the preliminary check predicts the result.
async fn try_append(cluster: &Cluster, ann: &Account, mailbox: MailboxId) -> bool {
    let (quota, bytes) = (ann.quota(Freshness::Latest).await.unwrap(), message(1).len() as u64);
    let predicted = ann
        .begin_append(mailbox)
        .check_capacity(quota, 0, Amount { messages: 1, bytes })
        .await;
    let refused = append(cluster, ann, mailbox).await;
    assert_eq!(refusal(predicted), refused);
    refused.is_none()
}

#[tokio::test]
async fn a_full_account_saves_drafts_and_sent_mail_within_an_allowance() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let saves = async |mailbox| try_append(&cluster, &ann, mailbox).await;
    cluster.fill(&ann, INBOX, 300, PIECE_BYTES);
    ann.set_quota(Some(1)).await.unwrap();
    cluster.set_level(ONE, Level::ACCOUNT_RULES);
    assert!(!saves(SENT).await);
    cluster.set_level(ONE, Level::BOUNDED_DELETION_RECORDS);
    let sent_items = ann.create(name("Sent Items")).await.unwrap();
    assert!(saves(sent_items).await && saves(DRAFTS).await && !saves(ARCHIVE).await);
    expunge(&ann, INBOX, &uid_range(1, 2)).await;
    for mailbox in [DRAFTS, SENT] {
        cluster.fill(&ann, mailbox, 128, PIECE_BYTES);
        assert!(!saves(mailbox).await);
    }
    // Neither of these operations reduces the account's usage.
    ann.move_messages(SENT, &uid_range(1, 9), ARCHIVE).await.unwrap();
    ann.copy(ARCHIVE, &uid_range(1, 9), TRASH).await.unwrap();
    expunge(&ann, TRASH, &uid_range(1, 9)).await;
    assert!(!saves(SENT).await);
    expunge(&ann, ARCHIVE, &uid_range(1, 1)).await;
    assert!(saves(SENT).await && !saves(DRAFTS).await);
    cluster.check(ONE, &[ANN]);

    ann.set_quota(None).await.unwrap();
    assert!(saves(ARCHIVE).await);
    ann.set_quota(Some(1)).await.unwrap();
    assert!(saves(DRAFTS).await, "the debt ended when there was room");
    set_message_counts(&cluster, MESSAGES_PER_ACCOUNT, SENT, 0);
    assert!(!saves(SENT).await);
}

async fn is_retained(ann: &Account, number: u32) -> bool {
    !ann.details(INBOX, &[uid(number)], false).await.unwrap().0.is_empty()
}

#[tokio::test]
async fn m11_append_expunge_loop_retains_newest_bodies_within_the_allowance() {
    for moves_first in [false, true] {
        let (cluster, ann) = Cluster::without_undelete(ANN).await;
        ann.set_quota(Some(32 << 20)).await.unwrap();
        // Each round uses a quarter of the allowance, and one body.
        for round in 0..10 {
            cluster.fill(&ann, INBOX, 64, PIECE_BYTES);
            let uids = uid_range(round * 64 + 1, round * 64 + 64);
            if moves_first {
                ann.move_messages(INBOX, &uids, TRASH).await.unwrap();
            }
            expunge(&ann, if moves_first { TRASH } else { INBOX }, &uids).await;
        }
        let rounds = if moves_first { 2 } else { 4 };
        assert_eq!(cluster.live_blobs(ONE), rounds as usize);
        let last_released_uid = (10 - rounds) * 64;
        assert!(!is_retained(&ann, last_released_uid).await && is_retained(&ann, last_released_uid + 1).await);
        assert_eq!(ann.quota(Freshness::Latest).await.unwrap().used_bytes, 0);
        ann.delete(name("Trash")).await.unwrap();
        cluster.check(ONE, &[ANN]);
        cluster.advance_time(ONE, Duration::from_millis(EXPUNGED_BODY_RETENTION_MS));
        let sweeper = Sweeper::new(cluster.mailstore().clone());
        sweeper.sweep(ONE, cluster.now_ms(ONE)).await.unwrap();
        assert_eq!((ann_account_row(&cluster).retained, cluster.live_blobs(ONE)), (None, 0));
        cluster.check(ONE, &[ANN]);
    }
}

#[tokio::test]
async fn large_bodies_after_many_small_ones_stay_within_the_allowance() {
    let (cluster, ann) = Cluster::without_undelete(ANN).await;
    cluster.fill(&ann, INBOX, 2_000, 1);
    cluster.fill(&ann, INBOX, 300, PIECE_BYTES);
    ann.set_quota(Some(1)).await.unwrap();
    expunge(&ann, INBOX, &uid_range(1, 2_300)).await;
    assert!(ann_account_row(&cluster).retained.unwrap().bytes <= RETENTION_BYTES_MIN);
    assert!(
        is_retained(&ann, 2_000).await,
        "one entry gives up a bounded number of rows"
    );
    cluster.check(ONE, &[ANN]);

    let wrong_row = AccountRow {
        retained: None,
        ..ann_account_row(&cluster)
    };
    cluster.replica(ONE, |replica| {
        replica.damage(key::account(ANN), Some(codec::encode(&wrong_row)))
    });
    assert!(ann.check().await.unwrap().findings[0].contains("retained"));
}
