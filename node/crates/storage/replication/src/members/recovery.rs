//! Recovers a group from one surviving replica after the permanent loss of its quorum. Only an administrator requests this, after
//! seeing what may be lost.
//!
//! Invariants
//! - Recovery is refused while a majority answers, and from a replica whose log is behind that of another reachable replica.
//!   Doubtful replicas do not count towards a majority (`replicas/doubtful.rs`), but may have the longest log.
//! - A replica without a log is no survivor. `refill.rs` makes a survivor from a retired replica, a backup, or nothing.
//! - A mail group continues at the level that the directory lists for it, even if the survivor has missed an upgrade.
//! - The existing log is unchanged. Recovery appends an entry that makes the survivor the only member, so entries that other
//!   replicas had acknowledged beyond that point are lost. If the state machine has a command that must run first, it follows in
//!   the same write.
//! - The group continues in a term in which no replica can have campaigned, so all earlier votes are void.
//! - A standby takes over only by a promotion (`promotion.rs`).
//! - The other replicas must never run again, or the group would split in two. The caller retires them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{EntryId, GroupId, LevelMark, LogIndex, NodeId, ReplicaId, Votes, is_majority};
use openraft::EntryPayload;
use openraft::type_config::TypeConfigExt;
use placement::SiteRole;
use shelf::{LogEntry, ReplicaStore, ShelfError};

use super::Groups;
use crate::archiving::entry_id;
use crate::limits::{MAJORITY_CHECK_INTERVAL_MS, MAJORITY_CHECKS, RECOVERY_TERM_GAP};
use crate::raft::{durably, state_rows};
use crate::record::{Record, encode_record};
use crate::replicas::{MemberList, ReplicaSpec, SiteGuardError, StartError, members_of};
use crate::types::{
    CommandKind, Entry, GroupTypes, Incarnation, LeaderId, LogCommand, LogId, Membership, ReplicaPlace, RequestId, Vote,
};

/// The node id for the session of the first command after a recovery.
const RECOVERY_NODE_ID: NodeId = NodeId([0; 16]);

/// A replica from which its group can be recovered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Survivor {
    /// The local replica.
    pub replica: ReplicaId,
    /// The replica's group.
    pub group: GroupId,
    /// The replica's node and shelf.
    pub place: ReplicaPlace,
    /// Whether the replica's shelf may have lost acknowledged data.
    pub is_doubtful: bool,
    /// Whether the replica is in its own membership. Otherwise it has a copied state, or only the beginning of the log.
    pub is_member: bool,
    /// The last entry of the replica's log.
    pub last: EntryId,
    /// Log time of the last entry that the replica has applied, in milliseconds since 1970.
    pub written_ms: u64,
    /// The locations of the other members.
    pub other_members: Vec<ReplicaPlace>,
}

/// Why a group cannot be recovered from a replica of this node.
#[derive(Debug, thiserror::Error)]
pub enum RecoveryError {
    /// No recovery is needed.
    #[error("most replicas of group {0} answer: nothing has to be given up")]
    HasMajority(GroupId),
    /// Another node may have a suitable replica.
    #[error("no replica of group {0} on this node has the most complete remaining log")]
    NotHere(GroupId),
    /// A recovery here could create a second primary site, or send mail that the lost site has sent.
    #[error("group {0} cannot be recovered on this node now: use holdfast site promote, or holdfast site start")]
    NeedsPromotion(GroupId),
    /// The copy from which the group is recovered cannot be read.
    #[error("read the copy of the group: {0}")]
    Source(String),
    /// The shelf of the new replica has filled up.
    #[error("the shelf has no space for the group")]
    NoSpace,
    /// The guard against two primary sites refuses.
    #[error(transparent)]
    Guard(#[from] SiteGuardError),
    /// The shelf of the replica reports an error.
    #[error(transparent)]
    Shelf(#[from] ShelfError),
    /// The replica failed to start again. Restarting its node may help.
    #[error(transparent)]
    Start(#[from] StartError),
}

/// A replica that answers.
struct RespondingReplica {
    replica: ReplicaId,
    last: Option<LogId>,
    is_doubtful: bool,
}

impl<C: GroupTypes> Groups<C> {
    /// A group's members according to a local replica, using a doubtful replica only as a fallback. Also includes planned
    /// replicas that the local replica does not list, because it missed their addition or they have yet to join. Those replicas
    /// may have a longer log.
    async fn members_on_disk(&self, group: GroupId) -> Result<MemberList, RecoveryError> {
        let mut running_replicas = self.replicas.most_applied_first(group).into_iter();
        // An empty replica knows no members, and the plan alone does not tell how many voters were retired.
        let running_replica = running_replicas.find(|replica| !replica.members().is_empty());
        let mut members = match running_replica {
            Some(running_replica) => running_replica.members(),
            None => {
                let doubtful_replica = self
                    .replicas
                    .doubtful
                    .of_group(group)
                    .ok_or(RecoveryError::NotHere(group))?;
                let shelf = doubtful_replica.store.shelf().clone();
                members_of(&shelf.run_io(move || doubtful_replica.machine()?.membership()).await?)
            }
        };
        let planned = self.replicas.plans.members(group);
        if members.is_empty() {
            // The replica has lost even its membership.
            return Ok(planned);
        }
        let known_ids: BTreeSet<_> = members.iter().map(|(id, ..)| *id).collect();
        let unlisted = planned.into_iter().filter(|(id, ..)| !known_ids.contains(id));
        members.extend(unlisted.map(|(id, place, _)| (id, place, Votes::NONE)));
        Ok(members)
    }

    /// Returns the `members` that answer, and whether their non-doubtful voters form a majority. A majority of the planned
    /// members also counts, because a replica that missed a move knows only the old members. A plan with fewer voters is ignored,
    /// since such a plan results from retiring voters.
    async fn poll_replicas(&self, group: GroupId, members: &MemberList) -> (Vec<RespondingReplica>, bool) {
        let requests = members.iter().map(|(replica, place, _)| async move {
            let (last, _, is_doubtful) = self.request_any_log_end(*replica, *place).await?;
            Some(RespondingReplica {
                replica: *replica,
                last,
                is_doubtful,
            })
        });
        let answers: Vec<RespondingReplica> = join_all(requests).await.into_iter().flatten().collect();
        let is_trusted = |id| {
            answers
                .iter()
                .any(|responder| responder.replica == id && !responder.is_doubtful)
        };
        let are_majority =
            |roster: &MemberList| is_majority(roster.iter().map(|(id, _, votes)| (*votes, is_trusted(*id))));
        let voter_count = |roster: &MemberList| roster.iter().filter(|(_, _, votes)| votes.new).count();
        let planned = self.replicas.plans.members(group);
        let has_majority =
            are_majority(members) || voter_count(&planned) >= voter_count(members) && are_majority(&planned);
        (answers, has_majority)
    }

    /// Finds the group's most complete remaining replica. Polls for a few seconds in case a majority answers after all. Changes
    /// nothing.
    ///
    /// # Errors
    /// A majority answers, or that replica is on another node.
    pub(crate) async fn find_survivor(&self, group: GroupId) -> Result<Survivor, RecoveryError> {
        let (layout, node) = (self.replicas.site_guard.layout(), self.peers.node());
        // Other groups need the directory's consent, so only the directory could start a second primary.
        let is_barred = |node: NodeId| group == GroupId::SYSTEM && layout.role_of(node) == Some(SiteRole::Standby);
        if is_barred(node) || (group == GroupId::SYSTEM && self.replicas.site_guard.is_pending()) {
            return Err(RecoveryError::NeedsPromotion(group));
        }
        let members = self.members_on_disk(group).await?;
        let mut remaining = Vec::new();
        for _ in 0..MAJORITY_CHECKS {
            let (answers, has_majority) = self.poll_replicas(group, &members).await;
            if has_majority {
                return Err(RecoveryError::HasMajority(group));
            }
            remaining = answers;
            C::sleep(Duration::from_millis(MAJORITY_CHECK_INTERVAL_MS)).await;
        }
        remaining.retain(|responder| responder.last.is_some() && !self.replicas.retired.contains(responder.replica));
        let mut barred = members.clone();
        let is_former = |node: NodeId| layout.role_of(node) == Some(SiteRole::Former);
        barred.retain(|(_, place, _)| is_barred(place.node) || is_former(place.node));
        remaining.retain(|responder| barred.iter().all(|(id, ..)| *id != responder.replica));
        // On a tie, prefer the replica that is not doubtful.
        let best = remaining
            .into_iter()
            .max_by_key(|responder| (responder.last, !responder.is_doubtful, responder.replica));
        let best = best.ok_or(RecoveryError::NotHere(group))?;
        let local_spec = self.replicas.start_spec(best.replica);
        let local_spec = local_spec.ok_or(RecoveryError::NotHere(group))?;
        let (place, shelf) = (local_spec.place, local_spec.store.shelf().clone());
        let read = move || {
            let machine = local_spec.machine()?;
            Ok((machine.log_time()?, members_of(&machine.membership()?)))
        };
        let (written_ms, own_members) = shelf.run_io(read).await?;
        let is_member = own_members.iter().any(|(id, ..)| *id == best.replica);
        // A promotion does not take a replica that is no member.
        if is_member
            && members
                .iter()
                .any(|(_, place, votes)| votes.new && is_former(place.node))
        {
            return Err(RecoveryError::NeedsPromotion(group));
        }
        let other_rows = members.iter().filter(|(id, ..)| *id != best.replica);
        Ok(Survivor {
            replica: best.replica,
            group,
            place,
            is_doubtful: best.is_doubtful,
            is_member,
            last: best.last.map(entry_id).unwrap_or_default(),
            written_ms,
            other_members: other_rows.map(|(_, place, _)| *place).collect(),
        })
    }

    /// Makes a survivor the only member and the leader of its group.
    ///
    /// # Errors
    /// The survivor's shelf fails, or the survivor does not restart.
    pub(crate) async fn recover_alone(
        &self,
        survivor: &Survivor,
        first_command: Option<Bytes>,
    ) -> Result<(), RecoveryError> {
        let spec = self.replicas.start_spec(survivor.replica);
        let spec = spec.ok_or(RecoveryError::NotHere(survivor.group))?;
        let mut first_commands = Vec::from_iter(first_command);
        first_commands.extend(spec.app.first_command_after_recovery(survivor.replica));
        if survivor.group == GroupId::SYSTEM {
            // The directory's own command retires the other replicas, and no change may precede that.
            first_commands.reverse();
        }
        self.recover_from(spec, survivor.is_doubtful, first_commands).await
    }

    /// Marks a replica's shelf with a level.
    pub(super) async fn admit_level(&self, store: &ReplicaStore, mark: &LevelMark) -> Result<(), RecoveryError> {
        let admitted = self.replicas.levels.admit(store.shelf(), mark).await;
        admitted.map_err(|error| RecoveryError::Source(error.to_string()))
    }

    /// The level that the directory lists for a mail group, if the replica's state is below it. No leader would propose it again.
    async fn missed_level(&self, spec: &ReplicaSpec) -> Result<Option<LevelMark>, RecoveryError> {
        let (group, io_spec) = (spec.store.group(), spec.clone());
        let own_level = spec
            .store
            .shelf()
            .run_io(move || Ok(io_spec.machine()?.level()))
            .await?;
        let listed = LevelMark::of(self.replicas.plans.level(group));
        if group == GroupId::SYSTEM || own_level >= listed.level {
            return Ok(None);
        }
        self.admit_level(&spec.store, &listed).await?;
        Ok(Some(listed))
    }

    /// Makes a local replica the only member and the leader of its group, which applies `first_commands` before all others.
    pub(super) async fn recover_from(
        &self,
        spec: ReplicaSpec,
        is_doubtful: bool,
        first_commands: Vec<Bytes>,
    ) -> Result<(), RecoveryError> {
        let level = self.missed_level(&spec).await?;
        let first_entries = FirstEntries {
            level,
            payloads: first_commands,
            log_time_ms: self.peers.timeline().stamp_ms(),
        };
        let io_spec = spec.clone();
        let complete = move || first_entries.with_commands_around(&io_spec);
        let first_entries = spec.store.shelf().run_io(complete).await?;
        self.replicas.remove(spec.store.id()).await;
        let write_result = append_sole_membership(&spec.store, spec.place, first_entries).await;
        // If the write failed, restore the replica's previous status.
        if is_doubtful && write_result.is_err() {
            self.replicas.doubtful.insert(spec)
        } else {
            self.replicas.run(spec).await?
        }
        Ok(write_result?)
    }
}

/// What follows the membership in the log of a recovered group.
struct FirstEntries {
    level: Option<LevelMark>,
    payloads: Vec<Bytes>,
    log_time_ms: u64,
}

impl FirstEntries {
    /// Adds what [`crate::StateMachine::commands_around`] asks for. Blocks on the disk.
    fn with_commands_around(mut self, spec: &ReplicaSpec) -> Result<Self, ShelfError> {
        let Some(first) = self.payloads.first() else {
            return Ok(self);
        };
        let level = match &self.level {
            Some(mark) => mark.level,
            None => spec.machine()?.level(),
        };
        let view = spec.store.state_view()?;
        let time_ms = self.log_time_ms.max(state_rows::log_time(&spec.store, &view)?);
        let [earlier, later] = spec.app.commands_around(&view, level, time_ms, first)?;
        self.payloads.splice(..0, earlier);
        self.payloads.extend(later);
        Ok(self)
    }
}

/// Durably appends a single-member membership to a replica's log, as the leader of a new term would. `first_entries` follow.
async fn append_sole_membership(
    store: &ReplicaStore,
    place: ReplicaPlace,
    first_entries: FirstEntries,
) -> Result<(), ShelfError> {
    let task_store = store.clone();
    // Any staged snapshot belongs to the history that ends here.
    let position = move || {
        task_store
            .discard_staged()
            .and_then(|()| state_rows::durable_position(&task_store))
    };
    let position = store.shelf().run_io(position).await?;
    let terms = [
        position.vote.map(|vote| vote.term),
        position.last.map(|last| last.leader_id.term),
    ];
    let node_id = store.id();
    let leader_id = LeaderId {
        term: terms.into_iter().flatten().max().unwrap_or(0) + RECOVERY_TERM_GAP,
        node_id,
    };
    let vote = Vote {
        leader_id,
        committed: true,
    };
    durably(store, |done| store.save_vote(vote.to_record(), done)).await?;

    let sole_membership = Membership::new(vec![BTreeSet::from([node_id])], BTreeMap::from([(node_id, place)]));
    let membership = EntryPayload::Membership(sole_membership.expect("the only voter has a location"));
    let commands = session_commands(leader_id.term, first_entries)
        .into_iter()
        .map(EntryPayload::Normal);
    let next = position.last.map_or(0, |last| last.index + 1);
    let entries = (next..).zip(std::iter::once(membership).chain(commands));
    let entries = entries.map(|(index, payload)| {
        let log_id = LogId { leader_id, index };
        LogEntry::new(LogIndex(index), Entry { log_id, payload }.to_record(), None)
    });
    let entries = entries.collect();
    durably(store, |done| store.append(entries, done)).await?;
    // Any promises that the replica may have lost were made to a group that no longer exists.
    let shelf = store.shelf().clone();
    store.shelf().run_io(move || shelf.trust_replica(node_id)).await
}

/// Internal commands, preceded by the command that opens their session. Terms only grow, so each recovery gets a newer session.
fn session_commands(term: u64, first_entries: FirstEntries) -> Vec<LogCommand> {
    let FirstEntries {
        level,
        payloads,
        log_time_ms,
    } = first_entries;
    let request = RequestId {
        node: RECOVERY_NODE_ID,
        incarnation: Incarnation {
            started_ms: term,
            random: 0,
        },
        counter: 1,
        acked_below: 1,
    };
    let open_session = LogCommand {
        log_time_ms,
        ..LogCommand::without_payload(CommandKind::OpenSession, request)
    };
    let mut commands = Vec::from_iter(level.map(|mark| LogCommand {
        payload: encode_record(&mark, &[]),
        log_time_ms,
        ..LogCommand::without_payload(CommandKind::Level, request)
    }));
    if !payloads.is_empty() {
        commands.push(open_session);
    }
    for (counter, payload) in (1..).zip(payloads) {
        commands.push(LogCommand {
            payload,
            log_time_ms,
            ..LogCommand::without_payload(CommandKind::App, RequestId { counter, ..request })
        });
    }
    commands
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_command_of_a_recovery_counts_as_a_repetition_of_another() {
        let payloads = vec![Bytes::from_static(b"first"), Bytes::from_static(b"second")];
        let first_entries = FirstEntries {
            level: None,
            payloads,
            log_time_ms: 1_000,
        };
        let commands = session_commands(7, first_entries);
        let found = Vec::from_iter(commands.iter().map(|command| (command.kind, command.request.counter)));
        let expected = [
            (CommandKind::OpenSession, 1),
            (CommandKind::App, 1),
            (CommandKind::App, 2),
        ];
        assert_eq!(found, expected);
    }
}
