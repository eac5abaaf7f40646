//! The state of POSIX numbers, and the times at which persons and teams were changed. From level 24 on.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::ShelfError;

use super::listing::{Page, page};
use crate::key;
use crate::posix::{self, PosixChange};
use crate::record::{EntryKey, Modified, PosixSettings, Tracking};
use crate::rejection::{CommandError, Rejection};
use crate::rows::{self, Rows};

/// How POSIX numbers are assigned.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PosixState {
    /// The settings.
    #[n(0)]
    pub settings: PosixSettings,
    /// The number that is assigned next; `None` if assignment is off, or the range is used up.
    #[n(1)]
    pub next_number: Option<u32>,
}

/// A change of POSIX attributes to check without making it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PosixTrial {
    /// `None` for an account that is yet to be created.
    #[n(0)]
    pub account: Option<AccountId>,
    /// The person's uid after the change.
    #[n(1)]
    pub uid: String,
    /// The change.
    #[n(2)]
    pub change: PosixChange,
}

pub(super) fn state(rows: &dyn Rows) -> Result<PosixState, ShelfError> {
    let settings = posix::settings(rows)?;
    let next_number = posix::next_number(rows, &settings)?;
    Ok(PosixState { settings, next_number })
}

pub(super) fn try_change(rows: &dyn Rows, trial: &PosixTrial) -> Result<Option<Rejection>, ShelfError> {
    // No account has the id 0.
    let id = trial.account.unwrap_or(AccountId(0));
    let stored = rows::person(rows, id)?;
    let uid_before = stored.as_ref().map(|person| person.uid.clone());
    let mut person = stored.unwrap_or_default();
    person.uid.clone_from(&trial.uid);
    match trial.change.plan(rows, id, &mut person, uid_before.as_deref()) {
        Ok(_) => Ok(None),
        Err(CommandError::Rejection(rejection)) => Ok(Some(rejection)),
        Err(CommandError::Shelf(error)) => Err(error),
    }
}

pub(super) fn tracked_since(rows: &dyn Rows) -> Result<Option<u64>, ShelfError> {
    Ok(rows::read::<Tracking>(rows, key::MODIFICATION_TRACKING)?.map(|tracking| tracking.since_ms))
}

pub(super) fn modifications(
    rows: &dyn Rows,
    after: Option<&EntryKey>,
) -> Result<Page<(EntryKey, Modified)>, ShelfError> {
    page(
        rows,
        key::MODIFIED,
        after.map(key::modified),
        u32::MAX,
        |row, modified| Some((key::modified_entry(row)?, modified)),
    )
}
