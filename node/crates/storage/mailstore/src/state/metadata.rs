//! Metadata entries and their totals. Entries are keyed by mailbox id, so a RENAME does not have to move them.

use mail_model::{AccountId, EntryName, Level, MailboxId};

use super::AccountTxn;
use crate::codec;
use crate::key;
use crate::limits::{ENTRIES_PER_ACCOUNT, METADATA_BYTES_MAX};
use crate::record::{EntryRow, EntryValue, MetadataRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};

pub(crate) fn metadata_row(rows: &impl Rows, account: AccountId) -> Result<MetadataRow, Failure> {
    Ok(rows.row("metadata row", &key::metadata(account))?.unwrap_or_default())
}

/// The entries of one mailbox or of all mailboxes, ordered by mailbox and name.
pub(crate) fn entries(
    rows: &impl Rows,
    account: AccountId,
    mailbox: Option<MailboxId>,
) -> Result<Vec<(MailboxId, EntryName, EntryRow)>, Failure> {
    let mut found = Vec::new();
    for (key, bytes) in rows.rows(&key::entries(account, mailbox), ENTRIES_PER_ACCOUNT)? {
        let (mailbox, name) = key::entry_of(&key).ok_or_else(|| missing("name of an entry"))?;
        found.push((mailbox, name, codec::decode("entry row", &bytes)?));
    }
    Ok(found)
}

pub(crate) fn entry_value(
    rows: &impl Rows,
    account: AccountId,
    mailbox: MailboxId,
    name: &EntryName,
) -> Result<Option<EntryValue>, Failure> {
    rows.row("value of an entry", &key::entry_value(account, mailbox, name))
}

impl MetadataRow {
    /// Checks the account's metadata limits.
    pub(crate) fn check(self) -> Result<(), Rejection> {
        if self.entries > ENTRIES_PER_ACCOUNT as u64 {
            return Err(Rejection::TooManyEntries);
        }
        if self.bytes > METADATA_BYTES_MAX {
            return Err(Rejection::MetadataFull);
        }
        Ok(())
    }

    fn plus_entry(self, entry: EntryRow) -> Self {
        Self {
            entries: self.entries + 1,
            bytes: self.bytes + entry.bytes,
        }
    }

    fn minus_entry(self, entry: EntryRow) -> Self {
        Self {
            entries: self.entries.saturating_sub(1),
            bytes: self.bytes.saturating_sub(entry.bytes),
        }
    }
}

impl AccountTxn<'_, '_, '_> {
    /// Sets or removes an entry. The caller checks the limits.
    pub(crate) fn set_entry(
        &mut self,
        mailbox: MailboxId,
        name: &EntryName,
        value: Option<&EntryValue>,
    ) -> Result<(), Failure> {
        let account = self.account;
        let (entry_key, value_key) = (
            key::entry(account, mailbox, name),
            key::entry_value(account, mailbox, name),
        );
        let mut totals = metadata_row(self.buffer, account)?;
        if let Some(old) = self.buffer.row("entry row", &entry_key)? {
            totals = totals.minus_entry(old);
        }
        if let Some(value) = value {
            let entry = EntryRow {
                modseq: self.modseq,
                bytes: (name.as_str().len() + value.0.len()) as u64,
            };
            totals = totals.plus_entry(entry);
            self.buffer.put(entry_key, &entry);
            self.buffer.put(value_key, value);
        } else {
            self.buffer.delete(entry_key);
            self.buffer.delete(value_key);
        }
        if totals.entries == 0 {
            self.buffer.delete(key::metadata(account));
        } else {
            self.buffer.put(key::metadata(account), &totals);
        }
        Ok(())
    }

    /// Removes the entries of a mailbox.
    pub(super) fn drop_entries(&mut self, mailbox: MailboxId) -> Result<(), Failure> {
        for (_, name, _) in self.entries_of(mailbox)? {
            self.set_entry(mailbox, &name, None)?;
        }
        Ok(())
    }

    /// Copies each entry of a mailbox to a new one, as far as the account's limits allow.
    pub(crate) fn copy_entries(&mut self, from: MailboxId, to: MailboxId) -> Result<(), Failure> {
        for (_, name, entry) in self.entries_of(from)? {
            if metadata_row(self.buffer, self.account)?
                .plus_entry(entry)
                .check()
                .is_ok()
            {
                let value = entry_value(self.buffer, self.account, from, &name)?;
                self.set_entry(to, &name, value.as_ref())?;
            }
        }
        Ok(())
    }

    fn entries_of(&self, mailbox: MailboxId) -> Result<Vec<(MailboxId, EntryName, EntryRow)>, Failure> {
        if self.buffer.level() < Level::METADATA {
            return Ok(Vec::new());
        }
        entries(self.buffer, self.account, Some(mailbox))
    }
}
