//! Changes the POSIX attributes of persons and teams. From level 24 on.
//!
//! Invariants
//! - No two persons have the same user id, and no two teams the same group id.
//! - A number that was ever used is never assigned automatically, and goes to another holder only if the command says so.
//! - Planning only reads. So a rejection writes nothing, and a dry run follows the same rules.

mod names;
mod numbers;
#[cfg(test)]
mod tests;

use mail_model::AccountId;
use minicbor::{Decode, Encode};

use self::names::NameClass;
pub(crate) use self::numbers::{Claims, check_settings, next_number, settings, skip_lost_numbers};
use self::numbers::{Numbers, Space};
use crate::limits::{PERSON_TEXT_BYTES_MAX, SSH_KEY_BYTES_MAX, SSH_KEYS_MAX};
use crate::record::{NumberHolder, Person, PosixAccount, PosixGroup, SshKey, Team};
use crate::rejection::{CommandError, PosixRejection, Rejection};
use crate::rows::Rows;

/// A change of a person's user id, or of a team's group id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum NumberChange {
    /// Sets it. Rejected if somebody else has it or had it.
    #[n(0)]
    Set(#[n(0)] u32),
    /// Like [`Self::Set`], but a former holder does not count.
    #[n(1)]
    Reuse(#[n(0)] u32),
    /// Like [`Self::Set`], for a number from another directory server.
    #[n(2)]
    Copy(#[n(0)] u32),
    /// Assigns the next number of the range, unless there is a number already.
    #[n(3)]
    Assign,
    /// Takes away the number, and a person's other POSIX attributes. The number stays reserved for its holder.
    #[n(4)]
    Remove,
}

/// Changes the POSIX attributes and SSH keys of a person. A field that is `None` keeps its value, or gets the default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct PosixChange {
    /// See [`PosixAccount::uid_number`].
    #[n(0)]
    pub uid_number: Option<NumberChange>,
    /// See [`PosixAccount::gid_number`].
    #[n(1)]
    pub gid_number: Option<u32>,
    /// See [`PosixAccount::home`]. An empty text gives the default.
    #[n(2)]
    pub home: Option<String>,
    /// See [`PosixAccount::shell`].
    #[n(3)]
    pub shell: Option<String>,
    /// See [`PosixAccount::gecos`].
    #[n(4)]
    pub gecos: Option<String>,
    /// The lines of the keys to remove.
    #[n(5)]
    pub remove_keys: Vec<String>,
    /// The keys to add afterwards.
    #[n(6)]
    pub add_keys: Vec<SshKey>,
}

impl PosixChange {
    /// Applies the change to `person`, whose uid is final, and returns the rows that reserve its numbers. A new person has no
    /// `uid_before`, and gets a number if assignment is on and possible.
    pub(crate) fn plan(
        &self,
        rows: &dyn Rows,
        id: AccountId,
        person: &mut Person,
        uid_before: Option<&str>,
    ) -> Result<Claims, CommandError> {
        self.change_keys(&mut person.ssh_keys)?;
        let mut numbers = Numbers::new(rows, NumberHolder::Account(id))?;
        let name_class = NameClass::of(&person.uid).max(NameClass::of(person.dn_uid()));
        let current = person.posix.take();
        let current_number = current.as_ref().map(|posix| posix.uid_number);
        let is_due = uid_before.is_none() && name_class == NameClass::Ordinary;
        let change = numbers.or_automatic(self.uid_number, is_due)?;
        let number = numbers.resolve(Space::User, change, current_number)?;
        person.is_posix_removed = number.is_none() && (change.is_some() || person.is_posix_removed);
        let Some(uid_number) = number else {
            let has_text = [&self.home, &self.shell, &self.gecos]
                .into_iter()
                .flatten()
                .any(|text| !text.is_empty());
            if has_text || self.gid_number.is_some() {
                return Err(PosixRejection::NoUidNumber.into());
            }
            return Ok(numbers.claims);
        };
        name_class.check(change.filter(|_| current.is_none()))?;
        // A new uid is checked like a first one, unless another directory server gives both the uid and the number.
        let is_renamed = uid_before.is_some_and(|uid| !uid.eq_ignore_ascii_case(&person.uid));
        if is_renamed && current.as_ref().is_some_and(|posix| !posix.is_copied) {
            NameClass::of(&person.uid).check(change.or(Some(NumberChange::Assign)))?;
        }
        let mut posix = current.clone().unwrap_or_else(|| {
            Box::new(PosixAccount {
                shell: numbers.settings.shell.clone(),
                ..PosixAccount::default()
            })
        });
        posix.gid_number = self.primary_group(&mut numbers, current.as_deref(), uid_number)?;
        posix.uid_number = uid_number;
        posix.is_copied = is_copied(change, posix.is_copied);
        self.change_texts(&mut posix)?;
        if posix.home.is_empty() {
            posix.home = format!("{}/{}", numbers.settings.home_base.trim_end_matches('/'), person.uid);
        }
        person.posix = Some(posix);
        Ok(numbers.claims)
    }

    /// A private group follows the user id.
    fn primary_group(
        &self,
        numbers: &mut Numbers<'_>,
        current: Option<&PosixAccount>,
        uid_number: u32,
    ) -> Result<u32, CommandError> {
        let shared = match (self.gid_number, current) {
            (Some(number), Some(current)) if number == current.gid_number => return Ok(number),
            (None, Some(current)) if current.uid_number == uid_number || current.uid_number != current.gid_number => {
                return Ok(current.gid_number);
            }
            (None, None) => numbers.settings.gid_number,
            (given, _) => given,
        };
        match shared {
            Some(number) => numbers.refer_to_group(number)?,
            None => numbers.claim(
                Space::Group,
                uid_number,
                matches!(self.uid_number, Some(NumberChange::Reuse(_))),
            )?,
        }
        Ok(shared.unwrap_or(uid_number))
    }

    fn change_texts(&self, posix: &mut PosixAccount) -> Result<(), Rejection> {
        for (field, value) in [
            (&mut posix.home, &self.home),
            (&mut posix.shell, &self.shell),
            (&mut posix.gecos, &self.gecos),
        ] {
            if let Some(value) = value {
                ensure_text_fits(value)?;
                field.clone_from(value);
            }
        }
        Ok(())
    }

    fn change_keys(&self, keys: &mut Vec<SshKey>) -> Result<(), Rejection> {
        keys.retain(|key| !self.remove_keys.contains(&key.line));
        for key in &self.add_keys {
            if key.line.len() > SSH_KEY_BYTES_MAX {
                return Err(Rejection::too_many("octets of an SSH key", SSH_KEY_BYTES_MAX));
            }
            if keys.iter().all(|other| other.line != key.line) {
                keys.push(key.clone());
            }
            if keys.len() > SSH_KEYS_MAX {
                return Err(Rejection::too_many("SSH keys of a person", SSH_KEYS_MAX));
            }
        }
        Ok(())
    }
}

/// Like [`PosixChange::plan`], for a team.
pub(crate) fn plan_team(
    rows: &dyn Rows,
    change: Option<NumberChange>,
    team: &mut Team,
    is_new: bool,
) -> Result<Claims, CommandError> {
    let mut numbers = Numbers::new(rows, NumberHolder::Team(team.name.clone(), team.uuid))?;
    let name_class = NameClass::of(&team.name);
    let change = numbers.or_automatic(change, is_new && name_class == NameClass::Ordinary)?;
    let number = numbers.resolve(Space::Group, change, team.posix.map(|posix| posix.gid_number))?;
    if number.is_some() {
        name_class.check(change.filter(|_| team.posix.is_none()))?;
    }
    let is_copied = is_copied(change, team.posix.is_some_and(|posix| posix.is_copied));
    team.is_posix_removed = number.is_none() && (change.is_some() || team.is_posix_removed);
    team.posix = number.map(|gid_number| PosixGroup { gid_number, is_copied });
    Ok(numbers.claims)
}

fn is_copied(change: Option<NumberChange>, was_copied: bool) -> bool {
    match change {
        Some(NumberChange::Copy(_)) => true,
        Some(NumberChange::Set(_) | NumberChange::Reuse(_) | NumberChange::Remove) => false,
        Some(NumberChange::Assign) | None => was_copied,
    }
}

pub(crate) fn ensure_text_fits(text: &str) -> Result<(), Rejection> {
    if text.len() <= PERSON_TEXT_BYTES_MAX {
        Ok(())
    } else {
        Err(Rejection::too_many(
            "octets of a home, a shell or a gecos",
            PERSON_TEXT_BYTES_MAX,
        ))
    }
}
