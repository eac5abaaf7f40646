//! Which replica is on which shelf. [`ReplicaPlace`] and [`Stage`] are stored and sent, so their numbers never change.

use std::collections::BTreeMap;

use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};

use crate::seating::VoteChange;

/// Where a replica is: identities, never addresses, which may change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct ReplicaPlace {
    /// The node whose process runs it.
    #[n(0)]
    pub node: NodeId,
    /// The shelf that holds it.
    #[n(1)]
    pub shelf: ShelfId,
}

/// How far a successor has come. What a group was founded with is a member from the start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Stage {
    /// To be made by the node of its shelf. It has never run.
    #[n(0)]
    Planned,
    /// Made; it gets the log, and has no vote yet.
    #[n(1)]
    Joining,
    /// It has taken the place of the one that it succeeds.
    #[default]
    #[n(2)]
    Member,
}

/// A replica as the cluster's directory has it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// Its id.
    pub replica: ReplicaId,
    /// Its group.
    pub group: GroupId,
    /// Where it is.
    pub place: ReplicaPlace,
    /// Whether it votes, once it is a member.
    pub votes: bool,
    /// Lost, or no longer needed: it never runs again.
    pub retired: bool,
    /// Whose place it takes, unless it is the first on its seat.
    pub succeeds: Option<ReplicaId>,
    /// How far it has come.
    pub stage: Stage,
    /// When an accident took it, in milliseconds of log time.
    pub lost_ms: Option<u64>,
    /// It is gaining or losing its vote. `votes` says how it was before.
    pub vote_change: Option<VoteChange>,
}

impl Assignment {
    /// Whether it votes after the change of votes that is under way, if one is.
    #[must_use]
    pub fn will_vote(&self) -> bool {
        self.votes != self.vote_change.is_some()
    }

    /// Whether it is on its way to a seat that nobody had before.
    #[must_use]
    pub fn is_on_new_seat(&self) -> bool {
        !self.retired && self.succeeds.is_none() && self.stage != Stage::Member
    }
}

/// The members of a group: where each is, and whether it votes.
pub type Members = BTreeMap<ReplicaId, (ReplicaPlace, bool)>;

/// The replicas of each group, retired ones included.
pub type Groups = BTreeMap<GroupId, Vec<Assignment>>;

/// Sorts replicas into their groups.
#[must_use]
pub fn by_group(rows: &[Assignment]) -> Groups {
    let mut groups = Groups::new();
    for row in rows {
        groups.entry(row.group).or_default().push(*row);
    }
    groups
}

/// Where a group's replicas ought to be: as founded, then as the directory says. The group's own membership counts
/// wherever it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupPlan {
    /// The group.
    pub group: GroupId,
    /// Replicas with a vote.
    pub voters: Vec<(ReplicaId, ReplicaPlace)>,
    /// Replicas without one.
    pub learners: Vec<(ReplicaId, ReplicaPlace)>,
    /// The group's level, which may have risen meanwhile.
    pub level: Level,
}

impl GroupPlan {
    /// The replicas of a group that was just founded by this plan, voters first.
    pub fn assignments(&self) -> impl Iterator<Item = Assignment> {
        let voters = self.voters.iter().map(|replica| (replica, true));
        let learners = self.learners.iter().map(|replica| (replica, false));
        voters.chain(learners).map(|(&(replica, place), votes)| Assignment {
            replica,
            group: self.group,
            place,
            votes,
            retired: false,
            succeeds: None,
            stage: Stage::Member,
            lost_ms: None,
            vote_change: None,
        })
    }
}
