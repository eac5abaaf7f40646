//! Flags, COPY, MOVE, EXPUNGE, and what remains of an expunged message.

use std::time::Duration;

use mail_model::{ModSeq, SystemFlags};
use mailstore::command::StoreMode;
use mailstore::front::{ErrorClass, Freshness, NewMessage, SelectMode, Sweeper};
use mailstore::limits::{EXPUNGED_BODY_RETENTION_MS, KEYWORDS_PER_MAILBOX, KEYWORDS_PER_MESSAGE, TOMBSTONE_TTL_MS};
use mailstore::testing::{ANN, Cluster, DATE, MailReplica, ONE, flags, keyword, message, name, uid, uids};
use mailstore::{Account, LimitKind, Rejection, StoreError, key};

async fn with_messages(count: u64) -> (Cluster, Account, mail_model::MailboxId) {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    for number in 1..=count {
        let body = cluster.body(&[ONE], &message(number)).await;
        let new_message = NewMessage {
            body,
            flags: flags(SystemFlags::NONE, &[]),
            date: DATE,
            pop3: None,
        };
        ann.append(inbox, new_message).await.unwrap();
    }
    (cluster, ann, inbox)
}

async fn modseq(account: &Account) -> ModSeq {
    account.quota(Freshness::Latest).await.unwrap().modseq
}

#[tokio::test]
async fn m03_command_advances_modseq_once_and_a_no_op_does_not() {
    let (cluster, ann, inbox) = with_messages(3).await;
    let modseq_before = modseq(&ann).await;
    let seen = flags(SystemFlags::SEEN, &[]);
    let stored = ann
        .store_flags(inbox, &uids(&[1, 2, 3]), StoreMode::Add, &seen)
        .await
        .unwrap();
    assert_eq!(
        (stored[0].modseq, modseq(&ann).await),
        (ModSeq(modseq_before.0 + 1), ModSeq(modseq_before.0 + 1))
    );
    let stored = ann
        .store_flags(inbox, &uids(&[1, 2, 9]), StoreMode::Add, &seen)
        .await
        .unwrap();
    assert!(stored[0].changed.is_empty());
    ann.expunge(inbox, &uids(&[1])).await.unwrap();
    assert_eq!(modseq(&ann).await, ModSeq(modseq_before.0 + 1), "nothing was \\Deleted");
    let info = ann.mailbox(inbox, Freshness::Latest).await.unwrap().info;
    assert_eq!((info.unseen, info.highest_modseq), (0, ModSeq(modseq_before.0 + 1)));
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m07_keywords_keep_their_first_spelling_and_compare_without_case() {
    let (cluster, ann, inbox) = with_messages(2).await;
    for (number, spelling) in [(1, "Work"), (2, "WORK")] {
        let work_keyword = flags(SystemFlags::NONE, &[spelling]);
        ann.store_flags(inbox, &uids(&[number]), StoreMode::Add, &work_keyword)
            .await
            .unwrap();
    }
    let view = ann.select(inbox, SelectMode::ReadOnly).await.unwrap();
    assert_eq!(view.keywords().iter().map(|k| k.as_str()).collect::<Vec<_>>(), ["Work"]);
    assert!(view.entries().iter().all(|entry| entry.keywords.contains(0)));
    ann.store_flags(
        inbox,
        &uids(&[1, 2]),
        StoreMode::Remove,
        &flags(SystemFlags::NONE, &["wOrK", "other"]),
    )
    .await
    .unwrap();
    let view = ann.select(inbox, SelectMode::ReadOnly).await.unwrap();
    assert!(view.entries().iter().all(|entry| entry.keywords.is_empty()));
    assert_eq!(view.keywords().len(), 1, "taking away registers nothing");
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m07_keywords_are_limited_per_message_and_per_mailbox() {
    let (cluster, ann, inbox) = with_messages(1).await;
    let keyword_set = |from: usize, count: usize| {
        let mut set = flags(SystemFlags::NONE, &[]);
        set.keywords = (from..from + count)
            .map(|number| keyword(&format!("k{number}")))
            .collect();
        set
    };
    let rejection = |outcome: Result<_, StoreError>| outcome.map(drop).unwrap_err().rejection();
    let all_uids = uids(&[1]);
    let error = ann
        .store_flags(
            inbox,
            &all_uids,
            StoreMode::Replace,
            &keyword_set(0, KEYWORDS_PER_MESSAGE + 1),
        )
        .await;
    assert_eq!(rejection(error), Some(Rejection::Limit(LimitKind::KeywordsOfMessage)));
    ann.store_flags(
        inbox,
        &all_uids,
        StoreMode::Replace,
        &keyword_set(0, KEYWORDS_PER_MESSAGE),
    )
    .await
    .unwrap();
    let error = ann
        .store_flags(inbox, &all_uids, StoreMode::Add, &keyword_set(500, 1))
        .await;
    assert_eq!(rejection(error), Some(Rejection::Limit(LimitKind::KeywordsOfMessage)));
    for from in (KEYWORDS_PER_MESSAGE..KEYWORDS_PER_MAILBOX).step_by(KEYWORDS_PER_MESSAGE) {
        ann.store_flags(
            inbox,
            &all_uids,
            StoreMode::Replace,
            &keyword_set(from, KEYWORDS_PER_MESSAGE),
        )
        .await
        .unwrap();
    }
    let error = ann
        .store_flags(
            inbox,
            &all_uids,
            StoreMode::Replace,
            &keyword_set(KEYWORDS_PER_MAILBOX, 1),
        )
        .await;
    assert_eq!(rejection(error), Some(Rejection::Limit(LimitKind::KeywordsOfMailbox)));

    // The keyword limit never blocks a message from entering the mailbox: keywords beyond the limit are dropped.
    let archive = ann.mailbox(name("Archive"), Freshness::Latest).await.unwrap().info.id;
    ann.copy(inbox, &all_uids, archive).await.unwrap();
    let set = flags(SystemFlags::NONE, &["k1", "fresh"]);
    ann.store_flags(archive, &all_uids, StoreMode::Replace, &set)
        .await
        .unwrap();
    ann.move_messages(archive, &all_uids, inbox).await.unwrap();
    let view = ann.select(inbox, SelectMode::ReadOnly).await.unwrap();
    let kept_keywords = view.entries().get(1).unwrap().keywords.iter();
    let kept_keywords: Vec<_> = kept_keywords.map(|number| view.keywords()[number].as_str()).collect();
    assert_eq!(kept_keywords, ["k1"]);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m13_copies_overrun_the_quota_by_one_message_at_most() {
    let (cluster, ann, inbox) = with_messages(3).await;
    let usage_bytes = ann.quota(Freshness::Latest).await.unwrap().used_bytes;
    let archive = ann.mailbox(name("Archive"), Freshness::Latest).await.unwrap().info.id;
    ann.set_quota(Some(usage_bytes + 1)).await.unwrap();
    let error = ann.copy(inbox, &uids(&[1, 2]), archive).await.unwrap_err();
    assert_eq!(error.rejection(), Some(Rejection::OverQuota));
    ann.copy(inbox, &uids(&[1]), archive).await.unwrap();
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn copy_shares_body_and_ids_and_carries_flags_and_keywords() {
    let (cluster, ann, inbox) = with_messages(3).await;
    let archive = ann.mailbox(name("Archive"), Freshness::Latest).await.unwrap().info.id;
    let set = flags(SystemFlags::FLAGGED, &["a", "b"]);
    ann.store_flags(inbox, &uids(&[2]), StoreMode::Replace, &set)
        .await
        .unwrap();
    let copied = ann.copy(inbox, &uids(&[2, 3, 7]), archive).await.unwrap().remove(0);
    assert_eq!(copied.source, uids(&[2, 3]).into_iter().collect());
    let target = copied.target.unwrap();
    assert_eq!((target.first, target.last), (uid(1), uid(2)));
    let (from, _) = ann.details(inbox, &uids(&[2]), false).await.unwrap();
    let (to, _) = ann.details(archive, &uids(&[1]), false).await.unwrap();
    assert_eq!(
        (from[0].cold.email, from[0].cold.thread),
        (to[0].cold.email, to[0].cold.thread)
    );
    assert_eq!(from[0].body.pieces, to[0].body.pieces);
    let view = ann.select(archive, SelectMode::ReadOnly).await.unwrap();
    assert_eq!(view.entries().get(0).unwrap().flags, SystemFlags::FLAGGED);
    assert_eq!(view.entries().get(0).unwrap().keywords.len(), 2);
    let empty_result = ann.copy(inbox, &uids(&[8]), archive).await.unwrap();
    assert_eq!(empty_result[0].target, None);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn a_moved_message_is_in_one_mailbox_at_every_instant() {
    let (cluster, ann, inbox) = with_messages(3).await;
    let trash = ann.mailbox(name("Trash"), Freshness::Latest).await.unwrap().info.id;
    let moved = ann.move_messages(inbox, &uids(&[1, 3]), trash).await.unwrap();
    assert_eq!(moved[0].source, uids(&[1, 3]).into_iter().collect());
    let counts = (
        ann.mailbox(inbox, Freshness::Latest).await.unwrap().info.messages,
        ann.mailbox(trash, Freshness::Latest).await.unwrap().info.messages,
    );
    assert_eq!(counts, (1, 2));
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, 3);
    cluster
        .groups
        .queue_faults(ONE, [Some(replication::testing::Fault::NotDone)]);
    let (done, error) = ann.move_messages(inbox, &uids(&[2]), trash).await.unwrap_err();
    assert!(done.is_empty());
    assert_eq!(error.class(), ErrorClass::Temporary);
    // A move into the same mailbox gives the same messages new UIDs.
    ann.move_messages(trash, &uids(&[1]), trash).await.unwrap();
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m11_expunged_message_stays_readable_until_its_retention_ends() {
    let (cluster, ann, inbox) = with_messages(2).await;
    cluster.mailstore().set_retain_deleted(false);
    ann.store_flags(inbox, &uids(&[1]), StoreMode::Add, &flags(SystemFlags::DELETED, &[]))
        .await
        .unwrap();
    assert_eq!(
        ann.expunge(inbox, &uids(&[1, 2])).await.unwrap(),
        uids(&[1]).into_iter().collect()
    );
    let (details, _) = ann.details(inbox, &uids(&[1, 2]), false).await.unwrap();
    assert_eq!(
        details
            .iter()
            .map(|details| details.summary.expunged)
            .collect::<Vec<_>>(),
        [true, false]
    );
    let mut reader = ann.read(&details[0], 0..u64::MAX);
    assert_eq!(reader.next().await.unwrap().unwrap(), message(1));
    cluster.check(ONE, &[ANN]);

    let sweeper = Sweeper::new(cluster.mailstore().clone());
    cluster.advance_time(ONE, Duration::from_millis(EXPUNGED_BODY_RETENTION_MS - 1));
    sweeper.sweep(ONE, cluster.now_ms(ONE)).await.unwrap();
    assert_eq!(cluster.replica(ONE, |replica| replica.live_blobs().len()), 2, "not yet");
    cluster.advance_time(ONE, Duration::from_millis(1));
    sweeper.sweep(ONE, cluster.now_ms(ONE)).await.unwrap();
    assert_eq!(cluster.replica(ONE, |replica| replica.live_blobs().len()), 1);
    let (expunged_details, _) = ann.details(inbox, &uids(&[1]), false).await.unwrap();
    assert!(expunged_details.is_empty());
    let error = ann.read(&details[0], 0..u64::MAX).next().await.unwrap_err();
    assert!(matches!(error, StoreError::Expunged));
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m03_expired_tombstone_raises_the_tombstone_floor() {
    let (cluster, ann, inbox) = with_messages(3).await;
    cluster.mailstore().set_retain_deleted(false);
    let mut view = ann.select(inbox, SelectMode::ReadWrite).await.unwrap();
    ann.store_flags(inbox, &uids(&[2]), StoreMode::Add, &flags(SystemFlags::DELETED, &[]))
        .await
        .unwrap();
    ann.expunge(inbox, &uids(&[2])).await.unwrap();
    let expunged_at = modseq(&ann).await;
    let sweeper = Sweeper::new(cluster.mailstore().clone());
    for time in [
        EXPUNGED_BODY_RETENTION_MS,
        TOMBSTONE_TTL_MS - EXPUNGED_BODY_RETENTION_MS,
    ] {
        cluster.advance_time(ONE, Duration::from_millis(time));
        sweeper.sweep(ONE, cluster.now_ms(ONE)).await.unwrap();
    }
    assert_eq!(cluster.replica(ONE, |replica| replica.count_rows(0x08)), 0);
    assert_eq!(
        ann.mailbox(inbox, Freshness::Latest).await.unwrap().tombstone_floor,
        expunged_at
    );
    // A client that was idle that long is still notified.
    let updates = view
        .sync(Freshness::Latest, mailstore::front::Expunges::Report)
        .await
        .unwrap();
    assert!(
        updates
            .iter()
            .any(|update| update == mailstore::front::Update::Expunged(mail_model::SeqNum::new(2).unwrap()))
    );
    assert_eq!(view.exists(), 2);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m02_apply_trusts_the_structure_and_sizes_in_the_command() {
    let (cluster, ann, inbox) = with_messages(1).await;
    let (details, _) = ann.details(inbox, &uids(&[1]), true).await.unwrap();
    let stored = details[0].summary.structure.clone().unwrap();
    assert_eq!(stored.parser_version, mail_message::PARSER_VERSION);
    // Entries of an older or newer parser are applied as they are.
    let other_structure = mailstore::record::StructureRow {
        parser_version: 999,
        bytes: b"not ours".to_vec(),
    };
    let facts = mailstore::record::BodyFacts {
        size: 2,
        pop3_size: 4,
        root: *blake3::hash(b"hi").as_bytes(),
    };
    let record = replication::piece::encode(b"hi", replication::piece::PiecePosition::Whole)
        .unwrap()
        .record;
    cluster.replica(ONE, |replica| {
        let command = mailstore::command::Deliver {
            cross_group: None,
            received_ms: 0,
            seed: mailstore::IdSeed::random(),
            source: mailstore::BodySource::Inline {
                facts,
                structure: other_structure.clone(),
            },
            thread_keys: Vec::new(),
            date: DATE,
            delivery: mailstore::DeliveryId([1; 16]),
            recipients: vec![mailstore::command::DeliverTo {
                account: ANN,
                prefix: Vec::new(),
                key: None,
                downgraded_size: None,
                is_junk: false,
                filtering: None,
                calendar_author: None,
            }],
        };
        replica.apply(command, Some(record)).unwrap();
    });
    let (details, _) = ann.details(inbox, &uids(&[2]), true).await.unwrap();
    assert_eq!(details[0].summary.structure, Some(other_structure));
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn summary_reads_no_cold_or_body_rows() {
    let (cluster, ann, inbox) = with_messages(1).await;
    let (details, _) = ann.details(inbox, &uids(&[1]), true).await.unwrap();
    let summary = details.into_iter().next().unwrap().summary;
    cluster.replica(ONE, |replica| {
        replica.damage(key::cold(ANN, inbox, uid(1)), None);
        replica.damage(key::body(summary.hot.body), None);
    });
    let summaries_found = ann.summaries(inbox, &uids(&[1]), true).await.unwrap();
    assert_eq!(summaries_found, (vec![summary], false));
}

#[tokio::test]
async fn m04_ids_do_not_depend_on_group_or_log_position() {
    let mut observed_ids = Vec::new();
    for (group, padding) in [(ONE, 0), (mailstore::testing::TWO, 5)] {
        let mut replica = mailstore::testing::Replica::new(group);
        for _ in 0..padding {
            replica
                .apply(
                    mailstore::command::AbortUpload {
                        upload: mailstore::UploadId([0; 16]),
                    },
                    None,
                )
                .unwrap();
        }
        replica
            .apply(
                mailstore::command::EnsureAccount {
                    account: ANN,
                    quota_bytes: None,
                },
                None,
            )
            .unwrap();
        let facts = mailstore::record::BodyFacts {
            size: 2,
            pop3_size: 4,
            root: *blake3::hash(b"hi").as_bytes(),
        };
        let structure = mailstore::record::StructureRow {
            parser_version: 1,
            bytes: Vec::new(),
        };
        let record = replication::piece::encode(b"hi", replication::piece::PiecePosition::Whole)
            .unwrap()
            .record;
        let command = mailstore::command::Deliver {
            cross_group: None,
            received_ms: 0,
            seed: mailstore::IdSeed([7; 16]),
            source: mailstore::BodySource::Inline { facts, structure },
            thread_keys: Vec::new(),
            date: DATE,
            delivery: mailstore::DeliveryId([1; 16]),
            recipients: vec![mailstore::command::DeliverTo {
                account: ANN,
                prefix: Vec::new(),
                key: None,
                downgraded_size: None,
                is_junk: false,
                filtering: None,
                calendar_author: None,
            }],
        };
        let outcomes = replica.apply(command, Some(record)).unwrap().outcomes;
        let listed = replica
            .run_query(mailstore::query::GetMaildrop { account: ANN, from: 0 })
            .unwrap();
        observed_ids.push((outcomes, listed));
        replica.check(&[ANN]);
    }
    assert_eq!(observed_ids[0], observed_ids[1]);
}
