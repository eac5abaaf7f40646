//! Failure detection (DESIGN D13). Each node sends each other node a small frame every [`LIVENESS_INTERVAL_MS`], and immediately
//! when a shelf's status changes. The frame reports the sender's shelves, and the reply carries the receiver's time.

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{NodeId, ShelfId};
use openraft::Instant;
use openraft::type_config::TypeConfigExt;
use placement::FreeSpaceClass;

use super::{Health, Peers};
use crate::limits::{LIVENESS_INTERVAL_MS, LIVENESS_TIMEOUT_MS};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::GroupTypes;

impl<C: GroupTypes> Peers<C> {
    /// Starts probing another node. The task exits when this value or the `Arc` behind `probe_guard` is dropped.
    pub(super) fn spawn_probe(self: &Arc<Self>, node: NodeId, probe_guard: Weak<()>) {
        drop(C::spawn(probe_loop(Arc::downgrade(self), node, probe_guard)));
    }

    /// Encodes this node's liveness frame.
    fn liveness_frame(&self, health: &Health) -> Bytes {
        let low_space = health.low_space_shelves.get(&self.node).into_iter().flatten();
        let unfit_shelves = health.unfit_shelves.get(&self.node).into_iter().flatten();
        let row = RequestRow::Liveness {
            bad_shelves: health.local_bad_shelves.iter().copied().collect(),
            low_space_shelves: low_space.map(|(shelf, class)| (*shelf, *class)).collect(),
            unfit_shelves: unfit_shelves.copied().collect(),
        };
        rpc::write_request(&row, &[])
    }

    /// Records another node's liveness frame, and replies with this node's time.
    pub(crate) fn handle_liveness(
        &self,
        from: NodeId,
        bad_shelves: Vec<ShelfId>,
        low_space_shelves: Vec<(ShelfId, FreeSpaceClass)>,
        unfit_shelves: Vec<ShelfId>,
    ) -> Bytes {
        self.record_caller(from);
        self.health.modify(|health| {
            let changed = [
                health.set_bad(from, bad_shelves),
                health.set_low_space(from, low_space_shelves),
                health.set_unfit(from, unfit_shelves),
            ];
            changed.contains(&true)
        });
        let clock_ms = self.timeline.now_ms();
        rpc::write_reply(&ReplyRow::Alive { clock_ms }, &[])
    }
}

async fn probe_loop<C: GroupTypes>(peers: Weak<Peers<C>>, node: NodeId, probe_guard: Weak<()>) {
    let liveness_timeout = Duration::from_millis(LIVENESS_TIMEOUT_MS);
    let mut last_reply_at = C::now();
    // The time before the first reply is start-up and is not recorded as silence.
    let mut silence_histogram: Option<metrics::Histogram> = None;
    loop {
        let Some(peers) = peers.upgrade() else { return };
        if probe_guard.strong_count() == 0 {
            return peers.clear_health(node);
        }
        let frame = peers.liveness_frame(&peers.health());
        let (sent_at, sent_ms) = (C::now(), peers.timeline.mono_ms());
        if let Ok(reply) = peers.call(node, Class::Vote, frame.clone(), liveness_timeout).await {
            match &silence_histogram {
                Some(silence_histogram) => silence_histogram.record(last_reply_at.elapsed().as_secs_f64()),
                None => {
                    silence_histogram =
                        Some(metrics::histogram!("holdfast_node_silence_seconds", "node" => node.to_string()))
                }
            }
            last_reply_at = C::now();
            if let Ok((ReplyRow::Alive { clock_ms }, _)) = rpc::read_reply(&reply) {
                peers.timeline.record_peer_time(node, sent_ms, clock_ms);
            }
            peers.round_trips.borrow().insert(node, sent_at.elapsed());
        } else {
            peers.round_trips.borrow().remove(&node);
        }
        let stays_dead = silence_histogram.is_none() && peers.health().dead.contains(&node);
        let is_dead = stays_dead || last_reply_at.elapsed() >= liveness_timeout;
        if peers.health.modify(|health| health.set_dead(node, is_dead)) {
            if is_dead {
                tracing::warn!(%node, "node does not answer");
            } else {
                tracing::info!(%node, "node answers again");
            }
        }
        // Report a shelf failure immediately, because failover of its groups depends on it.
        let frame_changed = peers.health.wait_for(|health| peers.liveness_frame(health) != frame);
        let _ = C::timeout(Duration::from_millis(LIVENESS_INTERVAL_MS), frame_changed).await;
    }
}
