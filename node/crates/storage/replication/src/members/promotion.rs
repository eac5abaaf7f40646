//! Recovers groups at a site that takes over from a lost one. The caller fences the site, promotes the best replica of the
//! directory, and then that of each other group.
//!
//! Invariants
//! - The directory is recovered only if the guard agrees (`replicas/site_guard`), and other groups only after the directory.
//! - A group that can elect a leader at this site is left alone, so that a repeated promotion loses nothing.
//! - The other replicas of a recovered group must never run again. The caller retires them first.

use std::collections::BTreeSet;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{GroupId, LogIndex, NodeId, ReplicaId, is_majority};
use shelf::ShelfError;

use super::{Groups, RecoveryError};
use crate::raft::state_rows;
use crate::replicas::{MemberList, ReplicaSpec, members_of};
use crate::types::{GroupTypes, ReplicaPlace};

/// A complete local replica, from which a promotion can recover its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The replica.
    pub replica: ReplicaId,
    /// The replica's group.
    pub group: GroupId,
    /// The replica's node and shelf.
    pub place: ReplicaPlace,
    /// The greatest rank among a group's replicas is the best: the term and index of the last entry, whether the replica leads,
    /// and whether its shelf has lost nothing.
    pub rank: (u64, u64, bool, bool),
    /// The last entry that the replica has applied.
    pub applied: LogIndex,
    /// The log time of that entry, in milliseconds since 1970.
    pub written_ms: u64,
    /// Whether the group has a voter at the other site.
    pub has_remote_voter: bool,
}

fn has_voter_on(members: &MemberList, nodes: &BTreeSet<NodeId>) -> bool {
    let mut on_nodes = members.iter().filter(|(_, place, _)| nodes.contains(&place.node));
    on_nodes.any(|(_, _, votes)| votes.old || votes.new)
}

impl<C: GroupTypes> Groups<C> {
    /// A running, doubtful or waiting local replica.
    fn local_spec(&self, replica: ReplicaId) -> Option<ReplicaSpec> {
        self.replicas.start_spec(replica).or_else(|| {
            let mut waiting = self.replicas.site_guard.waiting_replicas().into_iter();
            waiting.find(|spec| spec.store.id() == replica)
        })
    }

    /// See [`crate::Replicator::promotion_candidates`].
    pub(crate) async fn promotion_candidates(&self) -> Vec<Candidate> {
        let other_site = self.replicas.site_guard.layout().other_site_nodes(self.peers.node());
        let mut specs = self.replicas.doubtful.all();
        // Otherwise they are about to start, and their groups may find a majority at this site.
        if self.replicas.site_guard.is_pending() {
            specs.extend(self.replicas.site_guard.waiting_replicas());
        }
        for replica in self.replicas.all() {
            specs.extend(self.replicas.start_spec(replica.id()));
        }
        let mut candidates = Vec::new();
        for spec in specs {
            // The supervisor of the shelf reports a read error.
            if let Ok(Some(candidate)) = self.read_candidate(spec, &other_site).await {
                candidates.push(candidate);
            }
        }
        candidates
    }

    /// `None` if the replica is retired, or has not yet received the state in which it became a member.
    async fn read_candidate(
        &self,
        spec: ReplicaSpec,
        other_site: &BTreeSet<NodeId>,
    ) -> Result<Option<Candidate>, ShelfError> {
        let (replica, group, place) = (spec.store.id(), spec.store.group(), spec.place);
        let shelf = spec.store.shelf().clone();
        let read = move || -> Result<_, ShelfError> {
            let (store, view) = (&spec.store, spec.store.state_view()?);
            let (applied, written_ms) = (state_rows::applied(store, &view)?, state_rows::log_time(store, &view)?);
            let members = members_of(&spec.machine()?.membership()?);
            Ok((state_rows::durable_position(store)?.last, applied, written_ms, members))
        };
        let (last, applied, written_ms, members) = shelf.run_io(read).await?;
        let is_usable = members.iter().any(|(id, ..)| *id == replica) && !self.replicas.retired.contains(replica);
        let (Some(last), Some(applied), true) = (last, applied, is_usable) else {
            return Ok(None);
        };
        let running = self.replicas.get(replica);
        let leads = running.as_ref().is_some_and(|running| running.leads());
        // A replica that has just started has not published its members yet.
        let published = running.map(|running| running.members()).unwrap_or_default();
        let members = if published.is_empty() { members } else { published };
        let is_trusted = self.replicas.doubtful.get(replica).is_none();
        Ok(Some(Candidate {
            replica,
            group,
            place,
            rank: (last.leader_id.term, last.index, leads, is_trusted),
            applied: LogIndex(applied.index),
            written_ms,
            has_remote_voter: has_voter_on(&members, other_site),
        }))
    }

    /// See [`crate::Replicator::needs_promotion`].
    pub(crate) async fn needs_promotion(&self, candidate: &Candidate) -> bool {
        if !candidate.has_remote_voter {
            return false;
        }
        let Some(running) = self.replicas.get(candidate.replica) else {
            return true;
        };
        let own_site = self.replicas.site_guard.layout().own_site_nodes(self.peers.node());
        let mut polls = Vec::new();
        for (id, place, votes) in running.members() {
            let is_local = own_site.contains(&place.node);
            polls.push(async move {
                let is_trusted = is_local && matches!(self.request_any_log_end(id, place).await, Some((_, _, false)));
                (votes, is_trusted)
            });
        }
        !is_majority(join_all(polls).await)
    }

    /// See [`crate::Replicator::promote_replica`].
    pub(crate) async fn promote_replica(
        &self,
        candidate: &Candidate,
        first_command: Bytes,
    ) -> Result<(), RecoveryError> {
        let is_promoted = self.replicas.site_guard.layout().is_promoted(self.peers.node());
        match (candidate.group == GroupId::SYSTEM, is_promoted) {
            (true, true) => return Ok(()),
            (true, false) => self.replicas.begin_promotion().await?,
            (false, true) => {}
            (false, false) => return Err(RecoveryError::NeedsPromotion(candidate.group)),
        }
        let spec = self.local_spec(candidate.replica);
        let spec = spec.ok_or(RecoveryError::NotHere(candidate.group))?;
        let is_doubtful = self.replicas.doubtful.get(candidate.replica).is_some();
        let mut first_commands = vec![first_command];
        // The directory's own command is part of the given one.
        if candidate.group != GroupId::SYSTEM {
            first_commands.extend(spec.app.first_command_after_recovery(candidate.replica));
        }
        self.recover_from(spec, is_doubtful, first_commands).await
    }
}
