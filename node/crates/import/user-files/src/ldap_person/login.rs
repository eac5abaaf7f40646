//! Whether and when a person may log in, and when the password was set. All times are in milliseconds since 1970.
//!
//! Invariant: a lockout after wrong passwords, which a stranger can cause, is never read as a lock.

use jiff::civil::DateTime;
use jiff::tz::Offset;

use super::{Attributes, text};

// Flags of `userAccountControl` (MS-ADTS section 2.2.16).
const ACCOUNT_DISABLED: i64 = 0x2;
const PASSWORD_NEVER_EXPIRES: i64 = 0x1_0000;
const SMARTCARD_REQUIRED: i64 = 0x4_0000;
/// The flag of `msDS-User-Account-Control-Computed` for a lockout that is in force.
const LOCKED_OUT: i64 = 0x10;

/// The `pwdAccountLockedTime` that an administrator sets. Any other is a lockout.
const PERMANENT_LOCK: &str = "000001010000Z";
/// The `shadowExpire` that tools write for "never".
const SHADOW_NEVER: i64 = 99_999;
/// The start of 1970, in milliseconds since 1601, from which Active Directory counts.
const UNIX_EPOCH_MS: i64 = 11_644_473_600_000;
/// The start of the year 9999. A later end means "never".
const NEVER_MS: u64 = 253_370_764_800_000;
const DAY_MS: u64 = 86_400_000;

/// What an entry says about the last change of its password.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PasswordChange {
    /// Nothing.
    #[default]
    Unknown,
    /// Its time, by the server's clock.
    At(u64),
    /// `pwdLastSet` is 0, and the server refuses every password until the owner has chosen a new one.
    Required,
    /// `pwdLastSet` is 0, but the server goes on accepting the password, because it never expires.
    TimeCleared,
}

/// The restrictions on a person's logins.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct LoginState {
    /// Whether an administrator has locked or disabled the person.
    pub is_locked: bool,
    /// The end of a lockout after wrong passwords; `u64::MAX` if the entry tells none.
    lockout_end_ms: Option<u64>,
    /// The time from which the person may log in.
    pub start_ms: Option<u64>,
    /// The time from which the person may no longer log in.
    pub end_ms: Option<u64>,
    /// The last change of the password.
    pub password: PasswordChange,
    /// When this server of Active Directory last changed the entry, in whole seconds.
    pub entry_changed_ms: Option<u64>,
    /// Why values of the locks and of the times of validity cannot be used.
    pub flaws: Vec<String>,
}

impl LoginState {
    /// Reads it from an entry.
    pub fn read(entry: &impl Attributes) -> Self {
        let mut flaws = Vec::new();
        let flags = parsed(entry, "userAccountControl", number, &mut flaws);
        let ends = [
            parsed(entry, "pwdEndTime", generalized_time_ms, &mut flaws),
            parsed(entry, "accountExpires", number, &mut flaws).and_then(file_time_ms),
            // Active Directory stores this attribute, and ignores it.
            parsed(entry, "shadowExpire", number, &mut flaws)
                .filter(|_| flags.is_none())
                .and_then(shadow_time_ms),
        ];
        let end_ms = ends.into_iter().flatten().min().filter(|end_ms| *end_ms < NEVER_MS);
        let start_ms = parsed(entry, "pwdStartTime", generalized_time_ms, &mut flaws);

        let value = |attribute: &str| text(entry, &[attribute]).ok().flatten();
        let (flags, locked_time) = (flags.unwrap_or(0), value("pwdAccountLockedTime"));
        let password = match value("pwdLastSet").as_deref().and_then(number) {
            Some(0) if flags & (PASSWORD_NEVER_EXPIRES | SMARTCARD_REQUIRED) == 0 => PasswordChange::Required,
            Some(0) => PasswordChange::TimeCleared,
            steps => {
                let changed_ms = value("pwdChangedTime").as_deref().and_then(generalized_time_ms);
                let changed_ms = changed_ms.or(steps.and_then(file_time_ms));
                changed_ms.map_or(PasswordChange::Unknown, PasswordChange::At)
            }
        };
        Self {
            is_locked: flags & ACCOUNT_DISABLED != 0
                || locked_time.as_deref() == Some(PERMANENT_LOCK)
                || value("nsAccountLock").is_some_and(|flag| flag.eq_ignore_ascii_case("true"))
                // The earliest possible end, as `usermod --expiredate 1` sets it, is a lock and no date.
                || end_ms.is_some_and(|end_ms| end_ms <= DAY_MS),
            lockout_end_ms: lockout_end_ms(entry),
            start_ms,
            end_ms: end_ms.filter(|end_ms| *end_ms > DAY_MS),
            password,
            entry_changed_ms: value("whenChanged").as_deref().and_then(generalized_time_ms),
            flaws,
        }
    }

    /// Whether wrong passwords may keep the person from logging in at this time.
    #[must_use]
    pub fn has_lockout(&self, now_ms: u64) -> bool {
        self.lockout_end_ms > Some(now_ms)
    }

    /// Whether the person's time has not begun yet.
    #[must_use]
    pub fn starts_after(&self, now_ms: u64) -> bool {
        self.start_ms.is_some_and(|start_ms| now_ms < start_ms)
    }

    /// Whether the person may not log in at this time.
    #[must_use]
    pub fn blocks_login(&self, now_ms: u64) -> bool {
        self.is_locked || self.starts_after(now_ms) || self.end_ms.is_some_and(|end_ms| end_ms <= now_ms)
    }
}

/// Servers leave these attributes in the entry after a lockout is over.
fn lockout_end_ms(entry: &impl Attributes) -> Option<u64> {
    let value = |attribute: &str| text(entry, &[attribute]).ok().flatten();
    let is_locked_out = match value("msDS-User-Account-Control-Computed").as_deref().and_then(number) {
        Some(flags) => flags & LOCKED_OUT != 0,
        None => value("lockoutTime").is_some_and(|time| time != "0"),
    };
    if is_locked_out || value("pwdAccountLockedTime").is_some_and(|time| time != PERMANENT_LOCK) {
        return Some(u64::MAX);
    }
    let ends = ["pwdAccountTmpLockoutEnd", "accountUnlockTime"].into_iter();
    let ends = ends.filter_map(|attribute| generalized_time_ms(&value(attribute)?));
    // 389 Directory Server writes the start of 1970 for a lockout without an end.
    ends.map(|end_ms| if end_ms == 0 { u64::MAX } else { end_ms }).max()
}

/// The value of an attribute, if it has a valid one. An invalid one is added to `flaws`.
fn parsed<T>(
    entry: &impl Attributes,
    attribute: &str,
    parse: fn(&str) -> Option<T>,
    flaws: &mut Vec<String>,
) -> Option<T> {
    let value = text(entry, &[attribute]).transpose()?;
    let value = value.ok().as_deref().and_then(parse);
    flaws.extend(value.is_none().then(|| format!("its {attribute} is not valid")));
    value
}

fn number(text: &str) -> Option<i64> {
    text.parse().ok()
}

/// Converts a time of Active Directory, which counts in steps of 100 ns. Zero means that there is none.
fn file_time_ms(steps: i64) -> Option<u64> {
    (steps > 0).then(|| u64::try_from(steps / 10_000 - UNIX_EPOCH_MS).unwrap_or(0))
}

/// Converts days since 1970. -1 means that there is none. shadow(5) leaves open what 0 means, so it locks nobody out.
fn shadow_time_ms(days: i64) -> Option<u64> {
    (1..SHADOW_NEVER).contains(&days).then(|| days.unsigned_abs() * DAY_MS)
}

/// Converts a time such as `20240131120000Z` (RFC 4517 section 3.3.13). Times before 1970 give 0.
fn generalized_time_ms(text: &str) -> Option<u64> {
    let (local, zone) = text.split_at(text.find(['Z', '+', '-'])?);
    let (digits, fraction) = local.split_once(['.', ',']).unwrap_or((local, "0"));
    // A fraction is one of the last unit that is given.
    let unit_ms = match digits.len() {
        10 => 3_600_000.0,
        12 => 60_000.0,
        14 => 1_000.0,
        _ => return None,
    };
    let fraction_ms = (format!("0.{fraction}").parse::<f64>().ok()? * unit_ms) as i64;
    let offset_ms = match zone.split_at(1) {
        ("Z", "") => 0,
        ("+" | "-", rest) if matches!(rest.len(), 2 | 4) => {
            let hours_and_minutes: i64 = format!("{zone:0<5}").parse().ok()?;
            (hours_and_minutes / 100 * 60 + hours_and_minutes % 100) * 60_000
        }
        _ => return None,
    };
    let padded = format!("{digits:0<14}");
    let time: DateTime = format!("{}T{}", padded.get(..8)?, padded.get(8..)?).parse().ok()?;
    // The last hours of the year 9999 are beyond the range of a timestamp.
    let Ok(timestamp) = Offset::UTC.to_timestamp(time) else {
        return Some(NEVER_MS);
    };
    let time_ms = timestamp.as_millisecond().saturating_add(fraction_ms);
    Some(u64::try_from(time_ms.saturating_sub(offset_ms)).unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ldif;

    /// The start of 2025.
    const NOW_MS: u64 = 1_735_689_600_000;

    fn read(lines: &str) -> LoginState {
        LoginState::read(&ldif::parse(&format!("dn: uid=ann\n{lines}")).unwrap()[0])
    }

    #[test]
    fn locks_and_times_of_validity_are_read() {
        for (lines, blocks_login, end_ms) in [
            ("userAccountControl: 66048", false, None),
            ("userAccountControl: 514", true, None),
            ("accountExpires: 0", false, None),
            ("accountExpires: 9223372036854775807", false, None),
            ("accountExpires: 133801632000000000", true, Some(NOW_MS)),
            ("accountExpires: 133801632010000000", false, Some(NOW_MS + 1_000)),
            ("pwdAccountLockedTime: 000001010000Z", true, None),
            ("nsAccountLock: TRUE", true, None),
            ("nsAccountLock: false", false, None),
            ("pwdStartTime: 20250101000000Z", false, None),
            ("pwdStartTime: 20250101000001Z", true, None),
            ("pwdEndTime: 2025010100Z", true, Some(NOW_MS)),
            ("pwdEndTime: 202501010130+0130", true, Some(NOW_MS)),
            ("pwdEndTime: 2024123123,5-01", false, Some(NOW_MS + 1_800_000)),
            ("pwdEndTime: 000001010000Z", true, None),
            ("pwdEndTime: 99991231235959Z", false, None),
            ("shadowExpire: 20089", true, Some(NOW_MS)),
            (
                "shadowExpire: 20090\npwdEndTime: 20300101000000Z",
                false,
                Some(NOW_MS + DAY_MS),
            ),
            ("shadowExpire: 1", true, None),
            ("shadowExpire: 0", false, None),
            ("shadowExpire: -1", false, None),
            ("shadowExpire: 99999", false, None),
            ("shadowExpire: 1\nuserAccountControl: 512", false, None),
        ] {
            let state = read(lines);
            assert_eq!(
                (state.blocks_login(NOW_MS), state.end_ms),
                (blocks_login, end_ms),
                "{lines}"
            );
            assert!(state.flaws.is_empty() && !state.has_lockout(NOW_MS), "{lines}");
        }
    }

    #[test]
    fn lockout_after_wrong_passwords_is_no_lock() {
        for line in [
            "pwdAccountLockedTime: 20241231235959Z",
            "pwdAccountTmpLockoutEnd: 20250101000010Z",
            "accountUnlockTime: 19700101000000Z",
            "lockoutTime: 133801632000000000",
        ] {
            assert!(
                read(line).has_lockout(NOW_MS) && !read(line).blocks_login(NOW_MS),
                "{line}"
            );
        }
        for over in [
            "lockoutTime: 0",
            "lockoutTime: 133801632000000000\nmsDS-User-Account-Control-Computed: 0",
            "accountUnlockTime: 20241231235959Z",
        ] {
            assert!(!read(over).has_lockout(NOW_MS), "{over}");
        }
    }

    #[test]
    fn password_change_is_read() {
        for (lines, expected) in [
            ("pwdLastSet: 133801632000000000", PasswordChange::At(NOW_MS)),
            ("pwdLastSet: 0\nuserAccountControl: 512", PasswordChange::Required),
            ("pwdLastSet: 0\nuserAccountControl: 66048", PasswordChange::TimeCleared),
            ("pwdChangedTime: 20250101000000.25Z", PasswordChange::At(NOW_MS + 250)),
            ("pwdChangedTime: 202éZ", PasswordChange::Unknown),
        ] {
            assert_eq!(read(lines).password, expected, "{lines}");
        }
    }

    #[test]
    fn invalid_value_is_reported_and_hides_no_lock() {
        for time in ["soon", "20251301000000Z", "2025010é00000Z", "20250101000000+é"] {
            let state = read(&format!("pwdEndTime: {time}\nnsAccountLock: true"));
            assert!(state.is_locked);
            assert_eq!(state.flaws, ["its pwdEndTime is not valid"], "{time}");
        }
    }
}
