//! Writes, reads, checks and prunes backups (DESIGN D31). Backups are files in a *destination*: a local directory, a directory
//! over SSH, or an S3 bucket. `docs/developer/backup.md` describes the layout and the rationale.
//!
//! For each group an archive has *base snapshots*, which are complete states, and *segments* of the log between and after them.
//! The data of base snapshots is stored as *pieces* in *packs*, so that snapshots can share pieces.
//!
//! | who | has | can |
//! |---|---|---|
//! | [`Archive`] | a [`Destination`] | list, [`check`], and [`prune`] if the destination permits deletion |
//! | [`Writer`] | the [`SealingKey`], too | add files |
//! | [`Reader`] | the [`BackupKey`] | read mail |
//!
//! Invariants
//! - A file is created atomically, and never changes.
//! - A reader returns only the bytes that were written.
//! - A base snapshot is written after all its pieces. A *receipt* (a marker file) is written after each base snapshot and
//!   segment.
//! - A writer verifies every existing file before relying on it.
//! - Memory grows with the files of a group, not with its pieces: what is known of each piece is in temporary files (`spill.rs`).
//!
//! Must not know: what rows, entries and blobs mean; consensus; shelves.

mod base;
mod catalog;
mod check;
mod chunker;
pub mod destination;
mod error;
mod frame;
mod history;
mod key;
mod label;
pub mod limits;
mod names;
mod pack;
mod pairs;
mod piece_table;
mod prune;
mod reader;
mod receipt;
mod segment;
mod spill;
#[cfg(test)]
mod tests;
mod verify;
mod writer;

pub use base::Row;
pub use check::{CheckReport, check};
pub use destination::{Destination, DestinationError, DestinationErrorKind};
pub use error::{ArchiveError, Fault, FaultKind};
pub use history::{ExcludedFiles, Gap, History, Route, Step};
pub use key::{BackupKey, InvalidBackupKey, KeyId, SealingKey};
pub use label::{Archive, Label, Usage};
pub use names::SegmentName;
pub use prune::{PruneReport, prune};
pub use reader::{BaseReader, Reader};
pub use segment::Entry;
pub use writer::{BaseStart, BaseWriter, MissingBlobs, Writer};
