//! The thread of a new message. Threads are never merged, so a THREADID never changes.
//!
//! | from level 4 on, a message that | gets the thread | writes |
//! |---|---|---|
//! | refers to no other message | derived from its Message-ID | no row |
//! | refers to a reply that still has its slot | of the nearest such reply | its own slot |
//! | refers to other messages | of the oldest of them: as stored below level 4, or derived from its Message-ID | its own slot |
//!
//! Invariant: an account has at most [`REPLY_SLOTS`] reply rows. A reply evicts the earlier reply in its slot. Eviction splits a
//! thread only if a later message refers to neither the first message nor any other reply that has a slot.

use mail_model::{AccountId, Level, ThreadId};

use crate::id::{IdSeed, ThreadKey};
use crate::key;
use crate::limits::{REPLY_SLOTS, THREAD_KEYS_MAX};
use crate::record::ReplyRow;
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer};

/// Returns the thread of a message. `keys` holds the message's key, then the keys that it refers to, nearest first. `new_thread`
/// generates a random thread id.
pub(crate) fn thread_of(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    keys: &[ThreadKey],
    new_thread: impl FnOnce() -> ThreadId,
) -> Result<ThreadId, Failure> {
    if keys.len() > THREAD_KEYS_MAX {
        return Err(Rejection::Limit(LimitKind::Size).into());
    }
    if buffer.level() < Level::BOUNDED_DELETION_RECORDS {
        return legacy_thread_of(buffer, account, keys, new_thread());
    }
    let thread_started_by = |first: ThreadKey| IdSeed(first.0).thread(account, 0);
    match *keys {
        [] => Ok(new_thread()),
        [own_key] => Ok(thread_started_by(own_key)),
        [own_key, .., oldest] => {
            let existing_thread = match nearest_reply(buffer, account, &keys[1..])? {
                None => buffer.row("thread row", &key::thread(account, oldest))?,
                found => found,
            };
            let thread = existing_thread.unwrap_or_else(|| thread_started_by(oldest));
            buffer.put(reply_slot_key(account, own_key), &ReplyRow { key: own_key, thread });
            Ok(thread)
        }
    }
}

fn reply_slot_key(account: AccountId, key: ThreadKey) -> Vec<u8> {
    let [.., a, b, c, d] = key.0;
    key::reply(account, u32::from_be_bytes([a, b, c, d]) % REPLY_SLOTS)
}

fn nearest_reply(rows: &impl Rows, account: AccountId, keys: &[ThreadKey]) -> Result<Option<ThreadId>, Failure> {
    for key in keys {
        let row: Option<ReplyRow> = rows.row("reply row", &reply_slot_key(account, *key))?;
        if let Some(row) = row.filter(|row| row.key == *key) {
            return Ok(Some(row.thread));
        }
    }
    Ok(None)
}

/// Below level 4 a message joins the thread of its first known key. These rows stay until the account is erased.
fn legacy_thread_of(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    keys: &[ThreadKey],
    new_thread: ThreadId,
) -> Result<ThreadId, Failure> {
    let mut missing_keys = Vec::new();
    let mut existing_thread = None;
    for thread_key in keys {
        let key = key::thread(account, *thread_key);
        match buffer.row::<ThreadId>("thread row", &key)? {
            Some(thread) => existing_thread = existing_thread.or(Some(thread)),
            None => missing_keys.push(key),
        }
    }
    let thread = existing_thread.unwrap_or(new_thread);
    missing_keys.into_iter().for_each(|key| buffer.put(key, &thread));
    Ok(thread)
}
