//! The records of the cluster itself: nodes, shelves, groups, replicas and id counters (DESIGN D2, D21).

use mail_model::{AccountId, ClusterId, GroupId, Level, LevelMark, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};
use placement::{Assignment, NodeSite, Stage, VoteChange};

use super::{NodeAddress, NodeKey, PublicEndpoints, RecoveryFork, ShelfAttributes};

/// The cluster and its id counters. The counters only increase, so no id is reused.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Cluster {
    /// The cluster id.
    #[n(0)]
    pub id: ClusterId,
    /// Always 1. The level, not this version, determines which features a cluster may use (DESIGN D21).
    #[n(1)]
    pub version: u32,
    /// The id of the next account.
    #[n(2)]
    pub next_account: AccountId,
    /// The id of the next group.
    #[n(3)]
    pub next_group: GroupId,
    /// The id of the next replica.
    #[n(4)]
    pub next_replica: ReplicaId,
    /// The log timestamp of the bootstrap, in milliseconds since 1970.
    #[n(5)]
    pub bootstrapped_ms: u64,
    /// When the directory was last recovered from a single replica, in milliseconds since 1970. If two replicas conflict, the one
    /// with the later time wins.
    #[n(6)]
    pub recovered_ms: Option<u64>,
    /// The highest level that the cluster's groups may adopt. The level only increases.
    #[cbor(n(7), skip_if = "Level::is_first")]
    pub level: Level,
    /// The first release that supports that level, see [`LevelMark::program`].
    #[cbor(n(8), skip_if = "String::is_empty")]
    pub release: String,
}

impl Cluster {
    /// The cluster's level, with the release that the level needs.
    #[must_use]
    pub fn level_mark(&self) -> LevelMark {
        LevelMark {
            level: self.level,
            release: self.release.clone(),
        }
    }

    /// The same cluster at another level.
    pub(crate) fn with_level(self, mark: LevelMark) -> Self {
        let LevelMark {
            level,
            release: program,
        } = mark;
        Self {
            level,
            release: program,
            ..self
        }
    }
}

/// The signing key of the cluster's CA, sealed under the recovery key, which the cluster does not have (DESIGN D22).
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct AuthorityKey {
    /// Copied from the bootstrap plan.
    #[n(0)]
    pub(crate) sealed: String,
}

/// One node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Node {
    /// The node's name in the cluster file.
    #[n(0)]
    pub name: String,
    /// The highest level that the node's release supports, as reported at the node's last start. `None` until the node has
    /// reported a level, which release 66f3db8 never does.
    #[n(1)]
    pub supported_level: Option<Level>,
    /// The release that the node ran at its last start, such as `0.1.0`.
    #[n(2)]
    pub release: Option<String>,
    /// For an initial node, `None` until it has registered the address, at [`Level::GROWTH`].
    #[n(3)]
    pub address: Option<NodeAddress>,
    /// The node's key; `None` until the node has registered it, at [`Level::NODE_KEYS`].
    #[n(4)]
    pub key: Option<NodeKey>,
    /// The node's public endpoints; `None` until the node has registered them, at [`Level::SERVICE_ADDRESSES`].
    #[n(5)]
    pub public_endpoints: Option<PublicEndpoints>,
    /// The node's site, from [`Level::SITES`] on.
    #[n(6)]
    pub site: Option<NodeSite>,
}

impl Node {
    /// A node that has not started yet.
    pub(crate) fn new(name: String) -> Self {
        Self {
            name,
            supported_level: None,
            release: None,
            address: None,
            key: None,
            public_endpoints: None,
            site: None,
        }
    }
}

/// One shelf.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Shelf {
    /// The node that owns the shelf.
    #[n(0)]
    pub node: NodeId,
    /// The shelf's name on that node.
    #[n(1)]
    pub name: String,
    /// Whether an administrator has marked the shelf for draining: its replicas move to other shelves.
    #[cbor(n(2), skip_if = "std::ops::Not::not")]
    pub drained: bool,
    /// Whether the administrator accepts that the shelf's replicas move to shelves where they are less safe.
    #[cbor(n(3), skip_if = "std::ops::Not::not")]
    pub accepts_risk: bool,
    /// The shelf's attributes. For an initial shelf, `None` until its node has registered them, at [`Level::GROWTH`].
    #[n(4)]
    pub attributes: Option<ShelfAttributes>,
}

/// One group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Group {
    /// The number of accounts in the group, including those being created; 0 for the system group.
    #[n(0)]
    pub accounts: u64,
    /// The level in force in the group, as the directory knows it. The group itself may briefly be at a higher level.
    #[cbor(n(1), skip_if = "Level::is_first")]
    pub level: Level,
    /// Its latest recoveries, the oldest first. From [`Level::ONE_ZERO`] on.
    #[cbor(n(2), skip_if = "Vec::is_empty")]
    pub forks: Vec<RecoveryFork>,
}

/// One replica. Its row is deleted some time after it is retired, and its id is never reused.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Replica {
    /// The replica's group.
    #[n(0)]
    pub group: GroupId,
    /// The shelf that holds the replica.
    #[n(1)]
    pub shelf: ShelfId,
    /// Whether the replica is retired, which excludes it from all communication permanently.
    #[n(2)]
    pub retired: bool,
    /// Whether the replica is a non-voting learner. The system group has a learner on each node that has no voter.
    #[cbor(n(3), skip_if = "std::ops::Not::not")]
    pub learner: bool,
    /// The replica that this one replaces; `None` if it is the first on its seat.
    #[n(4)]
    pub succeeds: Option<ReplicaId>,
    /// The replica's progress towards membership.
    #[cbor(n(5), skip_if = "is_member")]
    pub stage: Stage,
    /// The log timestamp at which the replica was declared lost, in milliseconds since 1970; `None` for a replica that others
    /// have replaced.
    #[n(6)]
    pub lost_ms: Option<u64>,
    /// Set while the replica is gaining or losing its vote.
    #[n(7)]
    pub vote_change: Option<VoteChange>,
}

impl Replica {
    /// Whether the group may count this replica as a voter. A learner that is marked for promotion gets its vote before the
    /// directory records that.
    #[must_use]
    pub fn may_vote(&self) -> bool {
        !self.learner || self.vote_change.is_some()
    }
}

impl From<&Assignment> for Replica {
    fn from(row: &Assignment) -> Self {
        Self {
            group: row.group,
            shelf: row.place.shelf,
            retired: row.retired,
            learner: !row.votes,
            succeeds: row.succeeds,
            stage: row.stage,
            lost_ms: row.lost_ms,
            vote_change: row.vote_change,
        }
    }
}

fn is_member(stage: &Stage) -> bool {
    *stage == Stage::Member
}

#[cfg(test)]
mod tests {
    use super::super::golden;
    use super::*;

    #[test]
    fn topology_of_version_1_stays_readable() {
        let cluster = Cluster {
            id: ClusterId([1; 16]),
            version: 1,
            next_account: AccountId(2),
            next_group: GroupId(3),
            next_replica: ReplicaId(4),
            bootstrapped_ms: 5,
            recovered_ms: None,
            level: Level::FIRST,
            release: String::new(),
        };
        golden::check(&cluster, "018650010101010101010101010101010101010102030405");
        let recovered = Cluster {
            recovered_ms: Some(6),
            ..cluster.clone()
        };
        golden::check(&recovered, "01875001010101010101010101010101010101010203040506");
        let mark = LevelMark {
            level: Level(7),
            release: "r".to_owned(),
        };
        let raised = cluster.with_level(mark.clone());
        assert_eq!(raised.level_mark(), mark);
        golden::check(&raised, "018950010101010101010101010101010101010102030405f6076172");
        let sealed = "s".to_owned();
        golden::check(&AuthorityKey { sealed }, "01816173");
        let name = "n".to_owned();
        golden::check(&Node::new(name.clone()), "0181616e");
        let announced = Node {
            supported_level: Some(Level::FIRST),
            release: Some("r".to_owned()),
            ..Node::new(name.clone())
        };
        golden::check(&announced, "0183616e006172");
        let located = Node {
            site: Some(NodeSite {
                name: "s".to_owned(),
                storage_only: true,
            }),
            ..Node::new(name.clone())
        };
        golden::check(&located, "0187616ef6f6f6f6f6826173f5");
        let node = NodeId([2; 16]);
        let shelf = Shelf {
            node,
            name,
            drained: false,
            accepts_risk: false,
            attributes: None,
        };
        golden::check(&shelf, "01825002020202020202020202020202020202616e");
        let drained = Shelf { drained: true, ..shelf };
        golden::check(&drained, "01835002020202020202020202020202020202616ef5");
        let group = Group {
            accounts: 24,
            ..Group::default()
        };
        golden::check(&group, "01811818");
        let level = Level(7);
        golden::check(&Group { level, ..group }, "0182181807");
        let replica = Replica {
            group: GroupId(1),
            shelf: ShelfId([3; 16]),
            retired: false,
            learner: false,
            succeeds: None,
            stage: Stage::Member,
            lost_ms: None,
            vote_change: None,
        };
        golden::check(&replica, "0183015003030303030303030303030303030303f4");
        let successor = Replica {
            learner: true,
            succeeds: Some(ReplicaId(5)),
            stage: Stage::Joining,
            ..replica
        };
        golden::check(&successor, "0186015003030303030303030303030303030303f4f50501");
    }
}
