//! A group takes up a level. `docs/developer/levels.md` has the life of a level.
//!
//! Invariant: a group's level grows by one, by an entry of its own log, and only after a majority of its shelves says that level.

use std::time::Duration;

use futures::future::join_all;
use mail_model::{GroupId, Level, LevelMark, ReplicaId, is_majority};

use super::Groups;
use crate::limits::ATTEMPT_MS;
use crate::record::seal;
use crate::replicas::{Proposed, Replica};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{CommandKind, GroupTypes, LogCommand, ReplicaPlace};

impl<C: GroupTypes> Groups<C> {
    /// Has a group that is led from here take up the next level, if it is below `allowed`, which is the cluster's. Returns the
    /// group's level then; `None` when the group is led from elsewhere.
    ///
    /// # Errors
    /// What stands in the way. The group goes on at its level, and trying again later may help.
    pub(crate) async fn take_up_level(&self, group: GroupId, allowed: Level) -> Result<Option<Level>, String> {
        let Some(leader) = self.replicas.leader_of(group) else {
            return Ok(None);
        };
        let now = leader.machine().level();
        if now >= allowed {
            return Ok(Some(now));
        }
        let mark = LevelMark::of(now.next());
        self.admit_everywhere(&leader, &mark).await?;
        let command = LogCommand {
            payload: seal(&mark, &[]),
            ..self.requests.command(group, CommandKind::Level)
        };
        match leader.propose(command).await {
            Proposed::Applied(..) => Ok(Some(leader.machine().level())),
            Proposed::NotLeader(_) => Ok(None),
            Proposed::Busy(reason) | Proposed::Unsettled(reason) => Err(reason),
        }
    }

    /// Has the shelves of all members of a group say that they may hold a level. An older program could be started on one that
    /// does not, and would leave the group without a majority that takes the level's entry.
    async fn admit_everywhere(&self, leader: &Replica<C>, mark: &LevelMark) -> Result<(), String> {
        let shelf = leader.machine().store().shelf();
        let admitted = self.replicas.levels.admit(shelf, mark).await;
        admitted.map_err(|error| error.to_string())?;
        let members = leader.members();
        let asked = members
            .iter()
            .map(|(id, place, _)| self.ask_to_admit(*id, *place, mark));
        let mut answers = Vec::with_capacity(members.len());
        for ((id, place, votes), answer) in members.iter().zip(join_all(asked).await) {
            match answer {
                Some(ReplyRow::Newer { upto }) => {
                    return Err(format!("node {} of replica {id} knows levels up to {upto}", place.node));
                }
                answer => answers.push((*votes, matches!(answer, Some(ReplyRow::Done)))),
            }
        }
        match is_majority(answers) {
            true => Ok(()),
            false => Err("most of its replicas do not answer".to_owned()),
        }
    }

    /// `None` when that replica does not say.
    async fn ask_to_admit(&self, of: ReplicaId, place: ReplicaPlace, mark: &LevelMark) -> Option<ReplyRow> {
        if self.peers.health().is_bad(place) {
            return None;
        }
        let mark = mark.clone();
        let frame = rpc::write_request(&RequestRow::Admit { of, mark }, &[]);
        let within = Duration::from_millis(ATTEMPT_MS);
        let reply = self.peers.call(place.node, Class::Log, frame, within).await.ok()?;
        rpc::read_reply(&reply).ok().map(|(row, _)| row)
    }
}
