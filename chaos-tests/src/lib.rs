//! Fault-injection tests: a deterministic simulator of the groups, clusters of real processes that get killed, failing disks
//! below them, machines that run the commands of a guide, and the invariants that must hold throughout.
//!
//! The library has no unit tests, so that it is compiled once. Modules with `#[doc(hidden)]` are public only for the tests in
//! `tests/suite/harness`.
//!
//! Must not know: openraft, RocksDB. Of a node's internals it uses only IMAP, JMAP, SMTP, delivery, the guards, the status and the
//! mover of accounts, to run them in the simulator.

pub mod balance;
pub mod campaign;
pub mod clients;
pub mod command_counts;
pub mod fault_fs;
pub mod filters;
pub mod imap_model;
pub mod machines;
pub mod mail;
pub mod openings;
pub mod outage;
pub mod pebble;
pub mod process;
pub mod released;
pub mod scenarios;
pub mod sending;
pub mod sim;
pub mod trace;
pub mod upgrade;

// A dependency only for its feature, as Cargo.toml explains.
use mailman as _;
