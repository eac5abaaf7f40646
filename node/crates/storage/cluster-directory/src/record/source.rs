//! What ties accounts and teams to the *source*: another directory server that they are copied from. From level 16 on.
//!
//! Invariants
//! - The source decides on the password of a linked account. The account's credentials are only a hash of the last password that
//!   the source has accepted.
//! - A *suspension* stops what began before it, and deletes nothing. When it ends, all of that works again.

use mail_model::{Address, Level};
use minicbor::{Decode, Encode};

use super::{AppPassword, Credential};
use crate::limits::PREVIOUS_PASSWORD_GRACE_MS;

/// A person at the source.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SourceEntry {
    /// Its `entryUUID` or `objectGUID`.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub id: [u8; 16],
    /// The name to bind with.
    #[n(1)]
    pub dn: String,
    /// The addresses that are copied, the primary one first. The account may have others.
    #[n(2)]
    pub addresses: Vec<Address>,
    /// When the password was last set, in milliseconds since 1970, if the source tells. The stored value only grows.
    #[n(3)]
    pub password_changed_ms: Option<u64>,
    /// Whether the person may log in.
    #[n(4)]
    pub status: SourceStatus,
    /// Whether the person was not found, and the removal waits for an administrator. From level 23 on.
    #[cbor(n(5), skip_if = "std::ops::Not::not")]
    pub is_missing: bool,
    /// When a copy noticed a reset of which the source tells no time, in milliseconds since 1970. Set until the owner has chosen a
    /// password. From level 23 on.
    #[n(6)]
    pub reset_ms: Option<u64>,
}

impl SourceEntry {
    /// The lowest level that can store it.
    pub(crate) fn level(&self) -> Level {
        if self.is_missing || self.reset_ms.is_some() {
            Level::SOURCE_STOPS
        } else {
            Level::SIGN_IN
        }
    }
}

/// The state of a person at the source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum SourceStatus {
    /// May log in.
    #[n(0)]
    Active,
    /// Disabled or expired there. The account still receives mail.
    #[n(1)]
    Blocked,
    /// No longer found there. The account is disabled, and its mail stays.
    #[n(2)]
    Removed,
}

/// The link of an account to the source.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SourceLink {
    /// The person, as last copied.
    #[n(0)]
    pub entry: SourceEntry,
    /// The log timestamp at which the source last accepted the stored password, in milliseconds since 1970. `None` once it has
    /// refused that password, whose hash then only serves to recognize a new one.
    #[n(1)]
    pub verified_ms: Option<u64>,
    /// Whether the account is disabled because the person was removed, and not by an administrator.
    #[n(2)]
    pub has_disabled: bool,
    /// The log timestamp at which the source first accepted the stored password, in milliseconds since 1970.
    #[n(3)]
    pub stored_ms: Option<u64>,
    /// The password before the stored one.
    #[n(4)]
    pub previous: Option<PreviousPassword>,
    /// The source's [`SourceEntry::password_changed_ms`] when it first accepted the stored password. Unlike `stored_ms`, it can be
    /// compared with later values whatever the clocks show. From level 23 on.
    #[n(5)]
    pub stored_changed_ms: Option<u64>,
    /// The log timestamp from which [`SourceEntry::is_missing`] is set. Earlier sessions and app passwords are suspended.
    #[n(6)]
    pub missing_ms: Option<u64>,
    /// The log timestamp at which the source withdrew the stored password. Earlier app passwords are suspended until it accepts a
    /// password. From level 23 on.
    #[n(7)]
    pub withdrawn_ms: Option<u64>,
}

impl SourceLink {
    /// The link of an account that has not logged in yet.
    #[must_use]
    pub fn new(entry: SourceEntry) -> Self {
        Self {
            entry,
            verified_ms: None,
            has_disabled: false,
            stored_ms: None,
            previous: None,
            stored_changed_ms: None,
            missing_ms: None,
            withdrawn_ms: None,
        }
    }

    /// Whether a session that began at this time is suspended.
    #[must_use]
    pub fn suspends_session(&self, created_ms: u64) -> bool {
        Some(created_ms) <= self.missing_ms
    }

    /// Whether this app password is suspended.
    #[must_use]
    pub fn suspends_app_password(&self, app: &AppPassword) -> bool {
        Some(app.created_ms) <= self.missing_ms.max(self.withdrawn_ms)
    }

    /// Whether this passkey works only as a second factor, for the same reasons.
    #[must_use]
    pub fn suspends_passkey(&self, passkey: &super::Passkey) -> bool {
        Some(passkey.created_ms) <= self.missing_ms.max(self.withdrawn_ms)
    }

    /// The credentials of the previous password, while the source may still accept it.
    #[must_use]
    pub fn recent_previous(&self, now_ms: u64) -> Option<&[Credential]> {
        let previous = self.previous.as_ref()?;
        (now_ms < previous.replaced_ms.saturating_add(PREVIOUS_PASSWORD_GRACE_MS)).then_some(&previous.credentials)
    }
}

/// A password that was replaced. Active Directory accepts it a while longer, and it must not displace the new one meanwhile.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PreviousPassword {
    /// Its hash.
    #[n(0)]
    pub credentials: Vec<Credential>,
    /// The log timestamp of the replacement, in milliseconds since 1970.
    #[n(1)]
    pub replaced_ms: u64,
}

/// The link of a team to a group at the source.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TeamSource {
    /// The group's `entryUUID` or `objectGUID`.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub id: [u8; 16],
    /// The addresses that are copied. The team may have others.
    #[n(1)]
    pub addresses: Vec<Address>,
}

/// The outcome of the latest copy from the source.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SyncReport {
    /// When the copy ended, in milliseconds since 1970.
    #[n(0)]
    pub ended_ms: u64,
    /// Why it failed, if it did.
    #[n(1)]
    pub error: Option<String>,
    /// When the last copy without an error ended, in milliseconds since 1970. The following fields are of that copy.
    #[n(2)]
    pub succeeded_ms: Option<u64>,
    /// The people found at the source.
    #[n(3)]
    pub people: u64,
    /// The groups found at the source.
    #[n(4)]
    pub teams: u64,
    /// The removals that wait for an administrator.
    #[n(5)]
    pub held_removals: u64,
    /// The entries that could not be copied.
    #[n(6)]
    pub skipped: u64,
    /// The first of those, each with its reason.
    #[n(7)]
    pub skip_reasons: Vec<String>,
    /// The people for whom the source tells no time of the last password change, if there are any. From level 23 on.
    #[n(8)]
    pub without_password_time: Option<u64>,
}
