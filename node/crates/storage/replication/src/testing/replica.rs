//! One replica on a memory shelf. A test applies entries to it as a log would.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use bytes::Bytes;
use mail_model::{GroupId, Level, LogIndex, ReplicaId};
use shelf::{KeyRange, MemDisk, ReplicaStore, Shelf, StateEvent, StateTxn, StateView};

use crate::api::{AppliedAt, StateMachine};

/// One entry of a log.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The command.
    pub payload: Bytes,
    blob: Option<Bytes>,
    log_time_ms: u64,
}

/// The effects of one transaction.
pub struct Effects {
    /// The reply to the transaction's last entry.
    pub reply: Vec<u8>,
    /// The events of all its entries.
    pub events: Vec<StateEvent>,
    /// Whether the transaction wrote anything.
    pub has_written: bool,
}

/// A replica on a memory shelf, without Raft.
pub struct MemoryReplica<M> {
    pub(super) machine: M,
    pub(super) group: GroupId,
    /// Holds the state.
    pub store: ReplicaStore,
    /// The index of the last entry.
    pub applied: u64,
    /// The level at which the replica applies entries and answers queries. Initially the first level.
    pub level: Level,
    /// The log time, in milliseconds since 1970.
    pub now_ms: u64,
    /// Log time advances by this much before each new entry. Initially zero.
    pub tick_ms: u64,
    /// Runs after every transaction, for assertions that hold for all commands.
    pub invariant: fn(&Effects),
    /// The blob of each entry that had one, by index. Freed blobs are not removed from this map.
    pub blobs: BTreeMap<u64, Bytes>,
    /// All entries so far.
    pub log: Vec<Entry>,
}

impl<M: StateMachine> MemoryReplica<M> {
    /// An empty replica of a group.
    #[must_use]
    pub fn new(group: GroupId) -> Self
    where
        M: Default,
    {
        let shelf = Shelf::simulated(MemDisk::new("memory").open()).expect("a memory shelf");
        Self {
            machine: M::default(),
            group,
            store: shelf.create_replica(ReplicaId(1), group).expect("a replica"),
            applied: 0,
            level: Level::FIRST,
            now_ms: 1_800_000_000_000,
            tick_ms: 0,
            invariant: |_| (),
            blobs: BTreeMap::new(),
            log: Vec::new(),
        }
    }

    /// The state as it is now.
    #[must_use]
    pub fn view(&self) -> StateView {
        self.store.state_view().expect("readable")
    }

    /// Applies a payload as the next entry.
    pub fn apply_payload(&mut self, payload: Bytes, blob: Option<Bytes>) -> Effects {
        self.now_ms += self.tick_ms;
        let log_time_ms = self.now_ms;
        self.apply_entries([Entry {
            payload,
            blob,
            log_time_ms,
        }])
    }

    /// Applies entries in one transaction.
    pub fn apply_entries(&mut self, entries: impl IntoIterator<Item = Entry>) -> Effects {
        let view = self.view();
        let mut txn = StateTxn::new(&view, LogIndex(self.applied + 1));
        let mut reply = Vec::new();
        for entry in entries {
            self.applied += 1;
            let applied_at = AppliedAt {
                group: self.group,
                index: LogIndex(self.applied),
                log_time_ms: entry.log_time_ms,
                blob_len: entry
                    .blob
                    .as_ref()
                    .map(|blob| u32::try_from(blob.len()).expect("small")),
                level: self.level,
            };
            txn.set_index(applied_at.index);
            reply = self
                .machine
                .apply(&mut txn, &applied_at, &entry.payload)
                .expect("applies");
            if let Some(blob) = &entry.blob {
                self.blobs.insert(self.applied, blob.clone());
            }
            self.log.push(entry);
        }
        let changes = txn.finish();
        // A memory shelf copies all rows if it is written while a view exists.
        drop(view);
        self.store
            .write_state(LogIndex(self.applied), &changes.batch)
            .expect("writable");
        let effects = Effects {
            reply,
            has_written: !changes.batch.is_empty(),
            events: changes.events,
        };
        (self.invariant)(&effects);
        effects
    }

    /// Writes or deletes a row without the state machine, as a bug would.
    pub fn damage(&self, key: Vec<u8>, row: Option<Vec<u8>>) {
        let view = self.view();
        let mut txn = StateTxn::new(&view, LogIndex(self.applied));
        match row {
            Some(row) => txn.put(key, row),
            None => txn.delete(key),
        }
        let changes = txn.finish();
        self.store
            .write_state(LogIndex(self.applied), &changes.batch)
            .expect("writable");
    }

    /// Every row of the state, in the order of keys.
    #[must_use]
    pub fn rows(&self) -> Vec<(Vec<u8>, Vec<u8>)> {
        let mut rows = Vec::new();
        let mut visit = |key: &[u8], value: &[u8]| {
            rows.push((key.to_vec(), value.to_vec()));
            ControlFlow::Continue(())
        };
        self.view().scan(&KeyRange::all(), &mut visit).expect("readable");
        rows
    }

    /// Counts the keys that begin with the byte `table`.
    #[must_use]
    pub fn count_rows(&self, table: u8) -> usize {
        self.rows()
            .iter()
            .filter(|(key, _)| key.first() == Some(&table))
            .count()
    }

    /// The blobs that the state refers to, ascending.
    #[must_use]
    pub fn live_blobs(&self) -> Vec<LogIndex> {
        self.machine
            .live_blobs(&self.view(), LogIndex(0), usize::MAX)
            .expect("readable")
    }
}
