//! Batched read confirmation. One exchange between two nodes confirms the pending reads of every group whose leader and majority
//! are on those two nodes.
//!
//! | the leader is at | the exchange carries | the leader checks |
//! |---|---|---|
//! | the other node | this node's votes in the request, and the committed position in the reply | before the reply |
//! | this node | the other node's votes in the reply | after the reply |
//!
//! If two nodes are not enough, the leader of a large cluster's group collects the votes in an exchange with each voter's node.
//! Heartbeats would also go to all learners, of which the system group has one on nearly every node, and would end quiescence.
//!
//! Invariants
//! - All nodes read their votes after the read has arrived. No clock is involved.
//! - An exchange either confirms a read or gives no result. Without a result, `read_index.rs` asks the group separately.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use mail_model::{GroupId, Level, NodeId, ReplicaId, Votes, is_majority};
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
use crate::types::{GroupTypes, LogId, ReplicaPlace, Vote};

/// The readers waiting for an exchange, by node.
pub(super) type SharedReads = Rounds<NodeId, (GroupId, oneshot::Sender<ConfirmedRow>)>;

type VoteRows = Vec<(ReplicaId, VoteRow)>;

type Member = (ReplicaId, ReplicaPlace, Votes);

/// Whether `votes` come from a majority of `members`, whichever leaders they name.
fn covers_majority(members: &[Member], votes: &[(ReplicaId, Vote)]) -> bool {
    let has_answered = |member: ReplicaId| votes.iter().any(|(voter, _)| *voter == member);
    is_majority(members.iter().map(|(id, _, weight)| (*weight, has_answered(*id))))
}

/// The nodes of the voters that are prompt, or none if those voters are no majority.
fn nodes_to_ask(members: &[Member], is_prompt: impl Fn(ReplicaPlace) -> bool) -> BTreeSet<NodeId> {
    if !is_majority(members.iter().map(|(_, place, votes)| (*votes, is_prompt(*place)))) {
        return BTreeSet::new();
    }
    members
        .iter()
        .filter(|(_, place, votes)| votes.is_voter() && is_prompt(*place))
        .map(|(_, place, _)| place.node)
        .collect()
}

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
            let answer = self.join_exchange(partner, group).await.ok()?;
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

    /// The committed log id, if the votes of a majority soon confirm the local `leader`. `votes` are those that were already read
    /// after the read had arrived.
    pub(super) async fn confirm_with_voters(
        self: &Arc<Self>,
        leader: &Replica<C>,
        mut votes: Vec<(ReplicaId, Vote)>,
    ) -> Option<LogId> {
        if !self.peers.is_large_cluster() || leader.machine().level() < Level::SHARED_FRAMES {
            return None;
        }
        let members = leader.members();
        let mut answers = FuturesUnordered::new();
        if !covers_majority(&members, &votes) {
            for node in self.other_voter_nodes(&members) {
                answers.push(self.join_exchange(node, leader.group()));
            }
        }
        let confirmation = async move {
            while !covers_majority(&members, &votes) {
                if let Ok(answer) = answers.next().await? {
                    votes.extend(answer.votes.into_iter().map(|(id, vote)| (id, Vote::from(vote))));
                }
            }
            leader.confirm(votes).await
        };
        let timeout = Duration::from_millis(SHARED_READ_TIMEOUT_MS);
        C::timeout(timeout, confirmation).await.ok()?
    }

    /// The other nodes with a healthy voter that can answer in time. A read may wait for the exchange in flight and then for its
    /// own. With more distant voters, the wait would only delay the heartbeats.
    fn other_voter_nodes(&self, members: &[Member]) -> BTreeSet<NodeId> {
        let (local_node, health) = (self.peers.node(), self.peers.health());
        let round_trip_max = Duration::from_millis(SHARED_READ_TIMEOUT_MS / 2);
        let mut nodes = nodes_to_ask(members, |place| {
            !health.is_bad(place) && (place.node == local_node || self.peers.round_trip(place.node) < round_trip_max)
        });
        nodes.remove(&local_node);
        nodes
    }

    /// Adds `group` to the next exchange with `node`. The channel closes if that exchange fails.
    fn join_exchange(self: &Arc<Self>, node: NodeId, group: GroupId) -> oneshot::Receiver<ConfirmedRow> {
        let (waiter, answer) = oneshot::channel();
        if self.shared_reads.join(node, (group, waiter)) {
            drop(C::spawn(self.clone().exchange_with(node)));
        }
        answer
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn voters_are_asked_only_if_the_prompt_ones_are_a_majority() {
        let node = |number: u8| NodeId([number; 16]);
        let member = |number: u8| {
            let place = ReplicaPlace {
                node: node(number),
                ..ReplicaPlace::default()
            };
            let votes = if number <= 5 { Votes::BOTH } else { Votes::NONE };
            (ReplicaId(u64::from(number)), place, votes)
        };
        let members = [1, 2, 3, 4, 5, 6].map(member);
        let asked = |prompt: [u8; 4]| nodes_to_ask(&members, |place| prompt.contains(&place.node.0[0]));
        assert_eq!(asked([1, 2, 4, 6]), BTreeSet::from([1, 2, 4].map(node)));
        assert!(asked([1, 2, 6, 7]).is_empty());
    }
}
