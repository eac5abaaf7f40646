//! Builds and parses the keys of all [tables](crate::tables). Numbers are big-endian, so that keys
//! sort numerically.
//!
//! Invariants
//! - No key starts with `0xFF`, because replication reserves those keys.
//! - A key lists the row's owners in order: account, mailbox, message.

pub mod calendars;
pub mod collections;
pub mod held;
pub mod moves;
pub(crate) mod push;
pub(crate) mod sending;
pub(crate) mod sharing;
pub(crate) mod threads;
pub(crate) mod undelete;

use crate::tables::{self, AccountTable};
use std::ops::Range;

use mail_model::{AccountId, EmailId, EntryName, LogIndex, MailboxId, ModSeq, SubmissionId, Uid, UploadedBlobId};
use replication::KeyRange;

use crate::id::{DeliveryId, DeliveryKey, RememberedId, SenderToken, ThreadKey, UploadId};
use crate::record::{CopyId, ObjectKind, OutboundRowId, PendingReplyId, SubQueue};

/// Builds a key from its table and parts.
struct Key(Vec<u8>);

impl Key {
    fn table(table: u8) -> Self {
        let mut key = Vec::with_capacity(32);
        key.push(table);
        Self(key)
    }

    fn account(table: AccountTable, account: AccountId) -> Self {
        Self::table(table.prefix()).number(account.0)
    }

    fn mailbox(table: AccountTable, account: AccountId, mailbox: MailboxId) -> Self {
        Self::account(table, account).number(mailbox.0)
    }

    fn object(table: AccountTable, account: AccountId, kind: ObjectKind) -> Self {
        Self::account(table, account).bytes(&[kind as u8])
    }

    fn number(self, number: u64) -> Self {
        self.bytes(&number.to_be_bytes())
    }

    fn sub_queue(sub_queue: SubQueue) -> Self {
        let (kind, node) = match sub_queue {
            SubQueue::AnySender => (0, [0; 16]),
            SubQueue::For(node) => (1, node.0),
            SubQueue::ClaimedBy(node) => (2, node.0),
        };
        Self::table(tables::SUB_QUEUE).bytes(&[kind]).bytes(&node)
    }

    fn outbound_message(self, id: OutboundRowId) -> Self {
        self.number(id.queued_ms).bytes(&id.delivery.0)
    }

    fn outbound_row(self, id: OutboundRowId) -> Self {
        self.outbound_message(id).bytes(&id.number.to_be_bytes())
    }

    fn uid(self, uid: u32) -> Self {
        self.bytes(&uid.to_be_bytes())
    }

    fn bytes(mut self, bytes: &[u8]) -> Self {
        self.0.extend_from_slice(bytes);
        self
    }

    fn range(self) -> KeyRange {
        KeyRange::prefix(&self.0)
    }
}

/// The account itself.
pub fn account(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::Account, account).0
}

/// All accounts.
pub(crate) fn accounts() -> KeyRange {
    Key::table(AccountTable::Account.prefix()).range()
}

/// All rows of an account, table by table, in the order of their keys.
pub fn account_ranges(account: AccountId) -> impl Iterator<Item = KeyRange> {
    let range = move |table| Key::account(table, account).range();
    AccountTable::ALL.iter().copied().map(range)
}

/// The marker row of an erased account.
pub fn erased(account: AccountId) -> Vec<u8> {
    Key::table(tables::ERASED).number(account.0).0
}

/// The account in a key that begins with one.
pub fn account_of(key: &[u8]) -> Option<AccountId> {
    number_at(key, 1).map(AccountId)
}

/// The key of a mailbox.
pub fn mailbox(account: AccountId, mailbox: MailboxId) -> Vec<u8> {
    Key::mailbox(AccountTable::Mailbox, account, mailbox).0
}

pub(crate) fn mailboxes(account: AccountId) -> KeyRange {
    Key::account(AccountTable::Mailbox, account).range()
}

/// The mailbox in a key that begins with account and mailbox.
pub fn mailbox_of(key: &[u8]) -> Option<MailboxId> {
    number_at(key, 9).map(MailboxId)
}

/// The mailbox called `leaf` below `parent`; parent 0 is the top.
pub(crate) fn name(account: AccountId, parent: MailboxId, leaf: &str) -> Vec<u8> {
    Key::mailbox(AccountTable::Name, account, parent)
        .bytes(leaf.as_bytes())
        .0
}

pub(crate) fn children(account: AccountId, parent: MailboxId) -> KeyRange {
    Key::mailbox(AccountTable::Name, account, parent).range()
}

pub(crate) fn names(account: AccountId) -> KeyRange {
    Key::account(AccountTable::Name, account).range()
}

/// The key of a subscribed mailbox name.
pub fn subscription(account: AccountId, name: &str) -> Vec<u8> {
    Key::account(AccountTable::Subscription, account)
        .bytes(name.as_bytes())
        .0
}

pub(crate) fn subscriptions(account: AccountId) -> KeyRange {
    Key::account(AccountTable::Subscription, account).range()
}

/// What follows table and account in a key.
pub fn after_account(key: &[u8]) -> &[u8] {
    key.get(9..).unwrap_or_default()
}

/// The key of a message's flags, size and date.
pub fn hot(account: AccountId, mailbox: MailboxId, uid: Uid) -> Vec<u8> {
    Key::mailbox(AccountTable::Hot, account, mailbox).uid(uid.get()).0
}

pub(crate) fn is_hot(key: &[u8]) -> bool {
    key.first() == Some(&AccountTable::Hot.prefix())
}

/// Hot rows of all accounts.
pub(crate) fn all_hot_rows() -> KeyRange {
    Key::table(AccountTable::Hot.prefix()).range()
}

/// Hot rows from `from` to the end of the mailbox.
pub(crate) fn hot_rows_from(account: AccountId, mailbox: MailboxId, from: u32) -> KeyRange {
    mailbox_range_from(AccountTable::Hot, account, mailbox, &from.to_be_bytes())
}

/// Hot rows of the UIDs `from` to `to`, both included.
pub fn hot_rows_between(account: AccountId, mailbox: MailboxId, from: u32, to: u32) -> KeyRange {
    let mut range = hot_rows_from(account, mailbox, from);
    if let Some(end_uid) = to.checked_add(1) {
        range.to = Some(Key::mailbox(AccountTable::Hot, account, mailbox).uid(end_uid).0);
    }
    range
}

/// The key of a message's ids and trace fields.
pub fn cold(account: AccountId, mailbox: MailboxId, uid: Uid) -> Vec<u8> {
    Key::mailbox(AccountTable::Cold, account, mailbox).uid(uid.get()).0
}

pub(crate) fn cold_rows(account: AccountId, mailbox: MailboxId) -> KeyRange {
    Key::mailbox(AccountTable::Cold, account, mailbox).range()
}

/// The UID of a hot, cold or tombstone row, or of a deleted message.
pub fn uid_of(key: &[u8]) -> Option<Uid> {
    let bytes = key.get(17..21)?.try_into().ok()?;
    Uid::new(u32::from_be_bytes(bytes))
}

/// The key of a message in the index by modseq.
pub fn change(account: AccountId, mailbox: MailboxId, modseq: ModSeq, uid: Uid) -> Vec<u8> {
    Key::mailbox(AccountTable::Change, account, mailbox)
        .number(modseq.0)
        .uid(uid.get())
        .0
}

/// Changes from (`modseq`, `uid`) on.
pub(crate) fn changes(account: AccountId, mailbox: MailboxId, modseq: ModSeq, uid: u32) -> KeyRange {
    let mut from = modseq.0.to_be_bytes().to_vec();
    from.extend_from_slice(&uid.to_be_bytes());
    mailbox_range_from(AccountTable::Change, account, mailbox, &from)
}

/// Modseq and UID of a change.
pub fn change_of(key: &[u8]) -> Option<(ModSeq, Uid)> {
    let uid = key.get(25..29)?.try_into().ok()?;
    Some((ModSeq(number_at(key, 17)?), Uid::new(u32::from_be_bytes(uid))?))
}

pub(crate) fn tombstone(account: AccountId, mailbox: MailboxId, uid: Uid) -> Vec<u8> {
    Key::mailbox(AccountTable::Tombstone, account, mailbox).uid(uid.get()).0
}

pub(crate) fn is_tombstone(key: &[u8]) -> bool {
    key.first() == Some(&AccountTable::Tombstone.prefix())
}

/// Tombstones of all accounts.
pub(crate) fn all_tombstones() -> KeyRange {
    Key::table(AccountTable::Tombstone.prefix()).range()
}

pub(crate) fn tombstones(account: AccountId, mailbox: MailboxId) -> KeyRange {
    Key::mailbox(AccountTable::Tombstone, account, mailbox).range()
}

/// A message that the change `modseq` expunged, while its body is retained.
pub(crate) fn retained(account: AccountId, modseq: ModSeq, mailbox: MailboxId, uid: Uid) -> Vec<u8> {
    Key::account(AccountTable::RetainedBody, account)
        .number(modseq.0)
        .number(mailbox.0)
        .uid(uid.get())
        .0
}

/// Retained expunged messages from the change `modseq` on.
pub(crate) fn retained_since(account: AccountId, modseq: ModSeq) -> KeyRange {
    let from = Key::account(AccountTable::RetainedBody, account).number(modseq.0).0;
    KeyRange {
        from,
        to: Key::account(AccountTable::RetainedBody, account).range().to,
    }
}

pub(crate) fn retained_of(key: &[u8]) -> Option<(ModSeq, MailboxId, Uid)> {
    let uid = Uid::new(u32::from_be_bytes(key.get(25..29)?.try_into().ok()?))?;
    Some((ModSeq(number_at(key, 9)?), MailboxId(number_at(key, 17)?), uid))
}

/// The key of an account's counters for tombstones and deleted mailboxes.
pub fn deletion_counters(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::TombstoneTotal, account).0
}

/// A tombstone without a body. An account numbers such tombstones in the order in which their bodies were released.
pub(crate) fn bare_tombstone(account: AccountId, number: u64) -> Vec<u8> {
    Key::account(AccountTable::BodylessTombstone, account).number(number).0
}

pub(crate) fn bare_tombstones(account: AccountId, numbers: Range<u64>) -> KeyRange {
    KeyRange::new(
        bare_tombstone(account, numbers.start),
        bare_tombstone(account, numbers.end),
    )
}

pub(crate) fn bare_tombstone_of(key: &[u8]) -> Option<u64> {
    number_at(key, 9)
}

/// A task that is due once log time has passed `due_ms`. `task` is an encoded [`crate::record::Due`].
pub fn due(due_ms: u64, task: &[u8]) -> Vec<u8> {
    Key::table(tables::DUE).number(due_ms).bytes(task).0
}

/// What is due by `now_ms`.
pub fn due_by(now_ms: u64) -> KeyRange {
    KeyRange::new(
        Key::table(tables::DUE).0,
        Key::table(tables::DUE).number(now_ms.saturating_add(1)).0,
    )
}

/// The encoded task in a key of the table of due tasks.
pub fn due_of(key: &[u8]) -> &[u8] {
    key.get(9..).unwrap_or_default()
}

/// The key of a body.
pub fn body(body: LogIndex) -> Vec<u8> {
    Key::table(tables::BODY).number(body.0).0
}

pub(crate) fn bodies_from(body: LogIndex) -> KeyRange {
    KeyRange::new(
        Key::table(tables::BODY).number(body.0).0,
        Key::table(tables::BODY + 1).0,
    )
}

pub(crate) fn structure(body: LogIndex) -> Vec<u8> {
    Key::table(tables::STRUCTURE).number(body.0).0
}

/// A piece that is not the first one of a stored body.
pub fn piece(piece: LogIndex) -> Vec<u8> {
    Key::table(tables::PIECE).number(piece.0).0
}

pub(crate) fn pieces_from(piece: LogIndex) -> KeyRange {
    KeyRange::new(
        Key::table(tables::PIECE).number(piece.0).0,
        Key::table(tables::PIECE + 1).0,
    )
}

/// The log index in the key of a body or piece.
pub fn index_of(key: &[u8]) -> Option<LogIndex> {
    number_at(key, 1).map(LogIndex)
}

pub(crate) fn upload(upload: UploadId) -> Vec<u8> {
    Key::table(tables::UPLOAD).bytes(&upload.0).0
}

pub(crate) fn upload_piece(upload: UploadId, number: u32) -> Vec<u8> {
    Key::table(tables::UPLOAD_PIECE).bytes(&upload.0).uid(number).0
}

/// Pieces of all uploads.
pub(crate) fn all_upload_pieces() -> KeyRange {
    Key::table(tables::UPLOAD_PIECE).range()
}

pub(crate) fn upload_pieces(upload: UploadId) -> KeyRange {
    Key::table(tables::UPLOAD_PIECE).bytes(&upload.0).range()
}

pub(crate) fn keywords(account: AccountId, mailbox: MailboxId) -> Vec<u8> {
    Key::mailbox(AccountTable::Keywords, account, mailbox).0
}

pub(crate) fn thread(account: AccountId, thread_key: ThreadKey) -> Vec<u8> {
    Key::account(AccountTable::Thread, account).bytes(&thread_key.0).0
}

pub(crate) fn reply(account: AccountId, slot: u32) -> Vec<u8> {
    Key::account(AccountTable::Reply, account).bytes(&slot.to_be_bytes()).0
}

/// The key by which an imported POP3 UIDL finds its message.
pub fn uidl(account: AccountId, mailbox: MailboxId, uidl: &str) -> Vec<u8> {
    Key::mailbox(AccountTable::Uidl, account, mailbox)
        .bytes(uidl.as_bytes())
        .0
}

pub(crate) fn uidls(account: AccountId, mailbox: MailboxId) -> KeyRange {
    Key::mailbox(AccountTable::Uidl, account, mailbox).range()
}

pub(crate) fn delivery(account: AccountId, delivery: DeliveryKey) -> Vec<u8> {
    Key::account(AccountTable::Delivery, account).bytes(&delivery.0).0
}

pub(crate) fn queued(key: DeliveryKey, delivery: DeliveryId) -> Vec<u8> {
    Key::table(tables::QUEUED).bytes(&key.0).bytes(&delivery.0).0
}

/// All queued deliveries with the delivery key `key`.
pub(crate) fn queued_with_key(key: DeliveryKey) -> KeyRange {
    Key::table(tables::QUEUED).bytes(&key.0).range()
}

pub(crate) fn all_queued() -> KeyRange {
    Key::table(tables::QUEUED).range()
}

/// Key and transaction in the key of a queued delivery.
pub(crate) fn queued_of(key: &[u8]) -> Option<(DeliveryKey, DeliveryId)> {
    ids_at(key, 1)
}

pub(crate) fn queue_due(next_ms: u64, key: DeliveryKey, delivery: DeliveryId) -> Vec<u8> {
    Key::table(tables::QUEUE_DUE)
        .number(next_ms)
        .bytes(&key.0)
        .bytes(&delivery.0)
        .0
}

/// The queued deliveries that are due by `now_ms` and sort after `after`, which is a key of this table.
pub(crate) fn queue_due_by(now_ms: u64, after: Option<&[u8]>) -> KeyRange {
    let mut from = after.map_or_else(|| Key::table(tables::QUEUE_DUE).0, <[u8]>::to_vec);
    if after.is_some() {
        from.push(0);
    }
    let to = now_ms.checked_add(1).map_or_else(
        || Key::table(tables::QUEUE_DUE + 1).0,
        |end_ms| Key::table(tables::QUEUE_DUE).number(end_ms).0,
    );
    KeyRange::new(from, to)
}

/// Key and transaction in the key of a due row of the queue.
pub(crate) fn queue_due_of(key: &[u8]) -> Option<(DeliveryKey, DeliveryId)> {
    ids_at(key, 9)
}

fn ids_at(key: &[u8], offset: usize) -> Option<(DeliveryKey, DeliveryId)> {
    let part = |from: usize| key.get(from..from + 16)?.try_into().ok();
    Some((DeliveryKey(part(offset)?), DeliveryId(part(offset + 16)?)))
}

pub(crate) fn outbound_summary() -> Vec<u8> {
    Key::table(tables::OUTBOUND_SUMMARY).0
}

/// The message that a row belongs to.
pub(crate) fn outbound_message(id: OutboundRowId) -> Vec<u8> {
    Key::table(tables::OUTBOUND_MESSAGE).outbound_message(id).0
}

pub(crate) fn outbound_messages() -> KeyRange {
    Key::table(tables::OUTBOUND_MESSAGE).range()
}

pub(crate) fn outbound_row(id: OutboundRowId) -> Vec<u8> {
    Key::table(tables::OUTBOUND_ROW).outbound_row(id).0
}

/// The rows of all messages that were queued from `queued_ms` on.
pub(crate) fn outbound_rows_from(queued_ms: u64) -> KeyRange {
    KeyRange::new(
        Key::table(tables::OUTBOUND_ROW).number(queued_ms).0,
        Key::table(tables::OUTBOUND_ROW + 1).0,
    )
}

/// The id in the key of an outbound row, or of an undeliverable message.
pub(crate) fn outbound_id_of(key: &[u8]) -> Option<OutboundRowId> {
    outbound_id_at(key, 1)
}

pub(crate) fn sub_queue_entry(sub_queue: SubQueue, due_ms: u64, id: OutboundRowId) -> Vec<u8> {
    Key::sub_queue(sub_queue).number(due_ms).outbound_row(id).0
}

/// The entries of a sub-queue that are due from `due_ms` on.
pub(crate) fn sub_queue_from(sub_queue: SubQueue, due_ms: u64) -> KeyRange {
    KeyRange {
        from: Key::sub_queue(sub_queue).number(due_ms).0,
        to: Key::sub_queue(sub_queue).range().to,
    }
}

pub(crate) fn sub_queues() -> KeyRange {
    Key::table(tables::SUB_QUEUE).range()
}

/// The due time and row id in the key of a sub-queue entry.
pub(crate) fn sub_queue_entry_of(key: &[u8]) -> Option<(u64, OutboundRowId)> {
    Some((number_at(key, 18)?, outbound_id_at(key, 26)?))
}

fn outbound_id_at(key: &[u8], offset: usize) -> Option<OutboundRowId> {
    Some(OutboundRowId {
        queued_ms: number_at(key, offset)?,
        delivery: DeliveryId(key.get(offset + 8..offset + 24)?.try_into().ok()?),
        number: u16::from_be_bytes(key.get(offset + 24..offset + 26)?.try_into().ok()?),
    })
}

pub(crate) fn undeliverable(id: OutboundRowId) -> Vec<u8> {
    Key::table(tables::UNDELIVERABLE).outbound_row(id).0
}

pub(crate) fn all_undeliverable() -> KeyRange {
    Key::table(tables::UNDELIVERABLE).range()
}

pub(crate) fn undeliverable_total() -> Vec<u8> {
    Key::table(tables::UNDELIVERABLE_TOTAL).0
}

pub(crate) fn stored_sender(token: SenderToken) -> Vec<u8> {
    Key::table(tables::STORED_SENDER).bytes(&token.0).0
}

pub(crate) fn stored_senders() -> KeyRange {
    Key::table(tables::STORED_SENDER).range()
}

pub(crate) fn stored_sender_of(key: &[u8]) -> Option<SenderToken> {
    key.get(1..)?.try_into().ok().map(SenderToken)
}

pub(crate) fn outbound_dedup(key: DeliveryKey) -> Vec<u8> {
    Key::table(tables::OUTBOUND_ACCEPTED).bytes(&key.0).0
}

/// `originator` is an encoded [`crate::record::Originator`].
pub(crate) fn allowance(originator: &[u8]) -> Vec<u8> {
    Key::table(tables::RATE_LIMIT).bytes(originator).0
}

/// A metadata entry. Mailbox 0 stands for the server.
pub fn entry(account: AccountId, mailbox: MailboxId, name: &EntryName) -> Vec<u8> {
    Key::mailbox(AccountTable::Entry, account, mailbox)
        .bytes(name.as_str().as_bytes())
        .0
}

/// The entries of one mailbox, or of all.
pub(crate) fn entries(account: AccountId, mailbox: Option<MailboxId>) -> KeyRange {
    match mailbox {
        Some(mailbox) => Key::mailbox(AccountTable::Entry, account, mailbox).range(),
        None => Key::account(AccountTable::Entry, account).range(),
    }
}

pub(crate) fn entry_of(key: &[u8]) -> Option<(MailboxId, EntryName)> {
    Some((mailbox_of(key)?, EntryName::new(key.get(17..)?).ok()?))
}

/// The key of the value of a metadata entry.
pub fn entry_value(account: AccountId, mailbox: MailboxId, name: &EntryName) -> Vec<u8> {
    Key::mailbox(AccountTable::EntryValue, account, mailbox)
        .bytes(name.as_str().as_bytes())
        .0
}

pub(crate) fn object(account: AccountId, kind: ObjectKind, name: &str) -> Vec<u8> {
    Key::object(AccountTable::Object, account, kind)
        .bytes(name.as_bytes())
        .0
}

pub(crate) fn object_value(account: AccountId, kind: ObjectKind, name: &str) -> Vec<u8> {
    Key::object(AccountTable::ObjectValue, account, kind)
        .bytes(name.as_bytes())
        .0
}

pub(crate) fn list_schedule(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::ListSchedule, account).0
}

pub(crate) fn list_schedules() -> KeyRange {
    Key::table(AccountTable::ListSchedule.prefix()).range()
}

pub(crate) fn objects(account: AccountId, kind: ObjectKind) -> KeyRange {
    Key::object(AccountTable::Object, account, kind).range()
}

pub(crate) fn object_values(account: AccountId, kind: ObjectKind) -> KeyRange {
    Key::object(AccountTable::ObjectValue, account, kind).range()
}

/// The name in the key of an object.
pub(crate) fn object_name_of(key: &[u8]) -> Option<&str> {
    std::str::from_utf8(key.get(10..)?).ok()
}

pub(crate) fn remembered(account: AccountId, id: RememberedId) -> Vec<u8> {
    Key::account(AccountTable::Remembered, account).bytes(&id.0).0
}

/// All rows of an account in one table.
pub(crate) fn table_of_account(table: AccountTable, account: AccountId) -> KeyRange {
    Key::account(table, account).range()
}

/// The rows of all accounts in one table.
pub(crate) fn whole_table(table: AccountTable) -> KeyRange {
    Key::table(table.prefix()).range()
}

/// The part of `range` after the key `last`.
pub(crate) fn after(range: KeyRange, last: Option<Vec<u8>>) -> KeyRange {
    let from = last.map_or(range.from, |last| [last, vec![0]].concat());
    KeyRange { from, to: range.to }
}

pub(crate) fn email_copy(account: AccountId, id: CopyId) -> Vec<u8> {
    let email = Key::account(AccountTable::EmailCopy, account).bytes(&id.email.0);
    email.number(id.mailbox.0).uid(id.uid.get()).0
}

pub(crate) fn email_copies(account: AccountId, email: EmailId) -> KeyRange {
    Key::account(AccountTable::EmailCopy, account).bytes(&email.0).range()
}

pub(crate) fn email_copies_in(account: AccountId, email: EmailId, mailbox: MailboxId) -> KeyRange {
    let email = Key::account(AccountTable::EmailCopy, account).bytes(&email.0);
    email.number(mailbox.0).range()
}

pub(crate) fn email_copy_of(key: &[u8]) -> Option<CopyId> {
    Some(CopyId {
        email: EmailId(key.get(9..25)?.try_into().ok()?),
        mailbox: MailboxId(number_at(key, 25)?),
        uid: Uid::new(u32::from_be_bytes(key.get(33..37)?.try_into().ok()?))?,
    })
}

/// The key of an entry in an account's change log.
pub fn log_entry(account: AccountId, position: u64) -> Vec<u8> {
    Key::account(AccountTable::ChangeLog, account).number(position).0
}

/// The key of an uploaded file.
pub fn blob(account: AccountId, blob: UploadedBlobId) -> Vec<u8> {
    Key::account(AccountTable::Blob, account).bytes(&blob.0).0
}

/// The key of a submission.
pub fn submission(account: AccountId, id: SubmissionId) -> Vec<u8> {
    Key::account(AccountTable::Submission, account).bytes(&id.0).0
}

/// The submissions whose ids begin with `start`.
pub(crate) fn submissions_starting_with(account: AccountId, start: &[u8]) -> KeyRange {
    Key::account(AccountTable::Submission, account).bytes(start).range()
}

pub(crate) fn submission_due(account: AccountId, id: SubmissionId) -> Vec<u8> {
    Key::account(AccountTable::SubmissionDue, account).bytes(&id.0).0
}

/// The id in the key of a blob or a submission.
pub(crate) fn id_of(key: &[u8]) -> Option<[u8; 16]> {
    after_account(key).try_into().ok()
}

/// The table of a key, if it is one of an account.
pub fn account_table_of(key: &[u8]) -> Option<AccountTable> {
    AccountTable::from_prefix(*key.first()?)
}

/// Whether a key belongs to a table.
pub fn is_in(table: AccountTable, key: &[u8]) -> bool {
    key.first() == Some(&table.prefix())
}

pub(crate) fn pending_reply(id: PendingReplyId) -> Vec<u8> {
    Key::table(tables::PENDING_REPLY)
        .number(id.queued_ms)
        .bytes(&id.key.0)
        .0
}

/// The pending replies after `after`, oldest first.
pub(crate) fn pending_replies(after: Option<PendingReplyId>) -> KeyRange {
    self::after(Key::table(tables::PENDING_REPLY).range(), after.map(pending_reply))
}

pub(crate) fn entry_values(account: AccountId) -> KeyRange {
    Key::account(AccountTable::EntryValue, account).range()
}

/// The key of an account's metadata totals.
pub fn metadata(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::Metadata, account).0
}

pub(crate) fn maildrop(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::Maildrop, account).0
}

fn mailbox_range_from(table: AccountTable, account: AccountId, mailbox: MailboxId, from: &[u8]) -> KeyRange {
    let mailbox_range = Key::mailbox(table, account, mailbox).range();
    let from = Key::mailbox(table, account, mailbox).bytes(from).0;
    KeyRange {
        from,
        to: mailbox_range.to,
    }
}

fn number_at(key: &[u8], offset: usize) -> Option<u64> {
    let bytes = key.get(offset..offset + 8)?.try_into().ok()?;
    Some(u64::from_be_bytes(bytes))
}
