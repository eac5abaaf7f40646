//! Transfers a group snapshot from the leader to a replica that can no longer catch up from the log (DESIGN D7).
//!
//! The sender pages through its view: first the rows, then the blobs that the receiver reports missing, then the install request.
//! The receiver stages them alongside its current state. Verified blobs already on the receiver's shelf are not sent again. Only
//! the last step changes the receiver's state, by switching a pointer.
//!
//! | step | at the receiver |
//! |---|---|
//! | first page of rows | is refused while the shelf adopts the group's packs. Deletes the rows of any earlier snapshot, but keeps its blobs, which belong to the same entries |
//! | list missing blobs, by page | reserves space (`replicas/incoming.rs`), keeps the intact blobs that the rows refer to, and deletes the others. Its own blobs are linked if they are in packs, and else copied |
//! | checksums of missing blobs | reuses matching blobs that a retired or doubtful replica of the group has left |
//! | from another site: the members at the receiver's site | takes the missing blobs from them (`replicas/nearby_blobs.rs`) |
//! | blobs, about 1 MiB at a time | verifies and stores them. They bypass the write-ahead log, so a crash may lose any of them |
//! | install | flushes the blobs, then switches the pointer. Other steps wait |
//!
//! Invariants
//! - Nothing is installed until every blob that the state refers to is present and matches its BLAKE3, or is known to be lost. The
//!   receiver's own blobs in packs are not read again: they stay as intact as they were, and a scrub checks them.
//! - The receiver reuses its own blobs only up to its applied index, and a retired replica's blobs only if the checksum matches
//!   the sender's. An index alone does not identify a blob.
//! - A blob that is damaged at either end is fetched from a third replica or from the sender, and the transfer continues.
//! - The receiver verifies each blob before it stores it. The sender checks the disk's checksum and the header, so that a damaged
//!   blob never passes as lost or newer. It decompresses and hashes only the blobs of a step that has failed.
//! - Steps are idempotent. A step for a snapshot other than the one being staged is refused, unless it is a first step. A step of
//!   a transfer that began before the receiver's shelf was opened is refused too, because the shelf may have lost the last steps.
//! - The sender holds its view only for the rows, because a view blocks garbage collection for all groups on the shelf. It pins
//!   its log instead: blobs never change, and only a purge removes them.
//! - Transfers share a shelf's throttle (`pace.rs`), and yield to user traffic unless their group has no spare copy. Those to other
//!   sites also share the node's rate.

mod estimate;
mod receive;
mod send;
#[cfg(test)]
mod tests;

pub(crate) use self::receive::SnapshotError;
pub(crate) use self::send::{Transfers, read_page, send};
