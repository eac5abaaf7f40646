//! Batched read confirmation. One exchange between two nodes confirms the pending reads of every group whose leader and majority
//! are on those two nodes.
//!
//! | the leader is at | the exchange carries | the leader checks |
//! |---|---|---|
//! | the other node | this node's votes in the request, and the committed position in the reply | before the reply |
//! | this node | the other node's votes in the reply | after the reply |
//!
//! Invariants
//! - Both nodes read their votes after the read has arrived. No clock is involved.
//! - An exchange either confirms a read or gives no result. Without a result, `read_index.rs` asks the group separately.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{GroupId, Level, NodeId, ReplicaId, is_majority};
use openraft::type_config::TypeConfigExt;
use tokio::sync::oneshot;

use super::Requests;
use super::rounds::Rounds;
use crate::api::Token;
use crate::limits::{CONFIRM_TIMEOUT_MS, GROUPS_PER_FRAME_MAX, SHARED_READ_TIMEOUT_MS};
use crate::record::{LogIdRow, VoteRow};
use crate::replicas::Replica;
use crate::rpc::{self, ConfirmedRow, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{GroupTypes, LogId};

/// The readers waiting for an exchange, by node.
pub(super) type SharedReads = Rounds<NodeId, (GroupId, oneshot::Sender<ConfirmedRow>)>;

type VoteRows = Vec<(ReplicaId, VoteRow)>;

impl<C: GroupTypes> Requests<C> {
    /// The group's latest position, if an exchange confirms it soon. `local_replicas` are the group's replicas on this node.
    pub(super) async fn shared_read(
        self: &Arc<Self>,
        group: GroupId,
        local_replicas: &[Arc<Replica<C>>],
        timeout: Duration,
    ) -> Option<Token> {
        let partner = local_replicas.iter().find_map(|replica| self.partner_of(replica))?;
        let read = async {
            if partner == self.peers.node() {
                return self.confirm(group, Vec::new()).await;
            }
            let (waiter, answer) = oneshot::channel();
            if self.shared_reads.join(partner, (group, waiter)) {
                drop(C::spawn(self.clone().exchange_with(partner)));
            }
            let answer = answer.await.ok()?;
            match answer.committed {
                Some(committed) => Some(committed.into()),
                None => self.confirm(group, answer.votes).await,
            }
        };
        let timeout = timeout.min(Duration::from_millis(SHARED_READ_TIMEOUT_MS));
        let committed = C::timeout(timeout, read).await.ok()??;
        self.replicas.record_committed(group, Some((&committed).into()));
        Some(Token(committed.index))
    }

    /// The nearest node that, together with this node, has the group's leader and a majority. That may be this node itself.
    fn partner_of(&self, replica: &Replica<C>) -> Option<NodeId> {
        let (local_node, (_, leader)) = (self.peers.node(), replica.leader()?);
        let members = replica.members();
        let health = self.peers.health();
        if replica.machine().level() < Level::SHARED_FRAMES || health.is_bad(leader) {
            return None;
        }
        let forms_majority = |other: &NodeId| {
            let is_in_pair = |node| node == local_node || node == *other;
            let voters = members.iter();
            let voters = voters.map(|(_, place, votes)| (*votes, is_in_pair(place.node) && !health.is_bad(*place)));
            is_in_pair(leader.node) && self.peers.has_low_latency(*other) && is_majority(voters)
        };
        let nodes = members.iter().map(|(_, place, _)| place.node);
        nodes
            .filter(forms_majority)
            .min_by_key(|node| (*node != local_node, self.peers.round_trip(*node)))
    }

    async fn exchange_with(self: Arc<Self>, node: NodeId) {
        let timeout = Duration::from_millis(SHARED_READ_TIMEOUT_MS);
        loop {
            let mut waiters = self.shared_reads.begin(node, GROUPS_PER_FRAME_MAX);
            if waiters.is_empty() {
                return;
            }
            waiters.retain(|(_, waiter)| !waiter.is_closed());
            if waiters.is_empty() {
                continue;
            }
            let groups = waiters
                .iter()
                .map(|(group, _)| (*group, self.vote_rows(*group)))
                .collect();
            let frame = rpc::write_request(&RequestRow::Confirm { groups }, &[]);
            if let Ok(reply) = self.peers.call(node, Class::Vote, frame, timeout).await
                && let Ok((ReplyRow::Confirmed { groups }, _)) = rpc::read_reply(&reply)
            {
                for ((_, waiter), answer) in waiters.into_iter().zip(groups) {
                    // A caller that gave up needs no answer.
                    let _ = waiter.send(answer);
                }
            }
        }
    }

    /// Answers an exchange. A stuck leader is skipped.
    pub(crate) async fn answer_confirm(&self, groups: Vec<(GroupId, VoteRows)>) -> Bytes {
        let answers = groups.into_iter().map(|(group, peer_votes)| async move {
            let committed = C::timeout(
                Duration::from_millis(CONFIRM_TIMEOUT_MS),
                self.confirm(group, peer_votes),
            )
            .await;
            ConfirmedRow {
                votes: self.vote_rows(group),
                committed: committed.ok().flatten().as_ref().map(LogIdRow::from),
            }
        });
        let groups = join_all(answers).await;
        rpc::write_reply(&ReplyRow::Confirmed { groups }, &[])
    }

    /// The committed log id, if a local replica leads the group and `peer_votes` and the local votes confirm its leadership.
    async fn confirm(&self, group: GroupId, peer_votes: VoteRows) -> Option<LogId> {
        let leader = self.replicas.leader_of(group)?;
        let mut votes = self.replicas.last_votes(group);
        votes.extend(peer_votes.into_iter().map(|(id, vote)| (id, vote.into())));
        leader.confirm(votes).await
    }

    /// The last votes of the group's local replicas, encoded for a frame. Votes for a retired leader are omitted.
    pub(super) fn vote_rows(&self, group: GroupId) -> VoteRows {
        let votes = self.replicas.last_votes(group).into_iter();
        let votes = votes.filter(|(_, vote)| !self.replicas.retired.contains(vote.leader_id.node_id));
        votes.map(|(id, vote)| (id, (&vote).into())).collect()
    }
}
