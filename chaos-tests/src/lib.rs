//! Faults on purpose: a deterministic simulator of the groups, clusters of real processes that get killed, disks that fail
//! below them, machines on which a guide is walked, and what must hold whatever happens to them.
//!
//! Must not know: openraft, RocksDB. Of what is inside a node it names only the IMAP sessions, to run them in the simulator.

pub mod campaign;
pub mod clients;
pub mod fault_fs;
pub mod filters;
pub mod imap_model;
pub mod machines;
pub mod mail;
pub mod openings;
pub mod outage;
pub mod process;
pub mod sending;
pub mod sim;
pub mod trace;
pub mod upgrade;
