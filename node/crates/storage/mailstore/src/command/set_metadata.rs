//! SetMetadata: SETMETADATA (RFC 5464, section 4.3). All its entries are set, or none.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::limits::{ENTRIES_PER_MAILBOX, ENTRY_VALUE_BYTES_MAX};
use mail_model::{AccountId, EntryName, Level, MailboxName, ModSeq, SpecialUse};
use minicbor::{Decode, Encode};

use super::special_use::{OtherUses, assign_uses, level_with_uses};
use crate::command::GroupCommand;
use crate::id::derive_id;
use crate::key;
use crate::record::EntryValue;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{AccountTxn, TOP, entries, find, metadata_row};

/// Sets or removes metadata entries atomically.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetMetadata {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox; `None` for server entries.
    #[n(1)]
    pub mailbox: Option<MailboxName>,
    /// The new values; `None` removes an entry.
    #[n(2)]
    pub entries: BTreeMap<EntryName, Option<EntryValue>>,
    /// All special uses that the mailbox is to have, if they change (RFC 6154, section 4).
    #[n(3)]
    pub uses: Option<BTreeSet<SpecialUse>>,
    /// From level 26 on: the version that the entries of the mailbox must have, or nothing changes.
    #[n(4)]
    pub expected_version: Option<[u8; 16]>,
}

impl GroupCommand for SetMetadata {
    type Reply = ();

    fn level(&self) -> Level {
        let level = match self.expected_version {
            Some(_) => Level::CONDITIONAL_METADATA,
            None => Level::METADATA,
        };
        level_with_uses(level, self.uses.iter().flatten())
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        self.check()?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        let mailbox = match &self.mailbox {
            Some(name) => find(account.buffer, self.account, name)?,
            None => TOP,
        };
        if let Some(expected) = self.expected_version {
            let found = entries(account.buffer, self.account, Some(mailbox))?;
            if Self::version_of(found.iter().map(|(_, name, row)| (name, row.modseq))) != expected {
                return Err(Rejection::StateMismatch.into());
            }
        }
        for (name, value) in &self.entries {
            account.set_entry(mailbox, name, value.as_ref())?;
        }
        let range = key::entries(self.account, Some(mailbox));
        if account.buffer.rows(&range, ENTRIES_PER_MAILBOX + 1)?.len() > ENTRIES_PER_MAILBOX {
            return Err(Rejection::TooManyEntries.into());
        }
        metadata_row(account.buffer, self.account)?.check()?;
        if let Some(uses) = &self.uses {
            assign_uses(&mut account, uses, Some(mailbox), OtherUses::Clear)?;
        }
        account.metadata = Some(mailbox);
        account.finish();
        Ok(())
    }
}

impl SetMetadata {
    /// The version of all entries of one mailbox, which are given in ascending order.
    pub fn version_of<'a>(all: impl Iterator<Item = (&'a EntryName, ModSeq)>) -> [u8; 16] {
        let mut bytes = Vec::new();
        for (name, modseq) in all {
            bytes.extend(derive_id(&[name.as_str().as_bytes(), &modseq.0.to_be_bytes()[..]]));
        }
        derive_id(&[&bytes[..]])
    }

    /// Validates names and sizes, because decoding does not validate them.
    fn check(&self) -> Result<(), Rejection> {
        let is_valid_entry = |(name, value): (&EntryName, &Option<EntryValue>)| {
            EntryName::new(name.as_str().as_bytes()).is_ok_and(|checked| checked == *name)
                && !name.is_scope()
                && value
                    .as_ref()
                    .is_none_or(|value| value.0.len() <= ENTRY_VALUE_BYTES_MAX)
        };
        if self.entries.len() > ENTRIES_PER_MAILBOX {
            return Err(Rejection::TooManyEntries);
        }
        if !self.entries.iter().all(is_valid_entry) || (self.uses.is_some() && self.mailbox.is_none()) {
            return Err(Rejection::Malformed);
        }
        Ok(())
    }
}
