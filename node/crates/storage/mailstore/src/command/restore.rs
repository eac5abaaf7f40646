//! RestoreMailbox and RestoreMessages: an administrator restores mail from a backup (DESIGN D31). Sweeps delete expired [restored
//! mailboxes](crate::state).
//!
//! Invariant: each `RestoreMessages` names its predecessor, so neither a retry nor a second restore duplicates a message.

use mail_model::{AccountId, EmailId, FlagSet, InternalDate, Level, MailboxId, MailboxName, ThreadId};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::GroupCommand;
use crate::command::create_mailbox::{check_name, find_or_create};
use crate::command::delete_mailbox::delete_mailbox;
use crate::id::{RestoreStep, Snapshot};
use crate::key;
use crate::limits::{MESSAGES_PER_APPEND, SUBSCRIPTIONS_MAX};
use crate::record::{Amount, Due, Restored, Snooze};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{
    AccountTxn, BodySource, DeletedMailFate, NewMailboxMessage, TOP, adopt_body, all_mailboxes, check_counts, child,
    due_row, is_within_unswept_limit,
};

/// Finds or creates the target mailbox of a restore. Replies with its id.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RestoreMailbox {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Its name. Missing parents are created too.
    #[n(1)]
    pub name: MailboxName,
    /// Whether to subscribe the new mailboxes.
    #[n(2)]
    pub subscribes: bool,
    /// If set, the top level of the name is marked as a restored mailbox.
    #[n(3)]
    pub restored_folder: Option<RestoredFolderOptions>,
}

/// Settings of a restored top-level mailbox. A second restore of the same snapshot can only extend its lifetime and make it
/// visible.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RestoredFolderOptions {
    /// The restored snapshot.
    #[n(0)]
    pub snapshot: Snapshot,
    /// Its lifetime in milliseconds of log time.
    #[n(1)]
    pub lifetime_ms: u64,
    /// Whether LIST wildcards match the mailbox. If so, the mailbox is also subscribed.
    #[n(2)]
    pub is_visible: bool,
}

/// Adds messages with their original ids. Ignores the quota, because the proposing node asks the administrator first.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RestoreMessages {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The target mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The account's last restore step, as known to the proposing node.
    #[n(2)]
    pub previous_step: Option<RestoreStep>,
    /// This step.
    #[n(3)]
    pub step: RestoreStep,
    /// At most [`MESSAGES_PER_APPEND`]. They get new UIDs in this order.
    #[n(4)]
    pub messages: Vec<RestoredItem>,
}

/// One message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RestoredItem {
    /// Its body.
    #[n(0)]
    pub source: BodySource,
    /// The trace headers that precede the body.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub prefix: Vec<u8>,
    /// Its flags. Keywords beyond the mailbox's limit are dropped.
    #[n(2)]
    pub flags: FlagSet,
    /// Its INTERNALDATE.
    #[n(3)]
    pub date: InternalDate,
    /// Its EMAILID.
    #[n(4)]
    pub email: EmailId,
    /// Its THREADID.
    #[n(5)]
    pub thread: ThreadId,
    /// As in [`crate::command::DeliverTo`].
    #[n(6)]
    pub downgraded_size: Option<u32>,
    /// From level 26 on: set if it is to wake. Beyond the account's limit it stays where it is.
    #[n(7)]
    pub snooze: Option<Snooze>,
}

impl GroupCommand for RestoreMailbox {
    type Reply = MailboxId;

    fn level(&self) -> Level {
        Level::BACKUP
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<MailboxId, Failure> {
        check_name(&self.name)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        if let Some(options) = self.restored_folder {
            account.is_restoring = true;
            self.mark_top_level_restored(&mut account, options)?;
        }
        let id = find_or_create(&mut account, &self.name, self.subscribes)?;
        account.finish();
        Ok(id)
    }
}

impl RestoreMailbox {
    fn mark_top_level_restored(
        &self,
        account: &mut AccountTxn<'_, '_, '_>,
        options: RestoredFolderOptions,
    ) -> Result<(), Failure> {
        let leaf = self.name.leaves().next().filter(|_| self.name.parent().is_some());
        let leaf = leaf.ok_or(Rejection::Malformed)?;
        let mut restored = Restored {
            snapshot: options.snapshot,
            expires_ms: account.buffer.now_ms().saturating_add(options.lifetime_ms),
            is_visible: options.is_visible,
        };
        let top = match child(account.buffer, self.account, TOP, leaf)? {
            None => account.create(TOP, leaf, None)?,
            Some(top) => {
                let previous = account
                    .mailbox(top)?
                    .restored
                    .filter(|previous| previous.snapshot == options.snapshot);
                let previous = previous.ok_or(Rejection::MailboxExists)?;
                account
                    .buffer
                    .delete(expiry_key(self.account, previous.expires_ms, top));
                restored.expires_ms = restored.expires_ms.max(previous.expires_ms);
                restored.is_visible |= previous.is_visible;
                top
            }
        };
        let row = account.touch(top)?;
        // With `no_select` it is removed together with its last child.
        (row.no_select, row.restored) = (true, Some(restored));
        account.row.restores.get_or_insert_default();
        account
            .buffer
            .put_bytes(expiry_key(self.account, restored.expires_ms, top), Vec::new());
        if options.is_visible {
            for name in std::iter::successors(Some(self.name.clone()), MailboxName::parent) {
                account.try_subscribe(name.as_str())?;
            }
        }
        Ok(())
    }
}

fn expiry_key(account: AccountId, due_ms: u64, top: MailboxId) -> Vec<u8> {
    due_row(due_ms, &Due::Restored(account, top))
}

impl GroupCommand for RestoreMessages {
    type Reply = ();

    fn level(&self) -> Level {
        if self.messages.iter().any(|item| item.snooze.is_some()) {
            Level::SNOOZE
        } else {
            Level::BACKUP
        }
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        if self.messages.len() > MESSAGES_PER_APPEND {
            return Err(Rejection::Limit(LimitKind::Messages).into());
        }
        let mut account = AccountTxn::begin(buffer, self.account)?;
        let restores = account.row.restores.get_or_insert_default();
        match restores.last_step.replace(self.step) {
            Some(last) if last == self.step => return Ok(()),
            last if last == self.previous_step => {}
            _ => return Err(Rejection::OtherRestore.into()),
        }
        account.is_restoring = true;
        account.selectable_mailbox(self.mailbox)?;
        let usage_before = account.row.usage();
        for item in &self.messages {
            let new_message = NewMailboxMessage {
                flags: item.flags.system,
                keywords: account.keyword_bits_in(self.mailbox, &item.flags.keywords)?,
                date: item.date,
                email: item.email,
                thread: item.thread,
                prefix: item.prefix.clone(),
                // No UIDL is used twice (DESIGN M9).
                pop3: None,
                downgraded_size: item.downgraded_size,
                body: adopt_body(account.buffer, &item.source)?,
            };
            let uid = account.add(self.mailbox, new_message)?;
            if item.snooze.is_some() && account.can_snooze_more() && !account.is_restored(self.mailbox)? {
                account.set_snooze((self.mailbox, uid), item.snooze)?;
            }
        }
        let added = account.row.usage().minus(usage_before);
        account.update_restored_total(self.mailbox, |sum: Amount| sum.plus(added))?;
        let in_mailbox = account.mailbox(self.mailbox)?.messages.into();
        check_counts(account.buffer.level(), account.row.messages, in_mailbox)?;
        account.finish();
        Ok(())
    }
}

/// Deletes one mailbox under an expired restored top-level mailbox, and leaves the others to the next sweep. Must never return a
/// rejection, which would block all sweeps of the group.
pub(super) fn expire(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, top: MailboxId) -> Result<(), Failure> {
    // An account that is being erased has no row.
    let Some(row) = buffer.row("account row", &key::account(account))? else {
        return Ok(());
    };
    let mailboxes = all_mailboxes(buffer, account)?;
    let is_expired = |restored: Restored| restored.expires_ms <= buffer.now_ms();
    let Some(top_row) = mailboxes.get(&top).filter(|row| row.restored.is_some_and(is_expired)) else {
        return Ok(());
    };
    // The rows of deleted mailboxes are swept first: they are due earlier, or sort before this key.
    buffer.put_bytes(expiry_key(account, buffer.now_ms(), top), Vec::new());
    if !is_within_unswept_limit(buffer, account)? {
        return Ok(());
    }
    unsubscribe_all(AccountTxn::with_row(buffer, account, row), &top_row.leaf)?;
    let mut deepest = top;
    while let Some((_, child_row)) = buffer.rows(&key::children(account, deepest), 1)?.pop() {
        deepest = codec::decode("name row", &child_row)?;
    }
    delete_mailbox(buffer, account, deepest, DeletedMailFate::Discarded)
}

fn unsubscribe_all(mut account: AccountTxn<'_, '_, '_>, top: &str) -> Result<(), Failure> {
    let range = replication::KeyRange::prefix(&key::subscription(account.account, top));
    for (key, _) in account.buffer.rows(&range, SUBSCRIPTIONS_MAX)? {
        let name = std::str::from_utf8(key::after_account(&key)).map_err(|_| missing("name of a subscription"))?;
        if name.split(mail_model::SEPARATOR).next() == Some(top) {
            account.unsubscribe(name);
        }
    }
    // The deletion advances the modseq for this entry.
    account.finish_quietly();
    Ok(())
}
