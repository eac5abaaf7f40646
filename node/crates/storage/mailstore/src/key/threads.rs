//! The keys of snoozed and of muted messages, which a delivery finds by their thread.

use mail_model::{AccountId, MailboxId, ThreadId, Uid};
use replication::KeyRange;

use super::{Key, number_at};
use crate::tables::AccountTable;

/// A message in `Snoozed` or `MutedThread`.
pub(crate) fn member(
    table: AccountTable,
    account: AccountId,
    thread: ThreadId,
    (mailbox, uid): (MailboxId, Uid),
) -> Vec<u8> {
    let of_thread = Key::account(table, account).bytes(&thread.0);
    of_thread.number(mailbox.0).uid(uid.get()).0
}

/// The messages of one thread in such a table.
pub(crate) fn members(table: AccountTable, account: AccountId, thread: ThreadId) -> KeyRange {
    Key::account(table, account).bytes(&thread.0).range()
}

/// The thread, mailbox and UID in a key of [`member`].
pub(crate) fn member_of(key: &[u8]) -> Option<(ThreadId, (MailboxId, Uid))> {
    let thread = ThreadId(key.get(9..25)?.try_into().ok()?);
    let uid = Uid::new(u32::from_be_bytes(key.get(33..37)?.try_into().ok()?))?;
    Some((thread, (MailboxId(number_at(key, 25)?), uid)))
}

pub(crate) fn muted_message(account: AccountId, (mailbox, uid): (MailboxId, Uid)) -> Vec<u8> {
    Key::mailbox(AccountTable::MutedMessage, account, mailbox)
        .uid(uid.get())
        .0
}

pub(crate) fn muted_messages(account: AccountId, mailbox: MailboxId) -> KeyRange {
    Key::mailbox(AccountTable::MutedMessage, account, mailbox).range()
}
