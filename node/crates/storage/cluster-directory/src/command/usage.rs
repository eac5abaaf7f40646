//! RecordUsage stores a measurement of shelves, groups and domains. BalanceByBytes lets the planner use it. From level 20 on.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use minicbor::{Decode, Encode};
use placement::Usage;
use replication::{AppliedAt, KeyRange, StateTxn};

use super::{ChangeReply, require_cluster};
use crate::limits::{MEASURED_DOMAINS_MAX, USAGE_HISTORY_DAYS};
use crate::rejection::{CommandError, Rejection};
use crate::rows::Rows;
use crate::{key, rows};

/// Replaces the latest measurement. The first of each day also enters the history.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecordUsage {
    /// The measurement. It gets the time of the log entry.
    #[n(0)]
    pub usage: Usage,
}

impl RecordUsage {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        if self.usage.domains.len() > MEASURED_DOMAINS_MAX {
            return Err(Rejection::too_many("measured domains", MEASURED_DOMAINS_MAX).into());
        }
        let usage = Usage {
            measured_ms: applied.log_time_ms,
            ..self.usage.clone()
        };
        rows::write(txn, key::USAGE.to_vec(), &usage);
        let free_tenths = BTreeMap::from_iter(usage.groups.iter().map(|(id, group)| (*id, group.free_tenths)));
        rows::write(txn, key::GROUP_SPACE.to_vec(), &free_tenths);
        let today = key::usage_of_day(usage.measured_ms / 86_400_000);
        if txn.row(&today)?.is_none() {
            rows::write(txn, today, &usage);
            let mut days = Vec::new();
            txn.scan_rows(&KeyRange::prefix(key::USAGE_HISTORY), &mut |day, _| {
                days.push(day.to_vec());
                ControlFlow::Continue(())
            })?;
            days.into_iter()
                .rev()
                .skip(USAGE_HISTORY_DAYS)
                .for_each(|day| txn.delete(day));
        }
        Ok(ChangeReply::Done)
    }
}

/// Makes balancing count bytes instead of replicas, permanently. Raising the level does not, because it must start no move.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BalanceByBytes {}

impl BalanceByBytes {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        rows::write(txn, key::COUNTS_BYTES.to_vec(), &true);
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{GroupId, Level};
    use placement::GroupUsage;

    use super::*;
    use crate::command::BootstrapCluster;
    use crate::testing::{Replica, bootstrap_command, mark};

    #[test]
    fn only_a_new_cluster_counts_bytes_without_being_told() {
        for (level, counts_bytes) in [(19, false), (20, true)] {
            let mut replica = Replica::new().at_level(Level::CAPACITY);
            replica.apply_ok(BootstrapCluster {
                level: mark(level),
                ..bootstrap_command()
            });
            replica.apply_ok(RecordUsage {
                usage: Usage::default(),
            });
            assert_eq!(replica.topology().capacity.counts_bytes, counts_bytes);
            replica.apply_ok(BalanceByBytes {});
            assert!(replica.topology().capacity.counts_bytes);
        }
    }

    #[test]
    fn new_accounts_follow_the_measured_space() {
        let mut replica = Replica::with_domain("a.org").at_level(Level::CAPACITY);
        let group = |id, free_tenths| (GroupId(id), GroupUsage { bytes: 0, free_tenths });
        let usage = Usage {
            groups: [group(1, 0), group(2, 1)].into(),
            ..Usage::default()
        };
        replica.apply_ok(RecordUsage { usage });
        for address in ["a@a.org", "b@a.org"] {
            let account = replica.add_account(address);
            assert_eq!(replica.account(account).group, GroupId(2));
        }
    }
}
