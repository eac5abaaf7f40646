//! Durable storage on one disk, or on a large and a fast one (`fast_disk.rs`). This is the only crate that uses RocksDB.
//!
//! A [`Shelf`] holds replicas of groups ([`ReplicaStore`]): an ordered log, a vote, applied state ([`StateView`], [`StateTxn`])
//! and the blobs that log entries carried. One committer per shelf combines the writes of all replicas into one batch and one
//! fsync. [`Engine`] is the layer below: an ordered key-value store, in RocksDB or, for simulation, in memory. From level 30
//! on, blobs move from there into files of their own (`packs/mod.rs`).
//!
//! An *opening* is the time from opening a shelf until it is closed or fails.
//!
//! Invariants
//! - A write that a callback reported as durable survives a power failure.
//! - After a crash a shelf holds a prefix of what was written to it, in order. Only a snapshot that is not installed yet may lack
//!   earlier blobs.
//! - The first failed write or sync ends an opening; nothing is retried within that opening.
//!
//! Must not know: consensus, mail, networks.
#![cfg_attr(
    not(feature = "rocksdb"),
    allow(dead_code, reason = "code for on-disk shelves is unused without the RocksDB engine")
)]

mod access;
#[cfg(feature = "rocksdb")]
mod blob_files;
#[cfg(feature = "rocksdb")]
mod blob_garbage;
mod blob_header;
#[cfg(feature = "rocksdb")]
mod blob_records;
mod bulk;
mod clean_stop;
mod collect_step;
#[cfg(feature = "rocksdb")]
mod collector;
mod committer;
mod crashsafe;
mod database_files;
mod disk_bytes;
mod encode;
mod engine;
mod error;
#[cfg(feature = "rocksdb")]
mod examine;
#[cfg(feature = "rocksdb")]
mod fast_disk;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod high_water;
mod identity;
mod incident;
mod install;
#[cfg(feature = "rocksdb")]
mod inventory;
mod io_pool;
mod key;
mod level;
pub mod limits;
mod load;
mod log_damage;
mod log_lengths;
mod log_reader;
mod log_records;
mod manifest;
mod mem_engine;
#[cfg(feature = "rocksdb")]
mod memory_log;
mod mismatch;
#[cfg(feature = "rocksdb")]
mod open;
#[cfg(feature = "rocksdb")]
mod open_rollback;
mod overlay;
mod packs;
pub mod piece;
#[cfg(feature = "rocksdb")]
mod purge;
#[cfg(feature = "rocksdb")]
mod purge_schedule;
mod quarantine;
mod queue;
mod record;
#[cfg(feature = "rocksdb")]
mod recover;
#[cfg(feature = "rocksdb")]
mod renew;
mod replica;
mod reread;
#[cfg(feature = "rocksdb")]
mod rocks_engine;
#[cfg(feature = "rocksdb")]
mod rocks_options;
#[cfg(feature = "rocksdb")]
mod rocks_rewrite;
#[cfg(feature = "rocksdb")]
mod rocks_snapshot;
#[cfg(feature = "rocksdb")]
mod scratch;
mod scrub;
mod shelf;
mod space;
mod state;
mod state_cache;
mod tail;
mod threads;
#[cfg(feature = "rocksdb")]
mod verdict;
mod watch;
mod write_ahead_log;

pub use bulk::{BulkCoordinator, BulkProgress};
pub use collect_step::CollectStep;
#[cfg(feature = "rocksdb")]
pub use collector::Collector;
pub use committer::Completion;
pub use crashsafe::write_file;
pub use engine::{Batch, BatchOp, Column, Engine, EngineSnapshot, KeyRange, RowVisitor, prefix_end};
pub use error::{ErrorClass, ShelfError, ShelfLabel};
#[cfg(feature = "rocksdb")]
pub use examine::{Examination, Finding, examine, probe};
#[cfg(feature = "rocksdb")]
pub use fast_disk::prepare_fast_disk;
pub use identity::{
    INDEX_DIR, ShelfIdentity, check_reservable, exists as is_shelf, is_reserved, read as read_identity, reserve,
};
pub use incident::{Incident, Reread};
pub use install::{StagedSnapshot, Staging};
pub use level::read_level;
pub use mem_engine::{Crash, MemDisk, MemEngine, MemFaults, UNDOABLE_BATCHES_MAX};
pub use mismatch::Mismatch;
#[cfg(feature = "rocksdb")]
pub use open::{DoubtfulShelf, OpenOutcome, RestartVerdict, ShelfConfig, init, open, store_copy};
pub use overlay::BaseRows;
#[cfg(feature = "rocksdb")]
pub use purge::{Purge, PurgeLeftover, PurgeStep};
#[cfg(feature = "rocksdb")]
pub use purge_schedule::PurgeSchedule;
pub use quarantine::has_quarantine;
pub use record::ReplicaState;
#[cfg(feature = "rocksdb")]
pub use renew::renew;
pub use replica::{LogBounds, ReplicaStore, StateGuard};
#[cfg(feature = "rocksdb")]
pub use rocks_engine::{RocksEngine, SharedPool};
#[cfg(feature = "rocksdb")]
pub use scratch::open_scratch;
pub use scrub::{DamagedPiece, Scrub, ScrubReport, ScrubStep};
pub use shelf::{Shelf, StoredReplica};
pub use space::BlobUsage;
pub use state::{StateChanges, StateEvent, StateTxn, StateView};
pub use tail::LogEntry;
pub use threads::IoQueue;
#[cfg(feature = "rocksdb")]
pub use verdict::{Judgement, NextAction, RecoveryEvent, Verdict, judge};
pub use watch::InFlight;
