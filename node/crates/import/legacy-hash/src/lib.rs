//! Verifies the password hashes of other systems, so that imported accounts keep their passwords. It creates no hashes.
//!
//! `label` reads the scheme in front of a hash. `crypt`, `memory_hard`, `pbkdf2`, `sasl` and `digest` each parse one family into
//! a `Parts`, and `function` computes its digest for a password.
//!
//! Invariants
//! - `parse` bounds every cost, so a hash that exists is safe to verify.
//! - No error and no `Debug` output contains any part of a hash. The text may be a password in the wrong column.
//!
//! Must not know: accounts, and how Holdfast stores passwords.

mod crypt;
mod digest;
mod encoding;
mod function;
mod label;
pub mod limits;
mod md5_crypt;
mod memory_hard;
mod pbkdf2;
mod sasl;

use std::fmt;

use mail_model::Level;
use subtle::ConstantTimeEq;

use self::function::Function;
use self::limits::{OLD_HASH_BYTES_MAX, OLD_HASH_PASSWORD_BYTES_MAX};

/// A password hash from another system.
#[derive(Clone)]
pub struct LegacyHash(Parts);

#[derive(Clone)]
struct Parts {
    function: Function,
    salt: Vec<u8>,
    /// What `function` gives for the right password. It is long enough that no other password matches by chance.
    digest: Vec<u8>,
}

/// Why a text is not a usable hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidHash {
    /// There is no text.
    #[error("the hash is empty")]
    Empty,
    /// The text begins with `!` or `*`, which disables the password in `/etc/shadow`.
    #[error("the password is locked on the old server")]
    Locked,
    /// The scheme is `{PLAIN}` or a synonym.
    #[error("this is a password in clear text, not a hash: use the password column")]
    Plain,
    /// The scheme, or this variant of it, is not known.
    #[error("the scheme of the hash is not supported")]
    Unsupported,
    /// The scheme is known, but the rest does not follow it.
    #[error("the hash is malformed or incomplete")]
    Malformed,
    /// A check would take too much time or memory.
    #[error("the hash is too costly to check: the limit for {what} is {limit}")]
    TooCostly {
        /// The cost parameter.
        what: &'static str,
        /// Its highest allowed value.
        limit: u64,
    },
}

impl LegacyHash {
    /// Parses a hash as `/etc/shadow`, LDAP, Dovecot, passlib or Django store it. This computes no hash.
    ///
    /// # Errors
    /// Fails unless the text is a complete hash of a known scheme, with costs within [`limits`].
    pub fn parse(text: &str) -> Result<Self, InvalidHash> {
        if text.len() > OLD_HASH_BYTES_MAX {
            return Err(InvalidHash::Malformed);
        }
        label::parse(text.trim_ascii()).map(Self)
    }

    /// Whether this is the hash of `password`, which must be the bytes as the client sent them.
    ///
    /// This can take about a second, so async code must call it on a blocking thread.
    #[must_use]
    pub fn verify(&self, password: &[u8]) -> bool {
        // Several schemes pad with NUL, and would take `secret\0` for `secret`.
        if password.len() > OLD_HASH_PASSWORD_BYTES_MAX || password.contains(&0) {
            return false;
        }
        let Parts { function, salt, digest } = &self.0;
        let computed = function.compute(password, salt, digest.len());
        computed.is_some_and(|computed| computed.ct_eq(digest).into())
    }

    /// The first level at which every node can verify it.
    #[must_use]
    pub fn level(&self) -> Level {
        match self.0.function {
            Function::CramMd5 | Function::Scram { .. } => Level::SASL_HASHES,
            _ => Level::IMPORT,
        }
    }

    /// The name of the algorithm, such as `sha512-crypt`, whatever label the hash had.
    #[must_use]
    pub fn scheme(&self) -> &'static str {
        self.0.function.name()
    }
}

impl fmt::Debug for LegacyHash {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "LegacyHash({})", self.scheme())
    }
}

impl Parts {
    /// Fails unless `digest` has the `length` that the scheme prescribes.
    fn new(function: Function, salt: impl Into<Vec<u8>>, digest: Vec<u8>, length: usize) -> Result<Self, InvalidHash> {
        if digest.len() != length {
            return Err(InvalidHash::Malformed);
        }
        let salt = salt.into();
        Ok(Self { function, salt, digest })
    }
}

/// Fails if the cost parameter `what` exceeds its limit.
fn ensure_affordable(what: &'static str, cost: impl Into<u64>, limit: u64) -> Result<(), InvalidHash> {
    if cost.into() > limit {
        return Err(InvalidHash::TooCostly { what, limit });
    }
    Ok(())
}
