//! Which names of persons and teams may have a number. `apply` uses these rules, so they cannot change within a level.

use super::NumberChange;
use crate::rejection::PosixRejection;

/// The users and groups that machines commonly have, or to whose name they grant rights, as sudoers does to `%admin`. Some are
/// also common mail addresses.
const SYSTEM_NAMES: &str = "adm admin administrator apache backup bin daemon debian disk docker ec2-user ftp games git irc \
    libvirt list lp lpadmin lxd mail man mysql news nginx nobody nogroup operator postfix postgres proxy shadow sshd sudo sudoers \
    sync sys ubuntu uucp wheel www-data";

/// From the least to the most restricted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum NameClass {
    Ordinary,
    /// It gets a number only if somebody names one.
    System,
    /// It is root, or would break a line of passwd or group, a path, or a list of arguments.
    Unsafe,
}

impl NameClass {
    pub(super) fn of(name: &str) -> Self {
        if name.eq_ignore_ascii_case("root")
            || name.starts_with(['-', '+', '.'])
            || name.contains([':', ',', '/'])
            || name.bytes().all(|byte| byte.is_ascii_digit())
        {
            return Self::Unsafe;
        }
        if SYSTEM_NAMES.split(' ').any(|known| known.eq_ignore_ascii_case(name)) {
            Self::System
        } else {
            Self::Ordinary
        }
    }

    /// Checks the name of somebody with a number. `first_number` is the change that gives it, if there was none before.
    pub(super) fn check(self, first_number: Option<NumberChange>) -> Result<(), PosixRejection> {
        match (self, first_number) {
            (Self::Unsafe, _) => Err(PosixRejection::BadName),
            (Self::System, Some(NumberChange::Assign)) => Err(PosixRejection::SystemName),
            _ => Ok(()),
        }
    }
}
