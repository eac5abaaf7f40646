//! POSIX attributes, SSH keys, and the assignment of numbers. All need level 24.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The wanted user id of a person, or group id of a team.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum PosixNumber {
    /// This number. Refused if somebody else has it or had it.
    Given(u32),
    /// This number, even if somebody else had it before.
    Reused(u32),
    /// The next number of the range, unless there is one already.
    Automatic,
    /// No number, and so no other POSIX attribute.
    Removed,
}

/// The POSIX attributes of a person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PosixDetails {
    /// The user id.
    pub uid_number: u32,
    /// The id of the primary group.
    pub gid_number: u32,
    /// The home directory.
    pub home: String,
    /// The login shell; may be empty.
    pub shell: String,
    /// The comment field of passwd; may be empty.
    pub gecos: String,
}

/// Changes to [`PosixDetails`] and to the SSH keys. An absent field keeps its value, or gets the default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[allow(missing_docs, reason = "the fields are those of PosixDetails")]
pub struct PosixFields {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uid_number: Option<PosixNumber>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gid_number: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub home: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shell: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gecos: Option<String>,
    /// Lines of `authorized_keys`. A key that the person has already gets the new options and comment.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub add_ssh_keys: Vec<String>,
    /// Fingerprints. Refused if the person lacks one of the keys.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub remove_ssh_keys: Vec<String>,
}

impl PosixFields {
    /// Whether it changes nothing.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Reads how numbers are assigned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetPosixSettings {}

/// How numbers are assigned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PosixSettingsRow {
    /// The first and the last number for automatic assignment; absent if it is off.
    pub range: Option<(u32, u32)>,
    /// The number that is assigned next; absent if assignment is off, or the range is used up.
    pub next_number: Option<u32>,
    /// Lower numbers are refused.
    pub lowest_number: u32,
    /// The directory in which the default homes are.
    pub home_base: String,
    /// The default shell.
    pub shell: String,
    /// The default primary group; absent for a private group.
    pub gid_number: Option<u32>,
}

/// Changes the fields of [`PosixSettingsRow`]. An absent field leaves its value unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[allow(missing_docs, reason = "the fields are those of PosixSettingsRow")]
pub struct SetPosixSettings {
    pub range: Option<(u32, u32)>,
    /// Switches automatic assignment off.
    pub clears_range: bool,
    pub lowest_number: Option<u32>,
    pub home_base: Option<String>,
    pub shell: Option<String>,
    pub gid_number: Option<u32>,
    /// Goes back to private groups.
    pub clears_gid_number: bool,
}

/// Assigns numbers to one page of the persons or teams that have none, and whose number was not taken away. The call can be
/// repeated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum AssignPosixNumbers {
    /// The accounts after this one.
    Accounts(Option<u64>),
    /// The teams after this one.
    Teams(Option<String>),
}

/// What one page of an assignment has done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AssignedNumbers {
    /// How many got a number.
    pub assigned: usize,
    /// Those that got none, each with the reason.
    pub skipped: Vec<String>,
    /// The call for the next page, if there is one.
    pub next: Option<AssignPosixNumbers>,
}
