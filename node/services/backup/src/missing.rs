//! Reads the bodies of a past state, and finds those that the backup lacks and the messages that they belong to.
//!
//! Invariant: in a damaged file, only the damaged pieces are lost.

use std::collections::BTreeSet;
use std::sync::Arc;

use backup_archive::ArchiveError;
use bytes::Bytes;
use cluster_config::restored::BackupLoss;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{AccountId, GroupId, LogIndex, MailboxId};
use mailstore::{Account, Mailstore};
use replication::piece;

use super::inventory::{DirectoryAccount, DirectoryAccounts, live_accounts};
use super::limits::{MISSING_BODIES_LISTED_MAX, SEED_BLOB_BATCH_MAX, SEED_READ_CONCURRENCY};
use super::{Past, PastError, PastGroup};
use crate::one_line;

/// The records of a batch of blobs.
pub(super) struct Records {
    /// `None` for a blob that is missing or damaged in the backup.
    pub(super) records: Vec<(LogIndex, Option<Bytes>)>,
    /// Whether a file of the archive has a fault.
    has_fault: bool,
}

/// Returns `None` if a file of the archive has a fault.
async fn read_unless_damaged(past: &PastGroup, indexes: &[LogIndex]) -> Result<Option<Vec<Option<Bytes>>>, PastError> {
    match past.records(indexes).await {
        Err(PastError::Archive(ArchiveError::Fault(_))) => Ok(None),
        other => other.map(Some),
    }
}

/// Reads and checks the records of blobs.
pub(super) async fn intact_records(past: &PastGroup, indexes: &[LogIndex]) -> Result<Records, PastError> {
    let mut records = read_unless_damaged(past, indexes).await?.unwrap_or_default();
    let has_fault = records.len() < indexes.len();
    for index in &indexes[records.len()..] {
        records.push(
            read_unless_damaged(past, &[*index])
                .await?
                .and_then(|mut batch| batch.pop().flatten()),
        );
    }
    let intact = |record: Option<Bytes>| record.filter(|record| piece::verify(record).is_ok());
    let records = indexes.iter().copied().zip(records.into_iter().map(intact)).collect();
    Ok(Records { records, has_fault })
}

/// Reads every body that the state of a mail group refers to, and also returns the accounts with unreadable messages. The result
/// does not cover the group's log.
pub(super) async fn lost_bodies(
    group: GroupId,
    past: &Arc<PastGroup>,
    accounts: &DirectoryAccounts,
) -> anyhow::Result<(BackupLoss, BTreeSet<AccountId>)> {
    let blobs = past.state().snapshot().await?.blobs().await?;
    let batches = stream::iter(blobs).chunks(SEED_BLOB_BATCH_MAX);
    let reads = batches.map(|batch| async move { intact_records(past, &batch).await });
    let (mut reads, mut loss) = (reads.buffered(SEED_READ_CONCURRENCY), BackupLoss::default());
    while let Some(read) = reads.try_next().await? {
        loss.missing_pieces += read.records.iter().filter(|(_, record)| record.is_none()).count() as u64;
        loss.has_lost_files |= read.has_fault;
    }
    let mut damaged = BTreeSet::new();
    if loss.missing_pieces > 0 {
        loss.has_lost_files |= past.missing_piece_count() > 0;
        let store = Mailstore::of_backup(Arc::new(Past::new([past.clone()])));
        for id in live_accounts(&store, group).await?.into_keys() {
            if let Some(DirectoryAccount { address, .. }) = accounts.get(&id)
                && Box::pin(list_unreadable(
                    &store.account(id, group),
                    address,
                    &mut loss.unreadable,
                ))
                .await?
            {
                damaged.insert(id);
            }
        }
    }
    Ok((loss, damaged))
}

/// Appends a line to `lines` for each unreadable message of an account, up to the limit. Returns whether it has such a message.
async fn list_unreadable(account: &Account, address: &str, lines: &mut Vec<String>) -> anyhow::Result<bool> {
    let (mut next, mut is_damaged) = (Some((MailboxId(0), 1)), false);
    while let Some(from) = next.filter(|_| !is_damaged || lines.len() < MISSING_BODIES_LISTED_MAX) {
        let found = account.find_unreadable(from).await?;
        is_damaged |= !found.messages.is_empty();
        for (folder, message) in found.messages.into_iter().take(MISSING_BODIES_LISTED_MAX - lines.len()) {
            let headline = account.headline_if_known(message.hot.body).await;
            let (uid, from, subject) = (message.uid, one_line(&headline.from), one_line(&headline.subject));
            lines.push(format!(
                "{address}: UID {uid} in {folder} cannot be read, from {from}: {subject}"
            ));
        }
        next = found.next;
    }
    Ok(is_damaged)
}
