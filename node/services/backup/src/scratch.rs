//! Chooses where a running node puts the scratch shelves of restores: in its state directory or on the disk of a shelf, whichever
//! has the most free space.
//!
//! Invariant: a restore fails before its scratch shelf makes a shelf refuse mail.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, anyhow};
use backup_archive::Reader;
use mail_model::GroupId;
use membership::context::NodeContext;
use membership::shelves::free_bytes;
use replication::FreeSpaceClass;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::limits::SCRATCH_SPACE_CHECK_INTERVAL;
use super::past::{Loading, PastGroup, SCRATCH_PREFIX};

/// The disks that can hold scratch shelves.
pub(super) struct ScratchDisks {
    local: Arc<NodeContext>,
    state_dir: PathBuf,
}

impl ScratchDisks {
    /// Also removes scratch shelves left by a crash.
    pub(super) fn new(local: Arc<NodeContext>, state_dir: PathBuf) -> Self {
        let shelves = local.shelves.iter().map(|shelf| shelf.dir().to_owned());
        for dir in shelves.chain([state_dir.clone()]) {
            // One task each, since a disk may hang.
            spawn_blocking(move || remove_leftovers(&dir));
        }
        Self { local, state_dir }
    }

    /// As [`PastGroup::open`].
    pub(super) async fn open(
        &self,
        reader: &Reader,
        restore_point: (GroupId, u64),
        loading: Loading,
        progress: impl Fn(usize, usize),
    ) -> anyhow::Result<PastGroup> {
        // Above this threshold, groups drop deleted mail.
        let shelves = self.local.shelves.iter().filter(|shelf| shelf.is_in_use());
        let mut disks: Vec<_> = shelves
            .map(|shelf| (shelf.dir().to_owned(), FreeSpaceClass::NoLeaders))
            .collect();
        disks.push((self.state_dir.clone(), FreeSpaceClass::NoGrowth));
        let mut candidates = Vec::new();
        for (dir, threshold) in disks {
            candidates.extend(
                self.free_bytes(&dir, threshold)
                    .await
                    .map(|free| (free, dir, threshold)),
            );
        }
        let best = candidates.into_iter().max_by_key(|(free, ..)| *free);
        let node = &self.local.name;
        let (_, dir, threshold) = best.with_context(|| {
            format!("node {node} has no room to replay the backup: make room in its state directory or on a shelf")
        })?;
        let disk_full = async {
            while self.free_bytes(&dir, threshold).await.is_some() {
                sleep(SCRATCH_SPACE_CHECK_INTERVAL).await;
            }
        };
        tokio::select! {
            opened = Box::pin(PastGroup::open(reader, restore_point, loading, (&dir, &self.local.pool), progress)) => Ok(opened?),
            () = disk_full => Err(anyhow!("{} on node {node} has too little room to replay group {}", dir.display(), restore_point.0)),
        }
    }

    async fn free_bytes(&self, dir: &Path, threshold: FreeSpaceClass) -> Option<u64> {
        let (dir, full_percent) = (dir.to_owned(), self.local.config.limits.shelf_full_percent);
        spawn_blocking(move || free_bytes(&dir, full_percent, threshold))
            .await
            .ok()?
    }
}

fn remove_leftovers(dir: &Path) {
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    let leftovers = entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(SCRATCH_PREFIX));
    // Collect all names first, because a restore may start meanwhile.
    for path in leftovers.map(|entry| entry.path()).collect::<Vec<_>>() {
        if let Err(error) = fs::remove_dir_all(&path) {
            tracing::warn!(path = %path.display(), %error, "failed to remove the scratch shelf of an earlier restore: remove it manually");
        }
    }
}
