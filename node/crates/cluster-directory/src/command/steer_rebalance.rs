//! SteerRebalance: an administrator or the planner changes the state or pace of the rebalance.
//!
//! Invariant: the row of the rebalance exists only from [`mail_model::Level::GROWTH`] on.

use minicbor::{Decode, Encode};
use placement::{Rebalance, RebalanceCommand, RebalanceState};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_growth_level, require_cluster};
use crate::rejection::CommandError;
use crate::{key, rows};

/// Applies a command to the rebalance; see [`Rebalance::after_command`]. Needs [`mail_model::Level::GROWTH`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SteerRebalance {
    /// The change.
    #[n(0)]
    pub steer: RebalanceCommand,
}

impl SteerRebalance {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_growth_level(at)?;
        require_cluster(txn)?;
        let before: Rebalance = rows::read(txn, key::REBALANCE)?.unwrap_or_default();
        let after = before.after_command(self.steer, at.log_time_ms);
        if after != before {
            rows::write(txn, key::REBALANCE.to_vec(), &after);
        }
        Ok(ChangeReply::Done)
    }
}

/// Counts a replica that has become a member, if a rebalance is running.
pub(super) fn count_move(txn: &mut StateTxn<'_>) -> Result<(), CommandError> {
    let runs = |rebalance: &Rebalance| rebalance.state == RebalanceState::Running;
    if let Some(mut rebalance) = rows::read(txn, key::REBALANCE)?.filter(runs) {
        rebalance.moved += 1;
        rows::write(txn, key::REBALANCE.to_vec(), &rebalance);
    }
    Ok(())
}
