//! This node's two clocks, and what the other nodes' clocks show (DESIGN D5). What follows from them is decided in `clock.rs`.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use mail_model::NodeId;
use openraft::Instant;
use openraft::type_config::TypeConfigExt;

use super::clock::{Clock, ClockJudge, ClockStatus, Instants};
use crate::limits::CLOCK_ROUND_TRIP_MS;
use crate::types::{GroupTypes, InstantOf};

/// See the module.
pub(crate) struct Timeline<C: GroupTypes> {
    clock: Arc<dyn Clock>,
    judge: Mutex<ClockJudge>,
    started: InstantOf<C>,
}

impl<C: GroupTypes> Timeline<C> {
    /// Begins now, in a cluster with so many `others`.
    pub(super) fn new(clock: Arc<dyn Clock>, others: usize) -> Self {
        Self {
            clock,
            judge: Mutex::new(ClockJudge::new(others)),
            started: C::now(),
        }
    }

    /// Says how many other nodes the cluster has now.
    pub(super) fn set_others(&self, others: usize) {
        self.judge().others = others;
    }

    fn judge(&self) -> MutexGuard<'_, ClockJudge> {
        self.judge.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn instants(&self) -> Instants {
        Instants {
            mono_ms: self.mono_ms(),
            wall_ms: self.clock.now_ms(),
        }
    }

    /// How long this node runs.
    pub(crate) fn uptime(&self) -> Duration {
        self.started.elapsed()
    }

    /// The same in milliseconds.
    pub(super) fn mono_ms(&self) -> u64 {
        u64::try_from(self.uptime().as_millis()).unwrap_or(u64::MAX)
    }

    /// Log time for what is proposed now, in milliseconds since 1970.
    pub(crate) fn stamp_ms(&self) -> u64 {
        self.judge().stamp_ms(self.instants())
    }

    /// This node's time, for the others to compare theirs with, in milliseconds since 1970.
    pub(super) fn now_ms(&self) -> u64 {
        self.judge().timeline_ms(self.instants())
    }

    /// How this node's clock is, next to those of the others.
    pub(crate) fn status(&self) -> ClockStatus {
        self.judge().status(self.instants())
    }

    /// Takes note of another node's time, read in the middle of a round trip that began at `sent_ms` of [`Timeline::mono_ms`].
    pub(super) fn compare(&self, node: NodeId, sent_ms: u64, their_ms: u64) {
        let round_trip_ms = self.mono_ms().saturating_sub(sent_ms);
        if round_trip_ms <= CLOCK_ROUND_TRIP_MS {
            self.judge().heard(node, sent_ms + round_trip_ms / 2, their_ms);
        }
    }

    /// Nodes whose clocks are off the median, `own` among them if this node's is.
    pub(super) fn nodes_off(&self, own: NodeId) -> BTreeSet<NodeId> {
        let now = self.instants();
        let mut judge = self.judge();
        let own = judge.status(now).is_off.then_some(own);
        judge.others_off(now).into_iter().chain(own).collect()
    }
}
