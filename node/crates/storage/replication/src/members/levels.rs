//! Raises a group's level. `docs/developer/levels.md` describes the life cycle of a level.
//!
//! Invariant: a group's level rises by one through an entry in its own log, and only after a majority of its shelves has recorded
//! that level.

use std::time::Duration;

use futures::future::join_all;
use mail_model::{GroupId, Level, LevelMark, ReplicaId, is_majority};

use super::Groups;
use crate::limits::ATTEMPT_TIMEOUT_MS;
use crate::record::encode_record;
use crate::replicas::{ProposalResult, Replica};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{CommandKind, GroupTypes, LogCommand, ReplicaPlace};

impl<C: GroupTypes> Groups<C> {
    /// Raises a group's level by one if it is below `cluster_level`. Returns the resulting level, or `None` if this node does not
    /// lead the group.
    ///
    /// # Errors
    /// The reason for the failure. The group keeps its level, and a later retry may succeed.
    pub(crate) async fn raise_level(&self, group: GroupId, cluster_level: Level) -> Result<Option<Level>, String> {
        let Some(leader) = self.replicas.leader_of(group) else {
            return Ok(None);
        };
        let current = leader.machine().level();
        if current >= cluster_level {
            return Ok(Some(current));
        }
        let mark = LevelMark::of(current.next());
        self.record_level_on_members(&leader, &mark).await?;
        let command = LogCommand {
            payload: encode_record(&mark, &[]),
            ..self.requests.internal_command(group, CommandKind::Level)
        };
        match leader.propose(command).await {
            ProposalResult::Applied(..) => Ok(Some(leader.machine().level())),
            ProposalResult::NotLeader(_) => Ok(None),
            ProposalResult::Busy(reason) | ProposalResult::Unsettled(reason) => Err(reason),
        }
    }

    /// Records on every member's shelf that the shelf may hold data of this level. Otherwise an older release could start on such
    /// a shelf, and the group could lack a majority that accepts the level's entry.
    async fn record_level_on_members(&self, leader: &Replica<C>, mark: &LevelMark) -> Result<(), String> {
        let shelf = leader.machine().store().shelf();
        let admitted = self.replicas.levels.admit(shelf, mark).await;
        admitted.map_err(|error| error.to_string())?;
        let members = leader.members();
        let requests = members
            .iter()
            .map(|(id, place, _)| self.request_level_admission(*id, *place, mark));
        let mut answers = Vec::with_capacity(members.len());
        for ((id, place, votes), answer) in members.iter().zip(join_all(requests).await) {
            match answer {
                Some(ReplyRow::Newer { max_level: upto }) => {
                    return Err(format!(
                        "node {} of replica {id} supports levels only up to {upto}",
                        place.node
                    ));
                }
                answer => answers.push((*votes, matches!(answer, Some(ReplyRow::Done)))),
            }
        }
        if is_majority(answers) {
            Ok(())
        } else {
            Err("a majority of the group's replicas does not answer".to_owned())
        }
    }

    /// Returns `None` if the replica does not answer.
    async fn request_level_admission(
        &self,
        replica: ReplicaId,
        place: ReplicaPlace,
        mark: &LevelMark,
    ) -> Option<ReplyRow> {
        if self.peers.health().is_bad(place) {
            return None;
        }
        let mark = mark.clone();
        let frame = rpc::write_request(&RequestRow::Admit { replica, mark }, &[]);
        let timeout = Duration::from_millis(ATTEMPT_TIMEOUT_MS);
        let reply = self.peers.call(place.node, Class::Log, frame, timeout).await.ok()?;
        rpc::read_reply(&reply).ok().map(|(row, _)| row)
    }
}
