//! Inspects a running cluster from outside. The tool and the service page both use it, so they agree.
//!
//! [`selftest`] connects as mail clients do. [`call`] queries a node, and [`cluster_status`] combines the answers into
//! a list of each [`problem`]. [`dns`] generates and checks the records of the site's own DNS.
//!
//! Must not know: RocksDB, Raft, terminals, HTML.

pub mod amounts;
pub mod call;
pub mod capacity;
pub mod cluster_status;
pub mod dns;
pub mod failure_domains;
pub mod limits;
pub mod problem;
pub mod resizing;
pub mod selftest;
pub mod survival;
