//! A cache of large mailboxes' message lists on this node's disk. Even after a restart, a new view reads only the changes since.
//!
//! Each mailbox has one file, little-endian: version (1 byte), known modseq (8) and UID (4), number of messages (4); the runs;
//! BLAKE3 of all that (32). A run holds messages with consecutive UIDs and the same keywords: the delta from the previous UID,
//! the first message's flags (1), the count of following messages, the length of the keywords (1), the keywords, and the flags of
//! the following messages (1 each). Delta and count are LEB128. In version 1 a run is one message, and the count is ignored.
//!
//! Invariants
//! - As in [`list_cache`](super::list_cache), the data is derived and never assumed to be current.
//! - A corrupt file is treated as missing, so files are never fsynced.
//! - Only one view is written at a time. Views that arrive during a write are not saved.

use std::collections::HashMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::{Buf, BufMut};
use mail_model::{AccountId, MailboxId, ModSeq, SystemFlags, Uid};
use parking_lot::{Mutex, MutexGuard};
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;

use super::ViewEntry;
use super::message_list::ListBuilder;
use super::shared_list::ListVersion;
use crate::limits::{SAVED_VIEW_MESSAGES_MIN, SAVED_VIEW_REWRITE_DIVISOR, SAVED_VIEWS_MAX};
use crate::query::Position;
use crate::record::KeywordBits;

/// The version of the file format that this release writes.
pub const VERSION: u8 = 2;
const VERSION_WITHOUT_RUNS: u8 = 1;
/// The size of the version, the position and the message count at the start of a file.
pub const HEADER_BYTES: usize = 1 + 8 + 4 + 4;
/// The size of the hash at the end of a file.
pub const HASH_BYTES: usize = 32;

/// The disk cache of message lists.
pub struct SavedViews {
    dir: PathBuf,
    /// The position of each file, where known.
    saved_positions: Mutex<HashMap<(AccountId, MailboxId), Position>>,
    write_permit: Semaphore,
}

impl SavedViews {
    /// The directory need not exist yet.
    pub fn new(dir: PathBuf) -> Self {
        Self {
            dir,
            saved_positions: Mutex::default(),
            write_permit: Semaphore::new(1),
        }
    }

    fn saved_positions(&self) -> MutexGuard<'_, HashMap<(AccountId, MailboxId), Position>> {
        self.saved_positions.lock()
    }

    /// The path of a mailbox's file.
    pub fn file(&self, account: AccountId, mailbox: MailboxId) -> PathBuf {
        self.dir.join(format!("{account}-{mailbox}"))
    }

    /// Loads a mailbox's cached list.
    pub async fn load(&self, account: AccountId, mailbox: MailboxId) -> Option<ListVersion> {
        let file = self.file(account, mailbox);
        let view = spawn_blocking(move || decode(&fs::read(file).ok()?)).await.ok()??;
        self.saved_positions().insert((account, mailbox), view.position);
        Some(view)
    }

    /// Writes a large mailbox's list, unless its file is nearly up to date.
    pub fn save(self: &Arc<Self>, account: AccountId, mailbox: MailboxId, view: &ListVersion) {
        let len = view.entries.len();
        let changes = |saved: &Position| view.position.modseq.0.saturating_sub(saved.modseq.0);
        let is_fresh = |saved: &Position| changes(saved) <= (len / SAVED_VIEW_REWRITE_DIVISOR) as u64;
        if len < SAVED_VIEW_MESSAGES_MIN || self.saved_positions().get(&(account, mailbox)).is_some_and(is_fresh) {
            return;
        }
        // Views are also dropped at process exit, when there may be no runtime.
        let Ok(runtime) = Handle::try_current() else { return };
        let (views, view) = (self.clone(), view.clone());
        drop(runtime.spawn_blocking(move || {
            let Ok(_permit) = views.write_permit.try_acquire() else {
                return;
            };
            match write(&views.dir, &views.file(account, mailbox), &encode(&view)) {
                Ok(()) => drop(views.saved_positions().insert((account, mailbox), view.position)),
                Err(error) => tracing::debug!(%error, "failed to write the mailbox view to the disk cache"),
            }
        }));
    }
}

/// Replaces a file atomically, and removes the oldest files beyond the limit.
pub fn write(dir: &Path, file: &Path, bytes: &[u8]) -> io::Result<()> {
    fs::create_dir_all(dir)?;
    let temp_file = dir.join("new");
    fs::write(&temp_file, bytes)?;
    fs::rename(&temp_file, file)?;
    let mut files = Vec::new();
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        files.push((entry.metadata()?.modified()?, entry.path()));
    }
    files.sort();
    let excess_count = files.len().saturating_sub(SAVED_VIEWS_MAX);
    files
        .iter()
        .take(excess_count)
        .try_for_each(|(_, file)| fs::remove_file(file))
}

/// Encodes a list as the contents of its file.
pub fn encode(view: &ListVersion) -> Vec<u8> {
    let mut bytes = Vec::new();
    bytes.put_u8(VERSION);
    bytes.put_u64_le(view.position.modseq.0);
    bytes.put_u32_le(view.position.uid);
    bytes.put_u32_le(u32::try_from(view.entries.len()).unwrap_or(u32::MAX));
    let (mut uid, mut following) = (0, Vec::new());
    let mut entries = view.entries.iter().peekable();
    while let Some(entry) = entries.next() {
        put_leb128(&mut bytes, u64::from(entry.uid.get() - uid));
        bytes.put_u8(entry.flags.bits());
        uid = entry.uid.get();
        while let Some(next) = entries.next_if(|next| next.uid.get() - 1 == uid && next.keywords == entry.keywords) {
            following.push(next.flags.bits());
            uid += 1;
        }
        put_leb128(&mut bytes, following.len() as u64);
        let keywords = entry.keywords.as_bytes();
        bytes.put_u8(u8::try_from(keywords.len()).unwrap_or(u8::MAX));
        bytes.put_slice(keywords);
        bytes.append(&mut following);
    }
    let hash = blake3::hash(&bytes);
    bytes.put_slice(hash.as_bytes());
    bytes
}

/// Decodes a file. Returns `None` if it is damaged or has an unknown version.
pub fn decode(bytes: &[u8]) -> Option<ListVersion> {
    let (mut rest, hash) = bytes.split_last_chunk::<HASH_BYTES>()?;
    if rest.len() < HEADER_BYTES || blake3::hash(rest) != *hash {
        return None;
    }
    let has_runs = match rest.get_u8() {
        VERSION => true,
        VERSION_WITHOUT_RUNS => false,
        _ => return None,
    };
    let position = Position {
        modseq: ModSeq(rest.get_u64_le()),
        uid: rest.get_u32_le(),
    };
    let mut messages_left = rest.get_u32_le();
    let (mut entries, mut uid) = (ListBuilder::default(), 0_u32);
    while messages_left > 0 {
        // Fast path, three times as fast: most short runs have a four-byte header.
        let (uid_delta, flags, following_count, keywords) = match rest {
            [uid_delta @ ..0x80, flags, following_count @ ..0x80, 0, after @ ..] => {
                rest = after;
                (
                    u32::from(*uid_delta),
                    *flags,
                    u64::from(*following_count),
                    KeywordBits::NONE,
                )
            }
            _ => {
                let uid_delta = u32::try_from(read_leb128(&mut rest)?).ok()?;
                let (flags, following_count) = (rest.try_get_u8().ok()?, read_leb128(&mut rest)?);
                let len = usize::from(rest.try_get_u8().ok()?);
                let (keywords, after) = rest.split_at_checked(len)?;
                rest = after;
                (uid_delta, flags, following_count, KeywordBits::from_bytes(keywords))
            }
        };
        let following_count = if has_runs {
            u32::try_from(following_count).ok()?
        } else {
            0
        };
        messages_left = (messages_left - 1).checked_sub(following_count)?;
        let first = ViewEntry {
            uid: Uid::new(uid.checked_add(uid_delta)?)?,
            flags: SystemFlags::from_bits(flags),
            keywords: &keywords,
        };
        uid = first.uid.get().checked_add(following_count)?;
        entries.push_run(first, rest.split_off(..following_count as usize)?);
    }
    let entries = entries.finish();
    rest.is_empty().then_some(ListVersion { entries, position })
}

fn put_leb128(bytes: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        bytes.push(number.to_le_bytes()[0] | 0x80);
        number >>= 7;
    }
    bytes.push(number.to_le_bytes()[0]);
}

fn read_leb128(rest: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for shift in (0..64).step_by(7) {
        let byte = rest.try_get_u8().ok()?;
        number |= u64::from(byte & 0x7F) << shift;
        if byte < 0x80 {
            return Some(number);
        }
    }
    None
}
