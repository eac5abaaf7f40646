//! Decides which stored pieces a new base snapshot may rely on, and rereads a subset of their packs.
//!
//! Nodes cannot decrypt, so verifying a pack means reading all of it and comparing its checksums.
//!
//! Invariants
//! - A base snapshot relies only on pieces that `prune` keeps: those of the latest base snapshot, and those in packs that are no
//!   older than that snapshot.
//! - A pack that the latest base snapshot does not list is verified before a new snapshot relies on it.
//! - Every other pack is verified at least once in any [`VerifySelection::runs`] consecutive base snapshots, whichever nodes
//!   write them.
//! - A base snapshot relies on no piece of a pack that fails verification.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use futures::{StreamExt, TryStreamExt, stream};
use mail_model::GroupId;

use crate::base::Base;
use crate::catalog::{Catalog, Mark, PieceCopy};
use crate::error::{ArchiveError, map_read_error, run_blocking, split_fault};
use crate::frame::FileHeader;
use crate::label::Archive;
use crate::limits::PACK_VERIFY_CONCURRENCY;
use crate::names::{FileName, PackName, PieceName};

/// The existing data that a new base snapshot of one group may reuse.
#[derive(Clone)]
pub(crate) struct ReusableData {
    /// The pieces of `latest` are marked in it.
    pub(crate) catalog: Catalog,
    /// The latest base snapshot, if it can be read.
    pub(crate) latest: Option<Arc<Base>>,
    /// The log timestamp of the latest base snapshot, readable or not.
    pub(crate) latest_ms: u64,
    /// The packs that have failed verification.
    pub(crate) damaged: HashSet<PackName>,
}

/// Selects which packs of the latest base snapshot are verified.
#[derive(Clone, Copy)]
pub(crate) struct VerifySelection {
    /// A counter that increases with each base snapshot of the group.
    pub(crate) run_number: u64,
    /// The number of runs that together verify all packs. At least 1.
    pub(crate) runs: u64,
    /// If the packs total at most this many bytes, all are verified.
    pub(crate) verify_all_bytes_max: u64,
}

impl ReusableData {
    /// Finds the damaged packs among those that a new base snapshot would rely on. Calls `progress` after reading each pack.
    pub(crate) async fn verify(
        &mut self,
        (archive, group): (&Archive, GroupId),
        selection: VerifySelection,
        progress: &(dyn Fn() + Sync),
    ) -> Result<(), ArchiveError> {
        let mut verified = HashSet::new();
        loop {
            let reusable = self.clone();
            let mut pending_packs = run_blocking(move || reusable.packs_to_verify(selection)).await?;
            pending_packs.retain(|pack| verified.insert(*pack));
            let damaged_before = self.damaged.len();
            let read =
                |pack: PackName| async move { is_intact(archive, pack.file(group)).await.map(|intact| (pack, intact)) };
            let mut packs = stream::iter(pending_packs)
                .map(read)
                .buffered(PACK_VERIFY_CONCURRENCY)
                .boxed();
            while let Some((pack, is_intact_pack)) = packs.try_next().await? {
                self.damaged.extend((!is_intact_pack).then_some(pack));
                progress();
            }
            // Other copies replace the pieces of a damaged pack, and the packs with those copies may need verification too.
            if self.damaged.len() == damaged_before {
                return Ok(());
            }
        }
    }

    /// The latest pack with a copy of the piece that a new base snapshot may rely on. Blocks.
    pub(crate) fn pack_of(&self, piece: PieceName) -> Result<Option<PackName>, ArchiveError> {
        let copies = self.catalog.copies(piece)?;
        Ok(copies.into_iter().find_map(|copy| self.reliable_pack(copy)))
    }

    /// The pack of a copy, if it is not damaged and `prune` keeps the copy.
    fn reliable_pack(&self, copy: PieceCopy) -> Option<PackName> {
        let pack = self.catalog.packs()[copy.pack].name;
        let is_kept = copy.mark == Mark::LatestBase || pack.time_ms >= self.latest_ms;
        (is_kept && !self.damaged.contains(&pack)).then_some(pack)
    }

    /// The packs of the reusable pieces that are to be verified now. Blocks.
    fn packs_to_verify(&self, selection: VerifySelection) -> Result<Vec<PackName>, ArchiveError> {
        let mut used = BTreeSet::new();
        self.catalog.scan(|piece, copy| {
            if self.reliable_pack(copy).is_some_and(|pack| !used.contains(&pack)) {
                used.extend(self.pack_of(piece)?);
            }
            Ok(())
        })?;
        let packs = self.catalog.packs().iter().filter(|pack| used.contains(&pack.name));
        let is_small = packs.map(|pack| pack.bytes).sum::<u64>() <= selection.verify_all_bytes_max;
        let base_packs: HashSet<_> = self.latest.iter().flat_map(|base| &base.head.packs).collect();
        let is_selected = |pack: &PackName| pack.random % selection.runs == selection.run_number % selection.runs;
        let is_due = |pack: &PackName| is_small || is_selected(pack) || !base_packs.contains(&pack.leaf());
        Ok(used.into_iter().filter(is_due).collect())
    }
}

async fn is_intact(archive: &Archive, file: String) -> Result<bool, ArchiveError> {
    let checked = match archive.destination().read(&file, None).await {
        Ok(bytes) => run_blocking(move || FileHeader::parse_whole(&file, &bytes).map(drop)).await,
        Err(error) => Err(map_read_error(&file, error)),
    };
    let checked = split_fault(checked)?;
    if let Err(fault) = &checked {
        tracing::warn!(%fault, "a pack of the backup failed verification, will write its pieces again");
    }
    Ok(checked.is_ok())
}
