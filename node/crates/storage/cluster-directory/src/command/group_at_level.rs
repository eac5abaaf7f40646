//! GroupAtLevel: a group has adopted a level.

use mail_model::{GroupId, Level};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, require_cluster};
use crate::key;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// Records the level in force in a group. Levels only increase, so reporting a lower level changes nothing.
///
/// The level may be above the cluster's: a directory that was recovered from an older replica learns the cluster's level from
/// [`super::ReportVersion`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GroupAtLevel {
    /// The group.
    #[n(0)]
    pub group: GroupId,
    /// The group's level.
    #[n(1)]
    pub level: Level,
}

impl GroupAtLevel {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        let group = self.group;
        let mut record = rows::group(txn, group)?.ok_or(Rejection::NoSuchGroup { group })?;
        if record.level < self.level {
            record.level = self.level;
            rows::write(txn, key::group(group), &record);
        }
        Ok(ChangeReply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Replica;

    fn group_at_level(group: u32, level: u32) -> GroupAtLevel {
        GroupAtLevel {
            group: GroupId(group),
            level: Level(level),
        }
    }

    #[test]
    fn group_level_never_decreases() {
        let mut replica = Replica::bootstrapped();
        for (level, expected) in [(2, 2), (1, 2), (3, 3)] {
            replica.apply_ok(group_at_level(1, level));
            let levels = replica.topology().groups.into_iter().map(|info| info.record.level.0);
            assert_eq!(levels.collect::<Vec<_>>(), [0, expected, 0]);
        }
        replica.apply_ok(group_at_level(1, 3));
        assert!(!replica.has_written);
    }

    #[test]
    fn level_of_unknown_group_is_rejected() {
        let group = GroupId(9);
        assert_eq!(
            Replica::bootstrapped().apply_rejected(group_at_level(9, 1)),
            Rejection::NoSuchGroup { group }
        );
        assert_eq!(
            Replica::new().apply_rejected(group_at_level(1, 1)),
            Rejection::NotBootstrapped
        );
    }
}
