//! Row access shared by views and running commands, and the write buffer of one command.
//!
//! Invariants
//! - The changes of a step reach the transaction together when it succeeds, and not at all when it is rejected.
//! - An undecodable row stops the replica, because guessing would make it diverge from the other replicas.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use mail_model::{Level, LogIndex};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, RowVisitor, ShelfError, ShelfLabel, StateTxn, StateView};

use crate::actor::Actor;
use crate::codec::{self, CodecError};
use crate::rejection::Rejection;

/// Why a command or query failed.
#[derive(Debug)]
pub enum Failure {
    /// A deterministic rejection.
    Rejected(Rejection),
    /// A storage error, which stops the replica.
    Shelf(ShelfError),
}

impl From<Rejection> for Failure {
    fn from(rejection: Rejection) -> Self {
        Self::Rejected(rejection)
    }
}

impl From<ShelfError> for Failure {
    fn from(error: ShelfError) -> Self {
        Self::Shelf(error)
    }
}

impl From<CodecError> for Failure {
    fn from(error: CodecError) -> Self {
        // The shelf's name is not known at this layer. The code that stops the replica reports it.
        Self::Shelf(ShelfError::damage(
            &ShelfLabel::new("of the replica", 0),
            "read mail state",
            error,
        ))
    }
}

/// The error for a missing row that other rows refer to.
pub(crate) fn missing(what: &'static str) -> Failure {
    CodecError::new(what, "it is missing, but other rows refer to it").into()
}

/// A key and its value.
pub type Row = (Vec<u8>, Bytes);

/// Reads rows.
pub trait Rows {
    /// The bytes of one row.
    fn bytes(&self, key: &[u8]) -> Result<Option<Bytes>, ShelfError>;

    /// The first `limit` rows of a range.
    fn rows(&self, range: &KeyRange, limit: usize) -> Result<Vec<Row>, ShelfError>;

    /// Visits the rows of a range in order, without copying where possible.
    fn visit(&self, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError>;

    /// The bytes of several rows, in the order of `keys`.
    fn multi_get_bytes(&self, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        keys.iter().map(|key| self.bytes(key)).collect()
    }

    /// Like `multi_get_bytes`, for mostly adjacent rows in any order. One scan is much cheaper than a point lookup per key. Falls
    /// back to point lookups if too many other rows lie between the keys.
    fn get_adjacent(&self, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        // A single row may be cached in memory, whereas a scan always reads the database.
        if let [key] = keys {
            return Ok(vec![self.bytes(key)?]);
        }
        let mut sorted_keys: Vec<(&Vec<u8>, usize)> = keys.iter().zip(0..).collect();
        sorted_keys.sort_unstable();
        let (Some((first, _)), Some((last, _))) = (sorted_keys.first(), sorted_keys.last()) else {
            return Ok(Vec::new());
        };
        let range = KeyRange::new(first.as_slice(), [last.as_slice(), &[0]].concat());
        let (mut found, mut skipped_rows) = (vec![None; keys.len()], 0);
        let mut pending_keys = sorted_keys.iter().peekable();
        self.visit(&range, &mut |key, value| {
            while pending_keys
                .next_if(|(sorted_keys, _)| sorted_keys.as_slice() < key)
                .is_some()
            {}
            skipped_rows += usize::from(pending_keys.peek().is_none_or(|(sorted_keys, _)| *sorted_keys != key));
            while let Some((_, position)) = pending_keys.next_if(|(sorted_keys, _)| *sorted_keys == key) {
                found[*position] = Some(Bytes::copy_from_slice(value));
            }
            if skipped_rows <= keys.len() / 2 {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        })?;
        if skipped_rows > keys.len() / 2 {
            let (remaining_keys, positions): (Vec<_>, Vec<_>) =
                pending_keys.map(|(key, position)| ((*key).clone(), *position)).unzip();
            for (position, row) in positions.into_iter().zip(self.multi_get_bytes(&remaining_keys)?) {
                found[position] = row;
            }
        }
        Ok(found)
    }

    /// Whether a range has no row.
    fn is_empty(&self, range: &KeyRange) -> Result<bool, ShelfError> {
        Ok(self.rows(range, 1)?.is_empty())
    }

    /// Reads and decodes one record.
    fn row<T: for<'b> Decode<'b, ()>>(&self, what: &'static str, key: &[u8]) -> Result<Option<T>, Failure> {
        let bytes = self.bytes(key)?;
        Ok(bytes.map(|bytes| codec::decode(what, &bytes)).transpose()?)
    }
}

impl Rows for StateView {
    fn bytes(&self, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.get(key)
    }

    fn rows(&self, range: &KeyRange, limit: usize) -> Result<Vec<Row>, ShelfError> {
        let mut rows = Vec::new();
        if limit > 0 {
            self.scan(range, &mut |key, value| collect(&mut rows, limit, key, value))?;
        }
        Ok(rows)
    }

    fn visit(&self, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.scan(range, visit)
    }

    fn multi_get_bytes(&self, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        self.multi_get(keys)
    }
}

fn collect(rows: &mut Vec<Row>, limit: usize, key: &[u8], value: &[u8]) -> ControlFlow<()> {
    rows.push((key.to_vec(), Bytes::copy_from_slice(value)));
    if rows.len() < limit {
        ControlFlow::Continue(())
    } else {
        ControlFlow::Break(())
    }
}

/// The write buffer of one command.
pub struct WriteBuffer<'t, 'v> {
    txn: &'t mut StateTxn<'v>,
    applied_at: AppliedAt,
    /// `None` marks a deleted row.
    changed_rows: BTreeMap<Vec<u8>, Option<Bytes>>,
    freed_blobs: Vec<LogIndex>,
    events: Vec<(u64, Vec<u8>)>,
    blob_adopted: bool,
    actor: Option<Arc<Actor>>,
}

impl<'t, 'v> WriteBuffer<'t, 'v> {
    pub(crate) fn new(txn: &'t mut StateTxn<'v>, at: AppliedAt) -> Self {
        Self {
            txn,
            applied_at: at,
            changed_rows: BTreeMap::new(),
            freed_blobs: Vec::new(),
            events: Vec::new(),
            blob_adopted: false,
            actor: None,
        }
    }

    /// Who has sent the command; `None` for the owner of its account, or for the cluster itself.
    pub(crate) fn actor(&self) -> Option<Arc<Actor>> {
        self.actor.clone()
    }

    pub(crate) fn act_as(&mut self, actor: Arc<Actor>) {
        self.actor = Some(actor);
    }

    /// Timestamp of the command's log entry, in milliseconds since 1970.
    pub(crate) fn now_ms(&self) -> u64 {
        self.applied_at.log_time_ms
    }

    /// The level at which the command is applied.
    pub(crate) fn level(&self) -> Level {
        self.applied_at.level
    }

    /// The entry being applied.
    pub(crate) fn index(&self) -> LogIndex {
        self.applied_at.index
    }

    /// Takes ownership of this entry's blob. Returns `None` if the entry carries no blob or the blob was already adopted.
    pub(crate) fn adopt_blob(&mut self) -> Option<LogIndex> {
        let is_available = self.applied_at.blob_len.is_some() && !self.blob_adopted;
        is_available.then(|| {
            self.blob_adopted = true;
            self.applied_at.index
        })
    }

    pub(crate) fn put_bytes(&mut self, key: Vec<u8>, value: impl Into<Bytes>) {
        self.changed_rows.insert(key, Some(value.into()));
    }

    pub(crate) fn put<T: Encode<()>>(&mut self, key: Vec<u8>, row: &T) {
        self.put_bytes(key, codec::encode(row));
    }

    pub(crate) fn delete(&mut self, key: Vec<u8>) {
        self.changed_rows.insert(key, None);
    }

    pub(crate) fn free_blob(&mut self, blob: LogIndex) {
        self.freed_blobs.push(blob);
    }

    pub(crate) fn emit(&mut self, topic: u64, event: Vec<u8>) {
        self.events.push((topic, event));
    }

    /// Drops what the current step has written, freed and published so far.
    pub(crate) fn discard(&mut self) {
        self.changed_rows.clear();
        self.freed_blobs.clear();
        self.events.clear();
    }

    /// Whether the current step publishes an event under `topic`.
    pub(crate) fn has_event(&self, topic: u64) -> bool {
        self.events.iter().any(|(other, _)| *other == topic)
    }

    /// The rows of a range that the current step has written or deleted.
    pub(crate) fn changed(&self, range: KeyRange) -> impl Iterator<Item = (&Vec<u8>, &Option<Bytes>)> {
        let rows = self.changed_rows.range(range.from..);
        rows.take_while(move |(key, _)| range.to.as_ref().is_none_or(|to| *key < to))
    }

    /// Whether the current step has written this row.
    pub(crate) fn has_written(&self, key: &[u8]) -> bool {
        self.changed_rows.get(key).is_some_and(Option::is_some)
    }

    /// The rows as they were before the current step.
    pub(crate) fn before(&self) -> &StateTxn<'v> {
        self.txn
    }

    /// Runs one step of a command, and commits its changes to the transaction unless it fails. Most commands are one step.
    pub(crate) fn step<T>(&mut self, apply: impl FnOnce(&mut Self) -> Result<T, Failure>) -> Result<T, Failure> {
        let was_blob_adopted = self.blob_adopted;
        let outcome = apply(self);
        let rows = std::mem::take(&mut self.changed_rows);
        let (freed_blobs, events) = (std::mem::take(&mut self.freed_blobs), std::mem::take(&mut self.events));
        if outcome.is_err() {
            self.blob_adopted = was_blob_adopted;
            return outcome;
        }
        for (key, value) in rows {
            match value {
                Some(value) => self.txn.put(key, value),
                None => self.txn.delete(key),
            }
        }
        freed_blobs.into_iter().for_each(|blob| self.txn.free_blob(blob));
        for (topic, event) in events {
            self.txn.emit(topic, event);
        }
        outcome
    }

    /// Ends the command. Frees the blob that came with it, unless a step has adopted that.
    pub(crate) fn finish(self) {
        if self.applied_at.blob_len.is_some() && !self.blob_adopted {
            self.txn.free_blob(self.applied_at.index);
        }
    }
}

impl Rows for StateTxn<'_> {
    fn bytes(&self, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.get(key)
    }

    fn rows(&self, range: &KeyRange, limit: usize) -> Result<Vec<Row>, ShelfError> {
        let mut rows = Vec::new();
        if limit > 0 {
            self.scan(range, &mut |key, value| collect(&mut rows, limit, key, value))?;
        }
        Ok(rows)
    }

    fn visit(&self, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.scan(range, visit)
    }
}

impl Rows for WriteBuffer<'_, '_> {
    fn bytes(&self, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        match self.changed_rows.get(key) {
            Some(buffered_value) => Ok(buffered_value.clone()),
            None => self.txn.get(key),
        }
    }

    fn rows(&self, range: &KeyRange, limit: usize) -> Result<Vec<Row>, ShelfError> {
        if limit == 0 || range.to.as_ref().is_some_and(|to| *to <= range.from) {
            return Ok(Vec::new());
        }
        let buffered_rows: BTreeMap<_, _> = self.changed(range.clone()).collect();
        let deleted_count = buffered_rows.values().filter(|value| value.is_none()).count();
        let stored_rows = self.before().rows(range, limit.saturating_add(deleted_count))?;
        if buffered_rows.is_empty() {
            return Ok(stored_rows);
        }
        let mut merged: BTreeMap<Vec<u8>, Bytes> = stored_rows.into_iter().collect();
        for (key, value) in buffered_rows {
            match value {
                Some(value) => merged.insert(key.clone(), value.clone()),
                None => merged.remove(key),
            };
        }
        Ok(merged.into_iter().take(limit).collect())
    }

    fn visit(&self, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        for (key, value) in self.rows(range, usize::MAX)? {
            if visit(&key, &value).is_break() {
                break;
            }
        }
        Ok(())
    }
}
