//! Gives, lists and revokes access to a whole account, for administrators and for its owner.
//!
//! Invariants
//! - Access ends with one command of the directory, whether or not the owner's group answers.
//! - Grants of single folders, address books and calendars outlive their share, but never count again: a new share deletes them first.
//! - Mail that a delegate has scheduled is held when their right to send ends. If that fails, the mail is refused at its time.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{ChangeError, Directory, Read, RemoveShare, SetShare, Share, ShareSummary, Unavailable};
use futures::{StreamExt, stream};
use mail_model::{AccountId, Address, CollectionKind, Grantee, Rights, SendRight, SubmissionId};
use mailstore::command::SubmissionStep;
use mailstore::front::Freshness;
use mailstore::record::{Collection, SubmissionHoldReason};
use mailstore::{Account, Mailstore, StoreError};
use node_base::clock::now_ms;
use tokio::time::{Instant, timeout, timeout_at};

use crate::limits::{GRANTS_READ_CONCURRENCY, GRANTS_TIMEOUT};

/// Why access was not given.
#[derive(Debug, thiserror::Error)]
pub enum ShareError {
    /// The directory refuses, or cannot be reached.
    #[error(transparent)]
    Change(#[from] ChangeError),
    /// The directory cannot be read. Nothing was changed.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    /// The owner's group cannot be reached. No access was given.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The grant of one folder, address book or calendar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedGrant {
    /// What is shared.
    pub collection: Collection,
    /// The name of the folder, or the title of the book or calendar.
    pub name: String,
    /// The rights.
    pub rights: Rights,
}

/// A share with the grants that depend on it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedShare {
    /// The share.
    pub summary: ShareSummary,
    /// The grants. `None` if the owner's group does not answer.
    pub grants: Option<Vec<NamedGrant>>,
}

impl ListedShare {
    /// Whether the share deserves a line beside those of its grants.
    #[must_use]
    pub fn has_own_line(&self) -> bool {
        !self.summary.share.is_only_for_grants() || self.grants.is_none()
    }
}

/// Stores `share` for `grantee`. `owner` is the owner's own handle.
///
/// # Errors
/// See [`ShareError`].
pub async fn give(directory: &Directory, owner: &Account, grantee: Grantee, share: Share) -> Result<(), ShareError> {
    let existing = directory.share(owner.id(), grantee, Read::Fresh).await?;
    if existing.is_none_or(|existing| existing.is_expired(now_ms())) {
        owner.remove_grants_of(grantee).await?;
    }
    let command = SetShare {
        owner: owner.id(),
        grantee,
        share,
        keeps_existing: false,
    };
    directory.change(command).await?;
    if share.send == SendRight::None && existing.is_some_and(|existing| existing.send != SendRight::None) {
        hold_mail_of_former_senders(directory, owner).await;
    }
    Ok(())
}

/// Ends all access of `grantee` to the account of `owner`.
///
/// # Errors
/// When the directory refuses, or cannot be reached.
pub async fn revoke(directory: &Directory, owner: &Account, grantee: Grantee) -> Result<(), ChangeError> {
    let command = RemoveShare {
        owner: owner.id(),
        grantee,
        keeps_rights: false,
    };
    directory.change(command).await?;
    let removal = Box::pin(timeout(GRANTS_TIMEOUT, owner.remove_grants_of(grantee)));
    let (removed, ()) = tokio::join!(removal, hold_mail_of_former_senders(directory, owner));
    if !matches!(removed, Ok(Ok(_))) {
        tracing::debug!(account = %owner.id(), "failed to delete the grants of a revoked share, which no longer count");
    }
    Ok(())
}

/// Holds the scheduled mail of the delegates who may not send any more, so that it does not leave if they get the right again.
async fn hold_mail_of_former_senders(directory: &Directory, owner: &Account) {
    let holding = Box::pin(async {
        let mut by_delegate = BTreeMap::<AccountId, Vec<SubmissionId>>::new();
        for (id, row) in owner.unfinished_submissions().await? {
            if let Some(delegate) = row.request.delegate
                && row.is_scheduled()
            {
                by_delegate.entry(delegate.account).or_default().push(id);
            }
        }
        let step = SubmissionStep::Hold(SubmissionHoldReason::Administrator);
        for (delegate, ids) in by_delegate {
            let standing = directory.standing(delegate, owner.id(), now_ms(), Read::Fresh).await?;
            if standing.is_none_or(|standing| standing.send == SendRight::None) {
                owner.advance_submissions(&ids, &step).await?;
            }
        }
        Ok::<(), ShareError>(())
    });
    if !matches!(timeout(GRANTS_TIMEOUT, holding).await, Ok(Ok(()))) {
        tracing::debug!(account = %owner.id(), "failed to hold the scheduled mail of a former delegate");
    }
}

/// Adds their grants to shares, which keep their order.
pub async fn with_grants(directory: &Directory, store: &Mailstore, shares: Vec<ShareSummary>) -> Vec<ListedShare> {
    let deadline = Instant::now() + GRANTS_TIMEOUT;
    let owners = BTreeSet::from_iter(shares.iter().map(|summary| summary.owner));
    let reads = Vec::from_iter(owners.into_iter().map(|owner| async move {
        let found = timeout_at(deadline, Box::pin(grants_by_grantee(directory, store, owner))).await;
        (owner, found.ok().flatten())
    }));
    let mut grants: BTreeMap<_, _> = stream::iter(reads)
        .buffer_unordered(GRANTS_READ_CONCURRENCY)
        .collect()
        .await;
    let listed = |summary: ShareSummary| {
        let of_owner = grants.get_mut(&summary.owner).and_then(Option::as_mut);
        ListedShare {
            grants: of_owner.map(|grants| grants.remove(&summary.grantee).unwrap_or_default()),
            summary,
        }
    };
    shares.into_iter().map(listed).collect()
}

/// The primary addresses of the owners whose grants are missing.
#[must_use]
pub fn unavailable_owners(shares: &[ListedShare]) -> BTreeSet<&Address> {
    let incomplete = shares.iter().filter(|listed| listed.grants.is_none());
    incomplete.map(|listed| &listed.summary.owner_address).collect()
}

async fn grants_by_grantee(
    directory: &Directory,
    store: &Mailstore,
    owner: AccountId,
) -> Option<BTreeMap<Grantee, Vec<NamedGrant>>> {
    let account = store.account(owner, directory.account(owner, Read::Local).await.ok()??.group);
    let stored = account.all_stored_grants(Freshness::Latest).await.ok()?;
    let mut found = BTreeMap::<Grantee, Vec<NamedGrant>>::new();
    if stored.is_empty() {
        return Some(found);
    }
    let mailboxes = account.list(Freshness::Seen).await.ok()?.mailboxes;
    let folders = (mailboxes.into_iter()).map(|info| (Collection::from(info.id), info.name.to_string()));
    let mut names = Vec::from_iter(folders);
    for kind in CollectionKind::ALL {
        if stored.keys().any(|collection| collection.kind() == Some(kind)) {
            let rows = account.collections(kind).list(Freshness::Seen).await.ok()?.collections;
            names.extend((rows.into_iter()).map(|row| (Collection::of(kind, row.id), row.settings.title)));
        }
    }
    for (collection, name) in names {
        for (grantee, rights) in stored.get(&collection).into_iter().flatten() {
            found.entry(*grantee).or_default().push(NamedGrant {
                collection,
                name: name.clone(),
                rights: *rights,
            });
        }
    }
    Some(found)
}
