//! Failure detection (DESIGN D13). A probe is a small frame that reports the sender's shelves. Its reply carries the receiver's
//! time. `schedule.rs` has the regular probes. Beside those, a node probes at once:
//!
//! | whom | when |
//! |---|---|
//! | all nodes | the status of one of its shelves changes |
//! | all nodes | so many nodes are suspected at once that another may have failed with its watchers (`suspicions.rs`) |
//! | a suspected node | a watcher of that node has waited [`WATCH_INTERVAL_MS`] for a reply, and tells all nodes |
//! | a node that it calls | the call fails, or a request to a group is slow. This finds a partition between only these two |
//! | a node that asks for it | that node has started, or its clock has changed |
//! | a dead node | that node's own probe arrives |
//!
//! Invariants
//! - A node counts as dead only after this node's own probes have failed. A suspicion alone changes nothing.
//! - A node that stops answering its watchers is dead for all nodes [`DETECTION_MS_MAX`] after its last reply, if it is reported.
//!   An overloaded node takes longer (`overload.rs`).
//! - A probe is repeated until it is answered, so a change of a shelf reaches every node that can be reached.

use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{NodeId, ShelfId};
use openraft::Instant;
use openraft::type_config::TypeConfigExt;
use placement::FreeSpaceClass;

use super::Peers;
use super::others::ProbeState;
use super::schedule::Role;
use super::suspicions::Throttle;
use crate::limits::{
    CLOCK_SAMPLE_TTL_MS, DETECTION_MS_MAX, LIVENESS_INTERVAL_MS, LIVENESS_TIMEOUT_MS, OVERLOADED_TIMEOUT_MS,
    PROBE_TURN_MS, RETURNED_NODE_QUERY_MS, WATCH_INTERVAL_MS,
};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{GroupTypes, InstantOf};
use crate::watched::Watched;

const INTERVAL: Duration = Duration::from_millis(WATCH_INTERVAL_MS);
const RETRY_DELAY: Duration = Duration::from_millis(LIVENESS_INTERVAL_MS);
const TIMEOUT: Duration = Duration::from_millis(LIVENESS_TIMEOUT_MS);
const OVERLOADED_TIMEOUT: Duration = Duration::from_millis(OVERLOADED_TIMEOUT_MS);

impl<C: GroupTypes> Peers<C> {
    /// Starts probing another node. The task exits when this value is dropped, or `state` says that the node is removed.
    pub(super) fn spawn_probe(self: &Arc<Self>, node: NodeId, state: Arc<Watched<ProbeState>>) {
        let prober = Prober::<C> {
            node,
            state,
            silent_since: C::now(),
            is_answering: false,
            silence_histogram: None,
            reports: Throttle::default(),
            slow_reply_pause: INTERVAL,
            probe_count: 0,
        };
        drop(C::spawn(prober.run(Arc::downgrade(self))));
    }

    /// Encodes this node's liveness frame.
    fn liveness_frame(&self) -> Bytes {
        let health = self.health();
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
        if self.is_dead(from) {
            self.probe_unwatched(from, false);
        }
        let clock_ms = self.timeline.now_ms();
        rpc::write_reply(&ReplyRow::Alive { clock_ms }, &[])
    }

    /// Probes `node`, which either is the sender or is suspected by the sender.
    pub(crate) fn handle_probe_request(&self, from: NodeId, node: NodeId) -> Bytes {
        if node == from {
            self.probe_unwatched(node, false);
        } else if !self.is_dead(node) {
            self.probe_unwatched(node, true);
            self.record_suspect(node);
        }
        rpc::write_reply(&ReplyRow::Done, &[])
    }

    /// Probes a node after a call to it has failed or is slow.
    pub(super) fn check_node(&self, node: NodeId) {
        if self.is_large_cluster() && !self.is_dead(node) {
            self.probe_unwatched(node, false);
        }
    }

    pub(crate) fn is_dead(&self, node: NodeId) -> bool {
        self.health().dead.contains(&node)
    }

    /// Asks all live nodes to probe `suspect`. Does not wait for them.
    fn report_suspect(self: &Arc<Self>, suspect: NodeId) {
        self.record_suspect(suspect);
        let (peers, mut nodes) = (self.clone(), self.others());
        nodes.retain(|node| *node != suspect && !self.is_dead(*node));
        let frame = rpc::write_request(&RequestRow::Probe { node: suspect }, &[]);
        drop(C::spawn(async move {
            let mut calls = Vec::new();
            for node in nodes {
                calls.push(peers.call(node, Class::Vote, frame.clone(), TIMEOUT));
            }
            join_all(calls).await;
        }));
    }
}

/// The task that probes one node.
struct Prober<C: GroupTypes> {
    node: NodeId,
    state: Arc<Watched<ProbeState>>,
    /// The last reply. Of the pause after it, at most one interval counts as silence, or two for a suspected node.
    silent_since: InstantOf<C>,
    /// Whether the last probe was answered.
    is_answering: bool,
    /// Set by the first reply. The time before it is start-up and is not recorded as silence.
    silence_histogram: Option<metrics::Histogram>,
    /// Limits the reports that the node is late. A busy node is late often.
    reports: Throttle,
    /// The longest pause after a slow reply. It doubles with each, so that one slow reply does not make a node seem distant for long.
    slow_reply_pause: Duration,
    probe_count: usize,
}

impl<C: GroupTypes> Prober<C> {
    async fn run(mut self, weak_peers: Weak<Peers<C>>) {
        loop {
            let Some(peers) = weak_peers.upgrade() else { return };
            let due = self.state.borrow().begin_probe();
            if due.is_removed {
                return peers.clear_health(self.node);
            }
            let reports_suspicion = due.role == Role::Watched && peers.requests_probes();
            // A suspicion replaces a probe in flight with one that has a shorter timeout.
            let (state, silent_since) = (self.state.clone(), self.silent_since);
            let is_replaceable = self.is_answering && !due.is_suspected;
            let is_replaced = tokio::select! {
                biased;
                () = self.probe(&peers, due.is_suspected, reports_suspicion) => false,
                () = state.wait_for(|state| state.is_suspected), if is_replaceable => true,
            };
            if is_replaced {
                self.silent_since = silent_since;
                continue;
            }
            let is_dead = self.update_health(&peers, reports_suspicion);
            let is_done = self.is_answering && self.ask_for_probe(&peers).await;
            let role = self.state.borrow().role;
            let pause = match (is_done, is_dead) {
                (true, _) => self.pause_after_reply(&peers, role),
                (false, true) => role.pause_while_dead(self.silent_since.elapsed(), peers.health().dead.len()),
                (false, false) => RETRY_DELAY,
            };
            let is_throttled = is_done && peers.is_overloaded();
            drop(peers);
            let mut paused = Duration::ZERO;
            if is_throttled {
                // All requests for a probe wait, whoever makes them.
                paused = match role {
                    Role::Watched => Duration::from_millis(PROBE_TURN_MS),
                    Role::InTurn { .. } => OVERLOADED_TIMEOUT,
                };
                C::sleep(paused).await;
            }
            let _ = C::timeout(pause.saturating_sub(paused), self.state.wait_for(|state| state.is_due)).await;
        }
    }

    /// Sends one probe, and records its reply.
    async fn probe(&mut self, peers: &Arc<Peers<C>>, is_suspected: bool, reports_suspicion: bool) {
        let mut timeout = TIMEOUT;
        if self.is_answering {
            // A watcher reports a node after one interval of pause, and one of waiting.
            let intervals: u32 = if is_suspected { 2 } else { 1 };
            let silence = self.silent_since.elapsed().min(peers.probe_interval() * intervals);
            self.silent_since = C::now() - silence;
            timeout = timeout.min(Duration::from_millis(DETECTION_MS_MAX).saturating_sub(silence));
        }
        if peers.is_overloaded() {
            timeout = OVERLOADED_TIMEOUT;
        }
        let (sent_at, sent_ms) = (C::now(), peers.timeline.mono_ms());
        let frame = peers.liveness_frame();
        self.probe_count = self.probe_count.wrapping_add(1);
        let mut call = pin!(peers.send_probe(self.node, frame, timeout, self.probe_count));
        let mut early_reply = None;
        if reports_suspicion {
            let late_after = INTERVAL + peers.distance(self.node);
            early_reply = C::timeout(late_after, call.as_mut()).await.ok();
            if !matches!(early_reply, Some(Ok(_))) {
                peers.record_timer_delay(sent_at.elapsed().saturating_sub(late_after));
                if !peers.is_overloaded() && self.reports.admit(peers.timeline.uptime()) {
                    peers.report_suspect(self.node);
                }
            }
        }
        let reply = match early_reply {
            Some(reply) => reply,
            None => call.await,
        };
        self.is_answering = reply.is_ok();
        let Ok(reply) = reply else {
            // If this node has stalled, the reply may be waiting in its socket.
            peers.record_timer_delay(sent_at.elapsed().saturating_sub(timeout));
            peers.round_trips.borrow().remove(&self.node);
            return;
        };
        if let Ok((ReplyRow::Alive { clock_ms }, _)) = rpc::read_reply(&reply) {
            peers.timeline.record_peer_time(self.node, sent_ms, clock_ms);
        }
        peers.record_round_trip(self.node, sent_at.elapsed());
        self.record_reply(peers);
    }

    fn record_reply(&mut self, peers: &Peers<C>) {
        if let Some(histogram) = &self.silence_histogram {
            histogram.record(self.silent_since.elapsed().as_secs_f64());
        } else {
            let node = self.node.to_string();
            self.silence_histogram = Some(metrics::histogram!("holdfast_node_silence_seconds", "node" => node));
        }
        self.silent_since = C::now();
        let query_ms = if peers.is_dead(self.node) {
            RETURNED_NODE_QUERY_MS
        } else {
            2 * PROBE_TURN_MS
        };
        let until = peers.timeline.uptime() + Duration::from_millis(query_ms);
        let mut state = self.state.borrow();
        state.queried_until = state.queried_until.max(until);
    }

    /// Records and returns whether the node is dead.
    fn update_health(&self, peers: &Arc<Peers<C>>, reports_suspicion: bool) -> bool {
        let node = self.node;
        let timeout = if peers.is_overloaded() {
            OVERLOADED_TIMEOUT
        } else {
            TIMEOUT
        };
        let is_dead = !self.is_answering && (peers.is_dead(node) || self.silent_since.elapsed() >= timeout);
        if peers.health.modify(|health| health.set_dead(node, is_dead)) {
            if is_dead {
                tracing::warn!(%node, "node does not answer");
            } else {
                tracing::info!(%node, "node answers again");
            }
            if is_dead && reports_suspicion {
                // The first report may have been lost or left out.
                peers.report_suspect(node);
            }
            peers.assign_roles();
        }
        is_dead
    }

    /// Asks the node to probe this one, if that is needed. Returns false if the request has to be repeated.
    async fn ask_for_probe(&self, peers: &Peers<C>) -> bool {
        let is_needed = peers.requests_probes() && std::mem::take(&mut self.state.borrow().needs_probe_back);
        if !is_needed {
            return true;
        }
        let frame = rpc::write_request(&RequestRow::Probe { node: peers.node }, &[]);
        // The node has just answered, so a request that is given up early would only be repeated.
        let timeout = if peers.is_overloaded() {
            OVERLOADED_TIMEOUT
        } else {
            TIMEOUT
        };
        let is_answered = peers.send(self.node, Class::Vote, frame, timeout).await.is_ok();
        self.state.borrow().needs_probe_back |= !is_answered;
        is_answered
    }

    fn pause_after_reply(&mut self, peers: &Peers<C>, role: Role) -> Duration {
        let mut pause = role.pause_after_reply(peers.timeline.uptime(), peers.probe_interval());
        if role == Role::Watched {
            return pause;
        }
        if peers.has_low_latency(self.node) {
            self.slow_reply_pause = INTERVAL;
        } else {
            pause = pause.min(self.slow_reply_pause);
            self.slow_reply_pause = self.slow_reply_pause.saturating_mul(2);
        }
        // Without a sample of its wrong clock, the node would be chosen as a leader.
        if peers.timeline.skewed_nodes(peers.node).contains(&self.node) {
            pause = pause.min(Duration::from_millis(CLOCK_SAMPLE_TTL_MS / 2));
        }
        pause
    }
}
