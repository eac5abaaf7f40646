//! RaiseLevel: an administrator raises the cluster to its next level. Older releases cannot be used after that.

use std::collections::BTreeSet;

use mail_model::{LevelMark, RaiseLevelError};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, ensure_release_name};
use crate::key;
use crate::query::{self, Topology};
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Allows the next level. Each group adopts the level through an entry in its own log.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RaiseLevel {
    /// The level after the cluster's current level, with the first release that supports it.
    #[n(0)]
    pub target: LevelMark,
}

impl RaiseLevel {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let topology = query::topology(txn)?.ok_or(Rejection::NotBootstrapped)?;
        ensure_release_name(&self.target.release)?;
        let check_result = topology.may_raise(self.target.level);
        check_result.map_err(|reason| rejection(&topology, reason))?;
        rows::write(
            txn,
            key::CLUSTER.to_vec(),
            &topology.cluster.with_level(self.target.clone()),
        );
        Ok(ChangeReply::Done)
    }
}

/// Converts the reason to a rejection that identifies nodes by name.
fn rejection(topology: &Topology, reason: RaiseLevelError) -> Rejection {
    match reason {
        RaiseLevelError::NotTheNext => Rejection::NotTheNextLevel {
            level: topology.cluster.level,
        },
        RaiseLevelError::HeldBack { nodes, groups } if nodes.is_empty() => Rejection::GroupsBelowLevel { groups },
        RaiseLevelError::HeldBack { nodes, groups } => {
            let nodes: BTreeSet<_> = nodes.into_iter().collect();
            let blocking = topology.nodes.iter().filter(|info| nodes.contains(&info.id));
            Rejection::LevelUnsupported {
                nodes: blocking.map(|info| info.record.name.clone()).collect(),
                groups,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{GroupId, Level};

    use super::*;
    use crate::command::{AddAccount, GroupAtLevel, RemoveAccount, RestoreAccount};
    use crate::limits::RELEASE_NAME_BYTES_MAX;
    use crate::testing::{Replica, address, mark, version_report};

    fn raise(to: u32) -> RaiseLevel {
        RaiseLevel { target: mark(to) }
    }

    /// A cluster whose nodes support these levels.
    fn with_supported_levels(levels: [u32; 3]) -> Replica {
        let mut replica = Replica::with_domain("a.org");
        for (node, supported_level) in (1..).zip(levels) {
            replica.apply(version_report(node, supported_level));
        }
        replica
    }

    fn adopt_level(replica: &mut Replica, groups: impl IntoIterator<Item = u32>, level: u32) {
        for group in groups.into_iter().map(GroupId) {
            let level = Level(level);
            replica.apply_ok(GroupAtLevel { group, level });
        }
    }

    #[test]
    fn levels_are_raised_one_at_a_time() {
        let mut replica = with_supported_levels([9; 3]);
        for (current, requested) in [(0, 0), (0, 2), (1, 0), (1, 1), (1, 3)] {
            if replica.topology().cluster.level < Level(current) {
                replica.apply_ok(raise(current));
                adopt_level(&mut replica, 0..3, current);
            }
            let level = Level(current);
            assert_eq!(
                replica.apply_rejected(raise(requested)),
                Rejection::NotTheNextLevel { level }
            );
        }
        assert_eq!(replica.topology().cluster.level_mark(), mark(1));
    }

    #[test]
    fn raise_requires_every_node_to_support_the_level() {
        let mut replica = with_supported_levels([1, 0, 1]);
        let unsupported_by = |name: &str| Rejection::LevelUnsupported {
            nodes: vec![name.to_owned()],
            groups: Vec::new(),
        };
        assert_eq!(replica.apply_rejected(raise(1)), unsupported_by("n2"));
        replica.apply(version_report(2, 1));
        replica.apply_ok(raise(1));
        let mut without_reports = Replica::bootstrapped();
        without_reports.apply(version_report(1, 1));
        without_reports.apply(version_report(2, 1));
        assert_eq!(without_reports.apply_rejected(raise(1)), unsupported_by("n3"));
    }

    #[test]
    fn raise_requires_every_group_at_the_current_level() {
        let mut replica = with_supported_levels([2; 3]);
        replica.apply_ok(raise(1));
        assert_eq!(replica.topology().groups_below_level(), [0, 1, 2].map(GroupId));
        adopt_level(&mut replica, [0, 2], 1);
        assert_eq!(replica.topology().groups_below_level(), [GroupId(1)]);
        let groups = vec![GroupId(1)];
        assert_eq!(
            replica.apply_rejected(raise(2)),
            Rejection::GroupsBelowLevel { groups: groups.clone() }
        );
        // The rejection also names the nodes that block the raise.
        replica.apply(version_report(3, 1));
        let nodes = vec!["n3".to_owned()];
        assert_eq!(
            replica.apply_rejected(raise(2)),
            Rejection::LevelUnsupported { nodes, groups }
        );
        replica.apply(version_report(3, 2));
        adopt_level(&mut replica, [1], 1);
        replica.apply_ok(raise(2));
    }

    #[test]
    fn adding_and_removing_accounts_preserves_levels() {
        let mut replica = with_supported_levels([1; 3]);
        replica.apply_ok(raise(1));
        adopt_level(&mut replica, 0..3, 1);
        let credentials = Vec::new();
        let (account, _) = replica.apply_add_account(AddAccount {
            address: address("ann@a.org"),
            credentials: credentials.clone(),
            quota_bytes: None,
        });
        replica.apply_ok(RemoveAccount { account });
        replica.apply_ok(RestoreAccount { account, credentials });
        let topology = replica.topology();
        assert_eq!(topology.cluster.level_mark(), mark(1));
        assert!(topology.groups_below_level().is_empty());
    }

    #[test]
    fn raise_is_rejected_before_bootstrap_or_with_overlong_release() {
        assert_eq!(Replica::new().apply_rejected(raise(1)), Rejection::NotBootstrapped);
        let mut to = mark(1);
        to.release = "1".repeat(RELEASE_NAME_BYTES_MAX + 1);
        let rejection = with_supported_levels([1; 3]).apply_rejected(RaiseLevel { target: to });
        assert!(matches!(rejection, Rejection::TooMany { .. }));
    }
}
