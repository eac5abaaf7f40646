//! The steps that change the seats of a group, and when each is allowed. The directory and the simulator both apply them here.
//!
//! Invariants
//! - The directory's `apply` runs this file, so its results and error texts may change only with a new level.
//! - A step may be based on stale rows, so each step is validated against the current rows.

use std::collections::BTreeSet;

use mail_model::{GroupId, ReplicaId};
use minicbor::{Decode, Encode};

use super::{ActiveSite, Seats, VoteChange, voter_count};
use crate::assignment::{Assignment, ReplicaPlace, Stage};
use crate::site::SiteRole;
use crate::succession::{is_changing, is_complete_group, seat_holders};

/// One step for one group.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum SeatStep {
    /// Bootstraps a new group by planning its first replica.
    #[n(0)]
    Found(#[n(0)] ReplicaPlace),
    /// Opens a forming group, which accepts accounts from now on.
    #[n(1)]
    Open,
    /// Removes a forming group and all its replicas.
    #[n(2)]
    Discard,
    /// Plans a learner on a new seat.
    #[n(3)]
    Add(#[n(0)] ReplicaPlace),
    /// Removes a learner and its seat.
    #[n(4)]
    Drop(#[n(0)] ReplicaId),
    /// Marks two learners for promotion, or two voters for demotion.
    #[n(5)]
    Mark(#[n(0)] [ReplicaId; 2]),
    /// Cancels the vote change with this number.
    #[n(6)]
    CallOff(#[n(0)] u64),
    /// Ends the vote change with this number. The group's leader supplies the set of voters that it has committed.
    #[n(7)]
    End(#[n(0)] u64, #[n(1)] BTreeSet<ReplicaId>),
    /// Removes the rows of retired replicas.
    #[n(8)]
    Forget,
    /// Marks a learner at the active site to take over the vote of a voter at the other site, in this order.
    #[n(9)]
    Swap(#[n(0)] ReplicaId, #[n(1)] ReplicaId),
    /// Makes the replica from which a group was recovered its only seat. That replica reports this once it leads.
    #[n(10)]
    Restart(#[n(0)] ReplicaId),
}

/// The state that a step reads and changes. The caller records the ids of removed rows in [`super::RetiredReplicaIds`].
pub struct Seating<'a> {
    /// The group.
    pub group: GroupId,
    /// The group's replicas.
    pub rows: &'a mut Vec<Assignment>,
    /// Goal and forming groups.
    pub seats: &'a mut Seats,
    /// Where voters may be.
    pub active: &'a ActiveSite,
    /// The id of the next new replica.
    pub next_replica: &'a mut ReplicaId,
    /// A number that is unique to each step, such as its log index.
    pub number: u64,
}

fn ensure(condition: bool, error: &'static str) -> Result<(), &'static str> {
    if condition { Ok(()) } else { Err(error) }
}

/// Whether a majority of a group's voters is not lost. Otherwise a learner may be the only copy.
fn has_intact_majority(rows: &[Assignment], group: GroupId) -> bool {
    seat_holders(rows, group)
        .filter(|row| row.votes && !row.retired)
        .count()
        * 2
        > voter_count(rows, group)
}

/// Whether `replica` has outlived all other seats of its group, a voter among them. `rows` are those of the group.
#[must_use]
pub fn is_sole_survivor(rows: &[Assignment], replica: ReplicaId) -> bool {
    let Some(survivor) = rows.iter().find(|row| row.replica == replica && !row.retired) else {
        return false;
    };
    let others = || seat_holders(rows, survivor.group).filter(|row| row.replica != replica);
    others().all(|row| row.retired) && others().any(|row| row.votes)
}

impl Seating<'_> {
    /// Applies a step.
    ///
    /// # Errors
    /// Returns why the step is not allowed. The state is then unchanged.
    pub fn apply(&mut self, step: &SeatStep) -> Result<(), &'static str> {
        let group = self.group;
        match step {
            SeatStep::Found(place) => {
                ensure(self.rows.is_empty(), "it is founded already")?;
                ensure(self.active.contains(place.node), "that site is not active")?;
                self.seats.forming.insert(group);
                self.add_planned_replica(*place, true);
            }
            SeatStep::Open => {
                let goal = self.seats.goal.voters(group).unwrap_or(0);
                let has_all_voters = voter_count(self.rows, group) >= goal.min(self.active.voters_max(group));
                ensure(
                    has_all_voters && is_complete_group(self.rows, group),
                    "it lacks replicas",
                )?;
                self.seats.forming.remove(&group);
            }
            SeatStep::Discard => {
                ensure(self.seats.forming.remove(&group), "it is open")?;
                self.rows.clear();
            }
            SeatStep::Add(place) => {
                ensure(voter_count(self.rows, group) > 0, "it is not founded yet")?;
                ensure(self.pending_vote_change().is_none(), "its voters are changing")?;
                let is_former = self.active.role_of(place.node) == SiteRole::Former;
                ensure(!is_former, "that site is the former primary")?;
                let is_free = self
                    .rows
                    .iter()
                    .all(|row| row.retired || row.place.shelf != place.shelf);
                ensure(is_free, "it has a replica on that shelf already")?;
                self.add_planned_replica(*place, false);
            }
            SeatStep::Drop(replica) => self.drop_seat(*replica)?,
            SeatStep::Mark(pair) => self.begin_vote_change(*pair)?,
            SeatStep::CallOff(number) => {
                self.vote_change_with_number(*number)?;
                let vote_changes = self.rows.iter_mut().filter_map(|row| row.vote_change.as_mut());
                vote_changes.for_each(|vote_change| vote_change.is_cancelled = true);
            }
            SeatStep::End(number, voters) => self.end_vote_change(*number, voters)?,
            SeatStep::Forget => {
                // Remove all retired rows at once: a retired replica whose successor had no row would hold its seat again.
                ensure(is_complete_group(self.rows, group), "it lacks replicas")?;
                self.rows.retain(|row| !row.retired);
            }
            SeatStep::Swap(learner, voter) => self.begin_swap(*learner, *voter)?,
            SeatStep::Restart(replica) => self.restart_from(*replica)?,
        }
        Ok(())
    }

    fn add_planned_replica(&mut self, place: ReplicaPlace, votes: bool) {
        self.rows.push(Assignment {
            replica: *self.next_replica,
            group: self.group,
            place,
            votes,
            retired: false,
            succeeds: None,
            stage: Stage::Planned,
            lost_ms: None,
            vote_change: None,
        });
        self.next_replica.0 += 1;
    }

    fn pending_vote_change(&self) -> Option<VoteChange> {
        self.rows.iter().find_map(|row| row.vote_change)
    }

    fn vote_change_with_number(&self, number: u64) -> Result<VoteChange, &'static str> {
        self.pending_vote_change()
            .filter(|change| change.number == number)
            .ok_or("that change is over")
    }

    fn drop_seat(&mut self, replica: ReplicaId) -> Result<(), &'static str> {
        let is_learner = |row: &Assignment| row.replica == replica && !row.votes;
        let new_seat_rows = self.rows.iter().filter(|row| row.is_on_new_seat());
        ensure(
            seat_holders(self.rows, self.group).chain(new_seat_rows).any(is_learner),
            "that replica is no learner",
        )?;
        ensure(self.pending_vote_change().is_none(), "its voters are changing")?;
        ensure(
            has_intact_majority(self.rows, self.group),
            "most of its voters are lost",
        )?;
        // Also remove the seat's earlier holders and their successors.
        let mut next = Some(replica);
        while let Some(id) = next {
            next = self
                .rows
                .iter()
                .find(|row| row.replica == id)
                .and_then(|row| row.succeeds);
            self.rows.retain(|row| row.replica != id && row.succeeds != Some(id));
        }
        Ok(())
    }

    fn begin_vote_change(&mut self, pair: [ReplicaId; 2]) -> Result<(), &'static str> {
        let (group, current_voters) = (self.group, voter_count(self.rows, self.group));
        ensure(!is_changing(self.rows, group), "another change is under way")?;
        let wanted = self.seats.goal.voters(group).unwrap_or(current_voters);
        let goal = wanted.min(self.active.voters_max(group));
        ensure(
            goal.abs_diff(current_voters) >= 2,
            "it has the voters that it should have",
        )?;
        let is_named = |row: &Assignment| pair.contains(&row.replica);
        let eligible =
            seat_holders(self.rows, group).filter(|row| is_named(row) && row.votes == (goal < current_voters));
        ensure(eligible.count() == 2, "these two do not bring it nearer to the goal")?;
        self.mark(pair)?;
        if goal < wanted {
            self.seats.goal.keep_voters(group, wanted);
        }
        Ok(())
    }

    fn begin_swap(&mut self, learner: ReplicaId, voter: ReplicaId) -> Result<(), &'static str> {
        ensure(!is_changing(self.rows, self.group), "another change is under way")?;
        let holder = |replica: ReplicaId| seat_holders(self.rows, self.group).find(|row| row.replica == replica);
        let is_misplaced = |row: &Assignment| row.votes && !self.active.contains(row.place.node);
        ensure(
            holder(learner).is_some_and(|row| !row.votes) && holder(voter).is_some_and(is_misplaced),
            "these two do not move a vote to the active site",
        )?;
        self.mark([learner, voter])
    }

    /// The group grows to its former number of voters by the usual steps.
    fn restart_from(&mut self, replica: ReplicaId) -> Result<(), &'static str> {
        ensure(is_sole_survivor(self.rows, replica), "other replicas have survived")?;
        self.seats
            .goal
            .keep_voters(self.group, voter_count(self.rows, self.group));
        self.rows.retain(|row| row.replica == replica);
        for row in self.rows.iter_mut() {
            (row.votes, row.stage, row.succeeds, row.vote_change) = (true, Stage::Member, None, None);
        }
        Ok(())
    }

    /// Marks two seat holders.
    fn mark(&mut self, pair: [ReplicaId; 2]) -> Result<(), &'static str> {
        let is_named = |row: &Assignment| pair.contains(&row.replica);
        let new_voters = || seat_holders(self.rows, self.group).filter(|row| row.votes != is_named(row));
        ensure(new_voters().all(|row| !row.retired), "one of the new voters is lost")?;
        let are_promoted_active = new_voters().all(|row| row.votes || self.active.contains(row.place.node));
        ensure(are_promoted_active, "that site is not active")?;
        let change = VoteChange {
            number: self.number,
            is_cancelled: false,
        };
        let named_rows = self.rows.iter_mut().filter(|row| is_named(row));
        named_rows.for_each(|row| row.vote_change = Some(change));
        Ok(())
    }

    fn end_vote_change(&mut self, number: u64, voters: &BTreeSet<ReplicaId>) -> Result<(), &'static str> {
        let change = self.vote_change_with_number(number)?;
        let marked: Vec<_> = self.rows.iter_mut().filter(|row| row.vote_change.is_some()).collect();
        let has_vote = |row: &Assignment| voters.contains(&row.replica);
        // If the group has continued from only one of the two marked replicas, the other replica counts as a lost voter.
        let is_done = if marked.iter().all(|row| row.votes) {
            !marked.iter().any(|row| has_vote(row))
        } else {
            marked.iter().any(|row| !row.votes && has_vote(row))
        };
        ensure(is_done || change.is_cancelled, "a leader may still begin that change")?;
        for row in marked {
            (row.votes, row.vote_change) = (row.votes != is_done, None);
        }
        Ok(())
    }
}
