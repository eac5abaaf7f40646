//! ReportVersion: a starting node reports which program it runs, and learns the cluster's level.

use mail_model::{Level, LevelMark, NodeId};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, ensure_program, founded};
use crate::key;
use crate::record::Node;
use crate::rejection::{Refused, Rejection};
use crate::rows;

/// Records the level that a node supports, and replies with the cluster's level. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Announce {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// The highest level that its program supports. It may be lower than before.
    #[n(1)]
    pub knows: Level,
    /// The release that it runs, such as `0.1.0`.
    #[n(2)]
    pub program: String,
    /// The highest level recorded on its shelves. The cluster once reached that level, so a directory that was recovered from an
    /// older replica learns of it here.
    #[n(3)]
    pub seen: LevelMark,
}

impl Announce {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, Refused> {
        let cluster = founded(txn)?;
        let node = self.node;
        let record = rows::node(txn, node)?.ok_or(Rejection::NoSuchNode { node })?;
        ensure_program(&self.program)?;
        ensure_program(&self.seen.program)?;
        if self.seen.level > self.knows {
            // No program opens such a shelf, so this is an error. Reject it, because a level can never be lowered again.
            let (nodes, groups) = (vec![record.name], Vec::new());
            return Err(Rejection::LevelUnknownTo { nodes, groups }.into());
        }
        let announced = Node {
            knows: Some(self.knows),
            program: Some(self.program.clone()),
            ..record.clone()
        };
        if announced != record {
            rows::write(txn, key::node(node), &announced);
        }
        if self.seen.level <= cluster.level {
            return Ok(ChangeReply::AtLevel(cluster.mark()));
        }
        rows::write(txn, key::CLUSTER.to_vec(), &cluster.at(self.seen.clone()));
        Ok(ChangeReply::AtLevel(self.seen.clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::GoOnFrom;
    use crate::limits::PROGRAM_BYTES_MAX;
    use crate::testing::{Replica, announce, mark};
    use mail_model::ReplicaId;

    fn known(replica: &Replica) -> Vec<Option<Level>> {
        let nodes = replica.topology().nodes;
        nodes.iter().map(|node| node.record.knows).collect()
    }

    #[test]
    fn a_node_says_what_it_knows_and_hears_where_the_cluster_is() {
        let mut replica = Replica::founded();
        assert_eq!(known(&replica), [None; 3]);
        let at_first = ChangeReply::AtLevel(LevelMark::default());
        assert_eq!(replica.apply(announce(2, 5)), at_first);
        assert_eq!(known(&replica), [None, Some(Level(5)), None]);
        let program = &replica.topology().nodes[1].record.program;
        assert_eq!(program.as_deref(), Some("0.5.0"));
        // An older program is installed.
        assert_eq!(replica.apply(announce(2, 0)), at_first);
        assert_eq!(known(&replica), [None, Some(Level(0)), None]);
    }

    #[test]
    fn what_is_known_already_writes_nothing() {
        let mut replica = Replica::founded();
        let seen = mark(1);
        let command = Announce { seen, ..announce(1, 1) };
        for expected in [true, false] {
            replica.apply(command.clone());
            assert_eq!(replica.has_written, expected);
        }
    }

    #[test]
    fn a_directory_that_has_forgotten_its_level_learns_it_from_shelves() {
        let mut replica = Replica::founded();
        replica.done(GoOnFrom { replica: ReplicaId(1) });
        let with = |seen| Announce {
            seen: mark(seen),
            ..announce(1, 3)
        };
        assert_eq!(replica.apply(with(2)), ChangeReply::AtLevel(mark(2)));
        assert_eq!(replica.topology().cluster.mark(), mark(2));
        // A shelf that was offline has an older level.
        assert_eq!(replica.apply(with(1)), ChangeReply::AtLevel(mark(2)));
        assert_eq!(replica.topology().cluster.mark(), mark(2));
    }

    #[test]
    fn a_node_that_contradicts_itself_or_is_unknown_changes_nothing() {
        let mut replica = Replica::founded();
        let seen = mark(2);
        let nodes = vec!["n1".to_owned()];
        let groups = Vec::new();
        assert_eq!(
            replica.refusal(Announce { seen, ..announce(1, 1) }),
            Rejection::LevelUnknownTo { nodes, groups }
        );
        let node = NodeId([9; 16]);
        assert_eq!(replica.refusal(announce(9, 1)), Rejection::NoSuchNode { node });
        assert_eq!(Replica::new().refusal(announce(1, 1)), Rejection::NotFounded);
    }

    #[test]
    fn the_name_of_a_release_has_a_bound() {
        let mut replica = Replica::founded();
        let program = "1".repeat(PROGRAM_BYTES_MAX + 1);
        let level = Level(1);
        let seen = LevelMark {
            level,
            program: program.clone(),
        };
        for command in [
            Announce {
                program,
                ..announce(1, 1)
            },
            Announce { seen, ..announce(1, 1) },
        ] {
            assert!(matches!(replica.refusal(command), Rejection::TooMany { .. }));
        }
    }
}
