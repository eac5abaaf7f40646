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
    pub command: RebalanceCommand,
}

impl SteerRebalance {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_growth_level(applied)?;
        require_cluster(txn)?;
        let current: Rebalance = rows::read(txn, key::REBALANCE)?.unwrap_or_default();
        let updated = current.after_command(self.command, applied.log_time_ms);
        if updated != current {
            rows::write(txn, key::REBALANCE.to_vec(), &updated);
        }
        Ok(ChangeReply::Done)
    }
}

/// Counts a replica that has become a member, if a rebalance is running.
pub(super) fn count_move(txn: &mut StateTxn<'_>) -> Result<(), CommandError> {
    let is_running = |rebalance: &Rebalance| rebalance.state == RebalanceState::Running;
    if let Some(mut rebalance) = rows::read(txn, key::REBALANCE)?.filter(is_running) {
        rebalance.moved += 1;
        rows::write(txn, key::REBALANCE.to_vec(), &rebalance);
    }
    Ok(())
}
