//! Handlers for requests to a group. The local leader answers, or a local replica that has applied enough.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, Level, NodeId, ReplicaId};

use super::Requests;
use super::queries::query_replica;
use crate::api::Token;
use crate::record::LogIdRow;
use crate::replicas::{ProposalResult, Replica};
use crate::rpc::{self, ReplyRow, refused, too_new_reply};
use crate::types::{CommandKind, GroupTypes, LogCommand, ReplicaPlace, Vote};

impl<C: GroupTypes> Requests<C> {
    fn not_leader(&self, group: GroupId, leader: Option<ReplicaPlace>) -> Bytes {
        let leader = leader.or_else(|| self.replicas.known_leader(group));
        rpc::write_reply(&ReplyRow::NotLeader { leader }, &[])
    }

    /// Proposes a command that needs a group level of at least `level`.
    pub(crate) async fn answer_proposal(&self, group: GroupId, command: LogCommand, level: Level) -> Bytes {
        let Some(replica) = self.replicas.leader_of(group) else {
            return self.not_leader(group, None);
        };
        // Entries before this command may raise the level, but no entry lowers it.
        let group_level = replica.machine().level();
        if level > group_level {
            return too_new_reply(group_level);
        }
        if self.lacks_space_for(&replica, &command) {
            metrics::counter!("holdfast_no_space_total").increment(1);
            return rpc::write_reply(&ReplyRow::NoSpace, &[]);
        }
        match replica.propose(command).await {
            ProposalResult::Applied(outcome, committed) => rpc::outcome_reply(&outcome, &committed),
            ProposalResult::NotLeader(leader) => self.not_leader(group, leader),
            ProposalResult::Busy(reason) => refused(reason),
            ProposalResult::Unsettled(reason) => rpc::write_reply(&ReplyRow::Unsettled { reason }, &[]),
        }
    }

    /// Whether a command would grow a group that lacks the space (DESIGN D12). Session commands and cancellations are exempt.
    fn lacks_space_for(&self, replica: &Replica<C>, command: &LogCommand) -> bool {
        if self.peers.health().low_space_shelves.is_empty() || !matches!(command.kind, CommandKind::App) {
            return false;
        }
        let members = replica.members().into_iter();
        let members = members.map(|(_, place, votes)| (place, votes));
        !self.peers.health().has_space(members) && replica.machine().increases_disk_usage(&command.payload)
    }

    /// Reports the group's acknowledged index. `votes` are the last votes of the requesting node's replicas.
    pub(crate) async fn answer_read_index(
        self: &Arc<Self>,
        group: GroupId,
        mut votes: Vec<(ReplicaId, Vote)>,
    ) -> Bytes {
        let Some(replica) = self.replicas.leader_of(group) else {
            return self.not_leader(group, None);
        };
        votes.extend(self.replicas.last_votes(group));
        if let Some(committed) = Box::pin(self.confirm_with_voters(&replica, votes.clone())).await {
            let row = ReplyRow::At {
                index: committed.index,
                committed: Some(LogIdRow::from(&committed)),
            };
            return rpc::write_reply(&row, &[]);
        }
        match replica.read_index(votes).await {
            Ok(reply_row) => rpc::write_reply(&reply_row, &[]),
            Err(Ok(leader)) => self.not_leader(group, leader),
            Err(Err(reason)) => refused(reason),
        }
    }

    /// Answers a query once a local replica has applied `at_least`. A learner at the standby may be arbitrarily far behind, so it
    /// answers no other site.
    pub(crate) async fn answer_query(
        &self,
        from: NodeId,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        timeout: Duration,
    ) -> Bytes {
        let replicas = self.replicas.most_applied_first(group);
        let Some(replica) = replicas.first() else {
            return refused(format!("no replica of group {group} here"));
        };
        let sites = self.peers.sites();
        if sites.is_standby(self.peers.node()) && sites.is_remote(from) && !replica.status().votes {
            return refused("the replica here is a standby");
        }
        if !replica.wait_applied(at_least, timeout).await {
            return refused(format!("the replica here has not applied entry {} yet", at_least.0));
        }
        if !self.has_joined(replica).await {
            return refused("the replica here is still being built");
        }
        match query_replica(replica, request).await {
            Ok((token, reply)) => rpc::write_reply(&ReplyRow::Answer { index: token.0 }, &reply),
            Err(error) => refused(error),
        }
    }
}
