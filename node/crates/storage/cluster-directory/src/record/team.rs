//! A named set of accounts and other teams. From level 15 on.
//!
//! Invariants
//! - Name and UUID never change: other systems identify the team by them. Names that differ only in ASCII case are the same.
//! - Every nested team exists, and no team contains itself, however indirectly.
//! - A removed account stays a member, so that it is one again when it is restored. Readers skip it.

use std::collections::BTreeSet;

use mail_model::AccountId;
use minicbor::{Decode, Encode};

use super::{PosixGroup, TeamSource};

/// A team.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Team {
    /// The permanent identifier.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub uuid: [u8; 16],
    /// The name, as it was first written.
    #[n(1)]
    pub name: String,
    /// What the team is for; may be empty.
    #[n(2)]
    pub description: String,
    /// The direct members.
    #[n(3)]
    pub members: Members,
    /// The log timestamp of the creation, in milliseconds since 1970.
    #[n(4)]
    pub created_ms: u64,
    /// Set if the team is copied from another directory server. From level 16 on.
    #[n(5)]
    pub source: Option<TeamSource>,
    /// Set if the team is a POSIX group. This and the next field exist from level 24 on.
    #[n(6)]
    pub posix: Option<PosixGroup>,
    /// Whether the group id was taken away, so that only a command for this team brings one back.
    #[cbor(n(7), skip_if = "std::ops::Not::not")]
    pub is_posix_removed: bool,
}

/// The direct members of a team.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Members {
    /// The accounts.
    #[n(0)]
    pub accounts: BTreeSet<AccountId>,
    /// The nested teams. In a stored team, each name is spelled as in [`Team::name`].
    #[n(1)]
    pub teams: BTreeSet<String>,
}
