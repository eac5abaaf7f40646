//! Deletes files that are not needed to restore any state from a given time onwards. Pruning needs no key, and no lock against
//! writers or other prunes.
//!
//! | step | after a crash |
//! |---|---|
//! | 1. Remove old half-written files. Find the oldest complete base that is needed, and the pieces of all bases from it on. | no state has changed |
//! | 2. Delete the older bases, then the segments that end before it, then their receipts. | unneeded files are left, and `check` may report a deleted base as missing |
//! | 3. For each pack that is older than that base and has an unneeded piece: copy its other pieces to new packs, then delete it. | a piece is there twice, until both its packs are replaced |
//!
//! Invariants
//! - The latest complete base snapshot is kept, however old it is.
//! - Packs that are no older than the oldest needed base snapshot stay unchanged, because an unfinished base snapshot may rely on
//!   them.
//! - No unneeded piece stays in an older pack. So erased mail leaves the archive when its retention period ends.
//! - Without the key, files cannot be authenticated. An attacker who can only add files must not cause needed data to be deleted.
//!   So a base snapshot supersedes older ones only if it was already stored at the start of the retention period, and no piece is
//!   dropped in favour of another with the same name.
//! - Pieces of the latest base snapshot are copied into separate packs, so that such a pack is not copied again until the
//!   retention period has passed.

use std::collections::{HashMap, HashSet};
use std::mem;

use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, LogPosition};

use crate::base::Base;
use crate::catalog::{Catalog, Pack};
use crate::destination::DestinationErrorKind;
use crate::error::{ArchiveError, split_fault};
use crate::frame::{self, FileHeader};
use crate::label::Archive;
use crate::limits::ARCHIVE_READ_CONCURRENCY;
use crate::names::{FileName, PackName, PieceName, SegmentName};
use crate::pack::Packer;
use crate::receipt::Receipt;

/// What pruning deleted from one group, or would delete in a dry run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PruneReport {
    /// The number of base snapshots that were deleted.
    pub bases: u64,
    /// The number of segments that were deleted.
    pub segments: u64,
    /// The number of packs that were deleted or replaced.
    pub packs: u64,
    /// The approximate number of bytes freed.
    pub freed_bytes: u64,
}

/// The pieces of the retained base snapshots, each with whether the latest base snapshot uses it.
type NeededPieces = HashMap<PieceName, bool>;

/// Prunes a group, retaining every state from `keep_from_ms` on, in milliseconds since 1970. With `is_dry_run` it only counts.
///
/// # Errors
/// A fault in a retained base snapshot (before anything is deleted), a fault in a pack that must be copied, or an error from the
/// destination.
pub async fn prune(
    archive: &Archive,
    group: GroupId,
    keep_from_ms: u64,
    is_dry_run: bool,
) -> Result<PruneReport, ArchiveError> {
    if !is_dry_run {
        for folder in [
            LogPosition::folder,
            SegmentName::folder,
            PackName::folder,
            Receipt::folder,
        ] {
            archive.destination().remove_partial_files(&folder(group)).await?;
        }
    }
    let (mut history, receipts) = archive.history_and_receipts(group).await?;
    let bases = archive.files_with_metadata::<LogPosition>(group).await?;
    for (base, _) in bases.iter().filter(|(_, file)| file.written_ms > keep_from_ms) {
        history.exclude_base(*base);
    }
    let catalog = Catalog::load(archive, group).await?;
    let oldest = loop {
        let Some(oldest) = history.oldest_needed(keep_from_ms) else {
            return Ok(PruneReport::default());
        };
        let base = Base::read(archive, &catalog, (group, oldest), None).await;
        match split_fault(base.and_then(|base| base.expect_complete(&catalog)))? {
            Ok(()) => break oldest,
            Err(_) => history.exclude_base(oldest),
        }
    };
    let (old_bases, bases) = bases.split_at(bases.partition_point(|(base, _)| *base < oldest));
    let mut needed = NeededPieces::new();
    for (position, _) in bases {
        let base = Base::read(archive, &catalog, (group, *position), None).await?;
        let is_latest = bases.last().is_some_and(|(latest, _)| latest == position);
        needed.extend(base.pieces().map(|name| (name, is_latest)));
    }

    let is_stale = |pack: &&Pack| {
        pack.name.time_ms < oldest.time_ms && pack.pieces.iter().any(|(name, _)| !needed.contains_key(name))
    };
    let stale: Vec<_> = catalog.packs().iter().filter(is_stale).collect();
    let mut old_segments = archive.files::<SegmentName>(group).await?;
    old_segments.retain(|(segment, _)| segment.last.entry <= oldest.entry);
    let pruned = PruneReport {
        bases: old_bases.len() as u64,
        segments: old_segments.len() as u64,
        packs: stale.len() as u64,
        freed_bytes: (old_bases.iter().map(|(_, file)| file.bytes))
            .chain(old_segments.iter().map(|(_, bytes)| *bytes))
            .chain(stale.iter().map(|pack| unneeded_bytes(pack, &needed)))
            .sum(),
    };
    if !is_dry_run {
        delete(archive, old_bases.iter().map(|(name, _)| name.file(group)).collect()).await?;
        delete(archive, old_segments.iter().map(|(name, _)| name.file(group)).collect()).await?;
        let old_receipts = receipts.iter().filter(|receipt| receipt.is_before(oldest.entry));
        delete(archive, old_receipts.map(|receipt| receipt.file(group)).collect()).await?;
        replace_packs(archive, group, stale, &needed).await?;
    }
    Ok(pruned)
}

fn unneeded_bytes(pack: &Pack, needed: &NeededPieces) -> u64 {
    let retained = pack.pieces.iter().filter(|(name, _)| needed.contains_key(name));
    pack.bytes
        - retained
            .map(|(_, slot)| slot.range().end - slot.range().start)
            .sum::<u64>()
}

async fn delete(archive: &Archive, files: Vec<String>) -> Result<(), ArchiveError> {
    let delete = |file: String| async move {
        match archive.destination().delete(&file).await {
            Err(error) if error.kind != DestinationErrorKind::NotFound => Err(ArchiveError::from(error)),
            _ => Ok(()),
        }
    };
    let deleted = stream::iter(files)
        .map(delete)
        .buffer_unordered(ARCHIVE_READ_CONCURRENCY);
    deleted.boxed().try_collect().await
}

/// Replaces packs, oldest first, by new ones that hold their `needed` pieces. Identical copies are deduplicated.
async fn replace_packs(
    archive: &Archive,
    group: GroupId,
    stale: Vec<&Pack>,
    needed: &NeededPieces,
) -> Result<(), ArchiveError> {
    let is_needed = |pack: &&Pack| pack.pieces.iter().any(|(name, _)| needed.contains_key(name));
    let (stale, unneeded): (Vec<_>, Vec<_>) = stale.into_iter().partition(is_needed);
    // Delete wholly unneeded packs first, since a full destination has no free space for copies.
    delete(archive, unneeded.iter().map(|pack| pack.name.file(group)).collect()).await?;

    let (mut packers, mut copied, mut fingerprints) = (<[Packer; 2]>::default(), Vec::new(), HashSet::new());
    for (number, pack) in stale.iter().enumerate() {
        let file = pack.name.file(group);
        let (header, body) = FileHeader::read_whole(archive.destination(), &file).await?;
        for &(name, slot) in &pack.pieces {
            let Some(&is_of_latest) = needed.get(&name) else {
                continue;
            };
            let stored = slot.slice_of(&body, header.body().0 as u64);
            let stored = stored.ok_or_else(|| header.damaged_error())?;
            if fingerprints.insert(pack.envelopes.fingerprint_of(name, slot, stored)) {
                packers[usize::from(is_of_latest)].copy(name, slot, stored, &pack.envelopes);
            }
        }
        copied.push(file);
        if packers.iter().any(Packer::is_full) || number + 1 == stale.len() {
            for packer in mem::take(&mut packers).into_iter().filter(|packer| !packer.is_empty()) {
                let new_file = PackName::new(pack.name.time_ms).file(group);
                frame::put(archive.destination(), &new_file, packer.finish(&new_file)?, None).await?;
            }
            delete(archive, mem::take(&mut copied)).await?;
        }
    }
    Ok(())
}
