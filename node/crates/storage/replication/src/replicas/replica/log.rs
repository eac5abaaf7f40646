//! Purges a replica's log and the bodies that its entries freed. `retention.rs` decides when and how far.

use std::ops::Range;
use std::sync::atomic::Ordering;
use std::time::Duration;

use mail_model::LogIndex;
use openraft::Instant;
use openraft::type_config::TypeConfigExt;
use parking_lot::MutexGuard;
use shelf::{ErrorClass, ShelfError};

use super::{Replica, index_of};
use crate::limits::SNAPSHOT_STEP_TIMEOUT_MS;
use crate::raft::durably;
use crate::types::{GroupTypes, InstantOf};

/// The last entry of a group's bootstrap. The bootstrap entries are the initial membership and the first leader's entry.
const LAST_BOOTSTRAP_INDEX: u64 = 1;

/// When a replica was last checked for bodies to remove, and whether it had any such bodies.
pub(super) struct FreeCheck<C: GroupTypes> {
    checked_at: InstantOf<C>,
    found_any: bool,
}

impl<C: GroupTypes> Default for FreeCheck<C> {
    fn default() -> Self {
        let now = C::now();
        Self {
            checked_at: now,
            found_any: false,
        }
    }
}

impl<C: GroupTypes> Replica<C> {
    /// Removes some of the bodies freed by entries up to `upto`, if the last check found any or is older than `pause_ms`. If
    /// `is_filling` says that the shelf is filling up, their disk space is reclaimed immediately.
    pub(crate) async fn free_bodies(&self, upto: LogIndex, pause_ms: u64, is_filling: bool) {
        let pause = Duration::from_millis(pause_ms);
        let is_due = |last_check: &FreeCheck<C>| last_check.found_any || last_check.checked_at.elapsed() >= pause;
        if !is_due(&self.last_free_check()) {
            return;
        }
        let store = self.machine().store().clone();
        let shelf = store.shelf().clone();
        let task_handle = store.clone();
        let check = move || Ok((task_handle.has_freed_blobs(upto)?, task_handle.bounds()?.purged));
        let Ok((has_freed_bodies, purged)) = shelf.run_io(check).await else {
            return;
        };
        let (now, has_any) = (C::now(), has_freed_bodies);
        let previous_check = std::mem::replace(
            &mut *self.last_free_check(),
            FreeCheck {
                checked_at: now,
                found_any: has_any,
            },
        );
        match purged {
            _ if !has_freed_bodies => {
                if previous_check.found_any && is_filling {
                    let task_handle = shelf.clone();
                    // A reclaim that another replica has just run may predate the removal of these bodies.
                    let is_too_soon = shelf
                        .run_io(move || task_handle.reclaim())
                        .await
                        .is_ok_and(|has_reclaimed| !has_reclaimed);
                    self.last_free_check().found_any = is_too_soon;
                }
            }
            // One purge removes a limited number of bodies.
            Some((index, marker)) if index >= upto => {
                // The next check finds any bodies that remain.
                let _ = durably(&store, |done| store.purge(index, marker, done)).await;
            }
            _ => self.purge(upto.0).await,
        }
    }

    /// The approximate bytes in the log that were appended since the start.
    pub(crate) fn appended_bytes(&self) -> u64 {
        self.appended_bytes.load(Ordering::Relaxed)
    }

    /// Whether this replica is sending a snapshot. If so, resets the log growth counter, which gives the receiver as much time to
    /// catch up as an unavailable follower gets.
    pub(crate) fn keeps_log_for_transfer(&self) -> bool {
        let is_sending = self.machine().transfers().is_sending();
        if is_sending {
            self.appended_bytes.store(0, Ordering::Relaxed);
        }
        is_sending
    }

    fn last_free_check(&self) -> MutexGuard<'_, FreeCheck<C>> {
        self.last_free_check.lock()
    }

    /// Purges the log up to `upto`, which must be applied.
    pub(crate) async fn purge(&self, upto: u64) {
        let (metrics, log_bytes) = (self.metrics(), self.appended_bytes());
        let (purged, applied) = (index_of(&metrics.purged), index_of(&metrics.last_applied));
        if upto > purged && self.snapshot_and_purge(upto).await {
            let purged_bytes = estimate_purged_bytes(log_bytes, purged..applied, upto);
            let subtract_purged = |log_bytes: u64| Some(log_bytes.saturating_sub(purged_bytes));
            let _ = self
                .appended_bytes
                .try_update(Ordering::Relaxed, Ordering::Relaxed, subtract_purged);
        }
    }

    /// Purges the log up to `upto`, which must be applied, and removes all bodies that it freed. Also drops what an abandoned
    /// snapshot has left. Returns `true` once that is on the disk.
    pub(crate) async fn purge_with_bodies(&self, upto: LogIndex) -> Result<bool, ShelfError> {
        self.purge(upto.0).await;
        let store = self.machine().store();
        loop {
            let task_store = store.clone();
            let bounds = store.shelf().run_io(move || task_store.bounds()).await?;
            let Some((index, marker)) = bounds.purged.filter(|(index, _)| *index >= upto) else {
                return Ok(false);
            };
            match durably(store, |done| store.purge(index, marker, done)).await {
                // Raft has purged further in the meantime.
                Err(error) if error.class() == ErrorClass::Bug => return Ok(false),
                purged => purged?,
            }
            let task_store = store.clone();
            if !store.shelf().run_io(move || task_store.has_freed_blobs(upto)).await? {
                break;
            }
        }
        if self.has_staged().await? {
            let task_store = store.clone();
            store.shelf().run_io(move || task_store.discard_staged()).await?;
        }
        Ok(true)
    }

    /// Whether the shelf has parts of a snapshot for this replica.
    pub(crate) async fn has_staged(&self) -> Result<bool, ShelfError> {
        let store = self.machine().store().clone();
        self.machine().store().shelf().run_io(move || store.has_staged()).await
    }

    /// Purges the group's bootstrap entries if the log still has them. An empty replica then gets a snapshot from any leader,
    /// instead of the log. That matters because snapshots are throttled and log replication is not.
    pub(crate) async fn purge_bootstrap_entries(&self) {
        let metrics = self.metrics();
        if metrics.purged.is_none() && index_of(&metrics.last_applied) >= LAST_BOOTSTRAP_INDEX {
            self.snapshot_and_purge(LAST_BOOTSTRAP_INDEX).await;
        }
    }

    async fn snapshot_and_purge(&self, upto: u64) -> bool {
        // openraft purges only up to its last snapshot. A snapshot here is a view of the applied state and is cheap to build. The
        // trigger fails on a stopping replica, which needs no purge.
        if self.raft.trigger().snapshot().await.is_err() {
            return false;
        }
        let wait = self.raft.wait(Some(Duration::from_millis(SNAPSHOT_STEP_TIMEOUT_MS)));
        let snapshot_result = wait
            .metrics(|metrics| index_of(&metrics.snapshot) >= upto, "snapshot for a purge")
            .await;
        snapshot_result.is_ok() && self.raft.trigger().purge_log(upto).await.is_ok()
    }
}

/// Estimates the bytes that a purge removes, assuming entries of equal size. The remainder still counts towards the limits.
fn estimate_purged_bytes(bytes: u64, log: Range<u64>, upto: u64) -> u64 {
    let [purged, total] = [upto, log.end.max(upto)].map(|end| u128::from(end.saturating_sub(log.start)));
    u64::try_from(u128::from(bytes) * purged / total.max(1)).unwrap_or(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn partial_purge_keeps_the_remaining_bytes_counted() {
        assert_eq!(
            [100, 125, 200].map(|upto| estimate_purged_bytes(800, 100..200, upto)),
            [0, 200, 800]
        );
    }
}
