//! ReportVersion: a starting node reports which release it runs, and learns the cluster's level.

use mail_model::{Level, LevelMark, NodeId};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, ensure_release_name, require_cluster};
use crate::key;
use crate::record::Node;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Records the level that a node supports, and replies with the cluster's level. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReportVersion {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// The highest level that the node's release supports. It may be lower than in an earlier report.
    #[n(1)]
    pub supported_level: Level,
    /// The release that the node runs, such as `0.1.0`.
    #[n(2)]
    pub release: String,
    /// The highest level recorded on the node's shelves. The cluster once reached that level, so a directory that was recovered
    /// from an older replica learns the level from this field.
    #[n(3)]
    pub shelf_level: LevelMark,
}

impl ReportVersion {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let cluster = require_cluster(txn)?;
        let node = self.node;
        let record = rows::node(txn, node)?.ok_or(Rejection::NoSuchNode { node })?;
        ensure_release_name(&self.release)?;
        ensure_release_name(&self.shelf_level.release)?;
        if self.shelf_level.level > self.supported_level {
            // No release opens a shelf above its supported level, so the report is wrong. Reject it, because a level can never be
            // lowered again.
            let (nodes, groups) = (vec![record.name], Vec::new());
            return Err(Rejection::LevelUnsupported { nodes, groups }.into());
        }
        let updated = Node {
            supported_level: Some(self.supported_level),
            release: Some(self.release.clone()),
            ..record.clone()
        };
        if updated != record {
            rows::write(txn, key::node(node), &updated);
        }
        if self.shelf_level.level <= cluster.level {
            return Ok(ChangeReply::AtLevel(cluster.level_mark()));
        }
        rows::write(
            txn,
            key::CLUSTER.to_vec(),
            &cluster.with_level(self.shelf_level.clone()),
        );
        Ok(ChangeReply::AtLevel(self.shelf_level.clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::RecoverFromReplica;
    use crate::limits::RELEASE_NAME_BYTES_MAX;
    use crate::testing::{Replica, mark, version_report};
    use mail_model::ReplicaId;

    fn supported_levels(replica: &Replica) -> Vec<Option<Level>> {
        let nodes = replica.topology().nodes;
        nodes.iter().map(|node| node.record.supported_level).collect()
    }

    #[test]
    fn records_supported_level_and_replies_with_cluster_level() {
        let mut replica = Replica::bootstrapped();
        assert_eq!(supported_levels(&replica), [None; 3]);
        let first_level_reply = ChangeReply::AtLevel(LevelMark::default());
        assert_eq!(replica.apply(version_report(2, 5)), first_level_reply);
        assert_eq!(supported_levels(&replica), [None, Some(Level(5)), None]);
        let program = &replica.topology().nodes[1].record.release;
        assert_eq!(program.as_deref(), Some("0.5.0"));
        // An older release is installed.
        assert_eq!(replica.apply(version_report(2, 0)), first_level_reply);
        assert_eq!(supported_levels(&replica), [None, Some(Level(0)), None]);
    }

    #[test]
    fn unchanged_report_writes_nothing() {
        let mut replica = Replica::bootstrapped();
        let seen = mark(1);
        let command = ReportVersion {
            shelf_level: seen,
            ..version_report(1, 1)
        };
        for expected in [true, false] {
            replica.apply(command.clone());
            assert_eq!(replica.has_written, expected);
        }
    }

    #[test]
    fn recovered_directory_learns_its_level_from_shelves() {
        let mut replica = Replica::bootstrapped();
        replica.apply_ok(RecoverFromReplica::of(ReplicaId(1)));
        let report_with_shelf_level = |seen| ReportVersion {
            shelf_level: mark(seen),
            ..version_report(1, 3)
        };
        assert_eq!(replica.apply(report_with_shelf_level(2)), ChangeReply::AtLevel(mark(2)));
        assert_eq!(replica.topology().cluster.level_mark(), mark(2));
        // A shelf that was offline has an older level.
        assert_eq!(replica.apply(report_with_shelf_level(1)), ChangeReply::AtLevel(mark(2)));
        assert_eq!(replica.topology().cluster.level_mark(), mark(2));
    }

    #[test]
    fn inconsistent_report_or_unknown_node_is_rejected() {
        let mut replica = Replica::bootstrapped();
        let seen = mark(2);
        let nodes = vec!["n1".to_owned()];
        let groups = Vec::new();
        assert_eq!(
            replica.apply_rejected(ReportVersion {
                shelf_level: seen,
                ..version_report(1, 1)
            }),
            Rejection::LevelUnsupported { nodes, groups }
        );
        let node = NodeId([9; 16]);
        assert_eq!(
            replica.apply_rejected(version_report(9, 1)),
            Rejection::NoSuchNode { node }
        );
        assert_eq!(
            Replica::new().apply_rejected(version_report(1, 1)),
            Rejection::NotBootstrapped
        );
    }

    #[test]
    fn release_name_length_is_limited() {
        let mut replica = Replica::bootstrapped();
        let program = "1".repeat(RELEASE_NAME_BYTES_MAX + 1);
        let level = Level(1);
        let seen = LevelMark {
            level,
            release: program.clone(),
        };
        for command in [
            ReportVersion {
                release: program,
                ..version_report(1, 1)
            },
            ReportVersion {
                shelf_level: seen,
                ..version_report(1, 1)
            },
        ] {
            assert!(matches!(replica.apply_rejected(command), Rejection::TooMany { .. }));
        }
    }
}
