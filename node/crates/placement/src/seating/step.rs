//! The steps that change the seats of a group, and when each is allowed. The directory and the simulator both apply them here.
//!
//! Invariants
//! - The directory's `apply` runs this file, so its results and error texts may change only with a new level.
//! - A step may be based on stale rows, so each step is validated against the current rows.

use std::collections::BTreeSet;

use mail_model::{GroupId, ReplicaId};
use minicbor::{Decode, Encode};

use super::{Seats, VoteChange, voter_count};
use crate::assignment::{Assignment, ReplicaPlace, Stage};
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
}

/// The state that a step reads and changes. The caller records the ids of removed rows in [`super::RetiredReplicaIds`].
pub struct Seating<'a> {
    /// The group.
    pub group: GroupId,
    /// The group's replicas.
    pub rows: &'a mut Vec<Assignment>,
    /// Goal and forming groups.
    pub seats: &'a mut Seats,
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
                self.seats.forming.insert(group);
                self.add_planned_replica(*place, true);
            }
            SeatStep::Open => {
                let has_all_voters = Some(voter_count(self.rows, group)) >= self.seats.goal.voters(group);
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
        let goal = self.seats.goal.voters(group).unwrap_or(current_voters);
        ensure(
            goal.abs_diff(current_voters) >= 2,
            "it has the voters that it should have",
        )?;
        let is_named = |row: &Assignment| pair.contains(&row.replica);
        let eligible =
            seat_holders(self.rows, group).filter(|row| is_named(row) && row.votes == (goal < current_voters));
        ensure(eligible.count() == 2, "these two do not bring it nearer to the goal")?;
        let are_new_voters_intact =
            seat_holders(self.rows, group).all(|row| row.votes == is_named(row) || !row.retired);
        ensure(are_new_voters_intact, "one of the new voters is lost")?;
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
        // If the group has continued from only one of the two marked replicas, the other replica counts as a lost voter.
        let votes = marked.iter().any(|row| voters.contains(&row.replica));
        let is_done = marked.iter().all(|row| row.votes != votes);
        ensure(is_done || change.is_cancelled, "a leader may still begin that change")?;
        for row in marked {
            (row.votes, row.vote_change) = (votes, None);
        }
        Ok(())
    }
}
