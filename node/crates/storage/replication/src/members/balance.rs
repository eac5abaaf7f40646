//! Balances leaders across their groups' locations (DESIGN D13). A node or shelf that was unavailable leads no group until this
//! module restores its share. [`leader_of`] picks the preferred leader.
//!
//! Invariants
//! - No leader moves until cluster health has been unchanged for a while, except from a node that does not serve to one that does.
//! - A leader transfers only to a voter that has all committed entries, so that no write is delayed. At another site, that
//!   voter gets the last entries while writes wait.

use std::sync::Weak;
use std::time::Duration;

use openraft::Instant;
use openraft::type_config::TypeConfigExt;
use placement::leader_of;

use super::Groups;
use crate::limits::{HEARTBEAT_MS, LEADER_BALANCE_DELAY_MS, LEADER_BALANCE_INTERVAL_MS};
use crate::types::{GroupTypes, ReplicaPlace};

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
        let is_settled = stable_since.elapsed() >= settle_time;
        let is_serving = groups.peers.sites().is_serving(groups.peers.node());
        // Scanning every group is costly and usually finds nothing.
        let has_moved = (is_settled || !is_serving) && groups.balance_one(is_settled).await;
        drop(groups);
        let pause = match (has_moved, is_serving) {
            (true, _) => transfer_interval,
            (false, true) => settle_time,
            (false, false) => Duration::from_millis(HEARTBEAT_MS),
        };
        C::sleep(pause).await;
    }
}

impl<C: GroupTypes> Groups<C> {
    /// Transfers leadership of the first group that has a different preferred leader. Returns whether a transfer was started.
    async fn balance_one(&self, is_settled: bool) -> bool {
        let (is_unfit, sites) = (self.peers.unfit_to_lead(), self.peers.sites());
        for replica in self.replicas.all() {
            if !replica.leads() || self.changing_votes().contains(&replica.group()) {
                continue;
            }
            let members = replica.members().into_iter();
            let voters = members
                .filter(|(_, _, votes)| votes.new)
                .map(|(id, place, _)| (place, (id, place.node)));
            let is_serving = |place: ReplicaPlace| sites.is_serving(place.node);
            let Some((preferred, node)) = leader_of(replica.group(), voters.collect(), &is_unfit, is_serving) else {
                continue;
            };
            if preferred == replica.id() || !(is_settled || sites.is_serving(node)) {
                continue;
            }
            let noop = self.requests.noop_command();
            let has_moved = if sites.is_remote(node) {
                replica
                    .hand_over_to_site(preferred, noop, self.peers.distance(node))
                    .await
            } else {
                replica.hand_over_to(preferred, noop).await
            };
            if has_moved {
                tracing::debug!(group = %replica.group(), leader = %preferred, "transferring leadership for balance");
                return true;
            }
        }
        false
    }
}
