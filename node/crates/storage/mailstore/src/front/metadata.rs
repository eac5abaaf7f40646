//! Metadata that mail clients store on a mailbox or on the server (RFC 5464). A mailbox of `None` means the server.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::limits::ENTRIES_PER_MAILBOX;
use mail_model::{EntryName, Level, MailboxId, MailboxName, SpecialUse};

use super::{Account, Freshness, StoreError};
use crate::command::SetMetadata;
use crate::query::{GetEntries, ListEntries};
use crate::record::EntryValue;
use crate::rejection::Rejection;
use crate::state::TOP;

impl Account {
    /// Whether its group is known to support metadata. The other methods in this file require that.
    #[must_use]
    pub fn supports_metadata(&self) -> bool {
        self.store().client().level(self.group()) >= Level::METADATA
    }

    /// Sets and removes entries, all or none. With `uses` the mailbox has exactly these special uses afterwards.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn set_metadata(
        &self,
        mailbox: Option<MailboxName>,
        entries: BTreeMap<EntryName, Option<EntryValue>>,
        uses: Option<BTreeSet<SpecialUse>>,
    ) -> Result<(), StoreError> {
        if let Some(name) = mailbox.as_ref().filter(|_| self.is_shared()) {
            // A placeholder for hidden children answers like a missing mailbox.
            Box::pin(self.find_mailbox(name.clone(), Freshness::Latest)).await?;
        }
        let command = SetMetadata {
            account: self.id(),
            mailbox,
            entries,
            uses,
            expected_version: None,
        };
        self.run(command, None).await
    }

    /// The names of the entries of a mailbox, ascending.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn entry_names(
        &self,
        mailbox: Option<MailboxId>,
        freshness: Freshness,
    ) -> Result<Vec<EntryName>, StoreError> {
        let (account, mailbox) = (self.id(), Some(mailbox.unwrap_or(TOP)));
        let found = self.query(freshness, ListEntries { account, mailbox }).await?;
        Ok(found.into_iter().map(|(_, name, _)| name).collect())
    }

    /// Returns the values for the first one or more of `names`. The caller must ask again for the remaining names.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn entry_values(
        &self,
        mailbox: Option<MailboxId>,
        names: &[EntryName],
    ) -> Result<Vec<Option<EntryValue>>, StoreError> {
        let query = GetEntries {
            account: self.id(),
            mailbox: mailbox.unwrap_or(TOP),
            names: names.iter().take(ENTRIES_PER_MAILBOX).cloned().collect(),
        };
        self.query(Freshness::Seen, query).await
    }

    /// Copies each entry that fits within the account's limits, with one command each.
    pub(super) async fn copy_entries(&self, from: MailboxId, to: &MailboxName) -> Result<(), StoreError> {
        for name in self.entry_names(Some(from), Freshness::Seen).await? {
            if let Some(value) = self.entry_value(from, &name).await? {
                self.try_set_entry(Some(to.clone()), name, value).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn entry_value(
        &self,
        mailbox: MailboxId,
        name: &EntryName,
    ) -> Result<Option<EntryValue>, StoreError> {
        let mut values = self.entry_values(Some(mailbox), std::slice::from_ref(name)).await?;
        Ok(values.pop().flatten())
    }

    /// Returns whether the entry fit within the account's limits.
    pub(super) async fn try_set_entry(
        &self,
        mailbox: Option<MailboxName>,
        name: EntryName,
        value: EntryValue,
    ) -> Result<bool, StoreError> {
        match self.set_metadata(mailbox, [(name, Some(value))].into(), None).await {
            Err(StoreError::Rejected(Rejection::TooManyEntries | Rejection::MetadataFull)) => Ok(false),
            outcome => outcome.map(|()| true),
        }
    }
}
