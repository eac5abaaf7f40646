//! BootstrapCluster: the first command of a cluster. Records its members and initializes its id counters.

use std::collections::BTreeSet;

use mail_model::{AccountId, ClusterId, GroupId, Level, LevelMark, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};
use placement::Stage;
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_policy_text};
use crate::key;
use crate::limits::{FOUND_REPLICAS_MAX, FOUND_ROWS_MAX, NAME_BYTES_MAX, PROGRAM_BYTES_MAX, SEALED_KEY_BYTES_MAX};
use crate::record::{AuthorityKey, Cluster, Group, Node, Policy, Replica, Shelf};
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// An initial node of a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NewNode {
    /// Its identity.
    #[n(0)]
    pub id: NodeId,
    /// Its name in the cluster file.
    #[n(1)]
    pub name: String,
}

/// An initial shelf of a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NewShelf {
    /// Its identity.
    #[n(0)]
    pub id: ShelfId,
    /// The node that has it.
    #[n(1)]
    pub node: NodeId,
    /// Its name on that node.
    #[n(2)]
    pub name: String,
}

/// An initial replica of a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NewReplica {
    /// Its identity.
    #[n(0)]
    pub id: ReplicaId,
    /// Its group.
    #[n(1)]
    pub group: GroupId,
    /// Its shelf.
    #[n(2)]
    pub shelf: ShelfId,
    /// Whether it has no vote.
    #[cbor(n(3), skip_if = "std::ops::Not::not")]
    pub learner: bool,
}

/// The initial policy of a cluster. The fields are those of [`Policy`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct InitialPolicy {
    /// `None` is no limit.
    #[n(0)]
    pub default_quota_bytes: Option<u64>,
    /// `None` is UTC.
    #[n(1)]
    pub time_zone: Option<String>,
    /// Whether submission refuses a foreign From field.
    #[n(2)]
    pub refuses_foreign_from: bool,
}

/// Bootstraps the cluster. Repeating it for the same cluster changes nothing, so every node may propose it at startup.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BootstrapCluster {
    /// The cluster's identity, made at `init`.
    #[n(0)]
    pub cluster: ClusterId,
    /// See [`Cluster::version`].
    #[n(1)]
    pub version: u32,
    /// Its nodes.
    #[n(2)]
    pub nodes: Vec<NewNode>,
    /// Their shelves.
    #[n(3)]
    pub shelves: Vec<NewShelf>,
    /// Its groups, the system group among them; each has replicas.
    #[n(4)]
    pub groups: Vec<GroupId>,
    /// The initial placement of the groups.
    #[n(5)]
    pub replicas: Vec<NewReplica>,
    /// The key of its CA, sealed under the recovery key.
    #[n(6)]
    pub sealed_authority_key: Option<String>,
    /// The initial level: the highest one that the proposing program supports, since no older data exists.
    #[cbor(n(7), skip_if = "is_first")]
    pub level: LevelMark,
    /// Applies if the cluster starts at [`Level::ACCOUNT_RULES`] or later. The group itself is still at level 0 then. That is
    /// safe, because older programs reject a bootstrap plan with a policy, and so never apply this entry.
    #[n(8)]
    pub policy: Option<InitialPolicy>,
}

fn is_first(mark: &LevelMark) -> bool {
    mark.level.is_first()
}

impl BootstrapCluster {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, CommandError> {
        if let Some(Cluster { id: cluster, .. }) = rows::cluster(txn)? {
            return if cluster == self.cluster {
                Ok(ChangeReply::Done)
            } else {
                Err(Rejection::AlreadyBootstrapped { cluster }.into())
            };
        }
        self.check().map_err(|reason| Rejection::InvalidBootstrap { reason })?;
        ensure_policy_text(&self.initial_policy().time_zone.unwrap_or_default())?;
        self.write(txn, at);
        Ok(ChangeReply::Done)
    }

    fn initial_policy(&self) -> Policy {
        let applies = self.level.level >= Level::ACCOUNT_RULES;
        let first = self.policy.clone().filter(|_| applies).unwrap_or_default();
        Policy {
            default_quota_bytes: first.default_quota_bytes,
            time_zone: first.time_zone,
            refuses_foreign_from: first.refuses_foreign_from,
            ..Policy::default()
        }
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let counts = [self.nodes.len(), self.shelves.len(), self.groups.len()];
        if counts.iter().any(|count| *count > FOUND_ROWS_MAX) || self.replicas.len() > FOUND_REPLICAS_MAX {
            return Err(format!(
                "at most {FOUND_ROWS_MAX} nodes, shelves and groups each, and {FOUND_REPLICAS_MAX} replicas"
            ));
        }
        let key_bytes = self.sealed_authority_key.as_ref().map_or(0, String::len);
        if key_bytes > SEALED_KEY_BYTES_MAX {
            return Err(format!(
                "the sealed key of the CA has {key_bytes} octets, more than {SEALED_KEY_BYTES_MAX}"
            ));
        }
        if self.level.program.len() > PROGRAM_BYTES_MAX {
            return Err(format!(
                "the name of a release has more than {PROGRAM_BYTES_MAX} octets"
            ));
        }
        let nodes = distinct("node", self.nodes.iter().map(|node| node.id))?;
        let shelves = distinct("shelf", self.shelves.iter().map(|shelf| shelf.id))?;
        let groups = distinct("group", self.groups.iter().copied())?;
        distinct("replica", self.replicas.iter().map(|replica| replica.id))?;
        distinct("node name", self.nodes.iter().map(|node| node.name.as_str()))?;
        let places = self.replicas.iter().map(|replica| (replica.group, replica.shelf));
        let places: BTreeSet<_> = places.collect();
        if places.len() < self.replicas.len() {
            return Err("a group has two replicas on one shelf".to_owned());
        }
        let names = self.nodes.iter().map(|node| &node.name);
        for name in names.chain(self.shelves.iter().map(|shelf| &shelf.name)) {
            if name.is_empty() || name.len() > NAME_BYTES_MAX {
                return Err(format!("the name {name:?} must have 1 to {NAME_BYTES_MAX} octets"));
            }
        }
        if let Some(shelf) = self.shelves.iter().find(|shelf| !nodes.contains(&shelf.node)) {
            return Err(format!("shelf {} belongs to an unknown node", shelf.name));
        }
        let has_valid_location =
            |replica: &&NewReplica| shelves.contains(&replica.shelf) && groups.contains(&replica.group);
        if let Some(replica) = self.replicas.iter().find(|replica| !has_valid_location(replica)) {
            return Err(format!(
                "replica {} is of an unknown group or on an unknown shelf",
                replica.id
            ));
        }
        let placed: BTreeSet<_> = self.replicas.iter().map(|replica| replica.group).collect();
        if let Some(group) = groups.iter().find(|group| !placed.contains(group)) {
            return Err(format!("group {group} has no replica"));
        }
        if !groups.contains(&GroupId::SYSTEM) {
            return Err("the system group is missing".to_owned());
        }
        let ids_exhausted = groups.contains(&GroupId(u32::MAX))
            || self.replicas.iter().any(|replica| replica.id == ReplicaId(u64::MAX));
        if ids_exhausted {
            return Err("no number is left for a next group or replica".to_owned());
        }
        Ok(())
    }

    pub(super) fn next_replica(&self) -> ReplicaId {
        let last = self.replicas.iter().map(|replica| replica.id.0).max().unwrap_or(0);
        ReplicaId(last.saturating_add(1))
    }

    fn write(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) {
        let last_group = self.groups.iter().map(|group| group.0).max().unwrap_or(0);
        let cluster = Cluster {
            id: self.cluster,
            version: self.version,
            next_account: AccountId(1),
            next_group: GroupId(last_group.saturating_add(1)),
            next_replica: self.next_replica(),
            bootstrapped_ms: at.log_time_ms,
            recovered_ms: None,
            level: self.level.level,
            program: self.level.program.clone(),
        };
        rows::write(txn, key::CLUSTER.to_vec(), &cluster);
        rows::write(txn, key::POLICY.to_vec(), &self.initial_policy());
        for group in &self.groups {
            rows::write(txn, key::group(*group), &Group::default());
        }
        self.write_machines(txn);
    }

    /// Writes the rows of the CA, nodes, shelves and replicas.
    pub(super) fn write_machines(&self, txn: &mut StateTxn<'_>) {
        if let Some(sealed) = self.sealed_authority_key.clone() {
            rows::write(txn, key::AUTHORITY.to_vec(), &AuthorityKey { sealed });
        }
        // The proposer knows only its own program, so each node reports its level at startup.
        for NewNode { id, name } in &self.nodes {
            rows::write(txn, key::node(*id), &Node::new(name.clone()));
        }
        for NewShelf { id, node, name } in &self.shelves {
            let shelf = Shelf {
                node: *node,
                name: name.clone(),
                drained: false,
                accepts_risk: false,
                attributes: None,
            };
            rows::write(txn, key::shelf(*id), &shelf);
        }
        for NewReplica {
            id,
            group,
            shelf,
            learner,
        } in &self.replicas
        {
            let replica = Replica {
                group: *group,
                shelf: *shelf,
                retired: false,
                learner: *learner,
                succeeds: None,
                stage: Stage::Member,
                lost_ms: None,
                vote_change: None,
            };
            rows::write(txn, key::replica(*id), &replica);
        }
    }
}

fn distinct<T: Ord>(what: &str, ids: impl Iterator<Item = T>) -> Result<BTreeSet<T>, String> {
    let mut seen = BTreeSet::new();
    for id in ids {
        if !seen.insert(id) {
            return Err(format!("a {what} appears twice"));
        }
    }
    Ok(seen)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Replica as TestReplica, bootstrap_command};

    #[test]
    fn bootstrap_is_idempotent() {
        let mut replica = TestReplica::new();
        assert_eq!(replica.apply(bootstrap_command()), ChangeReply::Done);
        let before = replica.rows();
        assert_eq!(replica.apply(bootstrap_command()), ChangeReply::Done);
        let other = BootstrapCluster {
            cluster: ClusterId([9; 16]),
            ..bootstrap_command()
        };
        let cluster = bootstrap_command().cluster;
        assert_eq!(
            replica.apply_rejected(other),
            Rejection::AlreadyBootstrapped { cluster }
        );
        assert_eq!(replica.rows(), before);
    }

    #[test]
    fn id_counters_start_above_all_initial_ids() {
        let mut replica = TestReplica::new();
        let mut found = bootstrap_command();
        found.groups.push(GroupId(40));
        let shelf = found.shelves[0].id;
        found.replicas.push(NewReplica {
            id: ReplicaId(900),
            group: GroupId(40),
            shelf,
            learner: false,
        });
        replica.apply_ok(found);
        let topology = replica.topology();
        assert_eq!(topology.cluster.next_group, GroupId(41));
        assert_eq!(topology.cluster.next_replica, ReplicaId(901));
        assert_eq!(topology.groups.len(), 4);
    }

    #[test]
    fn inconsistent_bootstrap_is_rejected() {
        type Mutation = fn(&mut BootstrapCluster);
        let spoils: [(Mutation, &str); 9] = [
            (
                |found| found.sealed_authority_key = Some("x".repeat(SEALED_KEY_BYTES_MAX + 1)),
                "the sealed key of the CA",
            ),
            (|found| found.nodes[1].id = found.nodes[0].id, "twice"),
            (|found| found.nodes[1].name = found.nodes[0].name.clone(), "twice"),
            (|found| found.shelves[0].node = NodeId([77; 16]), "unknown node"),
            (|found| found.replicas[0].shelf = ShelfId([77; 16]), "unknown shelf"),
            (
                |found| found.replicas[1].shelf = found.replicas[0].shelf,
                "two replicas on one shelf",
            ),
            (|found| found.groups.push(GroupId(99)), "no replica"),
            (|found| found.shelves[0].name.clear(), "name"),
            (|found| found.replicas[0].id = ReplicaId(u64::MAX), "no number is left"),
        ];
        for (spoil, expected) in spoils {
            let mut replica = TestReplica::new();
            let mut found = bootstrap_command();
            spoil(&mut found);
            let Rejection::InvalidBootstrap { reason } = replica.apply_rejected(found) else {
                panic!("another rejection")
            };
            assert!(reason.contains(expected), "{reason}");
        }
    }

    #[test]
    fn bootstrap_without_a_system_group_is_rejected() {
        let mut found = bootstrap_command();
        found.groups.retain(|group| *group != GroupId::SYSTEM);
        found.replicas.retain(|replica| replica.group != GroupId::SYSTEM);
        let Rejection::InvalidBootstrap { reason } = TestReplica::new().apply_rejected(found) else {
            panic!("another rejection")
        };
        assert!(reason.contains("system group"), "{reason}");
    }
}
