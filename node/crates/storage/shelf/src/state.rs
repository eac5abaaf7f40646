//! Applied state of one replica: a consistent view of it, and the transaction in which entries change it.
//!
//! Invariants
//! - Keys here are relative to a replica and its install generation; nothing reaches another replica's rows.
//! - A transaction reads its own writes and otherwise the view that it began with, so what `apply` sees depends only on the log.
//! - Nothing is written before [`StateTxn::finish`]; then everything is one batch.

use std::collections::BTreeMap;
use std::ops::{Bound, ControlFlow};
use std::sync::Arc;

use bytes::Bytes;
use mail_model::LogIndex;

use crate::engine::{Batch, Column, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::ShelfError;
use crate::key::{self, Prefix};
use crate::replica::Replica;
use crate::state_cache::CacheVersion;

/// The state of one replica at one instant. Cheap to clone; holding it keeps old data on disk.
#[derive(Clone)]
pub struct StateView {
    snapshot: Arc<dyn EngineSnapshot>,
    prefix: Prefix,
    /// The replica's cache, valid while this state is the current one.
    cache: Option<(Arc<Replica>, CacheVersion)>,
}

impl StateView {
    pub(crate) fn new(snapshot: Arc<dyn EngineSnapshot>, prefix: Prefix) -> Self {
        let cached = None;
        Self {
            snapshot,
            prefix,
            cache: cached,
        }
    }

    pub(crate) fn prefix(&self) -> Prefix {
        self.prefix
    }

    /// Attaches `version` of the replica's cache, which must match this state.
    pub(crate) fn with_cache(self, replica: Arc<Replica>, version: CacheVersion) -> Self {
        let cached = Some((replica, version));
        Self { cache: cached, ..self }
    }

    /// The value of `key`.
    ///
    /// # Errors
    /// If the value cannot be read or fails its checksum.
    pub fn get(&self, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        let key = self.prefix.join(key);
        let Some((replica, version)) = &self.cache else {
            return self.snapshot.get(Column::State, &key);
        };
        if let Some(value) = replica.cache.get(*version, &key) {
            return Ok(value);
        }
        let value = self.snapshot.get(Column::State, &key)?;
        replica.cache.fill(*version, key, value.clone());
        Ok(value)
    }

    /// The values of `keys`, in their order, in one read.
    ///
    /// # Errors
    /// If any value cannot be read or fails its checksum.
    pub fn multi_get<K: AsRef<[u8]>>(&self, keys: &[K]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        let keys: Vec<_> = keys.iter().map(|key| self.prefix.join(key.as_ref())).collect();
        self.snapshot.multi_get(Column::State, &keys)
    }

    /// Visits the rows of `range` in ascending order of keys.
    ///
    /// # Errors
    /// When a row cannot be read or fails its checksum.
    pub fn scan(&self, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let range = self.prefix.range(range);
        self.snapshot.scan(Column::State, &range, &mut |key, value| {
            visit(&key[key::PREFIX_BYTES..], value)
        })
    }

    /// Visits the rows of `range` in descending order of keys.
    ///
    /// # Errors
    /// When a row cannot be read or fails its checksum.
    pub fn scan_reverse(&self, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let range = self.prefix.range(range);
        self.snapshot.scan_reverse(Column::State, &range, &mut |key, value| {
            visit(&key[key::PREFIX_BYTES..], value)
        })
    }

    /// The stored bytes of a blob that this state refers to, even if later entries have freed the blob.
    ///
    /// # Errors
    /// If the blob cannot be read or fails its checksum.
    pub fn blob(&self, index: LogIndex) -> Result<Option<Bytes>, ShelfError> {
        self.snapshot.get(Column::Blob, &self.prefix.blob(index))
    }
}

/// An event that `apply` emitted, to be delivered once its batch is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateEvent {
    /// The entry whose `apply` emitted it.
    pub index: LogIndex,
    /// The topic that subscribers follow.
    pub topic: u64,
    /// The payload, as the state machine encodes it.
    pub event: Vec<u8>,
}

/// The writes and events of a finished transaction.
#[derive(Debug, Default)]
pub struct StateChanges {
    /// To be written by [`crate::ReplicaStore::write_state`].
    pub batch: Batch,
    /// In the order in which they were emitted.
    pub events: Vec<StateEvent>,
}

/// The changes of one or several consecutive entries on top of a view.
pub struct StateTxn<'v> {
    view: &'v StateView,
    index: LogIndex,
    /// `None` marks a deleted key.
    overlay: BTreeMap<Vec<u8>, Option<Bytes>>,
    overlay_bytes: usize,
    /// See [`StateTxn::record_keys`].
    recorded_keys: Option<Vec<Vec<u8>>>,
    freed: Vec<(LogIndex, LogIndex)>,
    events: Vec<StateEvent>,
}

impl<'v> StateTxn<'v> {
    /// Begins with the entry at `index`, on top of `view`, which must reflect all earlier entries.
    #[must_use]
    pub fn new(view: &'v StateView, index: LogIndex) -> Self {
        Self {
            view,
            index,
            overlay: BTreeMap::new(),
            overlay_bytes: 0,
            recorded_keys: None,
            freed: Vec::new(),
            events: Vec::new(),
        }
    }

    /// Advances to the entry at `index`. The changes so far stay visible.
    pub fn set_index(&mut self, index: LogIndex) {
        self.index = index;
    }

    /// The entry being applied.
    #[must_use]
    pub fn index(&self) -> LogIndex {
        self.index
    }

    /// The value of `key`, including this transaction's writes.
    ///
    /// # Errors
    /// If the value cannot be read or fails its checksum.
    pub fn get(&self, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        match self.overlay.get(key) {
            Some(written) => Ok(written.clone()),
            None => self.view.get(key),
        }
    }

    /// Sets a value.
    pub fn put(&mut self, key: impl Into<Vec<u8>>, value: impl Into<Bytes>) {
        self.set(key.into(), Some(value.into()));
    }

    /// Removes a value, if there is one.
    pub fn delete(&mut self, key: impl Into<Vec<u8>>) {
        self.set(key.into(), None);
    }

    /// Starts to record the keys that are set or removed, until [`StateTxn::take_recorded_keys`].
    pub fn record_keys(&mut self) {
        self.recorded_keys = Some(Vec::new());
    }

    /// Stops recording, and returns the key of each write since [`StateTxn::record_keys`].
    pub fn take_recorded_keys(&mut self) -> Vec<Vec<u8>> {
        self.recorded_keys.take().unwrap_or_default()
    }

    fn set(&mut self, key: Vec<u8>, value: Option<Bytes>) {
        if let Some(keys) = &mut self.recorded_keys {
            keys.push(key.clone());
        }
        self.overlay_bytes += key.len() + value.as_ref().map_or(0, Bytes::len);
        self.overlay.insert(key, value);
    }

    /// Frees the blob of the entry at `blob`. It is deleted once the log is purged past the entry being applied.
    pub fn free_blob(&mut self, blob: LogIndex) {
        self.freed.push((self.index, blob));
    }

    /// Emits an event to the subscribers of `topic`, after the batch is written.
    pub fn emit(&mut self, topic: u64, event: impl Into<Vec<u8>>) {
        self.events.push(StateEvent {
            index: self.index,
            topic,
            event: event.into(),
        });
    }

    /// Approximate bytes changed so far. The caller uses it to decide when to start a new transaction.
    #[must_use]
    pub fn approximate_bytes(&self) -> usize {
        self.overlay_bytes
    }

    /// Visits the rows of `range` in ascending order, including this transaction's writes.
    ///
    /// # Errors
    /// When a row cannot be read or fails its checksum.
    pub fn scan(&self, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.merge(range, visit, false)
    }

    /// Visits the rows of `range` in descending order, including this transaction's writes.
    ///
    /// # Errors
    /// When a row cannot be read or fails its checksum.
    pub fn scan_reverse(&self, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        self.merge(range, visit, true)
    }

    /// Merges the overlay with the stored rows, in key order. An overlay row hides the stored row with the same key.
    fn merge(&self, range: &KeyRange, visit: &mut RowVisitor<'_>, reverse: bool) -> Result<(), ShelfError> {
        if range.to.as_ref().is_some_and(|to| *to <= range.from) {
            return Ok(());
        }
        let to = range.to.as_ref().map_or(Bound::Unbounded, Bound::Excluded);
        let rows = self.overlay.range::<Vec<u8>, _>((Bound::Included(&range.from), to));
        let mut overlay_rows: Box<dyn Iterator<Item = _>> = if reverse { Box::new(rows.rev()) } else { Box::new(rows) };
        let mut next_overlay_row = overlay_rows.next();
        let mut flow = ControlFlow::Continue(());
        let mut visit_stored = |key: &[u8], value: &[u8]| {
            while let Some((overlay_key, overlay_value)) = next_overlay_row {
                let comes_first = if reverse {
                    overlay_key.as_slice() > key
                } else {
                    overlay_key.as_slice() < key
                };
                let hides_stored = overlay_key == key;
                if !comes_first && !hides_stored {
                    break;
                }
                next_overlay_row = overlay_rows.next();
                if let Some(overlay_value) = overlay_value {
                    flow = visit(overlay_key, overlay_value);
                }
                if hides_stored || flow.is_break() {
                    return flow;
                }
            }
            flow = visit(key, value);
            flow
        };
        if reverse {
            self.view.scan_reverse(range, &mut visit_stored)?;
        } else {
            self.view.scan(range, &mut visit_stored)?;
        }
        while let (ControlFlow::Continue(()), Some((overlay_key, overlay_value))) = (flow, next_overlay_row) {
            if let Some(overlay_value) = overlay_value {
                flow = visit(overlay_key, overlay_value);
            }
            next_overlay_row = overlay_rows.next();
        }
        Ok(())
    }

    /// Turns the changes into one batch.
    #[must_use]
    pub fn finish(self) -> StateChanges {
        let prefix = self.view.prefix;
        let mut batch = Batch::new();
        for (key, value) in self.overlay {
            match value {
                Some(value) => batch.put(Column::State, prefix.join(&key), value),
                None => batch.delete(Column::State, prefix.join(&key)),
            }
        }
        for (freeing, blob) in self.freed {
            batch.put(
                Column::Log,
                prefix.freed(freeing, blob),
                Bytes::from_static(&[key::FREED_VERSION]),
            );
        }
        StateChanges {
            batch,
            events: self.events,
        }
    }
}
