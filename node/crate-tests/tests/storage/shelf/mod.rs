//! Integration tests of shelves: on RocksDB, and on an in-memory disk with injected faults.

mod blob_header;
mod committer;
mod engine_conformance;
mod garbage;
mod histories;
mod kill;
mod levels;
mod opening;
mod purge;
mod recovery;
mod replica;
mod reread;
mod rig;
mod scrub;
mod verdict;
