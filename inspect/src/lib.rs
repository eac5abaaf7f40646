//! Finds out how a running cluster is, from outside. The tool and the service page both use it, so they say the same.
//!
//! [`selftest`] connects as mail programs do. [`call`] asks a node, and [`cluster_status`] puts the answers together.
//!
//! Must not know: RocksDB, Raft, terminals, HTML.

pub mod amounts;
pub mod call;
pub mod cluster_status;
pub mod limits;
pub mod resizing;
pub mod selftest;
pub mod survival;
