//! The second factor of an account, and the policy that demands one. From level 16 on.
//!
//! Invariants
//! - A code works once: `last_step` only grows, and a used recovery code is removed.
//! - A challenge works once: it is in `used_challenges`, or that list is full of newer ones.
//! - Wrong codes are counted here and not at the nodes, so that more nodes allow no more guesses.

use std::fmt;

use minicbor::bytes::ByteArray;
use minicbor::{Decode, Encode};

use super::{Passkey, PasskeyChallenge};
use crate::limits::{WRONG_CODE_WAIT_MS_MAX, WRONG_CODE_WAIT_MS_MIN, WRONG_CODES_FREE};

/// The key that an account shares with an authenticator app (RFC 6238).
#[derive(Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct TotpKey(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 20]);

impl fmt::Debug for TotpKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TotpKey(..)")
    }
}

/// The SHA-256 of a recovery code.
pub type RecoveryHash = ByteArray<32>;

/// An authenticator app and passkeys, and the codes that stand in for them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SecondFactor {
    /// The key of the app. From level 29 on, there may be none.
    #[n(0)]
    pub key: Option<TotpKey>,
    /// The time step of the last code that was accepted.
    #[n(1)]
    pub last_step: u64,
    /// The unused recovery codes.
    #[n(2)]
    pub recovery_hashes: Vec<RecoveryHash>,
    /// The log timestamp of the set-up, in milliseconds since 1970.
    #[n(3)]
    pub created_ms: u64,
    /// Wrong codes since the last right one, or since the last new password.
    #[n(4)]
    pub failures: u32,
    /// The log timestamp of the last wrong code, in milliseconds since 1970.
    #[n(5)]
    pub failed_ms: u64,
    /// The passkeys, oldest first. From level 29 on.
    #[cbor(n(6), skip_if = "Vec::is_empty")]
    pub passkeys: Vec<Passkey>,
    /// The newest challenges that passkeys have answered, sorted. From level 29 on.
    #[cbor(n(7), skip_if = "Vec::is_empty")]
    pub used_challenges: Vec<PasskeyChallenge>,
}

impl SecondFactor {
    /// Whether there is more than recovery codes. Only these are left once an administrator has removed the last passkey.
    #[must_use]
    pub fn has_authenticator(&self) -> bool {
        self.key.is_some() || !self.passkeys.is_empty()
    }

    /// How long no code is checked from `now_ms` on, in milliseconds.
    #[must_use]
    pub fn wait_ms(&self, now_ms: u64) -> u64 {
        let Some(excess) = self.failures.checked_sub(WRONG_CODES_FREE) else {
            return 0;
        };
        let wait_ms = WRONG_CODE_WAIT_MS_MIN.saturating_mul(2u64.saturating_pow(excess));
        let end_ms = self.failed_ms.saturating_add(wait_ms.min(WRONG_CODE_WAIT_MS_MAX));
        end_ms.saturating_sub(now_ms)
    }
}

/// What the policy demands of an account without a second factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum SecondFactorRule {
    /// Its owner has to set one up at the next web sign-in by password.
    #[n(0)]
    Web,
    /// In addition, its own password works only at the web sign-in.
    #[n(1)]
    Required,
}
