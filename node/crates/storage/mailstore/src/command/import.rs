//! The steps of an import: ImportMessages adds messages, UpdateImported copies changes of an old server, and FinishImport sets
//! UIDNEXT.
//!
//! Invariant: each step names the number of steps before it. So a step that was computed from an older state of the account is
//! rejected, and neither a retry nor a second import duplicates a message.

use mail_model::{AccountId, FlagSet, Level, MailboxId, Uid};
use minicbor::{Decode, Encode};

use crate::command::{AppendItem, GroupCommand};
use crate::id::IdSeed;
use crate::limits::{MAILBOXES_MAX, MESSAGES_PER_APPEND, MESSAGES_PER_COMMAND};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, WriteBuffer};
use crate::state::{
    AccountTxn, DeletedMailFate, NewMailboxMessage, adopt_body, check_counts, check_imported_uidl, default_uidl,
    hot_row, thread_of,
};

/// Adds messages, whatever the quota is. Replies with the number of UIDLs that were dropped as invalid or repeated.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ImportMessages {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The number of the account's earlier steps.
    #[n(1)]
    pub step: u64,
    /// The target mailbox.
    #[n(2)]
    pub mailbox: MailboxId,
    /// Seed for the ids of the new messages.
    #[n(3)]
    pub seed: IdSeed,
    /// At most [`MESSAGES_PER_APPEND`], each with the UID that it keeps, if any. Those UIDs must ascend.
    #[n(4)]
    pub messages: Vec<(Option<Uid>, AppendItem)>,
}

/// Sets flags and expunges messages. Messages that are gone are skipped.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct UpdateImported {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// As in [`ImportMessages`].
    #[n(1)]
    pub step: u64,
    /// The mailbox.
    #[n(2)]
    pub mailbox: MailboxId,
    /// At most [`MESSAGES_PER_COMMAND`], ascending, each with all its flags. `None` expunges the message.
    #[n(3)]
    pub messages: Vec<(Uid, Option<FlagSet>)>,
    /// Whether undelete retains the expunged messages.
    #[n(4)]
    pub retains_deleted: bool,
}

/// Sets UIDNEXT in the mailboxes that still have only UIDs of their source, and ends their reservation of UIDs.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct FinishImport {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// As in [`ImportMessages`].
    #[n(1)]
    pub step: u64,
    /// Mailboxes, each with the UIDNEXT of its source.
    #[n(2)]
    pub mailboxes: Vec<(MailboxId, u32)>,
    /// Whether the reservation stays, because the source may still assign UIDs. UIDNEXT does not show it.
    #[n(3)]
    pub keeps_reservation: bool,
}

fn begin_step<'w, 't, 'v>(
    buffer: &'w mut WriteBuffer<'t, 'v>,
    account: AccountId,
    step: u64,
) -> Result<AccountTxn<'w, 't, 'v>, Failure> {
    let mut account = AccountTxn::begin(buffer, account)?;
    let steps = account.row.import_steps.get_or_insert_default();
    if *steps != step {
        return Err(Rejection::ImportConflict.into());
    }
    *steps += 1;
    Ok(account)
}

impl GroupCommand for ImportMessages {
    type Reply = u32;

    fn level(&self) -> Level {
        Level::IMPORT
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<u32, Failure> {
        if self.messages.len() > MESSAGES_PER_APPEND {
            return Err(Rejection::Limit(LimitKind::Messages).into());
        }
        let mut account = begin_step(buffer, self.account, self.step)?;
        let uid_validity = account.selectable_mailbox(self.mailbox)?.uid_validity;
        let mut dropped_uidls = 0;
        for (index, (uid, item)) in (0..).zip(&self.messages) {
            // An export of another Holdfast cluster has the UIDLs that the messages get anyway.
            let default = uid.map(|uid| default_uidl(uid_validity, uid));
            let mut pop3 = item.pop3.clone().filter(|pop3| Some(&pop3.uidl) != default.as_ref());
            if let Some(uidl) = pop3.as_ref().map(|pop3| &pop3.uidl) {
                match check_imported_uidl(account.buffer, self.account, (self.mailbox, uid_validity), uidl) {
                    Err(Failure::Rejected(_)) => (pop3, dropped_uidls) = (None, dropped_uidls + 1),
                    checked => checked?,
                }
            }
            let new_thread = || self.seed.thread(self.account, index);
            let message = NewMailboxMessage {
                flags: item.flags.system,
                keywords: account.keyword_bits_in(self.mailbox, &item.flags.keywords)?,
                date: item.date,
                email: self.seed.email(&account, index),
                thread: thread_of(account.buffer, self.account, &item.thread_keys, new_thread)?,
                prefix: Vec::new(),
                pop3,
                downgraded_size: item.downgraded_size,
                body: adopt_body(account.buffer, &item.source)?,
            };
            account.add_as(self.mailbox, *uid, message)?;
        }
        let in_mailbox = account.mailbox(self.mailbox)?.messages.into();
        check_counts(account.buffer.level(), account.row.messages, in_mailbox)?;
        account.finish();
        Ok(dropped_uidls)
    }
}

impl GroupCommand for UpdateImported {
    type Reply = ();

    fn level(&self) -> Level {
        Level::IMPORT
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        if self.messages.len() > MESSAGES_PER_COMMAND || !self.messages.is_sorted_by(|a, b| a.0 < b.0) {
            return Err(Rejection::Malformed.into());
        }
        let mut account = begin_step(buffer, self.account, self.step)?;
        account.selectable_mailbox(self.mailbox)?;
        let mut expunged = Vec::new();
        for (uid, flags) in &self.messages {
            match (hot_row(account.buffer, self.account, self.mailbox, *uid)?, flags) {
                (Some(hot), Some(flags)) => {
                    let keywords = account.keyword_bits_in(self.mailbox, &flags.keywords)?;
                    account.set_flags(self.mailbox, *uid, &hot, flags.system, keywords)?;
                }
                (Some(hot), None) => expunged.push((*uid, hot)),
                (None, _) => {}
            }
        }
        if !expunged.is_empty() {
            let fate = if self.retains_deleted {
                DeletedMailFate::Retained
            } else {
                DeletedMailFate::Discarded
            };
            account.delete(self.mailbox, &expunged, fate)?;
        }
        account.finish();
        Ok(())
    }
}

impl GroupCommand for FinishImport {
    type Reply = ();

    fn level(&self) -> Level {
        Level::IMPORT
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        if self.mailboxes.len() > MAILBOXES_MAX {
            return Err(Rejection::Malformed.into());
        }
        let mut account = begin_step(buffer, self.account, self.step)?;
        for (mailbox, uid_next) in &self.mailboxes {
            if account.mailbox(*mailbox)?.has_only_source_uids() {
                let row = account.touch(*mailbox)?;
                row.uid_next = row.uid_next.max((*uid_next).into());
                row.first_recent = row.uid_next;
                let floor = row.uid_floor.filter(|_| self.keeps_reservation);
                row.uid_floor = floor.map(|floor| floor.max(row.uid_next));
            }
        }
        account.finish();
        Ok(())
    }
}
