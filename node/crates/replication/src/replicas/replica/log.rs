//! What a replica keeps of its log, and of the bodies that its entries gave up. `retention.rs` says when it lets go of what.

use std::ops::Range;
use std::sync::atomic::Ordering;
use std::sync::{MutexGuard, PoisonError};
use std::time::Duration;

use mail_model::LogIndex;
use openraft::Instant;
use openraft::type_config::TypeConfigExt;

use super::{Replica, index_of};
use crate::limits::SNAPSHOT_STEP_MS;
use crate::raft::durably;
use crate::types::{GroupTypes, InstantOf};

/// The last entry of a group's founding: its first members, and the first leader's own.
const FOUNDING: u64 = 1;

/// When a replica was last looked at for bodies to remove, and whether it had any.
pub(super) struct Freed<C: GroupTypes> {
    at: InstantOf<C>,
    any: bool,
}

impl<C: GroupTypes> Default for Freed<C> {
    fn default() -> Self {
        let at = C::now();
        Self { at, any: false }
    }
}

impl<C: GroupTypes> Replica<C> {
    /// Removes some of the bodies that entries up to `upto` gave up, if the last look for them was so long ago or found any. On a
    /// shelf that `fills_up`, the disk gets their room back at once.
    pub(crate) async fn free_bodies(&self, upto: LogIndex, pause_ms: u64, fills_up: bool) {
        let pause = Duration::from_millis(pause_ms);
        let is_due = |freed: &Freed<C>| freed.any || freed.at.elapsed() >= pause;
        if !is_due(&self.freed()) {
            return;
        }
        let store = self.machine().store().clone();
        let shelf = store.shelf().clone();
        let of_call = store.clone();
        let look = move || Ok((of_call.has_given_up(upto)?, of_call.bounds()?.purged));
        let Ok((has_some, purged)) = shelf.run_io(look).await else {
            return;
        };
        let (at, any) = (C::now(), has_some);
        let before = std::mem::replace(&mut *self.freed(), Freed { at, any });
        match purged {
            _ if !has_some => {
                if before.any && fills_up {
                    let of_call = shelf.clone();
                    // What another replica had done a moment ago may have been before these were gone.
                    let is_too_soon = shelf.run_io(move || of_call.reclaim()).await.is_ok_and(|done| !done);
                    self.freed().any = is_too_soon;
                }
            }
            // One purge removes only so many.
            Some((index, marker)) if index >= upto => {
                // What it leaves, the next look finds again.
                let _ = durably(&store, |done| store.purge(index, marker, done)).await;
            }
            _ => self.purge(upto.0).await,
        }
    }

    /// About how many bytes the log has of those that came since the start.
    pub(crate) fn log_grown(&self) -> u64 {
        self.grown.load(Ordering::Relaxed)
    }

    /// Whether it is sending a snapshot. If so, the growth of its log counts from now: the receiver then has as long to catch up
    /// as a follower that was away.
    pub(crate) fn keeps_log_for_transfer(&self) -> bool {
        let is_sending = self.machine().transfers().any();
        if is_sending {
            self.grown.store(0, Ordering::Relaxed);
        }
        is_sending
    }

    fn freed(&self) -> MutexGuard<'_, Freed<C>> {
        self.freed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Lets the log go up to `upto`, which must be applied.
    pub(crate) async fn purge(&self, upto: u64) {
        let (metrics, grown) = (self.metrics(), self.log_grown());
        let (purged, applied) = (index_of(&metrics.purged), index_of(&metrics.last_applied));
        if upto > purged && self.let_go(upto).await {
            let gone = share_gone(grown, purged..applied, upto);
            let less = |grown: u64| Some(grown.saturating_sub(gone));
            let _ = self.grown.fetch_update(Ordering::Relaxed, Ordering::Relaxed, less);
        }
    }

    /// Lets go of the entries that the group was founded with, if the log still has them. So a replica that begins with nothing
    /// gets a snapshot, whoever leads: that goes at the pace of transfers, and a log does not.
    pub(crate) async fn forget_founding(&self) {
        let metrics = self.metrics();
        if metrics.purged.is_none() && index_of(&metrics.last_applied) >= FOUNDING {
            self.let_go(FOUNDING).await;
        }
    }

    async fn let_go(&self, upto: u64) -> bool {
        // openraft purges up to its last snapshot; ours is a view of the applied state, made in no time. A replica that
        // is stopping has no log to care for.
        if self.raft.trigger().snapshot().await.is_err() {
            return false;
        }
        let wait = self.raft.wait(Some(Duration::from_millis(SNAPSHOT_STEP_MS)));
        let built = wait
            .metrics(|metrics| index_of(&metrics.snapshot) >= upto, "snapshot for a purge")
            .await;
        built.is_ok() && self.raft.trigger().purge_log(upto).await.is_ok()
    }
}

/// How many of the bytes of a log go with a purge, if its entries are of one size. What stays still counts towards the bounds.
fn share_gone(bytes: u64, log: Range<u64>, upto: u64) -> u64 {
    let [gone, all] = [upto, log.end.max(upto)].map(|end| u128::from(end.saturating_sub(log.start)));
    u64::try_from(u128::from(bytes) * gone / all.max(1)).unwrap_or(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_purge_that_is_held_back_leaves_the_rest_counted() {
        assert_eq!(
            [100, 125, 200].map(|upto| share_gone(800, 100..200, upto)),
            [0, 200, 800]
        );
    }
}
