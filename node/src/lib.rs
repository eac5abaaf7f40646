//! The program of a node: it builds the services, gives each its ports, and collects their status.
//!
//! Invariant: `boot` puts all modules together, and no module names `boot`.
//!
//! Must not know: openraft, RocksDB, the grammar of a protocol.

pub mod boot;
mod disk_watch;
mod every_limit;
pub mod limits;
mod listener;
mod metrics;
#[cfg(test)]
mod sasl_tests;
mod status;
#[cfg(test)]
mod testing;

pub use every_limit::every_limit;
