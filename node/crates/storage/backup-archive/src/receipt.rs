//! Receipts: marker files in `receipts/GROUP/` that record which base snapshots and segments were written. They make it possible
//! to detect that an archive's latest files are missing, without a key and without the cluster.
//!
//! | name | meaning |
//! |---|---|
//! | `base-NAME`, `log-NAME` | this base or segment was durable |
//! | `stall-ENTRY-TIME` | entries follow this state, and a node has failed repeatedly to archive them |
//!
//! Invariants
//! - Only the file name carries information. The file has an empty head and no body.
//! - A receipt is written after the file it refers to, and before the node reports that file. `prune` deletes the receipt after
//!   that file.
//! - Release 0.11.0 neither writes, reads nor prunes receipts. So the head of a base snapshot or segment records whether the file
//!   gets a receipt, and a receipt from before the oldest file is ignored.

use mail_model::{EntryId, GroupId, LogPosition};

use crate::error::ArchiveError;
use crate::frame;
use crate::history::History;
use crate::key::SealingKey;
use crate::label::Archive;
use crate::names::{FileName, SegmentName};

/// The name of a receipt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Receipt {
    Base(LogPosition),
    Segment(SegmentName),
    Stall(LogPosition),
}

impl FileName for Receipt {
    const FOLDER: &str = "receipts";

    fn leaf(&self) -> String {
        match self {
            Self::Base(base) => format!("base-{}", base.leaf()),
            Self::Segment(segment) => format!("log-{}", segment.leaf()),
            Self::Stall(after) => format!("stall-{}", after.leaf()),
        }
    }

    fn from_parts(parts: &[&str]) -> Option<Self> {
        match parts {
            ["base", rest @ ..] => LogPosition::from_parts(rest).map(Self::Base),
            ["log", rest @ ..] => SegmentName::from_parts(rest).map(Self::Segment),
            ["stall", rest @ ..] => LogPosition::from_parts(rest).map(Self::Stall),
            _ => None,
        }
    }

    /// Receipts are stored outside the group's folder, so that one mistake does not delete both a file and its receipt.
    fn folder(group: GroupId) -> String {
        format!("{}/{group}", Self::FOLDER)
    }
}

impl Receipt {
    /// The receipts that the files of a history should have.
    pub(crate) fn expected_for(history: &History) -> impl Iterator<Item = Self> {
        let bases = history.bases().iter().copied().map(Self::Base);
        bases.chain(history.segments().iter().copied().map(Self::Segment))
    }

    /// The last entry of the file that the receipt is for.
    pub(crate) fn entry(self) -> EntryId {
        match self {
            Self::Base(position) | Self::Stall(position) => position.entry,
            Self::Segment(segment) => segment.last.entry,
        }
    }

    /// The base snapshot or segment file that the receipt is for.
    pub(crate) fn subject_file(self, group: GroupId) -> Option<String> {
        match self {
            Self::Base(base) => Some(base.file(group)),
            Self::Segment(segment) => Some(segment.file(group)),
            Self::Stall(_) => None,
        }
    }

    /// Whether the receipt is obsolete in an archive that begins with the state after `oldest`.
    pub(crate) fn is_before(self, oldest: EntryId) -> bool {
        match self {
            Self::Base(position) | Self::Stall(position) => position.entry < oldest,
            Self::Segment(segment) => segment.last.entry <= oldest,
        }
    }

    /// Whether `receipts` (ascending) contains this receipt, or the next receipt is for a segment that includes this segment's
    /// entries. A node that stops between writing a segment and its receipt leaves such a pair of overlapping segments.
    pub(crate) fn is_covered_by(self, receipts: &[Self]) -> bool {
        match (self, receipts.get(receipts.partition_point(|other| *other < self))) {
            (Self::Segment(segment), Some(Self::Segment(next))) => next.after <= segment.after,
            (_, next) => next == Some(&self),
        }
    }

    /// Writes the receipt, unless it exists.
    pub(crate) async fn write(self, archive: &Archive, group: GroupId, key: &SealingKey) -> Result<(), ArchiveError> {
        let file = self.file(group);
        let bytes = frame::encode(&file, &(), &[], Some(key))?;
        frame::create(archive.destination(), &file, bytes).await.map(drop)
    }
}
