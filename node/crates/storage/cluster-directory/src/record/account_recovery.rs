//! The second address of an account, by which a forgotten password is reset. From [`mail_model::Level::PASSWORD_RESET`] on. Times
//! are log time, in milliseconds since 1970.
//!
//! Invariant: the row exists only while its account exists.

use minicbor::{Decode, Encode};

use super::{Account, Policy, RecoveryHash, Stage};

/// The recovery address of one account, and the links that were mailed for it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct AccountRecovery {
    /// The verified address, and when it was verified.
    #[n(0)]
    pub verified: Option<(String, u64)>,
    /// An address that replaces it once the owner has typed the code that was mailed to it.
    #[n(1)]
    pub proposed: Option<(String, RecoveryLink)>,
    /// The latest link that resets the password.
    #[n(2)]
    pub reset: Option<RecoveryLink>,
    /// When the recent links of both kinds were created.
    #[n(3)]
    pub created_ms: Vec<u64>,
}

/// A mailed link or code that works once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecoveryLink {
    /// The SHA-256 of its key.
    #[n(0)]
    pub hash: RecoveryHash,
    /// The [`Account::credential_version`] at its creation. Whatever ends the account's sessions also ends the link.
    #[n(1)]
    pub version: u64,
    /// The time from which it no longer works.
    #[n(2)]
    pub expires_ms: u64,
}

impl RecoveryLink {
    /// Whether the key with this hash opens the link at this time.
    #[must_use]
    pub fn is_valid(&self, hash: &RecoveryHash, account: &Account, now_ms: u64) -> bool {
        self.hash == *hash && self.version == account.credential_version && now_ms < self.expires_ms
    }
}

impl AccountRecovery {
    /// Whether an account may use a recovery address at this time. It must be able to log in, by a password that is kept here.
    #[must_use]
    pub fn is_allowed(account: &Account, policy: &Policy, now_ms: u64) -> bool {
        policy.allows_password_reset
            && account.allows_sessions(now_ms)
            && !account.credentials.is_empty()
            && account.source.is_none()
            && !account.stage.is_some_and(Stage::is_before_switch)
    }
}
