//! A group that has lost most of its replicas for good goes on from one that is left. Only an administrator asks for that,
//! who is told before what may be lost.
//!
//! Invariants
//! - Not while a majority answers, nor from a replica that has less than another one that answers. Doubtful ones count for no
//!   majority (`replicas/doubtful.rs`), and may have the most.
//! - The log stays as it is. An entry that makes its replica the only member is put at its end; what others had acknowledged
//!   beyond that end is lost. A command that has to come before all others stands right behind it, in the same write.
//! - It goes on in a term that nobody can have campaigned in, so that no vote that was given before counts any more.
//! - The other replicas must never run again, or there would be two groups: whoever calls this has them given up.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{GroupId, LogIndex, NodeId, ReplicaId, Votes, is_majority};
use openraft::EntryPayload;
use openraft::type_config::TypeConfigExt;
use shelf::{LogEntry, ReplicaStore, ShelfError};

use super::Groups;
use crate::limits::{MAJORITY_LOOK_MS, MAJORITY_LOOKS, TERMS_SKIPPED};
use crate::raft::{durably, state_rows};
use crate::record::Record;
use crate::replicas::{Roster, StartError, members_of};
use crate::types::{
    CommandKind, Entry, GroupTypes, Incarnation, LeaderId, LogCommand, LogId, Membership, ReplicaPlace, RequestId, Vote,
};

/// Whose session the command has that comes first.
const NOBODY: NodeId = NodeId([0; 16]);

/// A replica that its group can go on from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Survivor {
    /// The replica, which is here.
    pub replica: ReplicaId,
    /// Its group.
    pub group: GroupId,
    /// Where it is.
    pub place: ReplicaPlace,
    /// Whether its shelf has lost something that it had acknowledged, or may have.
    pub is_doubtful: bool,
    /// Log time of the last entry that it has applied, in milliseconds since 1970.
    pub written_ms: u64,
    /// Where the other members are.
    pub others: Vec<ReplicaPlace>,
}

/// Why a group does not go on from a replica of this node.
#[derive(Debug, thiserror::Error)]
pub enum RecoveryError {
    /// Nothing has to be given up.
    #[error("most replicas of group {0} answer: nothing has to be given up")]
    HasMajority(GroupId),
    /// Another node may be asked.
    #[error("no replica of group {0} on this node has all that is left")]
    NotHere(GroupId),
    /// The shelf of the replica reports an error.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
    /// It does not run any more; a restart of its node may help.
    #[error(transparent)]
    Start(#[from] StartError),
}

/// A replica that answers.
struct Copy {
    replica: ReplicaId,
    last: Option<LogId>,
    is_doubtful: bool,
}

impl<C: GroupTypes> Groups<C> {
    /// The members of a group as a replica of this node has them, doubtful ones last; and replicas that are no members for it, since it
    /// has missed that or they are still to be, and which may have more.
    async fn members_on_disk(&self, group: GroupId) -> Result<Roster, RecoveryError> {
        let running = self.replicas.of_group(group).into_iter().next();
        let mut members = match running {
            Some(running) => running.members(),
            None => {
                let copy = self
                    .replicas
                    .doubtful
                    .of_group(group)
                    .ok_or(RecoveryError::NotHere(group))?;
                let shelf = copy.store.shelf().clone();
                members_of(&shelf.run_io(move || copy.machine()?.membership()).await?)
            }
        };
        let planned = self.replicas.plans.members(group);
        if members.is_empty() {
            // It has forgotten even that.
            return Ok(planned);
        }
        let known: BTreeSet<_> = members.iter().map(|(id, ..)| *id).collect();
        let others = planned.into_iter().filter(|(id, ..)| !known.contains(id));
        members.extend(others.map(|(id, place, _)| (id, place, Votes::NONE)));
        Ok(members)
    }

    /// Those among `members` of a group that answer, and whether the voters among them that are not doubtful are a majority: of
    /// these members, or of those that the group has by its plan, since a replica that has missed a move knows only who was there
    /// before. A plan with fewer voters is that of a group in which some were given up, and says nothing.
    async fn ask_copies(&self, group: GroupId, members: &Roster) -> (Vec<Copy>, bool) {
        let asked = members.iter().map(|(replica, place, _)| async move {
            let (last, _, is_doubtful) = self.ask_copy_end(*replica, *place).await?;
            Some(Copy {
                replica: *replica,
                last,
                is_doubtful,
            })
        });
        let answers: Vec<Copy> = join_all(asked).await.into_iter().flatten().collect();
        let is_sound = |id| answers.iter().any(|copy| copy.replica == id && !copy.is_doubtful);
        let are_majority = |of: &Roster| is_majority(of.iter().map(|(id, _, votes)| (*votes, is_sound(*id))));
        let seats = |of: &Roster| of.iter().filter(|(_, _, votes)| votes.new).count();
        let planned = self.replicas.plans.members(group);
        let has_majority = are_majority(members) || seats(&planned) >= seats(members) && are_majority(&planned);
        (answers, has_majority)
    }

    /// Whether a majority of a group that this node has a replica of answers, doubtful replicas not counted.
    pub(crate) async fn has_majority(&self, group: GroupId) -> bool {
        match self.members_on_disk(group).await {
            Ok(members) => self.ask_copies(group, &members).await.1,
            Err(_) => false,
        }
    }

    /// The replica of a group that has most of what is left of it. Looks for some seconds, in which a majority may answer after
    /// all. Changes nothing.
    ///
    /// # Errors
    /// When a majority answers, or another node has that replica.
    pub(crate) async fn survivor(&self, group: GroupId) -> Result<Survivor, RecoveryError> {
        let members = self.members_on_disk(group).await?;
        let mut left = Vec::new();
        for _ in 0..MAJORITY_LOOKS {
            let (answers, has_majority) = self.ask_copies(group, &members).await;
            if has_majority {
                return Err(RecoveryError::HasMajority(group));
            }
            left = answers;
            C::sleep(Duration::from_millis(MAJORITY_LOOK_MS)).await;
        }
        left.retain(|copy| !self.replicas.retired.has(copy.replica));
        // Of two that reach as far, the one that is not doubtful.
        let most = left
            .into_iter()
            .max_by_key(|copy| (copy.last, !copy.is_doubtful, copy.replica));
        let most = most.ok_or(RecoveryError::NotHere(group))?;
        let here = self.replicas.copy(most.replica);
        let here = here.ok_or(RecoveryError::NotHere(group))?;
        let (place, shelf) = (here.place, here.store.shelf().clone());
        let written_ms = shelf.run_io(move || here.machine()?.log_time()).await?;
        let others = members.iter().filter(|(id, ..)| *id != most.replica);
        Ok(Survivor {
            replica: most.replica,
            group,
            place,
            is_doubtful: most.is_doubtful,
            written_ms,
            others: others.map(|(_, place, _)| *place).collect(),
        })
    }

    /// Makes a survivor the only member of its group, which it leads from then on.
    ///
    /// # Errors
    /// When its shelf fails, or it does not start again.
    pub(crate) async fn go_on_alone(&self, survivor: &Survivor) -> Result<(), RecoveryError> {
        let copy = self.replicas.copy(survivor.replica);
        let copy = copy.ok_or(RecoveryError::NotHere(survivor.group))?;
        self.replicas.end(survivor.replica).await;
        let first = copy.app.first_when_alone(survivor.replica);
        let first = first.map(|payload| (payload, self.peers.timeline().stamp_ms()));
        let written = stand_alone(&copy.store, copy.place, first).await;
        // As it was, if that failed.
        match survivor.is_doubtful && written.is_err() {
            true => self.replicas.doubtful.keep(copy),
            false => self.replicas.run(copy).await?,
        }
        Ok(written?)
    }
}

/// Puts a membership of its own at the end of a replica's log, durably, as a leader of a new term would, and behind it the
/// command that is to come `first`, with its log time.
async fn stand_alone(store: &ReplicaStore, place: ReplicaPlace, first: Option<(Bytes, u64)>) -> Result<(), ShelfError> {
    let of_call = store.clone();
    // What was gathered is of a history that ends here.
    let held = move || of_call.forget_staged().and_then(|()| state_rows::held(&of_call));
    let held = store.shelf().run_io(held).await?;
    let terms = [
        held.vote.map(|vote| vote.term),
        held.last.map(|last| last.leader_id.term),
    ];
    let node_id = store.id();
    let leader_id = LeaderId {
        term: terms.into_iter().flatten().max().unwrap_or(0) + TERMS_SKIPPED,
        node_id,
    };
    let vote = Vote {
        leader_id,
        committed: true,
    };
    durably(store, |done| store.save_vote(vote.to_record(), done)).await?;

    let alone = Membership::new(vec![BTreeSet::from([node_id])], BTreeMap::from([(node_id, place)]));
    let membership = EntryPayload::Membership(alone.expect("it has a place"));
    let commands = first.map(|(payload, log_time_ms)| commands(leader_id.term, payload, log_time_ms));
    let commands = commands.into_iter().flatten().map(EntryPayload::Normal);
    let next = held.last.map_or(0, |last| last.index + 1);
    let entries = (next..).zip(std::iter::once(membership).chain(commands));
    let entries = entries.map(|(index, payload)| {
        let log_id = LogId { leader_id, index };
        LogEntry::new(LogIndex(index), Entry { log_id, payload }.to_record(), None)
    });
    let entries = entries.collect();
    durably(store, |done| store.append(entries, done)).await?;
    // Whatever it may have forgotten, it had promised to a group that is no more.
    let shelf = store.shelf().clone();
    store.shelf().run_io(move || shelf.trust_replica(node_id)).await
}

/// A command that no node proposes, behind the one that opens a session for it. Terms only grow, so each time it is a later one.
fn commands(term: u64, payload: Bytes, log_time_ms: u64) -> [LogCommand; 2] {
    let request = RequestId {
        node: NOBODY,
        incarnation: Incarnation {
            started_ms: term,
            random: 0,
        },
        counter: 1,
        acked_below: 1,
    };
    let opened = LogCommand {
        log_time_ms,
        ..LogCommand::bare(CommandKind::OpenSession, request)
    };
    let command = LogCommand {
        kind: CommandKind::App,
        payload,
        ..opened.clone()
    };
    [opened, command]
}
