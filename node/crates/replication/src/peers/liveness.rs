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
use crate::limits::{DEAD_AFTER_MS, LIVENESS_MS};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::GroupTypes;

impl<C: GroupTypes> Peers<C> {
    /// Starts probing another node. The task exits when this value or the `Arc` behind `probe_guard` is dropped.
    pub(super) fn spawn_probe(self: &Arc<Self>, node: NodeId, wanted: Weak<()>) {
        drop(C::spawn(probe_loop(Arc::downgrade(self), node, wanted)));
    }

    /// Encodes this node's liveness frame.
    fn liveness_frame(&self, health: &Health) -> Bytes {
        let short_of_room = health.low_space_shelves.get(&self.node).into_iter().flatten();
        let unfit_shelves = health.unfit_shelves.get(&self.node).into_iter().flatten();
        let row = RequestRow::Liveness {
            bad_shelves: health.own_bad_shelves.iter().copied().collect(),
            low_space_shelves: short_of_room.map(|(shelf, room)| (*shelf, *room)).collect(),
            unfit_shelves: unfit_shelves.copied().collect(),
        };
        rpc::write_request(&row, &[])
    }

    /// Records another node's liveness frame, and replies with this node's time.
    pub(crate) fn handle_liveness(
        &self,
        from: NodeId,
        bad_shelves: Vec<ShelfId>,
        short_of_room: Vec<(ShelfId, FreeSpaceClass)>,
        unfit_shelves: Vec<ShelfId>,
    ) -> Bytes {
        self.record_caller(from);
        self.health.modify(|health| {
            let changed = [
                health.set_bad(from, bad_shelves),
                health.set_low_space(from, short_of_room),
                health.set_unfit(from, unfit_shelves),
            ];
            changed.contains(&true)
        });
        let clock_ms = self.timeline.now_ms();
        rpc::write_reply(&ReplyRow::Alive { clock_ms }, &[])
    }
}

async fn probe_loop<C: GroupTypes>(peers: Weak<Peers<C>>, node: NodeId, wanted: Weak<()>) {
    let dead_after = Duration::from_millis(DEAD_AFTER_MS);
    let mut last_reply_at = C::now();
    // The time before the first reply is start-up and is not recorded as silence.
    let mut silences: Option<metrics::Histogram> = None;
    loop {
        let Some(peers) = peers.upgrade() else { return };
        if wanted.strong_count() == 0 {
            return peers.forget(node);
        }
        let frame = peers.liveness_frame(&peers.health());
        let (sent, sent_ms) = (C::now(), peers.timeline.mono_ms());
        if let Ok(reply) = peers.call(node, Class::Vote, frame.clone(), dead_after).await {
            match &silences {
                Some(silences) => silences.record(last_reply_at.elapsed().as_secs_f64()),
                None => {
                    silences = Some(metrics::histogram!("holdfast_node_silence_seconds", "node" => node.to_string()))
                }
            }
            last_reply_at = C::now();
            if let Ok((ReplyRow::Alive { clock_ms }, _)) = rpc::read_reply(&reply) {
                peers.timeline.record_peer_time(node, sent_ms, clock_ms);
            }
            peers.round_trips.borrow().insert(node, sent.elapsed());
        } else {
            peers.round_trips.borrow().remove(&node);
        }
        let stays_dead = silences.is_none() && peers.health().dead.contains(&node);
        let is_dead = stays_dead || last_reply_at.elapsed() >= dead_after;
        if peers.health.modify(|health| health.set_dead(node, is_dead)) {
            if is_dead {
                tracing::warn!(%node, "node does not answer");
            } else {
                tracing::info!(%node, "node answers again");
            }
        }
        // Report a shelf failure immediately, because failover of its groups depends on it.
        let frame_changed = peers.health.wait_for(|health| peers.liveness_frame(health) != frame);
        let _ = C::timeout(Duration::from_millis(LIVENESS_MS), frame_changed).await;
    }
}
