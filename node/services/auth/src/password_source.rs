//! What logins need from the directory server that accounts are copied from.

use std::time::Duration;

use cluster_directory::{SourceEntry, Unavailable};
use futures::future::BoxFuture;
use mail_model::Secret;

/// The directory server that accounts are copied from. The service `directory-sync` implements it.
pub trait PasswordSource: Send + Sync {
    /// Asks about the person's password, which is not empty. During an outage it fails at once.
    fn check_password<'a>(
        &'a self,
        person: &'a SourceEntry,
        password: &'a Secret,
    ) -> BoxFuture<'a, Result<SourceAnswer, Unavailable>>;

    /// Whether it goes on accepting a password for a while after a change, as Active Directory does.
    fn accepts_previous_password(&self) -> bool;

    /// How long after the source last accepted a password it still counts during an outage.
    fn offline_period(&self) -> Duration;
}

/// The result of a bind, with what the person's entry showed just before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SourceAnswer {
    /// The password is right.
    Accepted {
        /// When the password was last set, by the source's clock, in milliseconds since 1970.
        changed_ms: Option<u64>,
    },
    /// The password is right for the stored DN. The service account does not find the entry, so the DN may be somebody else's.
    Unidentified,
    /// The password is refused, and a copy can find out whether the person was reset or removed.
    Refused,
    /// The password is refused, and the entry tells no time of a change.
    RefusedWithoutTime,
    /// The password is refused, perhaps only because of somebody's wrong guesses.
    LockedOut,
}
