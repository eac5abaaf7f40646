//! The node process: builds the services, gives each service its ports, and collects their status.
//!
//! Invariant: `boot` wires all modules together, and no other module depends on `boot`.
//!
//! Must not know: openraft, RocksDB, the grammar of a protocol.

pub mod boot;
mod config_watch;
mod disk_watch;
mod every_limit;
pub mod limits;
// Public only for the tests in `tests/system`.
#[doc(hidden)]
pub mod listener;
mod metrics;
mod move_gauges;
mod ready_check;
#[cfg(test)]
mod sasl_tests;
mod site_gauges;
mod status;
#[cfg(test)]
mod testing;

pub use every_limit::every_limit;
pub use ready_check::check_ready;
