//! Checks that no step of a move weakens a group. It uses the leaders' memberships and the disks' contents, and is independent of
//! the planner.
//!
//! Checked invariants, for both the old and the new voters of a joint membership
//! - A group keeps its number of voters, and no voter is given up unless an accident has destroyed it.
//! - A new voter has every entry that its group had committed when it was planned.
//! - Voters are on different nodes. Two may share a node only while a group recovers from an accident.
//! - A replica has every body that its state refers to on its own disk, even after a power cut.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, LogIndex, ReplicaId, Votes};
use placement::Assignment;
use replication::{ReplicaStatus, StateMachine};
use shelf::{ReplicaState, Shelf, ShelfError};

use super::directory::Rows;
use super::journal::Journal;
use super::oracle::Violation;
use super::world::World;

/// The state of the checks across polls.
pub(super) struct RedundancyChecker {
    voters: usize,
    /// The highest term and committed entry that were seen of each group.
    highest_seen: BTreeMap<GroupId, (u64, u64)>,
    /// The entry that each replica has to have before it votes; `None` once it was seen to vote.
    required_entry: BTreeMap<ReplicaId, Option<u64>>,
    destroyed: BTreeSet<ReplicaId>,
    recovering: BTreeSet<GroupId>,
}

impl RedundancyChecker {
    /// Creates the checker for groups of `voters` voters, each on its own node.
    pub(super) fn new(voters: usize) -> Self {
        Self {
            voters,
            highest_seen: BTreeMap::new(),
            required_entry: BTreeMap::new(),
            destroyed: BTreeSet::new(),
            recovering: BTreeSet::new(),
        }
    }

    /// Records that an accident destroys these replicas.
    pub(super) fn record_accident<'r>(&mut self, rows: impl Iterator<Item = &'r Assignment>) {
        for row in rows {
            self.destroyed.insert(row.replica);
            self.recovering.insert(row.group);
        }
    }

    /// Whether all groups have recovered from the last accident.
    pub(super) fn is_recovered(&self) -> bool {
        self.recovering.is_empty()
    }

    /// Returns a group's leader, unless a later term was seen: a stale leader has a stale membership.
    pub(super) fn leader<'s>(&self, statuses: &'s [ReplicaStatus], group: GroupId) -> Option<&'s ReplicaStatus> {
        let (term, _) = self.highest_seen.get(&group)?;
        let mut leading = statuses.iter().filter(|status| status.group == group && status.leads);
        leading.find(|status| status.term == *term)
    }

    /// Checks the voters of all groups.
    pub(super) fn check_groups(&mut self, rows: &Rows, statuses: &[ReplicaStatus]) -> Result<(), Violation> {
        for status in statuses {
            let (term, committed) = self.highest_seen.entry(status.group).or_default();
            (*term, *committed) = (status.term.max(*term), status.committed_index.max(*committed));
        }
        for row in &rows.replicas {
            let (_, committed) = self.highest_seen.get(&row.group).copied().unwrap_or_default();
            self.required_entry
                .entry(row.replica)
                .or_insert(row.succeeds.map(|_| committed));
        }
        for (&group, rows) in &rows.groups {
            if let Some(leader) = self.leader(statuses, group) {
                let checked = self.check_new_voters(leader, statuses);
                let checked = checked.and_then(|()| self.check_voters(leader, rows));
                checked.map_err(|what| Violation::Weakened { group, what })?;
            }
        }
        Ok(())
    }

    fn check_new_voters(&mut self, leader: &ReplicaStatus, statuses: &[ReplicaStatus]) -> Result<(), String> {
        let votes = |id| {
            leader
                .members
                .iter()
                .any(|(replica, _, votes)| *replica == id && votes.is_voter())
        };
        // A replica reports zeros right at its start.
        for status in statuses
            .iter()
            .filter(|status| status.term > 0 && votes(status.replica))
        {
            let (replica, last_index) = (status.replica, status.last_index.max(status.applied_index));
            if let Some(required) = self
                .required_entry
                .insert(replica, None)
                .flatten()
                .filter(|required| last_index < *required)
            {
                return Err(format!(
                    "replica {replica} votes with {last_index} entries of {required}"
                ));
            }
        }
        Ok(())
    }

    fn check_voters(&mut self, leader: &ReplicaStatus, rows: &[Assignment]) -> Result<(), String> {
        let sides: [fn(Votes) -> bool; 2] = [|votes| votes.old, |votes| votes.new];
        let mut distinct_nodes = self.voters;
        for has_vote in sides {
            let mut voters = leader.members.clone();
            voters.retain(|(.., votes)| has_vote(*votes));
            if voters.len() != self.voters {
                return Err(format!("it has {} voters", voters.len()));
            }
            voters.retain(|(replica, ..)| !self.destroyed.contains(replica));
            let is_live = |replica| rows.iter().any(|row| row.replica == replica && !row.retired);
            if let Some((replica, ..)) = voters.iter().find(|(replica, ..)| !is_live(*replica)) {
                return Err(format!("its intact voter {replica} is given up"));
            }
            let nodes: BTreeSet<_> = voters.iter().map(|(_, place, _)| place.node).collect();
            distinct_nodes = distinct_nodes.min(nodes.len());
        }
        if distinct_nodes + usize::from(self.recovering.contains(&leader.group)) < self.voters {
            return Err(format!("its voters share a node: {:?}", leader.members));
        }
        // Until the directory agrees, a new leader may still have the previous membership.
        let live = rows.iter().filter(|row| !row.retired).map(|row| row.replica);
        let members = leader.members.iter().map(|(replica, ..)| *replica);
        if distinct_nodes == self.voters && live.eq(members) && placement::is_complete_group(rows, leader.group) {
            self.recovering.remove(&leader.group);
        }
        Ok(())
    }
}

/// Checks the bodies of all replicas directly on the open shelves. A client read would fetch a missing body from another replica.
pub(super) fn check_bodies(world: &World) -> Result<(), Violation> {
    for machine in &world.machines {
        for shelf in machine.running().iter().flat_map(|running| running.shelves.values()) {
            let missing = missing_body(shelf, world.journal(machine)).map_err(Violation::from_shelf)?;
            if let Some((group, replica, index)) = missing {
                let what = format!("replica {replica} lacks the body of entry {index}");
                return Err(Violation::Weakened { group, what });
            }
        }
    }
    Ok(())
}

fn missing_body(shelf: &Shelf, journal: Journal) -> Result<Option<(GroupId, ReplicaId, LogIndex)>, ShelfError> {
    for info in shelf
        .replicas()?
        .iter()
        .filter(|info| info.state == ReplicaState::Active)
    {
        let view = shelf.replica(info.id)?.state_view()?;
        for index in journal.live_blobs(&view, LogIndex(0), usize::MAX)? {
            if view.blob(index)?.is_none() {
                return Ok(Some((info.group, info.id, index)));
            }
        }
    }
    Ok(None)
}
