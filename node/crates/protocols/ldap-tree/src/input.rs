//! What a tree is built from. An empty string is an absent value.

use crate::Dn;

/// Where the entries are.
#[derive(Clone, Debug)]
pub struct Layout {
    /// The DN of the top entry; not empty.
    pub base: Dn,
    /// The `ou` of the entry above the persons.
    pub people_ou: String,
    /// The `ou` of the entry above the teams.
    pub teams_ou: String,
    /// The `ou` of the entry above the applications.
    pub applications_ou: String,
}

/// The entries, in any order.
#[derive(Clone, Debug, Default)]
pub struct Contents {
    /// The persons.
    pub persons: Vec<Person>,
    /// The teams.
    pub teams: Vec<Team>,
    /// The applications.
    pub applications: Vec<Application>,
}

/// A person.
#[derive(Clone, Debug, Default)]
pub struct Person {
    /// The id of the person's account.
    pub account: u64,
    /// The permanent identifier.
    pub uuid: [u8; 16],
    /// The creation time, in milliseconds since 1970.
    pub created_ms: u64,
    /// The current user name.
    pub uid: String,
    /// The user name in the DN, if it is not the current one.
    pub first_uid: Option<String>,
    /// The full name.
    pub name: String,
    /// The given name.
    pub given_name: String,
    /// The surname.
    pub surname: String,
    /// The mail addresses, the primary one first.
    pub addresses: Vec<String>,
    /// The telephone number.
    pub phone: String,
    /// The room.
    pub room: String,
    /// The department.
    pub department: String,
    /// Whether only applications and the person see the entry.
    pub is_hidden: bool,
    /// The time of the entry's last change, in milliseconds since 1970, if it is known.
    pub modified_ms: Option<u64>,
    /// Makes the entry a `posixAccount`.
    pub posix: Option<PosixAccount>,
    /// Lines of an `authorized_keys` file. They are not served while the person is blocked.
    pub ssh_keys: Vec<String>,
    /// Whether machines must refuse the person, with or without a password.
    pub is_blocked: bool,
}

/// The fields of a person in passwd (RFC 2307).
#[derive(Clone, Debug, Default)]
pub struct PosixAccount {
    /// The user id.
    pub uid_number: u32,
    /// The primary group. If it has the number of the user id, and no team has that, the person gets a private group.
    pub gid_number: u32,
    /// The home directory.
    pub home: String,
    /// The login shell.
    pub shell: String,
    /// The comment field.
    pub gecos: String,
}

/// A team. Members that are not in the tree are skipped.
#[derive(Clone, Debug, Default)]
pub struct Team {
    /// The permanent identifier.
    pub uuid: [u8; 16],
    /// The creation time, in milliseconds since 1970.
    pub created_ms: u64,
    /// The name.
    pub name: String,
    /// What the team is for.
    pub description: String,
    /// The mail addresses.
    pub addresses: Vec<String>,
    /// The accounts that are direct members.
    pub accounts: Vec<u64>,
    /// The teams that are direct members, each spelled as its [`Team::name`].
    pub teams: Vec<String>,
    /// See [`Person::modified_ms`].
    pub modified_ms: Option<u64>,
    /// Makes the entry a `posixGroup`.
    pub gid_number: Option<u32>,
}

/// An application.
#[derive(Clone, Debug, Default)]
pub struct Application {
    /// The permanent identifier.
    pub uuid: [u8; 16],
    /// The creation time, in milliseconds since 1970.
    pub created_ms: u64,
    /// The name.
    pub name: String,
}

impl Person {
    pub(crate) fn dn_uid(&self) -> &str {
        self.first_uid.as_deref().unwrap_or(&self.uid)
    }

    /// The value of `cn`, which the class `person` requires.
    pub(crate) fn common_name(&self) -> String {
        if !self.name.is_empty() {
            return self.name.clone();
        }
        match format!("{} {}", self.given_name, self.surname).trim() {
            "" => self.uid.clone(),
            joined => joined.to_owned(),
        }
    }

    /// The value of `sn`, which the class `person` requires.
    pub(crate) fn last_name(&self) -> &str {
        match self.surname.as_str() {
            "" => self.name.split_whitespace().next_back().unwrap_or(&self.uid),
            surname => surname,
        }
    }
}
