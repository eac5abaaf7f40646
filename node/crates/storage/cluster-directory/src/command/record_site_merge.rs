//! RecordSiteMerge: records where a promotion has continued a group, and that the group is merged.
//!
//! Invariant: within one epoch of the roles, a group's fork never rises. From level 30 on, a mail group that is recovered again
//! has to be merged again, from the lower fork, because it may have lost what only the old replicas still have.

use mail_model::{GroupId, Level};
use minicbor::{Decode, Encode};
use placement::{SiteRole, SiteRoles};
use replication::{AppliedAt, StateTxn};

use super::ChangeReply;
use crate::record::{Fork, GroupMerge};
use crate::rejection::{CommandError, Rejection, SiteRejection};
use crate::{key, rows};

/// Records a step of one group. It is refused unless a site is former. Repeating it has no effect.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecordSiteMerge {
    /// The group.
    #[n(0)]
    pub group: GroupId,
    /// What has happened.
    #[n(1)]
    pub step: MergeStep,
}

/// A step of [`RecordSiteMerge`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum MergeStep {
    /// The group continues from this entry.
    #[n(0)]
    Promoted(#[n(0)] Fork),
    /// A merge that began in this epoch of the roles has finished the group.
    #[n(1)]
    Merged(#[n(0)] u64),
}

impl RecordSiteMerge {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let roles: SiteRoles = rows::read(txn, key::SITE_ROLES)?.unwrap_or_default();
        let is_outdated = matches!(self.step, MergeStep::Merged(epoch) if epoch != roles.epoch);
        if is_outdated || roles.site_with(SiteRole::Former).is_none() {
            return Err(Rejection::Site(SiteRejection::RolesChanged).into());
        }
        let stored: Option<GroupMerge> = rows::read(txn, &key::site_merge(self.group))?;
        let mut row = stored.filter(|row| row.epoch == roles.epoch).unwrap_or(GroupMerge {
            epoch: roles.epoch,
            fork: match self.step {
                MergeStep::Promoted(fork) => fork,
                MergeStep::Merged(_) => Fork::default(),
            },
            is_merged: false,
        });
        if let MergeStep::Promoted(fork) = self.step
            && applied.level >= Level::ONE_ZERO
            && self.group != GroupId::SYSTEM
        {
            row.is_merged = false;
            if fork.index < row.fork.index {
                (row.fork.index, row.fork.time_ms) = (fork.index, fork.time_ms.min(row.fork.time_ms));
            }
        }
        row.is_merged |= matches!(self.step, MergeStep::Merged(_));
        rows::write(txn, key::site_merge(self.group), &row);
        Ok(ChangeReply::Done)
    }
}
