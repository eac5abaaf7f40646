//! The assignment of replicas to shelves. [`ReplicaPlace`] and [`Stage`] are stored and sent, so their CBOR indices never change.

use std::collections::BTreeMap;

use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};

use crate::seating::VoteChange;

/// The location of a replica. It uses ids because addresses may change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct ReplicaPlace {
    /// The node whose process runs the replica.
    #[n(0)]
    pub node: NodeId,
    /// The shelf that holds the replica.
    #[n(1)]
    pub shelf: ShelfId,
}

/// The progress of a successor. A group's initial replicas are members from the start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Stage {
    /// The shelf's node has yet to create the replica, which has never run.
    #[n(0)]
    Planned,
    /// The replica exists and receives the log, but has no vote yet.
    #[n(1)]
    Joining,
    /// The replica has replaced its predecessor.
    #[default]
    #[n(2)]
    Member,
}

/// A replica's row in the cluster directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The replica's id.
    pub replica: ReplicaId,
    /// The replica's group.
    pub group: GroupId,
    /// The replica's node and shelf.
    pub place: ReplicaPlace,
    /// Whether the replica votes, once it is a member.
    pub votes: bool,
    /// The replica is lost or no longer needed, and never runs again.
    pub retired: bool,
    /// The replica that this replica replaces. `None` for the first holder of a seat.
    pub succeeds: Option<ReplicaId>,
    /// The replica's progress towards membership.
    pub stage: Stage,
    /// When the replica was lost to a failure: the timestamp of the log entry, in milliseconds.
    pub lost_ms: Option<u64>,
    /// Set while the replica gains or loses its vote. `votes` holds the value from before the change.
    pub vote_change: Option<VoteChange>,
}

impl Assignment {
    /// Whether the replica votes once any pending vote change completes.
    #[must_use]
    pub fn will_vote(&self) -> bool {
        self.votes != self.vote_change.is_some()
    }

    /// Whether the replica is still being added on a new seat, with no predecessor.
    #[must_use]
    pub fn is_on_new_seat(&self) -> bool {
        !self.retired && self.succeeds.is_none() && self.stage != Stage::Member
    }
}

/// The members of a group: the location of each, and whether it votes.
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
    /// Replicas without a vote.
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
