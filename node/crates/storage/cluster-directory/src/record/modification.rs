//! When persons and teams were last changed, for LDAP's `modifyTimestamp`. From level 24 on.
//!
//! A command records only what it changes directly. A reader derives the rest along the memberships, so nesting a team of any size
//! writes two rows. All times are in milliseconds since 1970, and 0 means "not since tracking began".

use mail_model::AccountId;
use minicbor::{Decode, Encode};

/// A person or a team.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Encode, Decode)]
pub enum EntryKey {
    /// The person who owns this account.
    #[n(0)]
    Account(#[n(0)] AccountId),
    /// The team with this name in ASCII lower case.
    #[n(1)]
    Team(#[n(0)] String),
}

impl EntryKey {
    /// The key of a team.
    #[must_use]
    pub fn team(name: &str) -> Self {
        Self::Team(name.to_ascii_lowercase())
    }
}

/// The times of the last changes of a person or a team.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Modified {
    /// Of the entry itself.
    #[n(0)]
    pub entry_ms: u64,
    /// Of what the teams above list: a team's direct members, or whether and under which names a person is listed.
    #[n(1)]
    pub members_ms: u64,
    /// Of the teams that contain it directly.
    #[n(2)]
    pub parents_ms: u64,
}

/// The state of the tracking.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Tracking {
    /// Any entry may have changed until this time.
    #[n(0)]
    pub(crate) since_ms: u64,
    /// The latest time that was recorded. A later change never gets an earlier one.
    #[n(1)]
    pub(crate) latest_ms: u64,
}
