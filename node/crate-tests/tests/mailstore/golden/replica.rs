//! A replica that applies entries of either state machine and reports all their effects. It reads the state through the view that
//! queries use.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use cluster_directory::DirectoryMachine;
use mail_model::{GroupId, Level, LogIndex, ReplicaId};
use mailstore::{MailMachine, codec};
use replication::{AppliedAt, KeyRange, ShelfError, StateMachine, StateTxn, StateView};
use shelf::{Batch, BatchOp, Column, MemDisk, ReplicaStore, Shelf};

use super::log::{Changes, Effects, Entry, Event, Machine, Row, Rows};

/// A step with up to this many changed rows is recorded in full.
const RECORDED_ROWS_MAX: usize = 500;

pub(super) struct Replica {
    machine: Box<dyn StateMachine>,
    group: GroupId,
    level: Level,
    store: ReplicaStore,
    /// The state as it was after the last step.
    rows: BTreeMap<Vec<u8>, Vec<u8>>,
    live: BTreeSet<u64>,
}

impl Replica {
    pub(super) fn new(machine: Machine, level: Level) -> Self {
        let (machine, group): (Box<dyn StateMachine>, _) = match machine {
            Machine::Mail => (Box::new(MailMachine), GroupId(1)),
            Machine::Directory => (Box::new(DirectoryMachine), GroupId::SYSTEM),
        };
        let shelf = Shelf::simulated(MemDisk::new("golden").open()).expect("a memory shelf");
        let store = shelf.create_replica(ReplicaId(1), group).expect("a replica");
        Self {
            machine,
            group,
            level,
            store,
            rows: BTreeMap::new(),
            live: BTreeSet::new(),
        }
    }

    /// Applies entries in one transaction.
    ///
    /// # Errors
    /// When the state machine would stop the replica.
    pub(super) fn apply(&mut self, entries: &[Entry]) -> Result<(Vec<Effects>, Changes), ShelfError> {
        let view = self.store.state_view()?;
        let indexes = || entries.iter().map(|entry| LogIndex(entry.index));
        let (first, last) = (indexes().next(), indexes().next_back());
        let (first, last) = first.zip(last).expect("a step has an entry");
        let mut txn = StateTxn::new(&view, first);
        let mut effects = Vec::with_capacity(entries.len());
        for entry in entries {
            txn.set_index(LogIndex(entry.index));
            let at = AppliedAt {
                group: self.group,
                index: LogIndex(entry.index),
                log_time_ms: entry.log_time_ms,
                blob_len: entry.blob_len,
                level: self.level,
            };
            effects.push(Effects {
                reply: self.machine.apply(&mut txn, &at, &entry.payload)?,
                events: Vec::new(),
                freed: Vec::new(),
            });
        }
        let changes = txn.finish();
        // A memory shelf copies all its data if it is written to while a view is open.
        drop(view);
        self.store.write_state(last, &changes.batch)?;
        let freed = freed_blobs(&changes.batch);
        for (entry, effects) in entries.iter().zip(&mut effects) {
            let entry_items = changes.events.iter().filter(|event| event.index.0 == entry.index);
            effects.events.extend(entry_items.map(|event| Event {
                topic: event.topic,
                event: event.event.to_vec(),
            }));
            let entry_items = freed.iter().filter(|(by, _)| *by == entry.index);
            effects.freed.extend(entry_items.map(|(_, blob)| blob));
        }
        Ok((effects, self.collect_changes()?))
    }

    /// Returns the state changes since the last call.
    fn collect_changes(&mut self) -> Result<Changes, ShelfError> {
        let view = self.store.state_view()?;
        let rows = self.changed_rows(&view)?;
        for Row { key, value } in rows.iter().cloned() {
            match value {
                Some(value) => self.rows.insert(key, value),
                None => self.rows.remove(&key),
            };
        }
        let live = self.machine.live_blobs(&view, LogIndex(0), usize::MAX)?;
        let live: BTreeSet<u64> = live.into_iter().map(|blob| blob.0).collect();
        let previous_live = std::mem::replace(&mut self.live, live);
        Ok(Changes {
            rows: if rows.len() <= RECORDED_ROWS_MAX {
                Rows::Few(rows)
            } else {
                Rows::Many {
                    count: rows.len() as u64,
                    digest: *blake3::hash(&codec::encode(&rows)).as_bytes(),
                }
            },
            live: self.live.difference(&previous_live).copied().collect(),
            dead: previous_live.difference(&self.live).copied().collect(),
        })
    }

    fn changed_rows(&self, view: &StateView) -> Result<Vec<Row>, ShelfError> {
        let mut changed = Vec::new();
        let mut previous_rows = self.rows.iter().peekable();
        let removed_row = |key: &Vec<u8>| Row {
            key: key.clone(),
            value: None,
        };
        view.scan(&KeyRange::all(), &mut |key, value| {
            while let Some((old, _)) = previous_rows.next_if(|(old, _)| old.as_slice() < key) {
                changed.push(removed_row(old));
            }
            let old = previous_rows.next_if(|(old, _)| old.as_slice() == key);
            if old.is_none_or(|(_, old)| old != value) {
                let (key, value) = (key.to_vec(), Some(value.to_vec()));
                changed.push(Row { key, value });
            }
            ControlFlow::Continue(())
        })?;
        changed.extend(previous_rows.map(|(old, _)| removed_row(old)));
        Ok(changed)
    }

    /// The keys that a table has now.
    pub(super) fn keys_in_table(&self, table: u8) -> BTreeSet<Vec<u8>> {
        let keys = self.rows.range(vec![table]..).map(|(key, _)| key);
        keys.take_while(|key| key[0] == table).cloned().collect()
    }

    /// Blobs that a snapshot would carry now.
    pub(super) fn live_blob_set(&self) -> &BTreeSet<u64> {
        &self.live
    }

    /// See [`super::log::Log::digest`].
    pub(super) fn digest(&self) -> [u8; 32] {
        digest(&self.rows)
    }
}

fn digest(rows: &BTreeMap<Vec<u8>, Vec<u8>>) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new();
    for part in rows.iter().flat_map(|(key, value)| [key, value]) {
        hasher.update(&(part.len() as u64).to_le_bytes()).update(part);
    }
    hasher.finalize().into()
}

/// A test in `replication/src/raft/digest.rs` uses the same state and expects the same digest.
#[test]
fn digest_matches_the_replica_comparison_digest() {
    let rows = [("b", ""), ("a", "one")].map(|(key, value)| (key.into(), value.into()));
    let digest = digest(&rows.into());
    assert_eq!(digest[..8], 0x8844_245B_3888_B1FF_u64.to_be_bytes());
}

/// Which entry freed which blob. The shelf records that in the log column, with both indexes at the end of the key.
fn freed_blobs(batch: &Batch) -> Vec<(u64, u64)> {
    let log_keys = batch.ops().iter().filter_map(|op| match op {
        BatchOp::Put { column, key, .. } if *column == Column::Log => Some(key),
        _ => None,
    });
    let number = |bytes: &[u8]| u64::from_be_bytes(bytes.try_into().expect("8 bytes"));
    let indexes = log_keys.map(|key| key.last_chunk::<16>().expect("two indexes"));
    indexes
        .map(|indexes| (number(&indexes[..8]), number(&indexes[8..])))
        .collect()
}
