//! Undelete (DESIGN M15): mail is recovered intact, into the right folder, and only once. Retained mail is bounded, and
//! eventually purged.

use std::time::Duration;

use mail_model::{Level, MailboxId, SystemFlags};
use mailstore::Account;
use mailstore::command::{EraseAccount, PurgeDeleted, Sweep, Undelete};
use mailstore::front::{DeletedFilter, Expunges, Freshness, NewMessage, SelectMode};
use mailstore::limits::{DELETIONS_PER_PAGE, EXPUNGED_BODY_RETENTION_MS, PAGE_ROWS, SWEEP_ROWS, TOMBSTONE_TTL_MS};
use mailstore::query::{Details, GetDeletedTotal};
use mailstore::record::Pop3Identity;
use mailstore::state::INBOX;
use mailstore::testing::{
    ANN, ARCHIVE, Cluster, DATE, DRAFTS, MailReplica, ONE, TRASH, flags, incompressible_bytes, message, name, uid,
    uid_range,
};
use replication::PIECE_BYTES;
use replication::testing::Fault::{LostAnswer, NotDone, Twice};
use tokio::time::Instant;

use super::full_accounts::expunge;

async fn append(
    cluster: &Cluster,
    ann: &Account,
    to: MailboxId,
    bytes: &[u8],
    system: SystemFlags,
    keyword_names: &[&str],
) {
    let new_message = NewMessage {
        body: cluster.body(&[ONE], bytes).await,
        flags: flags(system, keyword_names),
        date: DATE,
        pop3: None,
    };
    ann.append(to, new_message).await.unwrap();
}

/// Creates a folder with `messages` distinct messages.
async fn folder(cluster: &Cluster, ann: &Account, text: &str, messages: usize) -> MailboxId {
    let id = ann.create(name(text)).await.unwrap();
    (0..messages).for_each(|_| cluster.fill(ann, id, 1, 1));
    id
}

fn match_all() -> DeletedFilter {
    DeletedFilter::default()
}

fn folder_filter(folder: &str) -> DeletedFilter {
    DeletedFilter {
        folder: Some(name(folder)),
        ..match_all()
    }
}

/// What a filter selects, as in `A:2 A/B:0`.
async fn selected(ann: &Account, filter: &DeletedFilter) -> String {
    let folders = ann.select_deleted(filter).await.unwrap().folders.into_iter();
    let descriptions = folders.map(|folder| format!("{}:{}", folder.name, folder.mail.len()));
    descriptions.collect::<Vec<_>>().join(" ")
}

/// The non-empty mailboxes and their message counts, as in `A:2 A/B:1`.
async fn mailbox_counts(ann: &Account) -> String {
    let mailboxes = ann.list(Freshness::Latest).await.unwrap().mailboxes.into_iter();
    let non_empty = mailboxes.filter(|info| info.messages > 0);
    let descriptions = non_empty.map(|info| format!("{}:{}", info.name, info.messages));
    descriptions.collect::<Vec<_>>().join(" ")
}

fn far_deadline() -> Instant {
    Instant::now() + Duration::from_hours(1)
}

async fn undelete(ann: &Account, filter: &DeletedFilter) -> u64 {
    let outcome = ann
        .undelete(&ann.select_deleted(filter).await.unwrap(), far_deadline())
        .await;
    assert!(!outcome.has_more.unwrap());
    outcome.processed.messages
}

async fn details(ann: &Account, mailbox: MailboxId, number: u32) -> Option<Details> {
    ann.details(mailbox, &[uid(number)], false).await.unwrap().0.pop()
}

fn retained_messages(cluster: &Cluster) -> u64 {
    let total = cluster.replica(ONE, |replica| replica.run_query(GetDeletedTotal { account: ANN }));
    total.unwrap().messages
}

fn sweep_after(cluster: &Cluster, ms: u64) {
    cluster.advance_time(ONE, Duration::from_millis(ms));
    cluster.replica(ONE, |replica| while replica.apply(Sweep, None).unwrap().has_more {});
}

#[tokio::test]
async fn m15_undelete_recovers_message_under_a_new_uid_and_sessions_see_it() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let bytes = incompressible_bytes(PIECE_BYTES + 9);
    let new_message = NewMessage {
        body: cluster.body(&[ONE], &bytes).await,
        flags: flags(SystemFlags::FLAGGED, &["red"]),
        date: DATE,
        pop3: Some(Pop3Identity {
            uidl: "old".to_owned(),
            order: None,
        }),
    };
    ann.append(INBOX, new_message).await.unwrap();
    let details_before = details(&ann, INBOX, 1).await.unwrap();
    let mut view = ann.select(INBOX, SelectMode::ReadOnly).await.unwrap();
    ann.open_maildrop().await.unwrap().quit(&[uid(1)]).await.unwrap();
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().used_bytes, 0);
    assert!(details(&ann, INBOX, 1).await.unwrap().summary.expunged, "M11");
    sweep_after(&cluster, 2 * TOMBSTONE_TTL_MS);
    cluster.check(ONE, &[ANN]);

    assert_eq!(undelete(&ann, &match_all()).await, 1);
    view.sync(Freshness::Latest, Expunges::Report).await.unwrap();
    assert_eq!((view.exists(), view.seq_of(uid(2)).is_some()), (1, true));
    let details_after = details(&ann, INBOX, 2).await.unwrap();
    let facts = |message_details: &Details| {
        let (hot, cold) = (&message_details.summary.hot, &message_details.cold);
        (hot.flags, hot.keywords.clone(), hot.date, cold.email, cold.thread)
    };
    assert_eq!(
        (facts(&details_after), &details_after.cold.pop3),
        (facts(&details_before), &None)
    );
    assert!(details_after.cold.saved_ms > details_before.cold.saved_ms);
    assert!(
        ann.read(&details_after, 0..u64::MAX)
            .read_head(usize::MAX)
            .await
            .unwrap()
            == bytes
    );
    assert_eq!(retained_messages(&cluster), 0);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn account_sizes_include_deleted_mail_and_span_pages() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    for _ in 0..2 {
        append(&cluster, &ann, INBOX, &message(1), SystemFlags::NONE, &[]).await;
    }
    expunge(&ann, INBOX, &[uid(1)]).await;
    let mut expected = vec![(ANN, 2 * message(1).len() as u64)];
    for id in (1..=mailstore::limits::ACCOUNT_SIZES_PER_PAGE as u64).map(|number| mail_model::AccountId(ANN.0 + number))
    {
        cluster.mailstore().account(id, ONE).ensure(None).await.unwrap();
        expected.push((id, 0));
    }
    assert_eq!(cluster.mailstore().account_sizes(ONE).await.unwrap(), expected);
}

#[tokio::test]
async fn undelete_recovers_subfolders_and_follows_renames() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let work_id = folder(&cluster, &ann, "Work", 2).await;
    let old = folder(&cluster, &ann, "Work/2025", 0).await;
    append(&cluster, &ann, old, &message(1), SystemFlags::SEEN, &["a", "b"]).await;
    folder(&cluster, &ann, "Work/2025/Empty", 0).await;
    folder(&cluster, &ann, "Workshop", 1).await;
    expunge(&ann, work_id, &[uid(1)]).await;
    for text in ["Work/2025", "Work/2025/Empty", "Workshop"] {
        ann.delete(name(text)).await.unwrap();
    }
    ann.rename(name("Work"), name("Job")).await.unwrap();
    for text in ["Work", "Job"] {
        assert_eq!(
            selected(&ann, &folder_filter(text)).await,
            "Job:1 Job/2025:1 Job/2025/Empty:0"
        );
    }
    // This is how some mail clients delete a folder.
    ann.rename(name("Job"), name("Trash/Job")).await.unwrap();
    ann.delete(name("Trash/Job")).await.unwrap();
    assert_eq!(
        selected(&ann, &folder_filter("Job")).await,
        "Job:2 Job/2025:1 Job/2025/Empty:0"
    );
    assert_eq!(
        selected(&ann, &folder_filter("Trash/Job/2025")).await,
        "Trash/Job/2025:1 Trash/Job/2025/Empty:0"
    );
    let home = DeletedFilter {
        to: Some(name("Old/Job")),
        ..folder_filter("Trash/Job")
    };
    assert_eq!(undelete(&ann, &home).await, 3);
    assert_eq!(mailbox_counts(&ann).await, "Old/Job:2 Old/Job/2025:1");
    let subscribed = ann.list(Freshness::Latest).await.unwrap().subscriptions;
    let expected_names = ["Old", "Old/Job", "Old/Job/2025", "Old/Job/2025/Empty"];
    assert_eq!(
        Vec::from_iter(subscribed.iter().filter(|name| name.starts_with("Old"))),
        expected_names
    );
    let recovered = ann.mailbox(name("Old/Job/2025"), Freshness::Latest).await.unwrap();
    assert_eq!(recovered.keywords, flags(SystemFlags::NONE, &["a", "b"]).keywords);
    assert_eq!(selected(&ann, &match_all()).await, "Workshop:1");
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn selection_skips_messages_that_the_account_still_has() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    (0..2).for_each(|_| cluster.fill(&ann, INBOX, 1, 1));
    ann.move_messages(INBOX, &[uid(2)], ARCHIVE).await.unwrap();
    assert_eq!(retained_messages(&cluster), 0, "a MOVE deletes nothing");
    ann.copy(INBOX, &[uid(1)], TRASH).await.unwrap();
    expunge(&ann, INBOX, &[uid(1)]).await;
    let selection = ann.select_deleted(&match_all()).await.unwrap();
    assert_eq!(selection.folders, []);
    assert_eq!(Vec::from_iter(selection.remaining_copies), [("Trash".to_owned(), 1)]);
    expunge(&ann, TRASH, &[uid(1)]).await;
    assert_eq!(selected(&ann, &match_all()).await, "INBOX:1");
    assert_eq!(
        [undelete(&ann, &match_all()).await, undelete(&ann, &match_all()).await],
        [1, 0]
    );
    assert!(
        !details(&ann, INBOX, 3)
            .await
            .unwrap()
            .summary
            .hot
            .flags
            .contains(SystemFlags::DELETED)
    );

    let copies = DeletedFilter {
        with_copies: true,
        ..match_all()
    };
    assert_eq!(undelete(&ann, &copies).await, 1);
    ann.copy(INBOX, &[uid(3)], INBOX).await.unwrap();
    expunge(&ann, INBOX, &[uid(3)]).await;
    assert_eq!(selected(&ann, &copies).await, "", "its own folder has it");

    for number in 1..=3 {
        let system = if number == 1 {
            SystemFlags::NONE
        } else {
            SystemFlags::DRAFT
        };
        append(&cluster, &ann, DRAFTS, &message(number), system, &[]).await;
    }
    expunge(&ann, DRAFTS, &uid_range(1, 2)).await;
    ann.delete(name("Drafts")).await.unwrap();
    assert_eq!(ann.select_deleted(&match_all()).await.unwrap().drafts, 2);
    assert_eq!(selected(&ann, &match_all()).await, "Drafts:1");
    let with_drafts = true;
    assert_eq!(
        selected(
            &ann,
            &DeletedFilter {
                with_drafts,
                ..match_all()
            }
        )
        .await,
        "Drafts:3"
    );
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn filters_match_time_sender_and_subject_and_forget_purges_all_copies() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let secret =
        "From: =?iso-8859-1?q?J=FCrgen?= <j@a.org>\r\nSubject: =?utf-8?q?Schl=C3=BCssel?=\r\n  zum Haus\r\n\r\n";
    for bytes in [secret.as_bytes(), &message(1)] {
        append(&cluster, &ann, INBOX, bytes, SystemFlags::NONE, &[]).await;
    }
    ann.copy(INBOX, &[uid(1)], TRASH).await.unwrap();
    expunge(&ann, INBOX, &[uid(1)]).await;
    expunge(&ann, TRASH, &[uid(1)]).await;
    cluster.advance_time(ONE, Duration::from_secs(1));
    ann.move_messages(INBOX, &[uid(2)], ARCHIVE).await.unwrap();
    expunge(&ann, ARCHIVE, &[uid(1)]).await;
    let (now, text) = (Some(cluster.now_ms(ONE)), |text: &str| Some(text.to_owned()));
    let by_subject = DeletedFilter {
        subject: text("SCHLÜSSEL ZUM"),
        ..folder_filter("INBOX")
    };
    for (filter, expected) in [
        (
            DeletedFilter {
                since_ms: now,
                ..match_all()
            },
            "Archive:1",
        ),
        (
            DeletedFilter {
                before_ms: now,
                ..match_all()
            },
            "INBOX:1",
        ),
        (
            DeletedFilter {
                from: text("jürgen"),
                ..match_all()
            },
            "INBOX:1",
        ),
        (
            DeletedFilter {
                from: text("ANN@test"),
                ..match_all()
            },
            "Archive:1",
        ),
        (
            DeletedFilter {
                from: text("ann"),
                ..by_subject.clone()
            },
            "",
        ),
        (by_subject.clone(), "INBOX:1"),
    ] {
        assert_eq!(selected(&ann, &filter).await, expected, "{filter:?}");
    }
    let selection = ann.select_to_purge(&by_subject).await.unwrap();
    assert_eq!(
        ann.purge_selection(&selection, far_deadline()).await.processed.messages,
        2
    );
    assert_eq!(
        (selected(&ann, &match_all()).await.as_str(), cluster.live_blobs(ONE)),
        ("Archive:1", 1)
    );
    assert_eq!(details(&ann, INBOX, 1).await, None);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn interrupted_or_repeated_undelete_creates_no_duplicates() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    for text in ["a", "b", "c", "d"] {
        let id = folder(&cluster, &ann, text, 3).await;
        ann.copy(id, &uid_range(1, 3), TRASH).await.unwrap();
        expunge(&ann, id, &[uid(1)]).await;
        ann.delete(name(text)).await.unwrap();
    }
    expunge(&ann, TRASH, &uid_range(1, 12)).await;
    let first = ann.select_deleted(&match_all()).await.unwrap();
    assert!(ann.undelete(&first, Instant::now()).await.has_more.unwrap());
    cluster
        .groups
        .queue_faults(ONE, [Some(Twice), Some(LostAnswer), Some(NotDone)]);
    for steps in [1, 0] {
        let outcome = ann
            .undelete(&ann.select_deleted(&match_all()).await.unwrap(), far_deadline())
            .await;
        assert_eq!((outcome.steps, outcome.has_more.is_err()), (steps, true));
    }
    assert_eq!(mailbox_counts(&ann).await, "a:3 b:3 c:3");
    // Another administrator selected the same messages earlier.
    assert_eq!(ann.undelete(&first, far_deadline()).await.processed.messages, 3);
    assert_eq!(undelete(&ann, &match_all()).await, 0);
    assert_eq!(mailbox_counts(&ann).await, "a:3 b:3 c:3 d:3");

    // This deletion still exists when one of its messages is requested a second time.
    let selection = ann
        .select_deleted(&DeletedFilter {
            with_copies: true,
            ..match_all()
        })
        .await
        .unwrap();
    let names = selection.folders[0].item_ids()[..1].repeat(2);
    let once = Undelete {
        account: ANN,
        ids: names,
        to: name("Trash"),
    };
    let back = |_| {
        cluster
            .replica(ONE, |replica| replica.apply(once.clone(), None))
            .unwrap()
            .messages
    };
    assert_eq!([1, 2].map(back), [1, 0]);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn large_undelete_runs_in_pages_and_steps() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let small = folder(&cluster, &ann, "small", DELETIONS_PER_PAGE + 1).await;
    for number in (1..=DELETIONS_PER_PAGE as u32 + 1).rev() {
        expunge(&ann, small, &[uid(number)]).await;
    }
    cluster.fill(&ann, ARCHIVE, PAGE_ROWS + 1, 1);
    let rows = || cluster.replica(ONE, |replica| replica.rows().len());
    let rows_before = rows();
    ann.delete(name("Archive")).await.unwrap();
    assert!(rows_before - rows() <= SWEEP_ROWS, "DELETE touches few rows");
    let selection = ann.select_to_purge(&folder_filter("Archive")).await.unwrap();
    assert_eq!(selection.amount().messages, PAGE_ROWS as u64 + 1);
    // The sweeps of the deleted mailbox do not remove its retained messages.
    sweep_after(&cluster, 0);
    assert_eq!(ann.purge_selection(&selection, far_deadline()).await.steps, 5);
    assert_eq!(undelete(&ann, &match_all()).await, DELETIONS_PER_PAGE as u64 + 1);
    let page = ann.hot_page(small, 1, u32::MAX).await.unwrap();
    assert!(
        page.messages().map(|row| row.unwrap().1.body).is_sorted(),
        "the old order"
    );
    assert_eq!(retained_messages(&cluster), 0);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn oldest_deleted_mail_over_the_limit_is_purged_in_bounded_steps() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.fill(&ann, INBOX, 2, PIECE_BYTES);
    cluster.fill(&ann, TRASH, 1_500, 1);
    cluster.fill(&ann, ARCHIVE, 515, PIECE_BYTES);
    // The limit is the size of 512 such large messages, minus the size of the folder names.
    ann.set_quota(Some(1)).await.unwrap();
    ann.delete(name("Trash")).await.unwrap();
    ann.delete(name("Archive")).await.unwrap();
    assert_eq!(retained_messages(&cluster), 500 + 515, "one entry drops no more");
    sweep_after(&cluster, 0);
    assert_eq!(retained_messages(&cluster), 511);
    expunge(&ann, INBOX, &uid_range(1, 2)).await;
    let folders = ann.select_to_purge(&match_all()).await.unwrap().folders;
    let remaining = folders
        .iter()
        .map(|folder| (folder.mail.len(), folder.mail[0].message.uid.get()));
    assert_eq!(Vec::from_iter(remaining), [(509, 7), (2, 1)]);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn nothing_is_retained_below_level_9_or_if_the_policy_disables_it() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    for (level, policy_retains) in [(Level::SCREENING, true), (Level::UNDELETE, false)] {
        cluster.set_level(ONE, level);
        cluster.mailstore().set_retain_deleted(policy_retains);
        expunge(&ann, folder(&cluster, &ann, "a", 2).await, &[uid(1)]).await;
        ann.delete(name("a")).await.unwrap();
        sweep_after(&cluster, EXPUNGED_BODY_RETENTION_MS);
        assert_eq!((retained_messages(&cluster), cluster.live_blobs(ONE)), (0, 0));
    }
}

/// Ann's retained mail is two expunged messages and a deleted folder with two messages.
async fn with_both_kinds() -> Cluster {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    expunge(&ann, folder(&cluster, &ann, "a", 4).await, &uid_range(1, 2)).await;
    ann.delete(name("a")).await.unwrap();
    assert_eq!(retained_messages(&cluster), 4);
    cluster
}

#[tokio::test]
async fn erasure_removes_retained_mail_even_if_it_expires_midway() {
    for expiry_step in (0..45).chain([usize::MAX]) {
        let cluster = with_both_kinds().await;
        cluster.replica(ONE, |replica| {
            let (account, rows, kept_ms, enough_bytes) = (ANN, 1, 0, None);
            for step in 0.. {
                if step == expiry_step {
                    replica
                        .apply(
                            PurgeDeleted {
                                retention_ms: kept_ms,
                                target_bytes: enough_bytes,
                            },
                            None,
                        )
                        .unwrap();
                }
                if replica.apply(EraseAccount { account, rows }, None).unwrap() {
                    break;
                }
            }
        });
        assert_eq!(cluster.live_blobs(ONE), 0);
        cluster.assert_erased(ONE, &[ANN]);
    }
}

#[tokio::test]
async fn checks_detect_damage_in_retained_mail() {
    for (table, finding) in [
        (0x06, "does not have the messages"),
        (0x28, "as deleted, there are"),
        (0x29, "does not have the messages"),
        (0x2A, "as deleted, there are"),
        (0x2B, "never be purged"),
    ] {
        let cluster = with_both_kinds().await;
        cluster.replica(ONE, |replica| {
            let (key, _) = replica.rows().into_iter().find(|(key, _)| key[0] == table).unwrap();
            replica.damage(key, None);
        });
        let findings = cluster.mailstore().account(ANN, ONE).check().await.unwrap().findings;
        assert!(findings[0].contains(finding), "{table:x}: {findings:?}");
        if table == 0x28 {
            let findings = cluster.mailstore().check_bodies(ONE).await.unwrap().findings;
            assert!(findings[0].contains("never be purged") && findings[1].contains("is missing"));
        }
    }
}
