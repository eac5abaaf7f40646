//! Keeps a node whose clock is off the median from leading (DESIGN D5).
//!
//! Invariant: such a node transfers its leaderships and does not campaign, unless its group has been leaderless for
//! [`LEADERLESS_TIMEOUT_MS`]. A group that only this node can lead then stays available, with the median time as log time.

use std::collections::HashMap;
use std::time::Duration;

use mail_model::GroupId;
use openraft::Instant;
use openraft::type_config::TypeConfigExt;

use super::Groups;
use crate::limits::{FAILOVER_RETRY_INTERVAL_MS, LEADERLESS_TIMEOUT_MS};
use crate::peers::ClockStatus;
use crate::types::{GroupTypes, InstantOf};

/// State retained between clock checks.
pub(super) struct ClockWatch<C: GroupTypes> {
    last_status: ClockStatus,
    /// When each group last had a healthy leader, or when this clock became skewed.
    last_led_at: HashMap<GroupId, InstantOf<C>>,
    last_transfer_at: HashMap<GroupId, InstantOf<C>>,
}

impl<C: GroupTypes> Default for ClockWatch<C> {
    fn default() -> Self {
        Self {
            last_status: ClockStatus::default(),
            last_led_at: HashMap::new(),
            last_transfer_at: HashMap::new(),
        }
    }
}

impl<C: GroupTypes> ClockWatch<C> {
    /// Whether the clock was skewed at the last check.
    pub(super) fn is_skewed(&self) -> bool {
        self.last_status.is_skewed
    }
}

impl<C: GroupTypes> Groups<C> {
    /// Checks the clock once, and gives up leadership if the clock is skewed.
    pub(super) fn check_clock(&self, watch: &mut ClockWatch<C>) {
        let status = self.peers.timeline().status();
        log_status_change(watch.last_status, status);
        let verdict = |status: ClockStatus| (status.is_skewed, status.jumped_ms.is_some());
        if verdict(watch.last_status) != verdict(status) {
            self.peers.exchange_clocks();
        }
        let was_skewed = std::mem::replace(&mut watch.last_status, status).is_skewed;
        if !status.is_skewed {
            if was_skewed {
                self.replicas
                    .all()
                    .iter()
                    .for_each(|replica| replica.set_campaigns(true));
            }
            watch.last_led_at.clear();
            return;
        }
        let health = self.peers.health().clone();
        for replica in self.replicas.all() {
            let group = replica.group();
            let has_healthy_leader = replica.leader().is_some_and(|(_, place)| !health.is_bad(place));
            let led_at = watch.last_led_at.entry(group).or_insert_with(C::now);
            if has_healthy_leader {
                *led_at = C::now();
            }
            let is_leaderless = led_at.elapsed() >= Duration::from_millis(LEADERLESS_TIMEOUT_MS);
            replica.set_campaigns(is_leaderless);
            if !replica.leads() {
                continue;
            }
            let retry_interval = Duration::from_millis(FAILOVER_RETRY_INTERVAL_MS);
            if watch
                .last_transfer_at
                .get(&group)
                .is_none_or(|transferred_at| transferred_at.elapsed() >= retry_interval)
            {
                watch.last_transfer_at.insert(group, C::now());
                let is_unfit = self.replicas.unwanted_successors(&replica);
                drop(C::spawn(async move { replica.hand_over(is_unfit).await }));
            }
        }
    }
}

/// Logs changes of the clock status.
fn log_status_change(previous: ClockStatus, current: ClockStatus) {
    match (previous.is_skewed, current.is_skewed) {
        (false, true) => tracing::error!(
            ahead_ms = current.ahead_ms,
            "this node's clock differs from the other nodes' clocks; it will not lead until the clock is corrected"
        ),
        (true, false) => tracing::info!("this node's clock is correct again"),
        _ => {}
    }
    match (previous.jumped_ms, current.jumped_ms) {
        (None, Some(jumped_ms)) => tracing::error!(
            jumped_ms,
            "this node's clock has jumped; expiry ignores the new time until it is confirmed"
        ),
        (Some(_), None) => tracing::info!("this node's clock is trusted again"),
        _ => {}
    }
}
