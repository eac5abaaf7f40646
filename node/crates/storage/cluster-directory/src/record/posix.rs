//! POSIX attributes (RFC 2307) and SSH keys, and how numbers are assigned. From level 24 on.

use mail_model::AccountId;
use minicbor::{Decode, Encode};

/// What a Unix machine needs to know about a person.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct PosixAccount {
    /// The user id. No other person has it.
    #[n(0)]
    pub uid_number: u32,
    /// The id of the primary group, which need not be a team.
    #[n(1)]
    pub gid_number: u32,
    /// The home directory; not empty.
    #[n(2)]
    pub home: String,
    /// The login shell; empty for the machine's default.
    #[n(3)]
    pub shell: String,
    /// The comment field of passwd; empty if the person's name serves.
    #[n(4)]
    pub gecos: String,
    /// Whether the user id comes from another directory server, which may then take it away.
    #[n(5)]
    pub is_copied: bool,
}

/// The group id of a team.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PosixGroup {
    /// No other team has it.
    #[n(0)]
    pub gid_number: u32,
    /// Whether it comes from another directory server, which may then take it away.
    #[n(1)]
    pub is_copied: bool,
}

/// A public key with which a person logs in by SSH.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SshKey {
    /// One line of an `authorized_keys` file.
    #[n(0)]
    pub line: String,
    /// Whether it comes from another directory server, which may then take it away.
    #[n(1)]
    pub is_copied: bool,
}

/// The rules for POSIX numbers, and the defaults of a person who gets one.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PosixSettings {
    /// The first and the last number for automatic assignment; `None` if it is off.
    #[n(0)]
    pub range: Option<(u32, u32)>,
    /// Lower numbers are refused, because machines give them to their system accounts.
    #[n(1)]
    pub lowest_number: u32,
    /// The directory in which the default home is, under the person's uid.
    #[n(2)]
    pub home_base: String,
    /// The default shell.
    #[n(3)]
    pub shell: String,
    /// The default primary group; `None` for a private group with the number of the user id.
    #[n(4)]
    pub gid_number: Option<u32>,
}

impl Default for PosixSettings {
    /// `apply` uses these values, so they cannot change within a level.
    fn default() -> Self {
        Self {
            range: None,
            lowest_number: 1_000,
            home_base: "/home".to_owned(),
            shell: "/bin/bash".to_owned(),
            gid_number: None,
        }
    }
}

/// Who has a number, or had it last.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) enum NumberHolder {
    /// A person, as the user id or as the id of a private group.
    #[n(0)]
    Account(#[n(0)] AccountId),
    /// The team with this name and UUID.
    #[n(1)]
    Team(#[n(0)] String, #[cbor(n(1), with = "minicbor::bytes")] [u8; 16]),
    /// Nobody here, but machines may use the number. It is never assigned automatically.
    #[n(2)]
    Reserved,
}
