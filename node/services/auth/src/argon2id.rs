//! Argon2id (RFC 9106) in PHC string form: the scheme by which passwords are checked.

use argon2::password_hash::phc::PasswordHash;
use argon2::{Algorithm, Argon2, Params, PasswordHasher, PasswordVerifier, Version};
use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;

use super::limits::{
    ARGON2_LANES, ARGON2_LANES_MAX, ARGON2_MEMORY_KIB, ARGON2_MEMORY_KIB_MAX, ARGON2_PASSES, ARGON2_PASSES_MAX,
    SALT_BYTES,
};

/// Name of the scheme in the directory.
pub(super) const SCHEME: &str = "ARGON2ID";

const HASH_BYTES: usize = 32;

/// Hashes with a fresh salt. Returns `None` if the system's random source fails.
pub(super) fn hash_password(password: &[u8]) -> Option<String> {
    hash_with_memory(password, ARGON2_MEMORY_KIB)
}

/// Like [`hash_password`], with another memory cost.
pub(super) fn hash_with_memory(password: &[u8], memory_kib: u32) -> Option<String> {
    let params = Params::new(memory_kib, ARGON2_PASSES, ARGON2_LANES, Some(HASH_BYTES)).ok()?;
    let mut salt = [0; SALT_BYTES];
    aws_lc_rs::rand::fill(&mut salt).ok()?;
    let hasher = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    let hash: PasswordHash = hasher.hash_password_with_salt(password, &salt).ok()?;
    Some(hash.to_string())
}

/// A stored hash that is safe to check: it uses Argon2id, with costs within the bounds of [`super::limits`].
pub(super) struct Hash(PasswordHash);

impl Hash {
    /// Parses a PHC string. Returns `None` if it is invalid or out of bounds.
    pub(super) fn parse(value: &str) -> Option<Self> {
        let hash = PasswordHash::new(value).ok()?;
        let params = Params::try_from(&hash).ok()?;
        let is_within_limits = params.m_cost() <= ARGON2_MEMORY_KIB_MAX
            && params.t_cost() <= ARGON2_PASSES_MAX
            && params.p_cost() <= ARGON2_LANES_MAX;
        let complete = hash.salt.is_some() && hash.hash.is_some();
        (hash.algorithm.as_str() == "argon2id" && is_within_limits && complete).then_some(Self(hash))
    }

    /// A hash that matches no password and costs as much to check as a real hash.
    pub(super) fn decoy() -> Option<Self> {
        let (salt, hash) = ([0u8; SALT_BYTES], [0u8; HASH_BYTES]);
        let (salt, hash) = (STANDARD_NO_PAD.encode(salt), STANDARD_NO_PAD.encode(hash));
        let cost = format!("m={ARGON2_MEMORY_KIB},t={ARGON2_PASSES},p={ARGON2_LANES}");
        Self::parse(&format!("$argon2id$v=19${cost}${salt}${hash}"))
    }

    /// Whether this is the hash of `password`. Compares in constant time.
    pub(super) fn verify(&self, password: &[u8]) -> bool {
        Argon2::default().verify_password(password, &self.0).is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hash_verifies_only_its_password_and_encodes_its_cost() {
        let value = hash_password(b"pencil").expect("made");
        assert!(value.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{value}");
        let hash = Hash::parse(&value).expect("reads");
        assert!(hash.verify(b"pencil"));
        assert!(!hash.verify(b"pencil "));
        assert!(!hash.verify(b""));
        assert_ne!(hash_password(b"pencil").expect("made"), value, "the same salt twice");
    }

    #[test]
    fn imported_hash_with_another_cost_is_accepted() {
        // From the Argon2 reference implementation: password "password", salt "somesalt", m=65536, t=2, p=1.
        let value = "$argon2id$v=19$m=65536,t=2,p=1$c29tZXNhbHQ$CTFhFdXPJO1aFaMaO6Mm5c8y7cJHAph8ArZWb2GRPPc";
        let hash = Hash::parse(value).expect("reads");
        assert!(hash.verify(b"password"));
        assert!(!hash.verify(b"Password"));
    }

    #[test]
    fn other_algorithms_and_excessive_costs_are_rejected() {
        let tail = "c29tZXNhbHQ$CTFhFdXPJO1aFaMaO6Mm5c8y7cJHAph8ArZWb2GRPPc";
        for value in [
            String::new(),
            "$6$salt$hash".to_owned(),
            format!("$argon2i$v=19$m=65536,t=2,p=1${tail}"),
            format!("$argon2id$v=19$m=4194304,t=2,p=1${tail}"),
            format!("$argon2id$v=19$m=65536,t=200,p=1${tail}"),
            "$argon2id$v=19$m=65536,t=2,p=1$c29tZXNhbHQ".to_owned(),
        ] {
            assert!(Hash::parse(&value).is_none(), "{value}");
        }
    }

    #[test]
    fn decoy_has_the_same_cost_as_a_real_hash() {
        let decoy = Hash::decoy().expect("reads");
        let real_hash = Hash::parse(&hash_password(b"x").expect("made")).expect("reads");
        assert_eq!(decoy.0.params, real_hash.0.params);
        assert_eq!(decoy.0.version, real_hash.0.version);
        assert_eq!(
            decoy.0.hash.map(|hash| hash.len()),
            real_hash.0.hash.map(|hash| hash.len())
        );
        assert!(!decoy.verify(b""));
    }
}
