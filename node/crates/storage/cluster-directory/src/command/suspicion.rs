//! ChangeSuspicion: begins and ends the suspicion that an account is stolen.

use std::collections::BTreeMap;

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, existing_account};
use crate::limits::{SUSPICION_REASON_BYTES_MAX, TRUST_PERIOD_MS, UNCHECKED_RECIPIENTS_MAX, UNCHECKED_WINDOW_MS};
use crate::record::{Suspicion, SuspicionState};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Changes the [`SuspicionState`] of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeSuspicion {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The change.
    #[n(1)]
    pub change: SuspicionChange,
}

/// One change. Each may be repeated.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum SuspicionChange {
    /// Begins a suspicion, unless there is one.
    #[n(0)]
    Suspect {
        /// See [`Suspicion::reason`].
        #[n(0)]
        reason: String,
        /// The reset since which the account's group has counted. Nothing changes if there was a later one.
        #[n(1)]
        reset_ms: u64,
    },
    /// Marks the suspicion that began at this time as announced.
    #[n(1)]
    Announce(#[n(0)] u64),
    /// Ends a false alarm, and allows no new suspicion for [`TRUST_PERIOD_MS`].
    #[n(2)]
    Trust,
    /// Ends a suspicion and any trust, because the thief has lost access.
    #[n(3)]
    Secure,
    /// Admits recipients, by their hashes, that the account's group cannot count now. Rejected beyond
    /// [`UNCHECKED_RECIPIENTS_MAX`].
    #[n(4)]
    AdmitUnchecked(#[n(0)] Vec<u64>),
}

impl ChangeSuspicion {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        existing_account(txn, self.account)?;
        let stored: SuspicionState = rows::read(txn, &key::suspicion(self.account))?.unwrap_or_default();
        let (mut state, now_ms) = (stored.clone(), applied.log_time_ms);
        let next_reset = SuspicionState {
            suspicion: None,
            reset_ms: now_ms.max(stored.reset_ms.saturating_add(1)),
            trusted_until_ms: 0,
            secured_ms: stored.secured_ms,
        };
        match &self.change {
            SuspicionChange::Suspect { reason, .. } if reason.len() > SUSPICION_REASON_BYTES_MAX => {
                return Err(Rejection::too_many("octets of a reason", SUSPICION_REASON_BYTES_MAX).into());
            }
            SuspicionChange::Suspect { reset_ms, .. } if *reset_ms < stored.reset_ms => {}
            SuspicionChange::Suspect { reason, reset_ms } => {
                // After a restore, the group may know a later reset than the directory.
                state.reset_ms = *reset_ms;
                state.suspicion.get_or_insert_with(|| Suspicion {
                    since_ms: now_ms,
                    reason: reason.clone(),
                    is_announced: false,
                });
            }
            SuspicionChange::Announce(since_ms) => {
                if let Some(suspicion) = &mut state.suspicion {
                    suspicion.is_announced |= suspicion.since_ms == *since_ms;
                }
            }
            SuspicionChange::Trust => {
                state = next_reset;
                state.trusted_until_ms = now_ms.saturating_add(TRUST_PERIOD_MS);
            }
            SuspicionChange::Secure => {
                state = next_reset;
                state.secured_ms = now_ms;
            }
            SuspicionChange::AdmitUnchecked(_) if now_ms < stored.trusted_until_ms => {}
            SuspicionChange::AdmitUnchecked(hashes) => admit_unchecked(txn, self.account, hashes, now_ms)?,
        }
        if state != stored {
            rows::write(txn, key::suspicion(self.account), &state);
        }
        Ok(ChangeReply::Done)
    }
}

fn admit_unchecked(
    txn: &mut StateTxn<'_>,
    account: AccountId,
    hashes: &[u64],
    now_ms: u64,
) -> Result<(), CommandError> {
    let row_key = key::unchecked_recipients(account);
    let mut admitted: BTreeMap<u64, u64> = rows::read(txn, &row_key)?.unwrap_or_default();
    admitted.retain(|_, admitted_ms| now_ms.saturating_sub(*admitted_ms) < UNCHECKED_WINDOW_MS);
    admitted.extend(hashes.iter().map(|hash| (*hash, now_ms)));
    if admitted.len() > UNCHECKED_RECIPIENTS_MAX {
        return Err(Rejection::too_many("unchecked recipients", UNCHECKED_RECIPIENTS_MAX).into());
    }
    rows::write(txn, row_key, &admitted);
    Ok(())
}

/// Deletes the rows of a removed account.
pub(super) fn delete_rows(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), CommandError> {
    for row_key in [key::suspicion(account), key::unchecked_recipients(account)] {
        if txn.get(&row_key)?.is_some() {
            txn.delete(row_key);
        }
    }
    Ok(())
}
