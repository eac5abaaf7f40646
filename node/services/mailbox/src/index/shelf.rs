//! The index on one shelf: which accounts it has, and calls on its files that cannot hang their caller.
//!
//! Invariants
//! - The calls use none of the threads that serve the shelf's replicas.
//! - While a call is past its timeout, all further calls fail at once. So a late write cannot overtake a later call.

use std::collections::HashMap;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use mail_model::ModSeq;
use node_base::lock;
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout_at};

use super::files::Files;
use super::names::AccountKey;
use crate::limits::INDEX_THREADS_PER_SHELF;

/// Why a call on index files failed.
#[derive(Debug, thiserror::Error)]
pub enum FileError {
    /// This call or an earlier one has not returned in time.
    #[error("the index files do not answer")]
    Timeout,
    /// The call has failed.
    #[error(transparent)]
    Failed(#[from] mail_index::Error),
}

/// What a node remembers about the files of an account.
#[derive(Clone, Copy, Debug)]
pub struct IndexedAccount {
    /// Their size, or zero until it has been measured.
    pub bytes: u64,
    /// Mailboxes that have not changed after this modseq need no update.
    pub updated_until: ModSeq,
    /// When a command last read them, or else when the node first saw them.
    pub used: Instant,
}

impl Default for IndexedAccount {
    fn default() -> Self {
        Self {
            bytes: 0,
            updated_until: ModSeq::default(),
            used: Instant::now(),
        }
    }
}

/// The index on one shelf.
pub struct IndexShelf {
    files: Files,
    accounts: Mutex<HashMap<AccountKey, IndexedAccount>>,
    threads: Arc<Semaphore>,
    /// The deadline of each running call.
    deadlines: Mutex<Vec<Instant>>,
}

/// Lists a call as running until it is dropped.
struct RunningCall(Arc<IndexShelf>, Instant);

impl Drop for RunningCall {
    fn drop(&mut self) {
        let mut deadlines = lock(&self.0.deadlines);
        if let Some(index) = deadlines.iter().position(|deadline| *deadline == self.1) {
            deadlines.swap_remove(index);
        }
    }
}

impl IndexShelf {
    /// Creates a handle for the shelf in `dir`. It knows no account before [`Self::list_accounts`].
    #[must_use]
    pub fn new(dir: &Path) -> Arc<Self> {
        Arc::new(Self {
            files: Files::new(dir),
            accounts: Mutex::default(),
            threads: Arc::new(Semaphore::new(INDEX_THREADS_PER_SHELF)),
            deadlines: Mutex::default(),
        })
    }

    /// Whether a call is past its timeout and has not returned.
    #[must_use]
    pub fn is_stalled(&self) -> bool {
        let now = Instant::now();
        lock(&self.deadlines).iter().any(|deadline| *deadline <= now)
    }

    /// Runs a blocking call on the files.
    ///
    /// # Errors
    /// See [`FileError`]. After a timeout the call may still take effect.
    pub async fn run<T: Send + 'static, E: Into<mail_index::Error>>(
        self: &Arc<Self>,
        timeout: Duration,
        call: impl FnOnce(&Files) -> Result<T, E> + Send + 'static,
    ) -> Result<T, FileError> {
        if self.is_stalled() {
            return Err(FileError::Timeout);
        }
        let deadline = Instant::now() + timeout;
        let Ok(Ok(thread)) = timeout_at(deadline, self.threads.clone().acquire_owned()).await else {
            return Err(FileError::Timeout);
        };
        lock(&self.deadlines).push(deadline);
        let running = RunningCall(self.clone(), deadline);
        let task = spawn_blocking(move || {
            let result = call(&running.0.files).map_err(Into::into);
            drop((running, thread));
            result
        });
        let joined = timeout_at(deadline, task).await.map_err(|_| FileError::Timeout)?;
        Ok(joined.unwrap_or_else(|error| Err(io::Error::other(error).into()))?)
    }

    /// Learns which accounts have files.
    ///
    /// # Errors
    /// See [`FileError`].
    pub async fn list_accounts(self: &Arc<Self>, timeout: Duration) -> Result<(), FileError> {
        for account in self.run(timeout, Files::accounts).await? {
            self.update_account(account, |_| {});
        }
        Ok(())
    }

    /// All accounts that have files.
    #[must_use]
    pub fn accounts(&self) -> Vec<AccountKey> {
        lock(&self.accounts).keys().copied().collect()
    }

    /// The number of accounts that have files, and the size of these.
    #[must_use]
    pub fn totals(&self) -> (u64, u64) {
        let accounts = lock(&self.accounts);
        (
            accounts.len() as u64,
            accounts.values().map(|account| account.bytes).sum(),
        )
    }

    /// `None` if the account has no files.
    #[must_use]
    pub fn account(&self, account: AccountKey) -> Option<IndexedAccount> {
        lock(&self.accounts).get(&account).copied()
    }

    /// Records that an account has files, and changes what is known about them.
    pub fn update_account(&self, account: AccountKey, update: impl FnOnce(&mut IndexedAccount)) {
        update(lock(&self.accounts).entry(account).or_default());
    }

    pub(super) fn mark_used(&self, account: AccountKey) {
        if let Some(account) = lock(&self.accounts).get_mut(&account) {
            account.used = Instant::now();
        }
    }

    /// Deletes the files of an account.
    ///
    /// # Errors
    /// See [`FileError`].
    pub async fn remove_account(self: &Arc<Self>, account: AccountKey, timeout: Duration) -> Result<(), FileError> {
        self.run(timeout, move |files| files.remove_account(account)).await?;
        lock(&self.accounts).remove(&account);
        Ok(())
    }
}
