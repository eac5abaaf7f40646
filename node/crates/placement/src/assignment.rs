//! The assignment of replicas to shelves. [`ReplicaPlace`] and [`Stage`] are stored and sent, so their CBOR indices never change.

use std::collections::BTreeMap;

use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};

use crate::seating::VoteChange;

/// The location of a replica. It uses ids because addresses may change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct ReplicaPlace {
    /// The node whose process runs it.
    #[n(0)]
    pub node: NodeId,
    /// The shelf that holds it.
    #[n(1)]
    pub shelf: ShelfId,
}

/// The progress of a successor. A group's initial replicas are members from the start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Stage {
    /// The shelf's node has yet to create it. It has never run.
    #[n(0)]
    Planned,
    /// It exists and receives the log, but has no vote yet.
    #[n(1)]
    Joining,
    /// It has replaced its predecessor.
    #[default]
    #[n(2)]
    Member,
}

/// A replica's row in the cluster directory.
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
    /// The replica that it replaces. `None` for the first holder of a seat.
    pub succeeds: Option<ReplicaId>,
    /// Its progress towards membership.
    pub stage: Stage,
    /// When it was lost to a failure, in milliseconds of log time.
    pub lost_ms: Option<u64>,
    /// Set while it gains or loses its vote. `votes` holds the value from before the change.
    pub vote_change: Option<VoteChange>,
}

impl Assignment {
    /// Whether it votes once any pending vote change completes.
    #[must_use]
    pub fn will_vote(&self) -> bool {
        self.votes != self.vote_change.is_some()
    }

    /// Whether it is still being added on a new seat, with no predecessor.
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

/// The intended locations of a group's replicas: from the bootstrap at first, later from the directory. The group's own
/// membership takes precedence wherever it is known.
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
    /// The replicas of a group just bootstrapped from this plan, voters first.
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
