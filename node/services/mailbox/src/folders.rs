//! One search over several folders of an account. The caller opens a folder, searches it, and uses the result before it opens
//! the next one, so memory does not grow with the number of folders.
//!
//! Invariants
//! - All folders share one timeout and one schedule of progress reports.
//! - Nothing changes, not even `\Recent`.
//! - No permit is held between calls, so a slow client blocks nobody.

use mail_model::MailboxId;
use mailstore::front::{MailboxView, SelectMode};
use mailstore::query::MailboxInfo;
use mailstore::{Account, Rejection, StoreError};
use tokio::task::yield_now;
use tokio::time::Instant;

use crate::limits::{SEARCH_PROGRESS_INTERVAL, SEARCH_TIMEOUT};
use crate::operation::Operation;
use crate::{Error, Filter, MailLayer, Observer};

/// A running search over several folders.
///
/// Each call takes its own filter and observer, because UIDs and positions belong to one folder.
pub struct FolderSearch<'a> {
    layer: &'a MailLayer,
    account: &'a Account,
    unopened: std::vec::IntoIter<MailboxId>,
    deadline: Instant,
    next_report: Instant,
}

impl MailLayer {
    /// Starts a search over `folders`, which are from [`Account::list`]. Those without messages are never opened.
    pub fn search_folders<'a>(&'a self, account: &'a Account, folders: &[&MailboxInfo]) -> FolderSearch<'a> {
        let now = Instant::now();
        FolderSearch {
            layer: self,
            account,
            unopened: with_messages(folders),
            deadline: now + SEARCH_TIMEOUT,
            next_report: now + SEARCH_PROGRESS_INTERVAL,
        }
    }
}

fn with_messages(folders: &[&MailboxInfo]) -> std::vec::IntoIter<MailboxId> {
    let folders = folders.iter().filter(|info| !info.no_select && info.messages > 0);
    Vec::from_iter(folders.map(|info| info.id)).into_iter()
}

impl<'a> FolderSearch<'a> {
    /// Goes on with the folders of another account, within the same timeout.
    pub fn continue_with(&mut self, account: &'a Account, folders: &[&MailboxInfo]) {
        (self.account, self.unopened) = (account, with_messages(folders));
    }

    /// Opens the next folder that still exists. `None` after the last one.
    ///
    /// # Errors
    /// Fails if the folder cannot be read, the search times out, or `observer` cancels.
    pub async fn open_next(&mut self, observer: &mut dyn Observer) -> Result<Option<MailboxView>, Error> {
        let mut operation = self.resume(observer);
        for folder in self.unopened.by_ref() {
            operation.check().await?;
            self.next_report = operation.next_report;
            // An account may have thousands of small folders.
            yield_now().await;
            match self.account.select(folder, SelectMode::ReadOnly).await {
                Ok(view) => return Ok(Some(view)),
                Err(error) if is_folder_deleted(&error) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(None)
    }

    /// Like [`MailLayer::search`], but a folder that is deleted meanwhile has no matches. `view` is from [`Self::open_next`], or
    /// one that the caller already had.
    ///
    /// # Errors
    /// As [`MailLayer::search`].
    pub async fn find(
        &mut self,
        view: &MailboxView,
        filter: &Filter,
        observer: &mut dyn Observer,
    ) -> Result<Vec<usize>, Error> {
        let mut operation = self.resume(observer);
        let found = crate::search::find(view, filter, &mut operation).await;
        self.next_report = operation.next_report;
        match found {
            Err(Error::Store(error)) if is_folder_deleted(&error) => Ok(Vec::new()),
            found => found,
        }
    }

    fn resume<'b>(&self, observer: &'b mut dyn Observer) -> Operation<'b>
    where
        'a: 'b,
    {
        let mut operation = Operation::start(self.layer, observer);
        (operation.deadline, operation.next_report) = (self.deadline, self.next_report);
        operation
    }
}

/// Whether reading a folder failed because it was deleted.
#[must_use]
pub fn is_folder_deleted(error: &StoreError) -> bool {
    matches!(
        error.rejection(),
        Some(Rejection::NoSuchMailbox | Rejection::NotSelectable)
    )
}
