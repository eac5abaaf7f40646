//! All limits of the tests on namespace-based machines.

use std::time::Duration;

/// Timeout for the machines to start.
pub const MACHINES_START_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for one block of commands, on a host that is busy with other tests.
pub const BLOCK_TIMEOUT: Duration = Duration::from_secs(300);
/// Size of a disk. Its backing file is sparse.
pub const DISK_BYTES: u64 = 2 << 30;
/// Lines of a unit's journal that are shown when a test fails.
pub const JOURNAL_LINES: usize = 30;

const _: () = assert!(MACHINES_START_TIMEOUT.as_secs() < BLOCK_TIMEOUT.as_secs());
