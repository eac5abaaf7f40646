//! RaiseLevel: an administrator moves the cluster to its next level. Older programs cannot be used after that.

use std::collections::BTreeSet;

use mail_model::{LevelMark, NotRaised};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, ensure_program};
use crate::key;
use crate::query::{self, Topology};
use crate::rejection::{Refused, Rejection};
use crate::rows;

/// Allows the next level. Each group adopts it by an entry in its own log.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RaiseLevel {
    /// The level after the cluster's, with the first release that supports it.
    #[n(0)]
    pub to: LevelMark,
}

impl RaiseLevel {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, Refused> {
        let topology = query::topology(txn)?.ok_or(Rejection::NotFounded)?;
        ensure_program(&self.to.program)?;
        let raised = topology.may_raise(self.to.level);
        raised.map_err(|reason| rejection(&topology, reason))?;
        rows::write(txn, key::CLUSTER.to_vec(), &topology.cluster.at(self.to.clone()));
        Ok(ChangeReply::Done)
    }
}

/// Converts the reason to a rejection that identifies nodes by name.
fn rejection(topology: &Topology, reason: NotRaised) -> Rejection {
    match reason {
        NotRaised::NotTheNext => Rejection::NotTheNextLevel {
            level: topology.cluster.level,
        },
        NotRaised::HeldBack { nodes, groups } if nodes.is_empty() => Rejection::GroupsBelowLevel { groups },
        NotRaised::HeldBack { nodes, groups } => {
            let nodes: BTreeSet<_> = nodes.into_iter().collect();
            let holding = topology.nodes.iter().filter(|info| nodes.contains(&info.id));
            Rejection::LevelUnknownTo {
                nodes: holding.map(|info| info.record.name.clone()).collect(),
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
    use crate::limits::PROGRAM_BYTES_MAX;
    use crate::testing::{Replica, address, announce, mark};

    fn raise(to: u32) -> RaiseLevel {
        RaiseLevel { to: mark(to) }
    }

    /// A cluster whose nodes support these levels.
    fn knowing(levels: [u32; 3]) -> Replica {
        let mut replica = Replica::with_domain("a.org");
        for (node, knows) in (1..).zip(levels) {
            replica.apply(announce(node, knows));
        }
        replica
    }

    fn take_up(replica: &mut Replica, groups: impl IntoIterator<Item = u32>, level: u32) {
        for group in groups.into_iter().map(GroupId) {
            let level = Level(level);
            replica.done(GroupAtLevel { group, level });
        }
    }

    #[test]
    fn levels_come_one_after_the_other() {
        let mut replica = knowing([9; 3]);
        for (at, wrong) in [(0, 0), (0, 2), (1, 0), (1, 1), (1, 3)] {
            if replica.topology().cluster.level < Level(at) {
                replica.done(raise(at));
                take_up(&mut replica, 0..3, at);
            }
            let level = Level(at);
            assert_eq!(replica.refusal(raise(wrong)), Rejection::NotTheNextLevel { level });
        }
        assert_eq!(replica.topology().cluster.mark(), mark(1));
    }

    #[test]
    fn every_node_knows_the_level_before_it_is_allowed() {
        let mut replica = knowing([1, 0, 1]);
        let unknown_to = |name: &str| Rejection::LevelUnknownTo {
            nodes: vec![name.to_owned()],
            groups: Vec::new(),
        };
        assert_eq!(replica.refusal(raise(1)), unknown_to("n2"));
        replica.apply(announce(2, 1));
        replica.done(raise(1));
        let mut silent = Replica::founded();
        silent.apply(announce(1, 1));
        silent.apply(announce(2, 1));
        assert_eq!(silent.refusal(raise(1)), unknown_to("n3"));
    }

    #[test]
    fn every_group_is_at_the_present_level_before_the_next_one() {
        let mut replica = knowing([2; 3]);
        replica.done(raise(1));
        assert_eq!(replica.topology().behind(), [0, 1, 2].map(GroupId));
        take_up(&mut replica, [0, 2], 1);
        assert_eq!(replica.topology().behind(), [GroupId(1)]);
        let groups = vec![GroupId(1)];
        assert_eq!(
            replica.refusal(raise(2)),
            Rejection::GroupsBelowLevel { groups: groups.clone() }
        );
        // The rejection also names the others that block the raise.
        replica.apply(announce(3, 1));
        let nodes = vec!["n3".to_owned()];
        assert_eq!(replica.refusal(raise(2)), Rejection::LevelUnknownTo { nodes, groups });
        replica.apply(announce(3, 2));
        take_up(&mut replica, [1], 1);
        replica.done(raise(2));
    }

    #[test]
    fn accounts_that_come_and_go_leave_levels_as_they_are() {
        let mut replica = knowing([1; 3]);
        replica.done(raise(1));
        take_up(&mut replica, 0..3, 1);
        let credentials = Vec::new();
        let (account, _) = replica.added(AddAccount {
            address: address("ann@a.org"),
            credentials: credentials.clone(),
            quota_bytes: None,
        });
        replica.done(RemoveAccount { account });
        replica.done(RestoreAccount { account, credentials });
        let topology = replica.topology();
        assert_eq!(topology.cluster.mark(), mark(1));
        assert!(topology.behind().is_empty());
    }

    #[test]
    fn nothing_is_raised_before_the_cluster_is_founded_or_by_a_text_without_end() {
        assert_eq!(Replica::new().refusal(raise(1)), Rejection::NotFounded);
        let mut to = mark(1);
        to.program = "1".repeat(PROGRAM_BYTES_MAX + 1);
        let refusal = knowing([1; 3]).refusal(RaiseLevel { to });
        assert!(matches!(refusal, Rejection::TooMany { .. }));
    }
}
