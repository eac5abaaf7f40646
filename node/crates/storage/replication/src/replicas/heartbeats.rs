//! Drives the timers of local replicas. All leaders send heartbeats at the same instant. openraft's own timers, which tick ten
//! times a second per group, run only for replicas that have not heard from a leader (`Replica::tick`). For quiescent groups, one
//! roll call (a batched liveness check of the followers) per node replaces the heartbeats (`replica/quiescence.rs`). A large
//! cluster leaves out most roll calls, but never a group's first, from which its followers learn to wait for the next.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures::future::{join, join_all};
use mail_model::{NodeId, ReplicaId};
use openraft::Instant;
use openraft::type_config::TypeConfigExt;

use super::replica::LeaderTick;
use super::{Replica, Replicas};
use crate::limits::{
    GROUPS_PER_FRAME_MAX, HEARTBEAT_MS, LARGE_CLUSTER_ROLL_CALL_HEARTBEATS, ROLL_CALL_TIMEOUT_MS, SITE_AWAKE_GROUPS_MAX,
};
use crate::record::LogIdRow;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::{Class, TransportError};
use crate::types::{GroupTypes, LogId};

/// A follower in a quiescent group, with its local leader and their last entry.
type RollCallEntry<'r, C> = (ReplicaId, &'r Replica<C>, LogId);

impl<C: GroupTypes> Replicas<C> {
    /// Starts the timer task for all replicas. It exits when this value is dropped.
    pub(crate) fn run_heartbeats(self: &Arc<Self>) {
        drop(C::spawn(run_heartbeats(Arc::downgrade(self))));
    }

    /// One heartbeat tick for all replicas.
    async fn tick(self: Arc<Self>, number: u64) {
        self.peers.set_level(self.plans.cluster_level());
        let is_roll_call_due =
            !self.peers.is_large_cluster() || number.is_multiple_of(LARGE_CLUSTER_ROLL_CALL_HEARTBEATS);
        let replicas = self.all();
        let mut heartbeats = Vec::new();
        let mut entries_by_node = BTreeMap::<NodeId, Vec<RollCallEntry<'_, C>>>::new();
        let mut awake_count = 0;
        for replica in &replicas {
            let (absent, is_stretched) = self.members_at_other_sites(replica);
            if is_stretched && awake_count < SITE_AWAKE_GROUPS_MAX {
                awake_count += 1;
                replica.end_quiescence();
            }
            match replica.tick(&absent) {
                None => {}
                Some(LeaderTick::Heartbeat) => heartbeats.push(replica.send_heartbeats()),
                Some(LeaderTick::RollCall(_)) if !is_roll_call_due && !replica.is_newly_quiescent() => {}
                Some(LeaderTick::RollCall(last)) => {
                    for (id, place) in replica.membership().nodes() {
                        if *id == replica.id() || absent.contains(id) {
                            continue;
                        }
                        entries_by_node
                            .entry(place.node)
                            .or_default()
                            .push((*id, replica, last));
                    }
                }
            }
        }
        let mut calls = Vec::new();
        for (node, node_entries) in &entries_by_node {
            calls.extend(
                node_entries
                    .chunks(GROUPS_PER_FRAME_MAX)
                    .map(|part| self.send_roll_call(*node, part)),
            );
        }
        join(join_all(heartbeats), join_all(calls)).await;
    }

    /// For a leader: its failed learners at the standby, and whether it has a voter at another site.
    fn members_at_other_sites(&self, replica: &Replica<C>) -> (Vec<ReplicaId>, bool) {
        let sites = self.peers.sites();
        let (mut absent, mut is_stretched) = (Vec::new(), false);
        if sites.get(self.peers.node()).is_some() && replica.leads() {
            for (id, place, votes) in replica.members() {
                is_stretched |= votes.is_voter() && sites.is_remote(place.node);
                if sites.is_standby_learner(place, votes) && self.peers.health().is_bad(place) {
                    absent.push(id);
                }
            }
        }
        (absent, is_stretched)
    }

    /// Sends a roll call to `node`, and wakes each group whose follower is not present.
    async fn send_roll_call(&self, node: NodeId, entries: &[RollCallEntry<'_, C>]) {
        let followers = entries.iter().map(|(id, _, last)| (*id, last.into())).collect();
        let frame = rpc::write_request(&RequestRow::RollCall { followers }, &[]);
        let reply = self
            .peers
            .call(node, Class::Vote, frame, Duration::from_millis(ROLL_CALL_TIMEOUT_MS));
        let presence = match reply.await.map(|reply| rpc::read_reply(&reply)) {
            Ok(Ok((ReplyRow::Present { is_present: each }, _))) => each,
            // The reply is probably only late, and heartbeats would add to the load.
            Err(TransportError::NoReply(..)) if self.peers.is_overloaded() && !self.peers.is_dead(node) => return,
            _ => Vec::new(),
        };
        let mut heartbeats = Vec::new();
        for (position, (_, leader, _)) in entries.iter().enumerate() {
            if presence.get(position) != Some(&true) {
                leader.end_quiescence();
                heartbeats.push(leader.send_heartbeats());
            }
        }
        join_all(heartbeats).await;
    }

    /// Reports which of these replicas follow the leader of the given entry and have applied it. Never waits.
    pub(crate) fn answer_roll_call(&self, followers: Vec<(ReplicaId, LogIdRow)>) -> Bytes {
        let is_present = |(id, last)| {
            let last = LogId::from(last);
            !self.retired.contains(last.leader_id.node_id)
                && self.get(id).is_some_and(|replica| replica.is_present(last))
        };
        let presence = followers.into_iter().map(is_present).collect();
        rpc::write_reply(&ReplyRow::Present { is_present: presence }, &[])
    }
}

async fn run_heartbeats<C: GroupTypes>(replicas: Weak<Replicas<C>>) {
    let interval = Duration::from_millis(HEARTBEAT_MS);
    let mut delay = Duration::ZERO;
    for number in 0_u64.. {
        let Some(replicas) = replicas.upgrade() else { return };
        replicas.peers.record_timer_delay(delay);
        let started_at = C::now();
        // A stuck replica queues thousands of heartbeats and then blocks. The timeout keeps it from delaying the other replicas.
        let _ = join(C::timeout(interval, replicas.tick(number)), C::sleep(interval)).await;
        delay = started_at.elapsed().saturating_sub(interval);
    }
}
