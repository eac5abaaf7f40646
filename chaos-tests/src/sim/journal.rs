//! The simulator's state machine: append-only lists, which expose reordering, loss and duplication.
//!
//! | key | value |
//! |---|---|
//! | `j` key | the values appended under that key, each 8 bytes big-endian with the 8 bytes of its blob's index or 0 |
//! | `b` index (big-endian) | empty: the blob of that entry is referred to |
//! | `l` | the last values of all lists, as many as the level allows |
//! | `t` | log time of the last command, 8 bytes big-endian |
//!
//! [`NEXT_LEVEL`] is a level for tests. It changes one of each of the things that a level may change:
//!
//! | | before | from [`NEXT_LEVEL`] on |
//! |---|---|---|
//! | rows | an item has 16 bytes | it has 17: the first is never 0 |
//! | replies | 8 bytes, the position of the value | and a ninth |
//! | commands | 9 bytes, the key and the value | and a tenth, which is kept in the row |
//! | limits | 7 values in row `l` | 5 |
//!
//! A release that does not support [`NEXT_LEVEL`] skips the bytes that it does not understand, as decoders of numbered fields do.

use std::ops::ControlFlow;

use mail_model::{Level, LogIndex};
use replication::{AppliedAt, Command, KeyRange, ShelfError, StateMachine, StateTxn, StateView};

/// Keys per group.
pub const KEYS: u8 = 4;

/// The level after the highest one that the product supports.
pub const NEXT_LEVEL: Level = Level(Level::MAX_SUPPORTED.0 + 1);

/// Bytes of an item before [`NEXT_LEVEL`].
const ITEM_BYTES: usize = 16;
/// The first byte of an item from [`NEXT_LEVEL`] on, unless its command specifies another.
const DEFAULT_ITEM_TAG: u8 = 1;
/// The last byte of a command from [`NEXT_LEVEL`] on.
const COMMAND_TAG: u8 = 2;

/// One appended value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Item {
    /// Unique in a run.
    pub value: u64,
    /// The index of the entry whose blob belongs to this value; 0 if the value has no blob.
    pub blob: u64,
}

/// The query for log time: a key that no list has.
pub const LOG_TIME_KEY: u8 = 0xFF;

/// The command that appends `value` under `key`, for a group at `level`.
#[must_use]
pub fn append(level: Level, key: u8, value: u64) -> Command {
    let is_next = level >= NEXT_LEVEL;
    let mut payload = vec![key];
    payload.extend_from_slice(&value.to_be_bytes());
    payload.extend(is_next.then_some(COMMAND_TAG));
    Command {
        payload: payload.into(),
        blob: None,
        level: if is_next { NEXT_LEVEL } else { Level::FIRST },
    }
}

/// The position of an appended value in its list, from 1, as the reply has it.
#[must_use]
pub fn position(reply: &[u8]) -> u64 {
    number(&reply[..reply.len().min(8)])
}

fn number(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0, |number, byte| number << 8 | u64::from(*byte))
}

/// Behaviour that depends on the group's level, regardless of which levels the release supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The form of rows.
    Rows,
    /// The form of replies, which are stored, too.
    Replies,
    /// Size limits.
    Limits,
    /// The form of frames between nodes, which the simulator's network writes.
    Frames,
}

/// The simulator's state machine, as one release implements it.
#[derive(Clone, Copy, Debug)]
pub struct Journal {
    /// The highest level that the release supports.
    pub max_supported_level: Level,
    /// The part that breaks the rule: it depends on the level that the release supports instead of the group's level.
    pub ignores_group_level: Option<Part>,
}

impl Journal {
    /// Whether a part uses the [`NEXT_LEVEL`] behaviour in a group at `level`.
    fn uses_next_level(self, part: Part, level: Level) -> bool {
        self.max_supported_level >= NEXT_LEVEL && (level >= NEXT_LEVEL || self.ignores_group_level == Some(part))
    }

    /// Bytes of each item of a list.
    fn item_bytes(self, list: &[u8]) -> usize {
        // Values are small enough that their first byte is always 0.
        let is_next = self.max_supported_level >= NEXT_LEVEL && list.first().is_some_and(|first| *first != 0);
        ITEM_BYTES + usize::from(is_next)
    }

    /// Converts a list to the format before [`NEXT_LEVEL`] or from that level on.
    fn rewritten(self, list: &[u8], is_next: bool) -> Vec<u8> {
        match (self.item_bytes(list) > ITEM_BYTES, is_next) {
            (false, true) => list
                .as_chunks::<ITEM_BYTES>()
                .0
                .iter()
                .flat_map(|item| [&[DEFAULT_ITEM_TAG], &item[..]].concat())
                .collect(),
            (true, false) => list
                .as_chunks::<{ ITEM_BYTES + 1 }>()
                .0
                .iter()
                .flat_map(|item| &item[1..])
                .copied()
                .collect(),
            _ => list.to_vec(),
        }
    }

    /// Parses a query reply into items.
    #[must_use]
    pub fn items(self, reply: &[u8]) -> Vec<Item> {
        let item = |bytes: &[u8]| {
            let (value, blob) = bytes[bytes.len() - ITEM_BYTES..].split_at(8);
            let (value, blob) = (number(value), number(blob));
            Item { value, blob }
        };
        reply.chunks_exact(self.item_bytes(reply)).map(item).collect()
    }

    /// Returns the key, value and last byte of a command, or `None` if it is invalid for a group at `level`.
    fn parse_command(self, level: Level, payload: &[u8]) -> Option<(u8, &[u8], Option<u8>)> {
        let (key, rest) = payload.split_first()?;
        let (value, rest) = rest.split_at_checked(8)?;
        match rest {
            [] => Some((*key, value, None)),
            [_] if self.max_supported_level < NEXT_LEVEL => Some((*key, value, None)),
            [tag] if level >= NEXT_LEVEL => Some((*key, value, Some(*tag))),
            _ => None,
        }
    }

    fn record_last_value(self, txn: &mut StateTxn<'_>, level: Level, value: &[u8]) -> Result<(), ShelfError> {
        let max_values = if self.uses_next_level(Part::Limits, level) {
            5
        } else {
            7
        };
        let mut last = txn.get(b"l")?.map(|last| last.to_vec()).unwrap_or_default();
        last.extend_from_slice(value);
        last.drain(..last.len().saturating_sub(max_values * 8));
        txn.put(*b"l", last);
        Ok(())
    }
}

impl StateMachine for Journal {
    fn increases_disk_usage(&self, _: &[u8]) -> bool {
        true
    }

    fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt, payload: &[u8]) -> Result<Vec<u8>, ShelfError> {
        let Some((key, value, tag)) = self.parse_command(at.level, payload) else {
            return Ok(b"malformed".to_vec());
        };
        txn.put(*b"t", at.log_time_ms.to_be_bytes().to_vec());
        let row = [b'j', key];
        let list = txn.get(&row)?.unwrap_or_default();
        let is_next = self.uses_next_level(Part::Rows, at.level);
        let mut list = self.rewritten(&list, is_next);
        let blob = at.blob_len.map_or(0, |_| at.index.0);
        list.extend(is_next.then_some(tag.unwrap_or(DEFAULT_ITEM_TAG)));
        list.extend_from_slice(value);
        list.extend_from_slice(&blob.to_be_bytes());
        if blob != 0 {
            txn.put([&b"b"[..], &blob.to_be_bytes()].concat(), Vec::new());
        }
        let count = list.len() / self.item_bytes(&list);
        txn.put(row, list);
        self.record_last_value(txn, at.level, value)?;
        txn.emit(u64::from(key), value.to_vec());
        let mut reply = (count as u64).to_be_bytes().to_vec();
        reply.extend(self.uses_next_level(Part::Replies, at.level).then_some(0));
        Ok(reply)
    }

    fn query(&self, view: &StateView, level: Level, request: &[u8]) -> Result<Vec<u8>, ShelfError> {
        let key = request.first().copied().unwrap_or_default();
        if key == LOG_TIME_KEY {
            return Ok(view.get(b"t")?.map(|time| time.to_vec()).unwrap_or_default());
        }
        let list = view.get(&[b'j', key])?.unwrap_or_default();
        Ok(self.rewritten(&list, self.uses_next_level(Part::Replies, level)))
    }

    fn live_blobs(&self, view: &StateView, from: LogIndex, limit: usize) -> Result<Vec<LogIndex>, ShelfError> {
        let mut blobs = Vec::new();
        let first = [&b"b"[..], &from.0.to_be_bytes()].concat();
        view.scan(&KeyRange::new(first, b"c".to_vec()), &mut |key, _| {
            blobs.push(LogIndex(number(&key[1..])));
            if blobs.len() < limit {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        })?;
        Ok(blobs)
    }
}
