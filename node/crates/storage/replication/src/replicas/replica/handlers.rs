//! Handlers for requests from the group's other replicas.

use std::sync::Arc;

use bytes::Bytes;
use mail_model::{GroupId, ReplicaId};
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse, TransferLeaderRequest, VoteRequest};
use openraft::type_config::TypeConfigExt;

use super::Replica;
use crate::record::{LogIdRow, VoteRow};
use crate::rpc::{self, ReplyRow, refused};
use crate::types::{GroupTypes, LogId, StoredMembership, Vote};

impl<C: GroupTypes> Replica<C> {
    pub(crate) async fn append(self: &Arc<Self>, mut request: AppendEntriesRequest<C>) -> Bytes {
        let arrived_at = C::now();
        // Directory changes must take effect on every node immediately.
        if self.group() != GroupId::SYSTEM && self.commit_tracker().on_request(&mut request) {
            self.spawn_batched_apply();
        }
        match self.raft.append_entries(request).await {
            Ok(reply) => {
                if !matches!(reply, AppendEntriesResponse::HigherVote(_)) {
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
            self.raft.pre_vote(request).await
        } else {
            self.raft.vote(request).await
        };
        match reply {
            Ok(reply) => rpc::vote_reply(&reply),
            Err(error) => refused(error),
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
