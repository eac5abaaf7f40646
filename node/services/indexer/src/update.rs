//! Brings the files of one account up to date, in bounded steps.

use std::collections::BTreeSet;
use std::sync::Arc;

use mail_index::limits::SEGMENT_MESSAGES_MAX;
use mail_model::ModSeq;
use mailbox::index::{AccountKey, FileError, IndexShelf, MailboxKey};
use mailstore::front::Freshness;
use mailstore::{Mailstore, Rejection};

use crate::UpdateError;
use crate::limits::FILE_TIMEOUT;
use crate::mailbox_update::MailboxUpdate;
use crate::plan::is_batch;
use crate::throttle::Throttle;

/// How thoroughly an account is examined. Each depth includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Depth {
    /// Looks for new messages in the mailboxes that have changed.
    Changes,
    /// Looks for missing files in all mailboxes.
    Gaps,
    /// Removes expunged messages and deleted mailboxes from the files.
    Purge,
    /// Deletes all files.
    Rebuild,
}

/// Updates the files of accounts. Its methods return the *backlog*, an estimate of the messages that still wait.
pub struct Updater {
    store: Mailstore,
    pub(crate) throttle: Throttle,
}

impl Updater {
    /// Creates an updater that reads mail from `store`.
    #[must_use]
    pub fn new(store: Mailstore) -> Self {
        let throttle = Throttle::default();
        Self { store, throttle }
    }

    /// Removes what `depth` says, and finds the backlog. Indexes nothing.
    ///
    /// # Errors
    /// See [`UpdateError`].
    pub async fn examine(&self, shelf: &Arc<IndexShelf>, key: AccountKey, depth: Depth) -> Result<u64, UpdateError> {
        if depth == Depth::Rebuild {
            shelf.remove_account(key, FILE_TIMEOUT).await?;
        } else if depth > Depth::Changes && shelf.account(key).is_some() {
            shelf.update_account(key, |account| account.updated_until = ModSeq::default());
        }
        self.update(shelf, key, depth >= Depth::Purge, 0).await
    }

    /// Indexes about as many messages as one file takes.
    ///
    /// # Errors
    /// See [`UpdateError`].
    pub async fn build(&self, shelf: &Arc<IndexShelf>, key: AccountKey) -> Result<u64, UpdateError> {
        self.update(shelf, key, false, SEGMENT_MESSAGES_MAX).await
    }

    async fn update(
        &self,
        shelf: &Arc<IndexShelf>,
        key: AccountKey,
        purges: bool,
        budget: usize,
    ) -> Result<u64, UpdateError> {
        let account = self.store.account(key.account, key.group);
        let list = match account.list(Freshness::Seen).await {
            Err(error) if error.rejection() == Some(Rejection::NoSuchAccount) => {
                shelf.remove_account(key, FILE_TIMEOUT).await?;
                return Ok(0);
            }
            list => list?,
        };
        // The account has moved. The nodes of its new group index it.
        if account.group() != key.group {
            shelf.remove_account(key, FILE_TIMEOUT).await?;
            return Ok(0);
        }
        let (known, mut stored) = (shelf.account(key), BTreeSet::new());
        if purges && known.is_some() {
            let current = list.mailboxes.iter().filter(|info| info.messages > 0);
            stored = retain_mailboxes(shelf, key, current.map(|info| MailboxKey::new(key, info)).collect()).await?;
        }
        let (updated_until, mut backlog, mut left) = (known.unwrap_or_default().updated_until, 0, budget);
        let mut deferred_error = None;
        for info in &list.mailboxes {
            let update = MailboxUpdate {
                account: &account,
                info,
                key: MailboxKey::new(key, info),
                shelf,
                throttle: &self.throttle,
            };
            let may_have_backlog = info.highest_modseq > updated_until && is_batch(info.messages as usize, info.bytes);
            match update_mailbox(&update, stored.contains(&update.key), may_have_backlog, &mut left).await {
                Err(UpdateError::Store(error)) if error.rejection() == Some(Rejection::NoSuchMailbox) => {}
                // The other mailboxes must still be purged.
                Err(error) if error.is_limited_to_mailbox() => deferred_error = Some(error),
                result => backlog += result?,
            }
        }
        if let Some(error) = deferred_error {
            return Err(error);
        }
        if shelf.account(key).is_some() {
            if purges || left < budget {
                let bytes = shelf.run(FILE_TIMEOUT, move |files| files.account_bytes(key)).await?;
                shelf.update_account(key, |account| account.bytes = bytes);
            }
            if let Some(newest) = list
                .mailboxes
                .iter()
                .map(|info| info.highest_modseq)
                .max()
                .filter(|_| backlog == 0)
            {
                shelf.update_account(key, |account| account.updated_until = newest);
            }
        }
        self.throttle.pause().await;
        Ok(backlog)
    }
}

/// Deletes the files of all mailboxes but `current`. Returns those that still have files.
async fn retain_mailboxes(
    shelf: &Arc<IndexShelf>,
    key: AccountKey,
    current: BTreeSet<MailboxKey>,
) -> Result<BTreeSet<MailboxKey>, FileError> {
    let retained = shelf.run(FILE_TIMEOUT, move |files| {
        let mut stored = BTreeSet::from_iter(files.mailboxes(key)?);
        for mailbox in stored.extract_if(.., |mailbox| !current.contains(mailbox)) {
            files.remove_mailbox(mailbox)?;
        }
        std::io::Result::Ok(stored)
    });
    retained.await
}

/// Indexes messages as long as `budget` lasts, and returns the backlog.
async fn update_mailbox(
    update: &MailboxUpdate<'_>,
    purges: bool,
    may_have_backlog: bool,
    budget: &mut usize,
) -> Result<u64, UpdateError> {
    if purges {
        update.purge().await?;
        update.merge().await?;
    }
    while may_have_backlog && let Some(listing) = update.next_file().await? {
        if *budget == 0 {
            return update.backlog(&listing).await;
        }
        *budget = budget.saturating_sub(update.build(listing).await?.max(1));
        update.merge().await?;
    }
    Ok(0)
}
