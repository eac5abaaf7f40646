//! Traces the system calls of nodes with strace, to verify that acknowledgements are durable.
//!
//! The page cache survives SIGKILL, so killing nodes cannot show whether anything was synced. The order of system calls can: an
//! acknowledgement is valid if the sync completed before it.
//!
//! Invariant: timestamps err on the safe side. A call began after strace saw it begin, and ended before strace saw it end.
//! Overlapping calls are therefore never reported as sequential.
//!
//! Must not know: the internals of a node, except the suffix of RocksDB's write-ahead logs.

mod call;
mod run;
mod verdict;

pub use call::Call;
pub use run::{Tracer, may_trace};
pub use verdict::{Acknowledgement, acknowledgements, shelves_with_durable_copy};
