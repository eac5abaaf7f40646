//! PrepareImport: finds or creates the target of an import, and gives it the numbers of its source if it can (DESIGN D32).
//!
//! | the mailbox | effect |
//! |---|---|
//! | has never had a message | takes the source's UIDVALIDITY |
//! | has that UIDVALIDITY, and only UIDs of the source | continues |
//! | has that UIDVALIDITY, and UIDs of its own | keeps its own numbers, and skips the UIDs of the source |
//! | any other | keeps its own numbers |
//!
//! Invariants, in the first two cases
//! - Until [`FinishImport`](super::FinishImport), other mail gets UIDs far above the source's. So no UID that a client has from the
//!   old server comes to mean another message.
//! - Every modseq of the source is below the tombstone floor, so a client that has one resynchronizes completely.

use mail_model::{AccountId, Level, MailboxId, MailboxName, ModSeq, UidValidity};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::command::create_mailbox::{check_name, find_or_create};
use crate::limits::{IMPORT_MODSEQ_MAX, IMPORT_MODSEQ_SKIP, IMPORT_UID_SKIP, IMPORT_UID_VALIDITY_MAX};
use crate::record::Imported;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, all_mailboxes};

/// Prepares one mailbox for [`ImportMessages`](super::ImportMessages). Can be repeated.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PrepareImport {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Its name. Missing parents are created too.
    #[n(1)]
    pub name: MailboxName,
    /// Whether the name is subscribed afterwards; `None` leaves that unchanged.
    #[n(2)]
    pub is_subscribed: Option<bool>,
    /// The numbers to take, if any.
    #[n(3)]
    pub numbers: Option<SourceNumbers>,
}

/// The numbers of a folder at another server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SourceNumbers {
    /// UIDVALIDITY.
    #[n(0)]
    pub uid_validity: UidValidity,
    /// UIDNEXT, as far as it is known.
    #[n(1)]
    pub uid_next: u32,
    /// HIGHESTMODSEQ, or 0 if it is unknown.
    #[n(2)]
    pub highest_modseq: ModSeq,
    /// See [`Imported::migration`].
    #[n(3)]
    pub migration: Option<u64>,
}

/// A mailbox that is ready for an import.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ImportTarget {
    /// The mailbox.
    #[n(0)]
    pub mailbox: MailboxId,
    /// Whether messages from its UIDNEXT on may keep their UIDs.
    #[n(1)]
    pub keeps_numbers: bool,
}

impl GroupCommand for PrepareImport {
    type Reply = ImportTarget;

    fn level(&self) -> Level {
        Level::IMPORT
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<ImportTarget, Failure> {
        check_name(&self.name)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        account.row.import_steps.get_or_insert_default();
        let mailbox = find_or_create(&mut account, &self.name, false)?;
        match self.is_subscribed {
            Some(true) => account.try_subscribe(self.name.as_str())?,
            Some(false) if account.is_subscribed(self.name.as_str())? => account.unsubscribe(self.name.as_str()),
            _ => {}
        }
        let keeps_numbers = match &self.numbers {
            Some(numbers) => numbers.apply(&mut account, mailbox)?,
            None => false,
        };
        account.finish();
        Ok(ImportTarget { mailbox, keeps_numbers })
    }
}

impl SourceNumbers {
    /// Returns whether the mailbox has these numbers afterwards.
    fn apply(&self, account: &mut AccountTxn<'_, '_, '_>, mailbox: MailboxId) -> Result<bool, Failure> {
        let row = account.mailbox(mailbox)?;
        let has_same_validity = row.imported.is_some() && row.uid_validity == self.uid_validity;
        let continues = has_same_validity && row.has_only_source_uids();
        let is_unused = row.uid_next == 1 && row.imported.is_none_or(|imported| imported.has_only_source_uids);
        if !continues && !is_unused {
            if has_same_validity {
                row.uid_floor = Some(row.next_uid().max(floor_above(self.uid_next.into())));
            }
            return Ok(false);
        }
        if !continues || row.tombstone_floor <= self.highest_modseq {
            // Files do not say what their modseq was. The time exceeds that of an earlier import whose export they may be.
            let source = self.highest_modseq.0.max(account.buffer.now_ms());
            let above_source = source.min(IMPORT_MODSEQ_MAX) + IMPORT_MODSEQ_SKIP;
            account.modseq = account.modseq.max(ModSeq(above_source));
            account.touch_messages(mailbox)?.tombstone_floor = account.modseq;
        }
        if !continues {
            self.take_uid_validity(account, mailbox)?;
        }
        let row = account.mailbox(mailbox)?;
        row.uid_floor = Some(floor_above(row.uid_next.max(self.uid_next.into())));
        if let Some(imported) = &mut row.imported {
            imported.migration = self.migration.or(imported.migration);
        }
        Ok(true)
    }

    fn take_uid_validity(&self, account: &mut AccountTxn<'_, '_, '_>, mailbox: MailboxId) -> Result<(), Failure> {
        let mut shares_uid_validity = false;
        for other in all_mailboxes(account.buffer, account.account)?.values() {
            if other.id != mailbox
                && other.uid_validity == self.uid_validity
                && let Some(imported) = &mut account.mailbox(other.id)?.imported
            {
                (imported.shares_uid_validity, shares_uid_validity) = (true, true);
            }
        }
        if self.uid_validity.get() <= IMPORT_UID_VALIDITY_MAX {
            account.row.uid_validity = account.row.uid_validity.max(self.uid_validity.get());
        }
        let row = account.mailbox(mailbox)?;
        row.uid_validity = self.uid_validity;
        row.imported = Some(Imported {
            migration: self.migration,
            has_only_source_uids: true,
            shares_uid_validity,
        });
        Ok(())
    }
}

/// The first UID after the reservation. At most half of the remaining UIDs are skipped, so that the mailbox can still get mail.
fn floor_above(uid_next: u64) -> u64 {
    uid_next + IMPORT_UID_SKIP.min(u64::from(u32::MAX).saturating_sub(uid_next) / 2)
}
