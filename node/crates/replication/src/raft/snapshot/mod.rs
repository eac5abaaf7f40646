//! A group snapshot on its way from the leader to a replica whose log no longer reaches back (DESIGN D7).
//!
//! The sender pages through its view: rows, then the blobs that the receiver says it lacks, then the install. The
//! receiver gathers them next to its present state; what its shelf has already, checked, is not sent again. Only the last step
//! touches its state, and that flips a pointer. `docs/developer/replication.md` has the steps.
//!
//! Invariants
//! - Nothing is installed before every blob that the state refers to is there, checked against its BLAKE3, or is known to be lost.
//! - What the receiver has already counts only as far as it has applied its log, and what a retired replica has left only if
//!   its checksum is the sender's: an index alone names no blob.
//! - What is damaged at either end comes from a third replica or from the sender, and the transfer goes on.
//! - A step that is repeated changes nothing. One that belongs to another snapshot than the one being gathered is refused,
//!   unless it is the first; so is one from before the receiver's shelf was opened, which may have forgotten the last steps.
//! - The sender holds its view for the rows only, since a view keeps the garbage of all groups on the shelf. It keeps its log
//!   instead: blobs never change, and only a purge removes them.
//! - Transfers take turns on a shelf, and let users go first (`pace.rs`).

mod gather;
mod send;
#[cfg(test)]
mod tests;

pub(crate) use self::gather::SnapshotError;
pub(crate) use self::send::{Transfers, send};
