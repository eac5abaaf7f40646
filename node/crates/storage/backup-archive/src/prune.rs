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

use std::mem;

use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, LogPosition};

use crate::base::Base;
use crate::catalog::{Catalog, Mark};
use crate::destination::DestinationErrorKind;
use crate::error::{ArchiveError, run_blocking, split_fault};
use crate::frame::{self, FileHeader};
use crate::label::Archive;
use crate::limits::ARCHIVE_READ_CONCURRENCY;
use crate::names::{FileName, PackName, PieceName, SegmentName};
use crate::pack::{self, Packer};
use crate::piece_table::PieceTable;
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

/// A pack that has a piece which no retained base snapshot needs.
struct StalePack {
    name: PackName,
    unneeded_bytes: u64,
    has_needed_piece: bool,
}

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
    for (position, _) in bases {
        let base = Base::read(archive, &catalog, (group, *position), None).await?;
        let is_latest = bases.last().is_some_and(|(latest, _)| latest == position);
        let mark = if is_latest { Mark::LatestBase } else { Mark::EarlierBase };
        base.mark_pieces(&catalog, mark).await?;
    }

    let marked_catalog = catalog.clone();
    let stale = run_blocking(move || stale_packs(&marked_catalog, oldest.time_ms)).await?;
    let mut old_segments = archive.files::<SegmentName>(group).await?;
    old_segments.retain(|(segment, _)| segment.last.entry <= oldest.entry);
    let pruned = PruneReport {
        bases: old_bases.len() as u64,
        segments: old_segments.len() as u64,
        packs: stale.len() as u64,
        freed_bytes: (old_bases.iter().map(|(_, file)| file.bytes))
            .chain(old_segments.iter().map(|(_, bytes)| *bytes))
            .chain(stale.iter().map(|pack| pack.unneeded_bytes))
            .sum(),
    };
    if !is_dry_run {
        delete(archive, old_bases.iter().map(|(name, _)| name.file(group)).collect()).await?;
        delete(archive, old_segments.iter().map(|(name, _)| name.file(group)).collect()).await?;
        let old_receipts = receipts.iter().filter(|receipt| receipt.is_before(oldest.entry));
        delete(archive, old_receipts.map(|receipt| receipt.file(group)).collect()).await?;
        replace_packs(archive, group, stale, &catalog).await?;
    }
    Ok(pruned)
}

/// The stale packs from before `oldest_ms`, oldest first. Blocks.
fn stale_packs(catalog: &Catalog, oldest_ms: u64) -> Result<Vec<StalePack>, ArchiveError> {
    let unscanned = catalog.packs().iter().map(|pack| StalePack {
        name: pack.name,
        unneeded_bytes: pack.bytes,
        has_needed_piece: false,
    });
    let mut packs = Vec::from_iter(unscanned.map(|pack| (pack, false)));
    catalog.scan(|_, copy| {
        let (pack, is_stale) = &mut packs[copy.pack];
        if copy.mark == Mark::Unused {
            *is_stale = pack.name.time_ms < oldest_ms;
        } else {
            pack.unneeded_bytes -= u64::from(copy.slot.len);
            pack.has_needed_piece = true;
        }
        Ok(())
    })?;
    let mut stale = Vec::from_iter(
        packs
            .into_iter()
            .filter_map(|(pack, is_stale)| is_stale.then_some(pack)),
    );
    stale.sort_unstable_by_key(|pack| pack.name);
    Ok(stale)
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

/// Replaces packs, oldest first, by new ones that hold their marked pieces. Identical copies are deduplicated.
async fn replace_packs(
    archive: &Archive,
    group: GroupId,
    stale: Vec<StalePack>,
    catalog: &Catalog,
) -> Result<(), ArchiveError> {
    let (stale, unneeded): (Vec<_>, Vec<_>) = stale.into_iter().partition(|pack| pack.has_needed_piece);
    // Delete wholly unneeded packs first, since a full destination has no free space for copies.
    delete(archive, unneeded.iter().map(|pack| pack.name.file(group)).collect()).await?;

    let (mut packers, mut copied) = (<[Packer; 2]>::default(), Vec::new());
    let mut fingerprints = PieceTable::new(&archive.spill);
    for (number, pack) in stale.iter().enumerate() {
        let (file, catalog) = (pack.name.file(group), catalog.clone());
        let (header, body) = FileHeader::read_whole(archive.destination(), &file).await?;
        let copy_needed = move || {
            let (envelopes, pieces) = pack::contents(&header)?;
            for (name, slot) in pieces {
                let mark = catalog.copies(name)?.first().map_or(Mark::Unused, |copy| copy.mark);
                let stored = slot.slice_of(&body, header.body().0 as u64);
                let stored = stored.ok_or_else(|| header.damaged_error())?;
                let fingerprint = || PieceName::from_hash(&envelopes.fingerprint_of(name, slot, stored));
                if mark != Mark::Unused && fingerprints.insert_new(fingerprint())? {
                    packers[usize::from(mark == Mark::LatestBase)].copy(name, slot, stored, &envelopes);
                }
            }
            Ok((packers, fingerprints))
        };
        (packers, fingerprints) = run_blocking(copy_needed).await?;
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
