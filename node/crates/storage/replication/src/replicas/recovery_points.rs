//! Recovery points (`docs/developer/sites.md`). A standby's node keeps asking the voters' nodes where their logs end, in one frame
//! for many groups. That wakes no quiescent group. `replica/proofs.rs` derives the points from the answers.
//!
//! Without a proof, as after a restart, a saved point counts, or the log time of the last applied entry: whatever was acknowledged
//! before that entry was stamped precedes it in the log.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{GroupId, NodeId, ReplicaId};
use openraft::type_config::TypeConfigExt;

use super::{Replica, Replicas};
use crate::api::Token;
use crate::limits::{
    CLOCK_OFFSET_MS_MAX, GROUPS_PER_FRAME_MAX, HEARTBEAT_BATCH_TIMEOUT_MS, LOG_ENDS_INTERVAL_MS, LOG_ENDS_TIMEOUT_MS,
};
use crate::rpc::{self, RecoveryPointRow, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::GroupTypes;
use crate::watched::Watched;

/// The points from before a restart: for each replica, the entry that it had applied, and the time.
pub(super) type SavedPoints = Watched<BTreeMap<ReplicaId, (Token, u64)>>;

/// How much of its group's data a replica is known to have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecoveryPoint {
    /// The group.
    pub group: GroupId,
    /// The replica.
    pub replica: ReplicaId,
    /// The replica's node.
    pub node: NodeId,
    /// The last entry that the replica has applied.
    pub applied: Token,
    /// The replica has every write that was acknowledged before this time, in milliseconds since 1970. Zero if it is empty.
    pub time_ms: u64,
    /// The age of that time on the clock of the replica's node, in milliseconds.
    pub lag_ms: u64,
}

/// The latest point of each group.
fn latest_by_group(points: impl IntoIterator<Item = RecoveryPoint>) -> BTreeMap<GroupId, RecoveryPoint> {
    let mut latest = BTreeMap::new();
    for point in points {
        let known = latest.entry(point.group).or_insert(point);
        // The replica with more entries also has everything that the other one has proved.
        let (time_ms, lag_ms) = (known.time_ms.max(point.time_ms), known.lag_ms.min(point.lag_ms));
        let ahead = if point.applied > known.applied { point } else { *known };
        *known = RecoveryPoint {
            time_ms,
            lag_ms,
            ..ahead
        };
    }
    latest
}

impl<C: GroupTypes> Replicas<C> {
    /// Starts the task that asks for log ends while this node is at the standby. It exits when this value is dropped.
    pub(crate) fn run_recovery_proofs(self: &Arc<Self>) {
        drop(C::spawn(run_proofs(Arc::downgrade(self))));
    }

    /// Sends one round of questions. Does not wait, so that a slow node delays no other.
    fn ask_voters(self: &Arc<Self>) {
        let mut by_node = BTreeMap::<NodeId, Vec<(ReplicaId, ReplicaId)>>::new();
        for replica in self.all() {
            for (voter, place, votes) in replica.members() {
                if votes.is_voter() && !self.peers.is_dead(place.node) {
                    by_node.entry(place.node).or_default().push((replica.id(), voter));
                }
            }
        }
        for (node, pairs) in by_node {
            for part in pairs.chunks(GROUPS_PER_FRAME_MAX) {
                drop(C::spawn(self.clone().request_log_ends(node, part.to_vec())));
            }
        }
    }

    /// `pairs` has local replicas, each with a voter of its group at `node`.
    async fn request_log_ends(self: Arc<Self>, node: NodeId, pairs: Vec<(ReplicaId, ReplicaId)>) {
        let asked_ms = self.peers.timeline().stamp_ms();
        let replicas = pairs.iter().map(|(_, voter)| *voter).collect();
        let frame = rpc::write_request(&RequestRow::LogEnds { replicas }, &[]);
        let timeout = Duration::from_millis(LOG_ENDS_TIMEOUT_MS);
        let Ok(reply) = self.peers.call(node, Class::Vote, frame, timeout).await else {
            return;
        };
        let Ok((ReplyRow::LogEnds { indexes }, _)) = rpc::read_reply(&reply) else {
            return;
        };
        for ((local, voter), log_end) in pairs.into_iter().zip(indexes) {
            if let Some((replica, log_end)) = self.get(local).zip(log_end) {
                replica.record_log_end(voter, log_end, asked_ms);
            }
        }
    }

    /// Reports the last index in the log of each replica that runs here and is not stuck.
    pub(crate) async fn answer_log_ends(&self, replicas: Vec<ReplicaId>) -> Bytes {
        let mut reads = Vec::new();
        for id in replicas {
            reads.push(self.last_index_of(id));
        }
        let indexes = join_all(reads).await;
        rpc::write_reply(&ReplyRow::LogEnds { indexes }, &[])
    }

    async fn last_index_of(&self, id: ReplicaId) -> Option<u64> {
        let replica = self.get(id).filter(|_| !self.retired.contains(id))?;
        let timeout = Duration::from_millis(HEARTBEAT_BATCH_TIMEOUT_MS);
        C::timeout(timeout, replica.last_index()).await.ok().flatten()
    }

    fn recovery_point_of(&self, replica: &Replica<C>, now_ms: u64) -> RecoveryPoint {
        // The leader's clock may have been ahead.
        let logged_ms = replica.machine().applied_time_ms().saturating_sub(CLOCK_OFFSET_MS_MAX);
        // A power cut may have taken entries that the replica had applied.
        let saved = self.saved_points.borrow().get(&replica.id()).copied();
        let saved_ms = saved
            .filter(|(applied, _)| *applied <= replica.applied())
            .map_or(0, |(_, time_ms)| time_ms);
        let time_ms = replica.proved_point_ms().max(logged_ms).max(saved_ms).min(now_ms);
        RecoveryPoint {
            group: replica.group(),
            replica: replica.id(),
            node: self.peers.node(),
            applied: replica.applied(),
            time_ms,
            lag_ms: now_ms - time_ms,
        }
    }

    /// The points of the local replicas of one group, or of all groups.
    pub(crate) fn recovery_points(&self, group: Option<GroupId>) -> BTreeMap<GroupId, RecoveryPoint> {
        let now_ms = self.peers.timeline().stamp_ms();
        let mut replicas = group.map_or_else(|| self.all(), |group| self.of_group(group));
        replicas.retain(|replica| !self.retired.contains(replica.id()));
        latest_by_group(replicas.iter().map(|replica| self.recovery_point_of(replica, now_ms)))
    }

    /// Answers [`Replicas::standby_points`].
    pub(crate) fn answer_recovery_points(&self, group: Option<GroupId>) -> Bytes {
        let to_row = |point: RecoveryPoint| RecoveryPointRow {
            group: point.group,
            replica: point.replica,
            applied: point.applied.0,
            time_ms: point.time_ms,
            lag_ms: point.lag_ms,
        };
        let points = self.recovery_points(group).into_values().map(to_row).collect();
        rpc::write_reply(&ReplyRow::RecoveryPoints { points }, &[])
    }

    /// Takes over the points in an answer that this node gave before its restart. Ignores anything else.
    pub(crate) fn restore_recovery_points(&self, answer: &[u8]) {
        if let Ok((ReplyRow::RecoveryPoints { points }, _)) = rpc::read_reply(&Bytes::copy_from_slice(answer)) {
            let points = points
                .into_iter()
                .map(|row| (row.replica, (Token(row.applied), row.time_ms)));
            self.saved_points.replace(points.collect());
        }
    }

    /// Asks the live nodes of the standby for their points of one group, or of all groups.
    pub(crate) async fn standby_points(
        &self,
        group: Option<GroupId>,
        timeout: Duration,
    ) -> BTreeMap<GroupId, RecoveryPoint> {
        let sites = self.peers.sites();
        let mut requests = Vec::new();
        for node in sites.nodes() {
            if sites.is_standby(node) && !self.peers.is_dead(node) {
                requests.push(self.request_recovery_points(node, group, timeout));
            }
        }
        let answers = join_all(requests).await;
        latest_by_group(answers.into_iter().flatten())
    }

    async fn request_recovery_points(
        &self,
        node: NodeId,
        group: Option<GroupId>,
        timeout: Duration,
    ) -> Vec<RecoveryPoint> {
        let frame = rpc::write_request(&RequestRow::RecoveryPoints { group }, &[]);
        let reply = self.peers.call(node, Class::Log, frame, timeout).await;
        let Ok(Ok((ReplyRow::RecoveryPoints { points }, _))) = reply.map(|reply| rpc::read_reply(&reply)) else {
            return Vec::new();
        };
        let from_row = |row: RecoveryPointRow| RecoveryPoint {
            group: row.group,
            replica: row.replica,
            node,
            applied: Token(row.applied),
            time_ms: row.time_ms,
            lag_ms: row.lag_ms,
        };
        points.into_iter().map(from_row).collect()
    }
}

async fn run_proofs<C: GroupTypes>(replicas: Weak<Replicas<C>>) {
    loop {
        C::sleep(Duration::from_millis(LOG_ENDS_INTERVAL_MS)).await;
        let Some(replicas) = replicas.upgrade() else { return };
        if replicas.peers.sites().is_standby(replicas.peers.node()) {
            replicas.ask_voters();
        }
    }
}
