//! Balances leaders across their groups' locations (DESIGN D13). A node or shelf that was unavailable leads no group until this
//! module restores its share. [`leader_of`] picks the preferred leader.
//!
//! Invariants
//! - No leader moves until cluster health has been unchanged for a while.
//! - A leader transfers only to a voter that has all committed entries, so that no write is delayed.

use std::sync::Weak;
use std::time::Duration;

use openraft::Instant;
use openraft::type_config::TypeConfigExt;
use placement::leader_of;

use super::Groups;
use crate::limits::{LEADER_BALANCE_DELAY_MS, LEADER_BALANCE_INTERVAL_MS};
use crate::types::GroupTypes;

/// Transfers locally led groups to their preferred leaders, one at a time. Exits when the last handle is dropped.
pub(super) async fn balance<C: GroupTypes>(groups: Weak<Groups<C>>) {
    let (settle_time, transfer_interval) = (
        Duration::from_millis(LEADER_BALANCE_DELAY_MS),
        Duration::from_millis(LEADER_BALANCE_INTERVAL_MS),
    );
    let (mut last_health, mut stable_since) = (None, C::now());
    loop {
        let Some(groups) = groups.upgrade() else { return };
        let health = groups.peers.health().clone();
        if last_health.as_ref() != Some(&health) {
            (last_health, stable_since) = (Some(health), C::now());
        }
        // Scanning every group is costly and usually finds nothing.
        let has_moved = stable_since.elapsed() >= settle_time && groups.balance_one().await;
        drop(groups);
        C::sleep(if has_moved { transfer_interval } else { settle_time }).await;
    }
}

impl<C: GroupTypes> Groups<C> {
    /// Transfers leadership of the first group that has a different preferred leader. Returns whether a transfer was started.
    async fn balance_one(&self) -> bool {
        let is_unfit = self.peers.unfit_to_lead();
        for replica in self.replicas.all() {
            if !replica.leads() || self.changing_votes().contains(&replica.group()) {
                continue;
            }
            let members = replica.members().into_iter();
            let voters = members
                .filter(|(_, _, votes)| votes.new)
                .map(|(id, place, _)| (place, id));
            let preferred = leader_of(replica.group(), voters.collect(), &is_unfit);
            if let Some(preferred) = preferred.filter(|preferred| *preferred != replica.id())
                && replica.hand_over_to(preferred, self.requests.noop_command()).await
            {
                tracing::debug!(group = %replica.group(), leader = %preferred, "transferring leadership for balance");
                return true;
            }
        }
        false
    }
}
