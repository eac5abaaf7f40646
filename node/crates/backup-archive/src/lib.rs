//! Writes, reads, checks and prunes backups (DESIGN D31). They are files in a *place*: a local directory, a directory over SSH,
//! or an S3 bucket. `docs/developer/backup.md` has the layout and the reasons.
//!
//! For each group an archive has *bases*, which are whole states, and *segments* of the log between and after them. The bytes of
//! bases are *pieces* in *packs*, so that bases share them.
//!
//! | who | has | can |
//! |---|---|---|
//! | [`Archive`] | a [`Place`] | list, [`check`], and [`prune`] if the place lets it delete |
//! | [`Writer`] | the [`SealingKey`], too | add files |
//! | [`Reader`] | the [`BackupKey`] | read mail |
//!
//! Invariants
//! - A file appears whole or not at all, and never changes.
//! - No reader returns other bytes than were written.
//! - A base is written after all its pieces, and a *receipt* after each base and segment.
//! - A writer verifies every existing file before it relies on it.
//!
//! Must not know: what rows, entries and blobs mean; consensus; shelves.

mod base;
mod catalog;
mod check;
mod error;
mod frame;
mod history;
mod key;
mod label;
pub mod limits;
mod names;
mod pack;
mod pairs;
pub mod place;
mod prune;
mod reader;
mod receipt;
mod segment;
#[cfg(test)]
mod tests;
mod verify;
mod writer;

pub use base::Row;
pub use check::{CheckReport, check};
pub use error::{ArchiveError, Fault, Flaw};
pub use history::{Gap, History, Route, Step};
pub use key::{BackupKey, InvalidBackupKey, KeyId, SealingKey};
pub use label::{Archive, Label, Usage};
pub use names::SegmentName;
pub use place::{Place, PlaceError, PlaceErrorKind};
pub use prune::{PruneReport, prune};
pub use reader::{BaseReader, Reader};
pub use segment::Entry;
pub use writer::{BaseStart, BaseWriter, Writer};
