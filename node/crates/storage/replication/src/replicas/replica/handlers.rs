//! Handlers for requests from the group's other replicas.

use std::sync::Arc;

use bytes::Bytes;
use mail_model::{GroupId, ReplicaId};
use openraft::raft::{AppendEntriesRequest, AppendError, TransferLeaderRequest, VoteRequest};
use openraft::type_config::TypeConfigExt;

use super::Replica;
use crate::record::{LogIdRow, VoteRow};
use crate::rpc::{self, ReplyRow, refused};
use crate::types::{GroupTypes, LeaderId, LogId, StoredMembership, Vote};

impl<C: GroupTypes> Replica<C> {
    pub(crate) async fn append(self: &Arc<Self>, mut request: AppendEntriesRequest<C>) -> Bytes {
        let arrived_at = C::now();
        // Directory changes must take effect on every node immediately.
        if self.group() != GroupId::SYSTEM && self.commit_tracker().on_request(&mut request) {
            self.spawn_batched_apply();
        }
        match self.raft.append_entries(request).await {
            Ok(reply) => {
                if !matches!(reply, Err(AppendError::HigherVote(_))) {
                    self.quiescence().roll_call_leader = None;
                    let mut last_contact = self.last_leader_contact();
                    *last_contact = (*last_contact).max(Some(arrived_at));
                }
                rpc::append_reply(&reply)
            }
            Err(error) => refused(error),
        }
    }

    pub(crate) async fn vote(&self, request: VoteRequest<C>, pre_vote: bool) -> Bytes {
        let reply = if pre_vote {
            self.end_lease_of(request.vote.leader_id).await;
            self.raft.pre_vote(request).await
        } else {
            self.raft.vote(request).await
        };
        match reply {
            Ok(reply) => rpc::vote_reply(&reply),
            Err(error) => refused(error),
        }
    }

    /// Ends the lease of this replica's leader, if that leader is itself the candidate for a later term. openraft renews the lease
    /// when a follower starts, which would double the time of the first election after a restart of the cluster.
    async fn end_lease_of(&self, candidate: LeaderId) {
        let vote = self.current_vote();
        if vote.committed && vote.leader_id.node_id == candidate.node_id && vote.leader_id.term < candidate.term {
            self.transfer(vote, candidate.node_id).await;
        }
    }

    pub(crate) async fn transfer(&self, from: Vote, leader: ReplicaId) -> Bytes {
        self.end_quiescence();
        self.quiescence().transferred_leader = Some(from);
        match self
            .raft
            .handle_transfer_leader(TransferLeaderRequest::new(from, leader, None))
            .await
        {
            Ok(Ok(())) => rpc::write_reply(&ReplyRow::Done, &[]),
            Ok(Err(error)) => refused(error),
            Err(error) => refused(error),
        }
    }

    pub(crate) async fn install(&self, vote: Vote, last: LogId, membership: StoredMembership) -> Bytes {
        let machine = self.machine.clone();
        let staged = self
            .machine
            .store()
            .shelf()
            .run_io(move || Ok(machine.staged_snapshot(last, membership)));
        let snapshot = match staged.await {
            Ok(Ok(snapshot)) => snapshot,
            Ok(Err(error)) => return refused(error),
            Err(error) => return refused(error),
        };
        match self.raft.install_full_snapshot(vote, snapshot).await {
            Ok(reply) => {
                let row = ReplyRow::Vote {
                    vote: VoteRow::from(&reply.vote),
                    granted: true,
                    last: None,
                };
                rpc::write_reply(&row, &[])
            }
            Err(error) => refused(error),
        }
    }

    /// Reports the last log id and the vote, for choosing a new leader.
    pub(crate) async fn log_end(&self) -> Bytes {
        let raft_state = self
            .read_raft_state(|state| (state.log_ids.last().copied(), *state.vote_ref()))
            .await;
        match raft_state {
            Ok((last, vote)) => {
                let row = ReplyRow::LogEnd {
                    last: last.as_ref().map(LogIdRow::from),
                    vote: VoteRow::from(&vote),
                    is_doubtful: false,
                };
                rpc::write_reply(&row, &[])
            }
            Err(error) => refused(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;

    use super::*;
    use crate::replicas::replica::tests::isolated_replica;
    use crate::types::{Entry, TokioTypes};

    /// A request of `leader` with the entries 0 to 2.
    fn request(leader: Vote, committed: LogId) -> AppendEntriesRequest<TokioTypes> {
        let entry = |index| Entry {
            log_id: LogId::new(leader.leader_id, index),
            payload: EntryPayload::Blank,
        };
        AppendEntriesRequest {
            vote: leader,
            prev_log_id: None,
            entries: (0..=2).map(entry).collect(),
            leader_commit: Some(committed),
        }
    }

    #[tokio::test]
    async fn deposed_leader_commits_nothing_with_the_commit_index_of_its_successor() {
        let (deposed, successor) = (
            Vote::new_committed(1, ReplicaId(2)),
            Vote::new_committed(2, ReplicaId(3)),
        );
        let committed = LogId::new(successor.leader_id, 2);
        for group in [GroupId::SYSTEM, GroupId(1)] {
            let replica = isolated_replica(group).await;
            for (leader, expected) in [(deposed, None), (successor, Some(committed))] {
                replica.append(request(leader, committed)).await;
                let actual = replica.read_raft_state(|state| state.local_committed().copied()).await;
                assert_eq!(actual.unwrap(), expected, "group {group}, {leader}");
            }
            replica.stop().await;
        }
    }

    #[tokio::test]
    async fn lease_does_not_delay_the_pre_vote_of_its_own_leader() {
        let leader = Vote::new_committed(1, ReplicaId(2));
        let last = LogId::new(leader.leader_id, 2);
        let replica = isolated_replica(GroupId(1)).await;
        replica.append(request(leader, last)).await;
        replica.raft.wait(None).vote(leader, "it follows").await.unwrap();
        let pre_vote = VoteRequest::new(Vote::new(2, ReplicaId(2)), Some(last));
        let (reply, _) = rpc::read_reply(&replica.vote(pre_vote, true).await).unwrap();
        assert!(matches!(reply, ReplyRow::Vote { granted: true, .. }));
        replica.stop().await;
    }
}
