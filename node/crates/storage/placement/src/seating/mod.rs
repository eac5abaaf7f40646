//! The number of groups in a cluster and of voters per group. `docs/developer/seats.md` has the states and invariants.
//!
//! These types are stored and sent, so their CBOR indices never change.

mod active_site;
mod plan;
mod retired_ids;
mod shortage;
mod step;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use mail_model::GroupId;
use minicbor::{Decode, Encode};

pub use self::active_site::ActiveSite;
pub use self::plan::SeatPlanner;
pub use self::retired_ids::RetiredReplicaIds;
pub use self::shortage::SiteShortage;
pub use self::step::{SeatStep, Seating, is_sole_survivor};
use crate::assignment::{Assignment, Groups, Members};
use crate::succession::seat_holders;

/// The counts that an administrator has requested. `None` leaves a count unchanged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SeatGoal {
    /// Voters of each mail group.
    #[n(0)]
    pub replicas: Option<usize>,
    /// Voters of the system group.
    #[n(1)]
    pub directory: Option<usize>,
    /// The number of mail groups. A goal that sets this number also sets `replicas`.
    #[n(2)]
    pub groups: Option<usize>,
}

impl SeatGoal {
    /// Fills this goal's missing counts from `previous`.
    #[must_use]
    pub fn or(self, previous: Self) -> Self {
        Self {
            replicas: self.replicas.or(previous.replicas),
            directory: self.directory.or(previous.directory),
            groups: self.groups.or(previous.groups),
        }
    }

    /// How many voters a group should have.
    #[must_use]
    pub fn voters(&self, group: GroupId) -> Option<usize> {
        if group == GroupId::SYSTEM {
            self.directory
        } else {
            self.replicas
        }
    }

    /// Records the voters of a group that is about to have fewer, so that it regains them. An administrator's goal is kept.
    fn keep_voters(&mut self, group: GroupId, voters: usize) {
        let count = if group == GroupId::SYSTEM {
            &mut self.directory
        } else {
            &mut self.replicas
        };
        *count = count.or(Some(voters));
    }
}

/// The goal of a cluster, and its groups that do not accept accounts yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Seats {
    /// The goal.
    #[n(0)]
    pub goal: SeatGoal,
    /// New groups that still lack replicas.
    #[n(1)]
    pub forming: BTreeSet<GroupId>,
}

impl Seats {
    /// Whether no goal has ever been set.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Marks the two replicas of a group that are gaining, losing or swapping their votes. Only the group knows whether they vote now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct VoteChange {
    /// Distinguishes this change from the group's earlier ones.
    #[n(0)]
    pub number: u64,
    /// The change is cancelled: no leader may start the joint configuration any more.
    #[n(1)]
    pub is_cancelled: bool,
}

/// The data that a group's leader needs to execute a [`VoteChange`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WantedVotes {
    /// The change.
    pub change: VoteChange,
    /// The members after the change.
    pub members: Members,
}

/// The change of votes that is under way in a group.
#[must_use]
pub fn wanted_votes(rows: &[Assignment], group: GroupId) -> Option<WantedVotes> {
    let change = seat_holders(rows, group).find_map(|row| row.vote_change)?;
    let members = seat_holders(rows, group).map(|row| (row.replica, (row.place, row.will_vote())));
    Some(WantedVotes {
        change,
        members: members.collect(),
    })
}

/// The number of voting seats in a group, including those of lost replicas.
#[must_use]
pub fn voter_count(rows: &[Assignment], group: GroupId) -> usize {
    seat_holders(rows, group).filter(|row| row.votes).count()
}

/// The number of mail groups, forming ones included.
#[must_use]
pub fn mail_group_count(groups: &Groups) -> usize {
    groups.len() - usize::from(groups.contains_key(&GroupId::SYSTEM))
}
