//! The rows left by deleted mail are bounded: tombstones, due rows, thread rows, and the rows of deleted mailboxes.

use std::time::Duration;

use mail_model::{Level, ThreadId};
use mailstore::command::{AppendItem, EraseAccount, Sweep};
use mailstore::front::{Expunges, Freshness, SelectMode};
use mailstore::limits::{
    ALLOWANCE_PER_TOMBSTONE_BYTES, EXPUNGED_BODY_RETENTION_MS, REPLY_SLOTS, RETENTION_BYTES_MIN, TOMBSTONE_TTL_MS,
};
use mailstore::query::{GetChanges, Position};
use mailstore::record::{ColdRow, DeletionCountersRow};
use mailstore::rows::Rows;
use mailstore::state::{INBOX, deletion_counters_row};
use mailstore::testing::{ANN, ARCHIVE, Cluster, MailReplica, ONE, TRASH, name, uid_range};
use mailstore::{LimitKind, Rejection, ThreadKey, codec, key};
use replication::PIECE_BYTES;
use replication::testing::Fault;

use super::full_accounts::expunge;
use super::golden::builders::{append, delete, inline, item};

/// The maximum number of bare tombstones in an account with a small quota.
const BARE_TOMBSTONES_MAX: usize = (RETENTION_BYTES_MIN / ALLOWANCE_PER_TOMBSTONE_BYTES) as usize;

/// Counts the change, tombstone, due and bare rows.
fn row_counts(cluster: &Cluster) -> [usize; 4] {
    cluster.replica(ONE, |replica| {
        [0x07, 0x08, 0x09, 0x1A].map(|table| replica.count_rows(table))
    })
}

fn sweep_after(cluster: &Cluster, ms: u64) {
    cluster.advance_time(ONE, Duration::from_millis(ms));
    cluster.replica(ONE, |replica| while replica.apply(Sweep, None).unwrap().has_more {});
}

#[tokio::test]
async fn m03_lagging_session_sees_all_expunges_after_tombstones_are_trimmed() {
    let (cluster, ann) = Cluster::without_undelete(ANN).await;
    cluster.fill(&ann, ARCHIVE, 3, PIECE_BYTES);
    cluster.fill(&ann, INBOX, 4_400, PIECE_BYTES);
    ann.set_quota(Some(1)).await.unwrap();
    let mut archive = ann.select(ARCHIVE, SelectMode::ReadOnly).await.unwrap();
    let mut inbox = ann.select(INBOX, SelectMode::ReadOnly).await.unwrap();
    expunge(&ann, ARCHIVE, &uid_range(1, 3)).await;
    expunge(&ann, INBOX, &uid_range(1, 4_400)).await;
    // The allowance has space for 256 of these bodies.
    let message_count = BARE_TOMBSTONES_MAX + 256;
    assert_eq!(
        row_counts(&cluster),
        [message_count, message_count, message_count, BARE_TOMBSTONES_MAX]
    );
    for view in [&mut archive, &mut inbox] {
        view.sync(Freshness::Latest, Expunges::Report).await.unwrap();
        assert_eq!(view.exists(), 0);
    }

    // A reader whose last page ended within an expunge whose tombstones have since been partly trimmed.
    let modseq = ann.mailbox(INBOX, Freshness::Latest).await.unwrap().tombstone_floor;
    let (account, mailbox, since) = (ANN, INBOX, Position { modseq, uid: 10 });
    let changes = cluster.replica(ONE, |replica| {
        replica
            .run_query(GetChanges {
                account,
                mailbox,
                since,
                modseqs_only: false,
            })
            .unwrap()
    });
    assert_eq!(changes.vanished[0].get(), 49);
    assert!(changes.has_gap_after(since) && !changes.has_gap_after(Position::after(modseq)));

    sweep_after(&cluster, EXPUNGED_BODY_RETENTION_MS);
    assert_eq!(row_counts(&cluster), [BARE_TOMBSTONES_MAX; 4]);
    cluster.check(ONE, &[ANN]);
    sweep_after(&cluster, TOMBSTONE_TTL_MS);
    assert_eq!(row_counts(&cluster), [0; 4]);
}

#[tokio::test]
async fn mailbox_deletion_removes_tombstone_due_rows_from_any_level() {
    let (cluster, ann) = Cluster::without_undelete(ANN).await;
    cluster.fill(&ann, TRASH, 3, 1);
    for (number, level) in [(1, Level::ACCOUNT_RULES), (2, Level::BOUNDED_DELETION_RECORDS)] {
        cluster.set_level(ONE, level);
        expunge(&ann, TRASH, &uid_range(number, number)).await;
        sweep_after(&cluster, EXPUNGED_BODY_RETENTION_MS);
    }
    expunge(&ann, TRASH, &uid_range(3, 3)).await;
    assert_eq!(row_counts(&cluster), [3, 3, 3, 1]);
    cluster.check(ONE, &[ANN]);
    let wrong_counters = codec::encode(&DeletionCountersRow::default());
    cluster.replica(ONE, |replica| {
        replica.damage(key::deletion_counters(ANN), Some(wrong_counters))
    });
    assert!(ann.check().await.unwrap().findings[0].contains("wrongly numbered"));
    ann.delete(name("Trash")).await.unwrap();
    assert_eq!(row_counts(&cluster), [0; 4]);
}

#[tokio::test]
async fn create_copy_delete_loop_runs_its_own_sweeps() {
    let (cluster, ann) = Cluster::without_undelete(ANN).await;
    // Each copy takes two fifths of the allowance.
    cluster.fill(&ann, INBOX, 400, PIECE_BYTES);
    ann.set_quota(Some(250 << 20)).await.unwrap();
    for (round, unswept) in [1, 2, 3, 1, 2].into_iter().enumerate() {
        let copies = ann.create(name("copies")).await.unwrap();
        ann.copy(INBOX, &uid_range(1, 400), copies).await.unwrap();
        if round == 3 {
            cluster.groups.queue_faults(ONE, [None, Some(Fault::NoSpace)]);
            let refused = ann.delete(name("copies")).await.unwrap_err();
            assert_eq!(refused.rejection(), Some(Rejection::Limit(LimitKind::Unswept)));
            let small = cluster.replica(ONE, |replica| replica.apply(delete("Archive"), None));
            assert_eq!(small, Ok(()));
        }
        ann.delete(name("copies")).await.unwrap();
        assert_eq!(row_counts(&cluster), [400 + 200 * unswept, 0, unswept, 0]);
    }
    cluster.replica(ONE, |replica| {
        assert_eq!(
            replica.apply(Sweep, None).unwrap().items_handled,
            1,
            "one mailbox an entry"
        );
        assert_eq!(
            deletion_counters_row(&replica.view(), ANN).unwrap().unswept_bytes,
            100 << 20
        );
        replica.check(&[ANN]);
    });
    // The erasure must also remove a reply row and a bare row.
    append_with_thread_keys(&cluster, &[2, 1]);
    ann.set_quota(Some(1)).await.unwrap();
    expunge(&ann, INBOX, &uid_range(1, 257)).await;
    cluster.replica(ONE, |replica| {
        let (account, rows) = (ANN, 1_000);
        while !replica.apply(EraseAccount { account, rows }, None).unwrap() {}
    });
    sweep_after(&cluster, TOMBSTONE_TTL_MS);
    cluster.assert_erased(ONE, &[ANN]);
}

/// Appends a message with these keys. Numbers that differ by [`REPLY_SLOTS`] share a slot.
fn append_with_thread_keys(cluster: &Cluster, keys: &[u32]) -> ThreadId {
    let message = AppendItem {
        thread_keys: keys
            .iter()
            .map(|key| ThreadKey(u128::from(*key).to_be_bytes()))
            .collect(),
        ..item(inline("x"))
    };
    cluster.replica(ONE, |replica| {
        let command = append(INBOX, replica.applied << 32, vec![message]);
        let uid = replica.apply(command, Some("x".into())).unwrap().uids.first;
        let cold: Option<ColdRow> = replica.view().row("cold row", &key::cold(ANN, INBOX, uid)).unwrap();
        cold.unwrap().thread
    })
}

#[tokio::test]
async fn threading_works_with_a_bounded_number_of_rows() {
    let (cluster, _) = Cluster::with_account(ANN).await;
    let rows = || cluster.replica(ONE, |replica| replica.count_rows(0x10) + replica.count_rows(0x18));
    let thread = |keys: &[u32]| append_with_thread_keys(&cluster, keys);
    let first = thread(&[1]);
    assert_ne!(thread(&[]), thread(&[]));
    assert_eq!(rows(), 0);
    assert_eq!([thread(&[2, 1]), thread(&[3, 2])], [first; 2]);
    for round in 1..10 {
        assert_ne!(thread(&[2 + round * REPLY_SLOTS, 100 + round]), first);
    }
    assert_eq!(rows(), 2);
    assert_eq!(thread(&[4, 2, 1]), first, "its parent has lost the slot");
    assert_eq!(thread(&[6, 5]), thread(&[5]), "the reply came first");

    cluster.set_level(ONE, Level::ACCOUNT_RULES);
    let old_thread = thread(&[8, 7]);
    cluster.set_level(ONE, Level::BOUNDED_DELETION_RECORDS);
    assert_eq!(
        [thread(&[9, 8, 7]), thread(&[10, 8]), thread(&[11, 9])],
        [old_thread; 3]
    );
}
