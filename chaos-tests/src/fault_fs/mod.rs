//! A fault-injecting FUSE file system. Writes below the mount point go to a local backing directory, and a test controls which
//! faults affect them.
//!
//! A power cut discards what is not durable. A file's bytes are durable after a sync that began after they were written; `close` and
//! `sync_file_range` do not count. A name is durable after a sync of its directory. Modes, times and the rename of a directory are
//! durable at once, the last with all earlier changes of names. `Loss::Some` keeps a random part of the unsynced data, so later
//! writes may survive earlier ones.
//!
//! It runs on threads of the test process. When that process ends for any reason, the kernel aborts the connection, which
//! releases all blocked callers. The next process that mounts removes the dead mount.
//!
//! Invariants
//! - Nothing is cached: files are opened for direct I/O, and names and attributes have a TTL of zero.
//! - A blocked call waits on its own thread, so it blocks no other call.
//! - A call from the serving process itself is never blocked; it gets EDEADLK. Otherwise the process could not be killed: its
//!   exit would wait for the reply, and the reply for its exit.
//! - The backing directory holds everything that a node has written. Only this module knows which part is not durable.
//!
//! Must not know: what a shelf is, beyond the names of its files.

#[doc(hidden)]
pub mod call;
mod capacity;
mod counts;
mod disk;
mod fault;
#[doc(hidden)]
pub mod faults;
mod file_kind;
#[doc(hidden)]
pub mod leftovers;
pub mod limits;
mod listing;
mod mount;
#[doc(hidden)]
pub mod names;
mod reply;
mod rot;
mod server;
mod single_fault;
#[doc(hidden)]
pub mod unsynced;
mod unsynced_names;

pub use call::Call;
pub use counts::{Count, Counts};
pub use fault::{Calls, Fault, FaultId, Files, LinkError, Links, Listing};
pub use file_kind::FileKind;
pub use mount::{Mount, SKIP_FUSE_ENV, may_mount};
pub use rot::FlippedBit;
pub use single_fault::{CallFault, TracedCall};
pub use unsynced::{Loss, LostData};
