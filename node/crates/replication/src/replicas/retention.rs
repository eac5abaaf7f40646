//! Log retention. Replicas retain their logs by size, and twice as much for lagging followers (DESIGN D7).
//!
//! Unreferenced bodies are removed when the entries that freed them are purged. With few writes that would take forever, and a
//! full disk would stay full. In that case the log is purged just to remove those bodies.
//!
//! Invariants
//! - Only applied entries are purged. A leader keeps what a follower needs, unless the follower is far behind or the leader's
//!   shelf accepts no more mail.
//! - A replica keeps what a backup needs, unless its log exceeds a limit or its shelf is filling up (`holds.rs`). A failing
//!   backup therefore never stops mail.
//! - A replica that is sending a snapshot purges nothing. It reads the bodies without a view, and the receiver continues from the
//!   log.

use std::sync::{Arc, Weak};
use std::time::Duration;

use mail_model::LogIndex;
use openraft::type_config::TypeConfigExt;
use placement::FreeSpaceClass;

use super::{ReplicaStatus, Replicas};
use crate::limits::{FREE_BODIES_MS, LOG_CHECK_MS, LOG_HELD_FACTOR};
use crate::types::GroupTypes;

/// The last entry that a replica may purge, if its log has grown by `log_bytes` since the last purge and should retain about
/// `retention_bytes`.
fn purge_upto(status: &ReplicaStatus, grown: u64, keep: u64) -> Option<u64> {
    if grown < keep || status.applied_index == 0 {
        return None;
    }
    if !status.leads || grown >= keep.saturating_mul(2) {
        return Some(status.applied_index);
    }
    let slowest = status.matched.iter().map(|(_, index)| *index).min();
    Some(slowest.unwrap_or(u64::MAX).min(status.applied_index)).filter(|upto| *upto > 0)
}

/// The last entry that backups allow a replica to purge. Backups need the log after `hold`.
fn backup_purge_limit(hold: Option<LogIndex>, grown: u64, keep: u64) -> u64 {
    let hold_applies = grown < keep.saturating_mul(LOG_HELD_FACTOR);
    hold.filter(|_| hold_applies).map_or(u64::MAX, |hold| hold.0)
}

impl<C: GroupTypes> Replicas<C> {
    /// Starts trimming the local replicas' logs to about `retention_bytes` each. The task exits when this value is dropped.
    pub(crate) fn start_log_retention(self: &Arc<Self>, keep_bytes: u64) {
        drop(C::spawn(retention_loop(Arc::downgrade(self), keep_bytes)));
    }
}

async fn retention_loop<C: GroupTypes>(replicas: Weak<Replicas<C>>, keep_bytes: u64) {
    loop {
        C::sleep(Duration::from_millis(LOG_CHECK_MS)).await;
        let Some(replicas) = replicas.upgrade() else { return };
        for replica in replicas.all() {
            let status = replica.status();
            if replica.keeps_log_for_transfer() {
                continue;
            }
            let (free_space, all_available) = {
                let health = replicas.peers.health();
                let mut places = status.members.iter().map(|(_, place, _)| *place);
                (
                    health.free_space(replica.place()),
                    places.all(|place| !health.is_bad(place)),
                )
            };
            let held_after = backup_purge_limit(
                replicas.holds.purge_limit(status.group, free_space),
                replica.appended_bytes(),
                keep_bytes,
            );
            match purge_upto(&status, replica.appended_bytes(), keep_bytes) {
                Some(upto) => replica.purge(upto.min(held_after)).await,
                None => replica.purge_bootstrap_entries().await,
            }
            // An unavailable member needs the log, or else a costlier snapshot. Rejecting mail is worse than either.
            let (grown, is_urgent) = match free_space {
                FreeSpaceClass::Enough => (1, false),
                FreeSpaceClass::NoReplicas | FreeSpaceClass::NoLeaders => (1, all_available),
                FreeSpaceClass::NoGrowth | FreeSpaceClass::Nothing => (2, true),
            };
            if let Some(upto) = purge_upto(&status, grown, 1) {
                let pause_ms = if is_urgent { LOG_CHECK_MS } else { FREE_BODIES_MS };
                let freeing = replica.free_bodies(
                    LogIndex(upto.min(held_after)),
                    pause_ms,
                    free_space > FreeSpaceClass::Enough,
                );
                // One hung disk must not delay the replicas on other disks for long.
                drop(C::timeout(Duration::from_millis(LOG_CHECK_MS), freeing).await);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_model::{GroupId, ReplicaId};

    const KEEP: u64 = 1_000;

    fn leader(applied_index: u64, matched: &[u64]) -> ReplicaStatus {
        ReplicaStatus {
            replica: ReplicaId(1),
            group: GroupId(1),
            leads: true,
            votes: true,
            leader: Some(ReplicaId(1)),
            term: 1,
            last_index: applied_index,
            committed_index: applied_index,
            applied_index,
            members: Vec::new(),
            matched: (1..).map(ReplicaId).zip(matched.iter().copied()).collect(),
            stopped: None,
        }
    }

    #[test]
    fn small_log_is_not_purged() {
        assert_eq!(purge_upto(&leader(100, &[100, 100]), KEEP - 1, KEEP), None);
    }

    #[test]
    fn leader_retains_the_log_for_a_lagging_follower_up_to_a_limit() {
        assert_eq!(purge_upto(&leader(100, &[100, 40]), KEEP, KEEP), Some(40));
        assert_eq!(purge_upto(&leader(100, &[100, 0]), KEEP, KEEP), None);
        assert_eq!(purge_upto(&leader(100, &[100, 40]), 2 * KEEP, KEEP), Some(100));
    }

    #[test]
    fn a_backup_holds_the_log_up_to_a_bound() {
        let (hold, bound) = (Some(LogIndex(40)), LOG_HELD_FACTOR * KEEP);
        assert_eq!(backup_purge_limit(hold, bound - 1, KEEP), 40);
        assert_eq!(backup_purge_limit(hold, bound, KEEP), u64::MAX);
        assert_eq!(backup_purge_limit(None, 0, KEEP), u64::MAX);
    }

    #[test]
    fn a_follower_purges_what_it_has_applied() {
        let follower = ReplicaStatus {
            leads: false,
            ..leader(70, &[])
        };
        assert_eq!(purge_upto(&follower, KEEP, KEEP), Some(70));
    }
}
