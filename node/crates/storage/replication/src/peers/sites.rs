//! The site of each node, and what depends on the distance between sites. Without sites every node is active, serves, and is near.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use mail_model::{NodeId, Votes};
use placement::{Site, SiteRole};

use super::Peers;
use crate::limits::{SITE_APPEND_BYTES_PER_SECOND_MIN, SITE_ROUND_TRIP_MS_MAX};
use crate::types::{GroupTypes, ReplicaPlace};

/// The sites of the cluster's nodes, as seen from one node.
pub(crate) struct Sites {
    local: NodeId,
    nodes: BTreeMap<NodeId, Site>,
}

impl Sites {
    pub(super) fn new(local: NodeId, nodes: BTreeMap<NodeId, Site>) -> Self {
        Self { local, nodes }
    }

    pub(crate) fn get(&self, node: NodeId) -> Option<&Site> {
        self.nodes.get(&node)
    }

    pub(crate) fn is_serving(&self, node: NodeId) -> bool {
        self.get(node).is_none_or(Site::is_serving)
    }

    pub(crate) fn is_active(&self, node: NodeId) -> bool {
        self.get(node).is_none_or(|site| site.role == SiteRole::Active)
    }

    pub(crate) fn is_standby(&self, node: NodeId) -> bool {
        self.get(node).is_some_and(|site| site.role == SiteRole::Standby)
    }

    /// Whether a member is a learner at the standby, and this node is at the primary. Nothing here may depend on such a member.
    pub(crate) fn is_standby_learner(&self, place: ReplicaPlace, votes: Votes) -> bool {
        !votes.is_voter() && self.is_standby(place.node) && self.is_active(self.local)
    }

    /// Whether two nodes are known to be at different sites.
    pub(crate) fn are_apart(&self, one: NodeId, other: NodeId) -> bool {
        let sites = self.get(one).zip(self.get(other));
        sites.is_some_and(|(one, other)| one.name != other.name)
    }

    /// Whether two nodes are known to be at the same site.
    pub(crate) fn are_together(&self, one: NodeId, other: NodeId) -> bool {
        let sites = self.get(one).zip(self.get(other));
        sites.is_some_and(|(one, other)| one.name == other.name)
    }

    /// Whether a node is known to be at another site than this node.
    pub(crate) fn is_remote(&self, node: NodeId) -> bool {
        self.are_apart(self.local, node)
    }

    /// The nodes that have a site.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.nodes.keys().copied()
    }
}

/// Limits the rate at which this node sends snapshots to other sites. The caller supplies the uptime.
#[derive(Default)]
pub(super) struct CopyRate {
    /// Zero means no limit.
    bytes_per_second: u64,
    /// When the bytes reserved so far will have been sent.
    free_at: Duration,
}

impl CopyRate {
    /// Reserves the time for `bytes`. Returns how long they have to wait.
    fn reserve(&mut self, bytes: usize, now: Duration) -> Duration {
        let start = self.free_at.max(now);
        self.free_at = start + time_for(bytes, self.bytes_per_second);
        start.saturating_sub(now)
    }
}

/// The time that `bytes` take at a rate, or zero if the rate is zero.
fn time_for(bytes: usize, bytes_per_second: u64) -> Duration {
    let micros = (bytes as u64).saturating_mul(1_000_000).checked_div(bytes_per_second);
    Duration::from_micros(micros.unwrap_or(0))
}

impl<C: GroupTypes> Peers<C> {
    pub(crate) fn set_sites(&self, nodes: BTreeMap<NodeId, Site>) {
        let sites = Sites::new(self.node, nodes);
        let is_inactive = |node: &NodeId| *node != self.node && !sites.is_active(*node);
        let inactive_nodes = sites.nodes().filter(is_inactive).collect();
        self.timeline.set_inactive_nodes(inactive_nodes);
        self.sites.replace(Arc::new(sites));
    }

    pub(crate) fn sites(&self) -> Arc<Sites> {
        self.sites.borrow().clone()
    }

    /// The time by which timeouts for a node grow: the last round trip if the node is at another site, and else zero.
    pub(crate) fn distance(&self, node: NodeId) -> Duration {
        if !self.sites().is_remote(node) {
            return Duration::ZERO;
        }
        let round_trip = self.round_trips.borrow().get(&node).copied().unwrap_or_default();
        round_trip.min(Duration::from_millis(SITE_ROUND_TRIP_MS_MAX))
    }

    /// The timeout for an AppendEntries request of `bytes`. With the `usual` one, a full batch would never cross a long or slow
    /// link, however often it is sent.
    pub(super) fn append_timeout(&self, node: NodeId, bytes: usize, usual: Duration) -> Duration {
        if !self.sites().is_remote(node) {
            return usual;
        }
        usual + self.distance(node) * 2 + time_for(bytes, SITE_APPEND_BYTES_PER_SECOND_MIN)
    }

    pub(crate) fn set_site_copy_rate(&self, bytes_per_second: u64) {
        self.copy_rate.borrow().bytes_per_second = bytes_per_second;
    }

    /// Counts `bytes` of a snapshot for a node. Returns how long they have to wait.
    pub(super) fn reserve_copy(&self, node: NodeId, bytes: usize) -> Duration {
        if !self.sites().is_remote(node) {
            return Duration::ZERO;
        }
        metrics::counter!("holdfast_site_copied_bytes_total").increment(bytes as u64);
        self.copy_rate.borrow().reserve(bytes, self.timeline.uptime())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_between_sites_keep_their_rate_and_save_up_no_idle_time() {
        let mut rate = CopyRate {
            bytes_per_second: 1_000,
            free_at: Duration::ZERO,
        };
        let pauses = [0, 0, 600, 9_000, 9_000].map(|ms| rate.reserve(500, Duration::from_millis(ms)).as_millis());
        assert_eq!(pauses, [0, 500, 400, 0, 500]);
        let mut unlimited = CopyRate::default();
        assert!((0..3).all(|_| unlimited.reserve(1 << 20, Duration::ZERO).is_zero()));
    }
}
