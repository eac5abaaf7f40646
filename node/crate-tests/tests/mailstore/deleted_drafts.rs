//! Replaced drafts never displace deleted mail, however a client replaces them.

use mail_model::{Level, MailboxId, SystemFlags};
use mailstore::Account;
use mailstore::command::{PurgeDeleted, StoreMode};
use mailstore::front::DeletedFilter;
use mailstore::limits::{DELETED_DRAFT_BYTES_MAX, SWEEP_ROWS};
use mailstore::query::GetDeletedTotal;
use mailstore::state::INBOX;
use mailstore::testing::{ANN, Cluster, DRAFTS, MailReplica, ONE, TRASH, flags, name, uid, uid_range};
use replication::PIECE_BYTES;

use super::full_accounts::expunge;

/// Versions of [`PIECE_BYTES`] that fill the limit for drafts.
const VERSIONS_MAX: u32 = (DELETED_DRAFT_BYTES_MAX / PIECE_BYTES as u64) as u32;

/// An account with the smallest limit for deleted mail, which has deleted one message.
async fn with_deleted_mail() -> (Cluster, Account) {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    ann.set_quota(Some(DELETED_DRAFT_BYTES_MAX)).await.unwrap();
    cluster.fill(&ann, INBOX, 1, 10);
    expunge(&ann, INBOX, &[uid(1)]).await;
    (cluster, ann)
}

/// Saves and expunges versions of three times the limit for drafts.
async fn replace_drafts(cluster: &Cluster, ann: &Account, mailbox: MailboxId, system: SystemFlags) {
    let count = VERSIONS_MAX / 2;
    for round in 0..6 {
        cluster.fill(ann, mailbox, count as usize, PIECE_BYTES);
        let versions = uid_range(round * count + 1, (round + 1) * count);
        let added = flags(system, &[]);
        ann.store_flags(mailbox, &versions, StoreMode::Add, &added)
            .await
            .unwrap();
        // Only a single message counts as a draft by the name of its folder alone.
        let is_named = system != SystemFlags::DRAFT && mailbox != DRAFTS;
        for versions in versions.chunks(if is_named { 1 } else { versions.len() }) {
            expunge(ann, mailbox, versions).await;
        }
    }
}

/// The messages that can be restored, and the drafts that are retained besides.
async fn retained(ann: &Account) -> (u64, u64) {
    let selection = ann.select_deleted(&DeletedFilter::default()).await.unwrap();
    (selection.amount().messages, selection.drafts)
}

#[tokio::test]
async fn replaced_drafts_have_their_own_limit_by_folder_or_by_flag() {
    for (folder, system) in [
        (Ok(DRAFTS), SystemFlags::DRAFT),
        (Ok(DRAFTS), SystemFlags::SEEN),
        (Err("Entwürfe"), SystemFlags::SEEN),
        (Ok(TRASH), SystemFlags::DRAFT),
    ] {
        let (cluster, ann) = with_deleted_mail().await;
        let mailbox = match folder {
            Ok(existing) => existing,
            Err(new) => ann.create(name(new)).await.unwrap(),
        };
        replace_drafts(&cluster, &ann, mailbox, system).await;
        assert_eq!(retained(&ann).await, (1, u64::from(VERSIONS_MAX) - 1), "{folder:?}");
        cluster.check(ONE, &[ANN]);
    }
}

#[tokio::test]
async fn mail_that_is_expunged_together_from_a_folder_named_like_drafts_is_no_draft() {
    let (cluster, ann) = with_deleted_mail().await;
    let mailbox = ann.create(name("Entwürfe")).await.unwrap();
    cluster.fill(&ann, mailbox, 2, 10);
    expunge(&ann, mailbox, &uid_range(1, 2)).await;
    replace_drafts(&cluster, &ann, DRAFTS, SystemFlags::DRAFT).await;
    let filter = DeletedFilter {
        folder: Some(name("Entwürfe")),
        ..DeletedFilter::default()
    };
    let selection = ann.select_deleted(&filter).await.unwrap();
    assert_eq!(selection.amount().messages + selection.drafts, 2);
}

#[tokio::test]
async fn below_level_22_drafts_share_the_limit_of_deleted_mail() {
    let (cluster, ann) = with_deleted_mail().await;
    cluster.set_level(ONE, Level::LARGE_CLUSTERS);
    replace_drafts(&cluster, &ann, DRAFTS, SystemFlags::DRAFT).await;
    assert_eq!(retained(&ann).await.0, 0);
}

#[tokio::test]
async fn the_limit_for_drafts_skips_the_mail_that_was_expunged_with_them() {
    let (cluster, ann) = with_deleted_mail().await;
    let count = SWEEP_ROWS as u32;
    cluster.fill(&ann, TRASH, SWEEP_ROWS, 1);
    let draft = flags(SystemFlags::DRAFT, &[]);
    ann.store_flags(TRASH, &[uid(count)], StoreMode::Add, &draft)
        .await
        .unwrap();
    expunge(&ann, TRASH, &uid_range(1, count)).await;
    replace_drafts(&cluster, &ann, DRAFTS, SystemFlags::SEEN).await;
    cluster.sweep(ONE).await;
    let total = cluster.replica(ONE, |replica| replica.run_query(GetDeletedTotal { account: ANN }));
    assert_eq!(total.unwrap().messages, u64::from(1 + (count - 1) + (VERSIONS_MAX - 1)));
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn a_full_shelf_drops_drafts_before_older_mail() {
    let (cluster, ann) = with_deleted_mail().await;
    cluster.fill(&ann, DRAFTS, 1, 10);
    expunge(&ann, DRAFTS, &[uid(1)]).await;
    let purge = PurgeDeleted {
        retention_ms: 0,
        target_bytes: Some(1),
    };
    for expected in [(1, 0), (0, 0)] {
        cluster
            .replica(ONE, |replica| replica.apply(purge.clone(), None))
            .unwrap();
        assert_eq!(retained(&ann).await, expected);
        cluster.check(ONE, &[ANN]);
    }
}

#[tokio::test]
async fn a_deleted_draft_can_be_restored() {
    let (cluster, ann) = with_deleted_mail().await;
    cluster.fill(&ann, DRAFTS, 1, 10);
    expunge(&ann, DRAFTS, &[uid(1)]).await;
    let filter = DeletedFilter {
        folder: Some(name("Drafts")),
        with_drafts: true,
        ..DeletedFilter::default()
    };
    let selection = ann.select_deleted(&filter).await.unwrap();
    let progress = ann.undelete(&selection, tokio::time::Instant::now()).await;
    assert_eq!((progress.processed.messages, retained(&ann).await), (1, (1, 0)));
    cluster.check(ONE, &[ANN]);
}
