//! Parses the three layouts of a PBKDF2 hash.

use crate::digest::Algorithm;
use crate::encoding::{base64, count, fields, hex};
use crate::function::Function;
use crate::limits::PBKDF2_ROUNDS_MAX;
use crate::{InvalidHash, Parts, ensure_affordable};

/// Parses `rounds$salt$digest` of passlib and OpenLDAP, where the salt is in base64.
pub(crate) fn parse_passlib(algorithm: Algorithm, text: &str) -> Result<Parts, InvalidHash> {
    let [rounds, salt, digest] = fields(text)?;
    parts(algorithm, rounds, &base64(salt)?, base64(digest)?)
}

/// Parses `rounds$salt$digest` of Django, where the salt is used as it is written.
pub(crate) fn parse_django(algorithm: Algorithm, text: &str) -> Result<Parts, InvalidHash> {
    let [rounds, salt, digest] = fields(text)?;
    parts(algorithm, rounds, salt.as_bytes(), base64(digest)?)
}

/// Parses `$1$salt$rounds$digest` of Dovecot.
pub(crate) fn parse_dovecot(text: &str) -> Result<Parts, InvalidHash> {
    let [_, _, salt, rounds, digest] = fields(text)?;
    parts(Algorithm::Sha1, rounds, salt.as_bytes(), hex(digest)?)
}

fn parts(algorithm: Algorithm, rounds: &str, salt: &[u8], digest: Vec<u8>) -> Result<Parts, InvalidHash> {
    let rounds = count(rounds)?;
    ensure_affordable("the rounds of PBKDF2", rounds, PBKDF2_ROUNDS_MAX)?;
    Parts::new(Function::Pbkdf2 { algorithm, rounds }, salt, digest, algorithm.length())
}
