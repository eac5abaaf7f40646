//! The tables of user ids and group ids: who may have a number, and which one is assigned next.
//!
//! The next number is one above the highest that either table has in the range. So the gaps between imported numbers, which
//! belonged to people who left the old server, stay unused, and a person's private group can have the number of the user id.

use std::ops::ControlFlow;

use replication::{KeyRange, ShelfError, StateTxn};

use super::NumberChange;
use crate::key;
use crate::limits::POSIX_RECOVERY_GAP;
use crate::record::{NumberHolder, PosixSettings};
use crate::rejection::{CommandError, PosixRejection};
use crate::rows::{self, Rows};

/// Root, and what `nobody` and "no id" are in 16 and in 32 bits.
const RESERVED: [u32; 5] = [0, 65_534, 65_535, u32::MAX - 1, u32::MAX];
/// The group `users`, which machines provide as a shared primary group.
const USERS_GROUP: u32 = 100;
/// The groups of Samba domains and of older sites. Machines number their own groups up from 100, or down from 999.
const SITE_GROUPS: std::ops::Range<u32> = 500..600;

/// User ids and group ids are separate.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Space {
    User,
    Group,
}

impl Space {
    fn table(self) -> &'static [u8] {
        match self {
            Self::User => key::UID_NUMBERS,
            Self::Group => key::GID_NUMBERS,
        }
    }

    fn what(self) -> String {
        match self {
            Self::User => "uid number",
            Self::Group => "gid number",
        }
        .to_owned()
    }
}

/// The rows that a planned change has to write.
#[derive(Default)]
pub(crate) struct Claims(Vec<(Vec<u8>, NumberHolder)>);

impl Claims {
    pub(crate) fn write(self, txn: &mut StateTxn<'_>) {
        for (row, holder) in self.0 {
            rows::write(txn, row, &holder);
        }
    }
}

/// Checks and collects the numbers of one person or team.
pub(super) struct Numbers<'r> {
    rows: &'r dyn Rows,
    claimant: NumberHolder,
    pub(super) settings: PosixSettings,
    pub(super) claims: Claims,
}

impl<'r> Numbers<'r> {
    pub(super) fn new(rows: &'r dyn Rows, claimant: NumberHolder) -> Result<Self, ShelfError> {
        Ok(Self {
            rows,
            claimant,
            settings: settings(rows)?,
            claims: Claims::default(),
        })
    }

    /// `change`, or else an assignment if one is due and possible. A range that is used up must not stop new mail accounts.
    pub(super) fn or_automatic(
        &self,
        change: Option<NumberChange>,
        is_due: bool,
    ) -> Result<Option<NumberChange>, ShelfError> {
        if change.is_some() || !is_due {
            return Ok(change);
        }
        Ok(next_number(self.rows, &self.settings)?.map(|_| NumberChange::Assign))
    }

    /// The number after `change`.
    pub(super) fn resolve(
        &mut self,
        space: Space,
        change: Option<NumberChange>,
        current: Option<u32>,
    ) -> Result<Option<u32>, CommandError> {
        let number = match change {
            Some(NumberChange::Set(number) | NumberChange::Reuse(number) | NumberChange::Copy(number)) => number,
            Some(NumberChange::Assign) if current.is_none() => {
                self.settings.range.ok_or(PosixRejection::NoRange)?;
                next_number(self.rows, &self.settings)?.ok_or(PosixRejection::RangeUsedUp)?
            }
            Some(NumberChange::Assign) | None => return Ok(current),
            Some(NumberChange::Remove) => return Ok(None),
        };
        if current != Some(number) {
            self.claim(space, number, matches!(change, Some(NumberChange::Reuse(_))))?;
        }
        Ok(Some(number))
    }

    pub(super) fn claim(&mut self, space: Space, number: u32, reuses: bool) -> Result<(), CommandError> {
        ensure_allowed(&self.settings, space, number)?;
        let (row, what) = (key::posix_number(space.table(), number), space.what());
        let other = rows::read::<NumberHolder>(self.rows, &row)?.filter(|holder| *holder != self.claimant);
        match other
            .map(|other| describe(self.rows, &other, space, number))
            .transpose()?
            .flatten()
        {
            Some((holder, true)) => return Err(PosixRejection::Taken { what, number, holder }.into()),
            Some((holder, false)) if !reuses => return Err(PosixRejection::UsedBefore { what, number, holder }.into()),
            _ => {}
        }
        self.claims.0.push((row, self.claimant.clone()));
        Ok(())
    }

    /// Uses a group as the primary one. If no team has its number, none gets it automatically.
    pub(super) fn refer_to_group(&mut self, number: u32) -> Result<(), CommandError> {
        ensure_allowed(&self.settings, Space::Group, number)?;
        let row = key::posix_number(key::GID_NUMBERS, number);
        if self.rows.row(&row)?.is_none() {
            self.claims.0.push((row, NumberHolder::Reserved));
        }
        Ok(())
    }
}

/// The name of a holder, and whether it still has the number. A removed account has it until it is erased.
fn describe(
    rows: &dyn Rows,
    holder: &NumberHolder,
    space: Space,
    number: u32,
) -> Result<Option<(String, bool)>, ShelfError> {
    Ok(match holder {
        NumberHolder::Account(id) => {
            let posix = rows::person(rows, *id)?.and_then(|person| person.posix);
            let current = posix.map(|posix| match space {
                Space::User => posix.uid_number,
                Space::Group => posix.gid_number,
            });
            let address = rows::account(rows, *id)?.and_then(|account| account.primary().map(ToString::to_string));
            let name = address.unwrap_or_else(|| format!("the removed account {id}"));
            let name = match space {
                Space::User => name,
                Space::Group => format!("the private group of {name}"),
            };
            Some((name, current == Some(number)))
        }
        NumberHolder::Team(name, _) => {
            let posix = rows::team(rows, name)?.and_then(|team| team.posix);
            Some((
                format!("the team {name}"),
                posix.is_some_and(|posix| posix.gid_number == number),
            ))
        }
        NumberHolder::Reserved => None,
    })
}

fn ensure_allowed(settings: &PosixSettings, space: Space, number: u32) -> Result<(), PosixRejection> {
    let (what, lowest) = (space.what(), settings.lowest_number);
    if RESERVED.contains(&number) {
        return Err(PosixRejection::Reserved { what, number });
    }
    let is_common_group = space == Space::Group && (number == USERS_GROUP || SITE_GROUPS.contains(&number));
    if number < lowest && !is_common_group {
        return Err(PosixRejection::TooLow { what, number, lowest });
    }
    Ok(())
}

pub(crate) fn settings(rows: &dyn Rows) -> Result<PosixSettings, ShelfError> {
    Ok(rows::read(rows, key::POSIX_SETTINGS)?.unwrap_or_default())
}

/// Rejects settings under which an assignment would be rejected.
pub(crate) fn check_settings(settings: &PosixSettings) -> Result<(), PosixRejection> {
    let lowest = settings.lowest_number;
    if let Some((first, last)) = settings.range
        && (first > last || first < lowest || RESERVED.iter().any(|number| (first..=last).contains(number)))
    {
        return Err(PosixRejection::BadRange { lowest });
    }
    settings
        .gid_number
        .map_or(Ok(()), |number| ensure_allowed(settings, Space::Group, number))
}

/// The number that is assigned next; `None` if assignment is off, or the range is used up.
pub(crate) fn next_number(rows: &dyn Rows, settings: &PosixSettings) -> Result<Option<u32>, ShelfError> {
    let Some((first, last)) = settings.range else {
        return Ok(None);
    };
    let mut next = first;
    for table in [key::UID_NUMBERS, key::GID_NUMBERS] {
        // `last` is below the reserved numbers at the top.
        let range = KeyRange::new(
            key::posix_number(table, first),
            key::posix_number(table, last.saturating_add(1)),
        );
        rows.scan_rows_reverse(&range, &mut |row, _| {
            next = next.max(key::last_u32(row).unwrap_or(0).saturating_add(1));
            ControlFlow::Break(())
        })?;
    }
    // The default primary group has no row until somebody gets it.
    next += u32::from(settings.gid_number == Some(next));
    Ok((next <= last).then_some(next))
}

/// Skips the numbers that entries may have assigned which a restore or a recovery has lost.
pub(crate) fn skip_lost_numbers(txn: &mut StateTxn<'_>) -> Result<(), ShelfError> {
    let settings = settings(txn)?;
    if let Some((next, (_, last))) = next_number(txn, &settings)?.zip(settings.range) {
        let skipped = next.saturating_add(POSIX_RECOVERY_GAP - 1).min(last);
        rows::write(
            txn,
            key::posix_number(key::UID_NUMBERS, skipped),
            &NumberHolder::Reserved,
        );
    }
    Ok(())
}
