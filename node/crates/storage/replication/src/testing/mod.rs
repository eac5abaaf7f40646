//! The test kit for everything above [`GroupClient`](crate::GroupClient).
//!
//! - [`MemoryReplica`] applies entries to any state machine, without Raft, network or disk.
//! - [`MemoryGroups`] is a client of such replicas. Its calls always succeed.
//! - [`FaultyGroups`] wraps that client or the real one. It injects faults and counts calls.
//!
//! The kit panics if a test names an unknown group, or if the state machine returns an error.

mod faults;
mod groups;
mod replica;

use parking_lot::{Mutex, MutexGuard};

pub use faults::{Counts, Fault, FaultyGroups};
pub use groups::MemoryGroups;
pub use replica::{Effects, Entry, MemoryReplica};

/// Ignores poison, so that a failed assertion causes no second panic.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock()
}
