//! SteerRebalance: an administrator or the planner changes the state or pace of the rebalance.
//!
//! Invariant: the row of the rebalance exists only from [`mail_model::Level::GROWTH`] on.

use minicbor::{Decode, Encode};
use placement::{Rebalance, RebalanceState, Steer};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_growth, founded};
use crate::rejection::Refused;
use crate::{key, rows};

/// See [`Rebalance::steered`]. Needs [`mail_model::Level::GROWTH`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SteerRebalance {
    /// The change.
    #[n(0)]
    pub steer: Steer,
}

impl SteerRebalance {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, Refused> {
        ensure_growth(at)?;
        founded(txn)?;
        let before: Rebalance = rows::read(txn, key::REBALANCE)?.unwrap_or_default();
        let after = before.steered(self.steer, at.log_time_ms);
        if after != before {
            rows::write(txn, key::REBALANCE.to_vec(), &after);
        }
        Ok(ChangeReply::Done)
    }
}

/// Counts a replica that has become a member, if a rebalance runs.
pub(super) fn count_move(txn: &mut StateTxn<'_>) -> Result<(), Refused> {
    let runs = |rebalance: &Rebalance| rebalance.state == RebalanceState::Running;
    if let Some(mut rebalance) = rows::read(txn, key::REBALANCE)?.filter(runs) {
        rebalance.moved += 1;
        rows::write(txn, key::REBALANCE.to_vec(), &rebalance);
    }
    Ok(())
}
