//! The version of what LDAP shows, by which each node knows when to reload its copy.
//!
//! Invariants
//! - Once [`TrackPeople`] has created the row, every command that can change an entry stores its log index there.
//! - From level 27 on, it also appends itself to the list of the latest changes. That list has no gap, and a recovery empties it.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, ShelfError, StateTxn};

use super::ChangeReply;
use crate::limits::PEOPLE_CHANGES_MAX;
use crate::record::PeopleChange;
use crate::rows::Rows;
use crate::{key, rows};

/// Starts recording the version. A cluster without LDAP never does.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TrackPeople {}

impl TrackPeople {
    pub(super) fn apply(txn: &mut StateTxn<'_>, applied: &AppliedAt) -> ChangeReply {
        rows::write(txn, key::PEOPLE_VERSION.to_vec(), &applied.index.0);
        ChangeReply::Done
    }
}

/// `accounts` has the [`PeopleChange::account`] of each change, oldest first.
pub(super) fn advance_version(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    accounts: &[Option<AccountId>],
    is_recovery: bool,
) -> Result<(), ShelfError> {
    if accounts.is_empty() || txn.row(key::PEOPLE_VERSION)?.is_none() {
        return Ok(());
    }
    TrackPeople::apply(txn, applied);
    if applied.level < Level::ACCOUNT_BATCHES {
        return Ok(());
    }
    let mut changes: Vec<PeopleChange> = rows::read(txn, key::PEOPLE_CHANGES)?.unwrap_or_default();
    if is_recovery {
        changes.clear();
    }
    changes.extend(accounts.iter().map(|account| PeopleChange {
        index: applied.index.0,
        time_ms: applied.log_time_ms,
        account: *account,
    }));
    changes.drain(..changes.len().saturating_sub(PEOPLE_CHANGES_MAX));
    rows::write(txn, key::PEOPLE_CHANGES.to_vec(), &changes);
    Ok(())
}
