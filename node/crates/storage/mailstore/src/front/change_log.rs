//! Starts and reads the change log of an account.

use mail_model::{GroupId, Level};

use super::{Account, Freshness, Mailstore, StoreError};
use crate::command::StartChangeLog;
use crate::query::{AccountStates, GetCopies, GetLogEntries, GetLogHead};
use crate::record::{CopyId, CopyRow, LogEntry, LogState};
use crate::rejection::Rejection;

impl Mailstore {
    /// Whether a group is known to have the level of JMAP. The methods of this module need it.
    #[must_use]
    pub fn supports_change_log(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::JMAP
    }
}

impl Account {
    /// Reads the head of the log. The first call for an account starts the log, which takes a step for each thousand messages.
    /// Cancel safe: the next call continues.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn states(&self, freshness: Freshness) -> Result<AccountStates, StoreError> {
        self.read_log_head(freshness, self.log_head_query()).await
    }

    /// Like [`Self::states`], with [`AccountStates::versions`] for a reader of single collections.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn states_and_versions(&self, freshness: Freshness) -> Result<AccountStates, StoreError> {
        let query = GetLogHead {
            with_versions: self.is_shared(),
            ..self.log_head_query()
        };
        self.read_log_head(freshness, query).await
    }

    /// Like [`Self::states`], with the mailboxes unless their properties are in the state `known`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn states_and_mailboxes(
        &self,
        freshness: Freshness,
        known: Option<LogState>,
    ) -> Result<AccountStates, StoreError> {
        let query = GetLogHead {
            with_mailboxes: true,
            known_mailboxes: known,
            ..self.log_head_query()
        };
        self.read_log_head(freshness, query).await
    }

    fn log_head_query(&self) -> GetLogHead {
        GetLogHead {
            account: self.id(),
            with_mailboxes: false,
            known_mailboxes: None,
            with_versions: false,
        }
    }

    async fn read_log_head(&self, freshness: Freshness, query: GetLogHead) -> Result<AccountStates, StoreError> {
        let account = self.id();
        match self.query(freshness, query.clone()).await {
            Err(StoreError::Rejected(Rejection::ChangesUnknown)) => {}
            Ok(states) if states.has_restored_to_show => {
                // A group that takes no change now still serves the ordinary mailboxes.
                if let Err(error) = self.run(StartChangeLog { account }, None).await {
                    tracing::debug!(%error, "failed to show the restored mailboxes of an account");
                    return Ok(states);
                }
                return self.query(Freshness::Seen, query).await;
            }
            states => return states,
        }
        while !self
            .run(StartChangeLog { account }, None)
            .await
            .map_err(StoreError::into_upload_error)?
        {}
        self.query(Freshness::Seen, query).await
    }

    /// The entries after `since`, up to the position `until`, which this handle has seen.
    ///
    /// # Errors
    /// `ChangesUnknown` if the log does not have them; see [`StoreError`].
    pub async fn log_entries(&self, mut since: LogState, until: u64) -> Result<Vec<LogEntry>, StoreError> {
        let (account, mut entries) = (self.id(), Vec::new());
        while since.position != until {
            let page = self
                .query(Freshness::Seen, GetLogEntries { account, since, until })
                .await?;
            since.position += page.len() as u64;
            entries.extend(page);
        }
        Ok(entries)
    }

    /// A page of the copies without `\Deleted`, in the order of their ids, and the argument for the next page, if there is one.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn copies(&self, after: Option<CopyId>) -> Result<(Vec<(CopyId, CopyRow)>, Option<CopyId>), StoreError> {
        let account = self.id();
        self.query(Freshness::Seen, GetCopies { account, after }).await
    }
}
