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
use crate::record::{Amount, Due, Restored};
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
    pub beside: Option<RestoredFolderOptions>,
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
    pub after: Option<RestoreStep>,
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
}

impl GroupCommand for RestoreMailbox {
    type Reply = MailboxId;

    fn level(&self) -> Level {
        Level::BACKUP
    }

    fn apply(&self, work: &mut WriteBuffer<'_, '_>) -> Result<MailboxId, Failure> {
        check_name(&self.name)?;
        let mut account = AccountTxn::begin(work, self.account)?;
        if let Some(beside) = self.beside {
            account.is_restoring = true;
            self.mark_top(&mut account, beside)?;
        }
        let id = find_or_create(&mut account, &self.name, self.subscribes)?;
        account.finish();
        Ok(id)
    }
}

impl RestoreMailbox {
    fn mark_top(&self, account: &mut AccountTxn<'_, '_, '_>, beside: RestoredFolderOptions) -> Result<(), Failure> {
        let leaf = self.name.leaves().next().filter(|_| self.name.parent().is_some());
        let leaf = leaf.ok_or(Rejection::Malformed)?;
        let mut restored = Restored {
            snapshot: beside.snapshot,
            expires_ms: account.work.now_ms().saturating_add(beside.lifetime_ms),
            is_visible: beside.is_visible,
        };
        let top = match child(account.work, self.account, TOP, leaf)? {
            None => account.create(TOP, leaf, None)?,
            Some(top) => {
                let before = account
                    .mailbox(top)?
                    .restored
                    .filter(|before| before.snapshot == beside.snapshot);
                let before = before.ok_or(Rejection::MailboxExists)?;
                account.work.delete(due(self.account, before.expires_ms, top));
                restored.expires_ms = restored.expires_ms.max(before.expires_ms);
                restored.is_visible |= before.is_visible;
                top
            }
        };
        let row = account.touch(top)?;
        // With `no_select` it is removed together with its last child.
        (row.no_select, row.restored) = (true, Some(restored));
        account.row.restores.get_or_insert_default();
        account
            .work
            .put_bytes(due(self.account, restored.expires_ms, top), Vec::new());
        if beside.is_visible {
            for name in std::iter::successors(Some(self.name.clone()), MailboxName::parent) {
                account.try_subscribe(name.as_str())?;
            }
        }
        Ok(())
    }
}

fn due(account: AccountId, due_ms: u64, top: MailboxId) -> Vec<u8> {
    due_row(due_ms, &Due::Restored(account, top))
}

impl GroupCommand for RestoreMessages {
    type Reply = ();

    fn level(&self) -> Level {
        Level::BACKUP
    }

    fn apply(&self, work: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        if self.messages.len() > MESSAGES_PER_APPEND {
            return Err(Rejection::Limit(LimitKind::Messages).into());
        }
        let mut account = AccountTxn::begin(work, self.account)?;
        let restores = account.row.restores.get_or_insert_default();
        match restores.last_step.replace(self.step) {
            Some(last) if last == self.step => return Ok(()),
            last if last == self.after => {}
            _ => return Err(Rejection::OtherRestore.into()),
        }
        account.is_restoring = true;
        account.selectable(self.mailbox)?;
        let before = account.row.usage();
        for item in &self.messages {
            let new = NewMailboxMessage {
                flags: item.flags.system,
                keywords: account.bits_in(self.mailbox, &item.flags.keywords)?,
                date: item.date,
                email: item.email,
                thread: item.thread,
                prefix: item.prefix.clone(),
                // No UIDL is used twice (DESIGN M9).
                pop3: None,
                downgraded_size: item.downgraded_size,
                body: adopt_body(account.work, &item.source)?,
            };
            account.add(self.mailbox, new)?;
        }
        let added = account.row.usage().minus(before);
        account.count_restored(self.mailbox, |sum: Amount| sum.plus(added))?;
        let in_mailbox = account.mailbox(self.mailbox)?.messages.into();
        check_counts(account.work.level(), account.row.messages, in_mailbox)?;
        account.finish();
        Ok(())
    }
}

/// Deletes one mailbox under an expired restored top-level mailbox, and leaves the others to the next sweep. Must never return a
/// rejection, which would block all sweeps of the group.
pub(super) fn expire(work: &mut WriteBuffer<'_, '_>, account: AccountId, top: MailboxId) -> Result<(), Failure> {
    // An account that is being erased has no row.
    let Some(row) = work.row("account row", &key::account(account))? else {
        return Ok(());
    };
    let all = all_mailboxes(work, account)?;
    let is_expired = |restored: Restored| restored.expires_ms <= work.now_ms();
    let Some(top_row) = all.get(&top).filter(|row| row.restored.is_some_and(is_expired)) else {
        return Ok(());
    };
    // The rows of deleted mailboxes are swept first: they are due earlier, or sort before this key.
    work.put_bytes(due(account, work.now_ms(), top), Vec::new());
    if !is_within_unswept_limit(work, account)? {
        return Ok(());
    }
    unsubscribe_all(AccountTxn::with_row(work, account, row), &top_row.leaf)?;
    let mut lowest = top;
    while let Some((_, below)) = work.rows(&key::children(account, lowest), 1)?.pop() {
        lowest = codec::decode("name row", &below)?;
    }
    delete_mailbox(work, account, lowest, DeletedMailFate::Discarded)
}

fn unsubscribe_all(mut account: AccountTxn<'_, '_, '_>, top: &str) -> Result<(), Failure> {
    let range = replication::KeyRange::prefix(&key::subscription(account.account, top));
    for (key, _) in account.work.rows(&range, SUBSCRIPTIONS_MAX)? {
        let name = std::str::from_utf8(key::after_account(&key)).map_err(|_| missing("name of a subscription"))?;
        if name.split(mail_model::SEPARATOR).next() == Some(top) {
            account.unsubscribe(name);
        }
    }
    // The deletion advances the modseq for this entry.
    account.finish_quietly();
    Ok(())
}
