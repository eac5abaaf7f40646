//! Teams, and the applications that bind to LDAP.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{MatchRow, Page, PosixNumber};

/// The direct members of a team.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TeamMembers {
    /// The numbers of accounts. Those of a stored team may include removed accounts.
    pub accounts: Vec<u64>,
    /// The names of nested teams.
    pub teams: Vec<String>,
}

/// One team.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TeamRow {
    /// Its name, which never changes.
    pub name: String,
    /// Its permanent identifier.
    pub uuid: String,
    /// What it is for; may be empty.
    pub description: String,
    /// The addresses at which all members get mail.
    pub addresses: Vec<String>,
    /// Its direct members.
    pub members: TeamMembers,
    /// Its POSIX group id. Needs level 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gid_number: Option<u32>,
}

/// Lists a page of teams.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListTeams {
    /// Lists only teams that sort after this name.
    pub after: Option<String>,
}

/// Lists a page of the teams that match a text, without their members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SearchTeams {
    /// A part of the name, in any case. Empty for all.
    pub text: String,
    /// Lists only teams that sort after this name.
    pub after: Option<String>,
}

/// One result of a search for teams.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FoundTeam {
    /// Its name.
    pub name: String,
    /// What it is for; may be empty.
    pub description: String,
    /// The addresses at which all members get mail.
    pub addresses: Vec<String>,
    /// How many accounts and teams are its direct members.
    pub members: u64,
}

/// Creates or changes a team. An absent field leaves its value unchanged. The call can be repeated.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeTeam {
    /// The team.
    pub name: String,
    /// Whether the team is created if it does not exist.
    pub creates: bool,
    /// The UUID of a new team; random if absent.
    pub uuid: Option<String>,
    /// What the team is for.
    pub description: Option<String>,
    /// All addresses of the team.
    pub addresses: Option<Vec<String>>,
    /// The members to add.
    pub add: TeamMembers,
    /// The members to remove.
    pub remove: TeamMembers,
    /// The POSIX group id. Needs level 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gid_number: Option<PosixNumber>,
}

/// Creates a team. Refused if a team of this name exists.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddTeam {
    /// The name, which never changes.
    pub name: String,
    /// What the team is for.
    pub description: Option<String>,
    /// The addresses at which all members get mail.
    pub addresses: Vec<String>,
    /// The POSIX group id. Needs level 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gid_number: Option<PosixNumber>,
}

/// Members of a team, as an administrator writes them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NamedMembers {
    /// The team.
    pub name: String,
    /// One address of each person.
    pub addresses: Vec<String>,
    /// The names of nested teams.
    pub teams: Vec<String>,
}

/// Adds direct members to a team: all of them, or none. The call can be repeated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddTeamMembers(pub NamedMembers);

/// Removes direct members from a team: all of them, or none. Refused if one of them is not a direct member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveTeamMembers(pub NamedMembers);

/// Removes a team and its addresses. Its members' accounts stay.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveTeam {
    /// The team.
    pub name: String,
}

/// One application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApplicationRow {
    /// Its name.
    pub name: String,
    /// When it was added, in milliseconds since 1970.
    pub created_ms: u64,
}

/// Lists a page of applications.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListApplications {
    /// Lists only applications that sort after this name.
    pub after: Option<String>,
}

/// Adds an application, or replaces its password. The reply is the generated password, which is not stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetApplication {
    /// The application.
    pub name: String,
    /// Whether the application is new.
    pub is_new: bool,
}

/// Removes an application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveApplication {
    /// The application.
    pub name: String,
}

/// Gets one team, with a page of the people in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetTeam {
    /// The team.
    pub name: String,
    /// Lists only people whose accounts have higher ids.
    pub after: Option<u64>,
    /// Whether the reply leaves out the numbers of all members' accounts.
    #[serde(default)]
    pub omits_ids: bool,
}

/// One team, with the addresses of its direct members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TeamReport {
    /// The team.
    pub team: TeamRow,
    /// The people in it, by the id of their account.
    pub people: Page<MatchRow>,
    /// Whether the team is copied from the LDAP source.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_copied: bool,
}
