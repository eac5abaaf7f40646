//! SCRAM-SHA-256 keys (RFC 5802, RFC 7677), created with every password. They verify a client's SCRAM proof. They also verify a
//! plaintext password if the account has no other password hash.
//!
//! The value is `iterations:salt$StoredKey:ServerKey`, the last three in base64 (RFC 5803 without its scheme).
//!
//! Invariant: the password and all app passwords of an account share one salt, because the client gets the salt before it reveals
//! which password it has.

use std::num::NonZeroU32;

use aws_lc_rs::{constant_time, digest, hmac, pbkdf2};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_directory::Credential;

use super::limits::{
    SALT_BYTES, SALT_BYTES_MAX, SCRAM_CLIENT_ITERATIONS_MAX, SCRAM_ITERATIONS, SCRAM_ITERATIONS_MAX,
    SCRAM_ITERATIONS_MIN,
};

/// Name of the scheme in the directory.
pub(super) const SCHEME: &str = "SCRAM-SHA-256";

const KEY_BYTES: usize = digest::SHA256_OUTPUT_LEN;

/// The server's proof that it knows the keys (RFC 5802 section 3).
pub(super) type ServerSignature = [u8; KEY_BYTES];

/// The parameters from which a client derives the keys of its password.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Salt {
    /// The salt itself, not in base64.
    pub bytes: Vec<u8>,
    /// The iteration count of the key derivation.
    pub iterations: NonZeroU32,
}

/// A client's proof that it knows a password (RFC 5802 section 3).
#[derive(Clone, Hash)]
pub struct ScramProof {
    /// The salt that was sent to the client.
    pub salt: Salt,
    /// The `AuthMessage` of the RFC: the messages of the exchange that the proof covers.
    pub auth_message: String,
    /// The `ClientProof` of the RFC: the client key XOR the client signature.
    pub client_proof: [u8; KEY_BYTES],
}

impl Salt {
    /// Derives a salt that cannot be computed without `secret`.
    pub(super) fn derived(secret: &[u8]) -> Self {
        Self {
            bytes: blake3::derive_key("holdfast 2026-12 salt for SCRAM", secret)[..SALT_BYTES].to_vec(),
            iterations: const { NonZeroU32::new(SCRAM_ITERATIONS).unwrap() },
        }
    }

    /// The salt of the keys in `credentials`, if clients can use them.
    pub(super) fn from_credentials(credentials: &[Credential]) -> Option<Self> {
        let mut salts = Keys::parse_all(credentials).map(|keys| keys.salt);
        salts.find(|salt| salt.iterations.get() <= SCRAM_CLIENT_ITERATIONS_MAX)
    }

    /// Returns the salt for new keys of the account with these credentials. If the account has no usable keys yet, the salt is
    /// derived from its first password hash, which contains random bytes. Nodes that create keys concurrently thus create
    /// identical keys.
    pub(super) fn for_account(credentials: &[Credential]) -> Self {
        let hash = credentials.first().map_or("", |first| &first.value);
        Self::from_credentials(credentials).unwrap_or_else(|| Self::derived(hash.as_bytes()))
    }
}

/// Whether the account has a password but no usable SCRAM keys, so that a SCRAM log-in would fail.
pub(super) fn lacks_keys(credentials: &[Credential]) -> bool {
    !credentials.is_empty() && Salt::from_credentials(credentials).is_none()
}

/// Derives the keys of a prepared password. Uses about 15 ms of CPU time.
///
/// Clients should apply SASLprep (RFC 4013) first, and some do not. Where it changes the password, both forms get keys.
pub(super) fn make_credentials(password: &str, salt: &Salt) -> Vec<Credential> {
    let mapped = stringprep::saslprep(password).ok();
    let mapped = mapped.filter(|mapped| !mapped.is_empty() && mapped != password);
    let credential = |form: &str| Credential {
        scheme: SCHEME.to_owned(),
        value: Keys::derive(form.as_bytes(), salt.clone()).to_value(),
    };
    [password]
        .into_iter()
        .chain(mapped.as_deref())
        .map(credential)
        .collect()
}

impl ScramProof {
    /// Returns the server's signature if the proof matches `credentials`. Compares in constant time.
    pub(super) fn check(&self, credentials: &[Credential]) -> Option<ServerSignature> {
        let sign = |key: &[u8]| hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), self.auth_message.as_bytes());
        Keys::parse_all(credentials).find_map(|keys| {
            let mut client_key = self.client_proof;
            for (byte, mask) in client_key.iter_mut().zip(sign(&keys.stored_key).as_ref()) {
                *byte ^= mask;
            }
            let stored_key = digest::digest(&digest::SHA256, &client_key);
            constant_time::verify_slices_are_equal(stored_key.as_ref(), &keys.stored_key).ok()?;
            Some(to_key(sign(&keys.server_key).as_ref()))
        })
    }
}

/// What a server keeps instead of a password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Keys {
    salt: Salt,
    stored_key: [u8; KEY_BYTES],
    server_key: [u8; KEY_BYTES],
}

impl Keys {
    /// The keys of `password` (RFC 5802 section 3).
    fn derive(password: &[u8], salt: Salt) -> Self {
        let mut salted = [0; KEY_BYTES];
        pbkdf2::derive(
            pbkdf2::PBKDF2_HMAC_SHA256,
            salt.iterations,
            &salt.bytes,
            password,
            &mut salted,
        );
        let salted = hmac::Key::new(hmac::HMAC_SHA256, &salted);
        let client_key = hmac::sign(&salted, b"Client Key");
        let stored_key = digest::digest(&digest::SHA256, client_key.as_ref());
        Self {
            salt,
            stored_key: to_key(stored_key.as_ref()),
            server_key: to_key(hmac::sign(&salted, b"Server Key").as_ref()),
        }
    }

    /// The valid keys in `credentials`.
    pub(super) fn parse_all(credentials: &[Credential]) -> impl Iterator<Item = Self> {
        let scram_credentials = credentials.iter().filter(|credential| credential.scheme == SCHEME);
        scram_credentials.filter_map(|credential| Self::parse(&credential.value))
    }

    /// Parses stored keys. Returns `None` if they are invalid or out of bounds.
    fn parse(value: &str) -> Option<Self> {
        let (head, keys) = value.split_once('$')?;
        let (iterations, salt) = head.split_once(':')?;
        let (stored_key, server_key) = keys.split_once(':')?;
        let iterations: NonZeroU32 = iterations.parse().ok()?;
        let salt = STANDARD.decode(salt).ok()?;
        let is_within_limits = (SCRAM_ITERATIONS_MIN..=SCRAM_ITERATIONS_MAX).contains(&iterations.get())
            && (1..=SALT_BYTES_MAX).contains(&salt.len());
        is_within_limits.then_some(())?;
        Some(Self {
            salt: Salt {
                bytes: salt,
                iterations,
            },
            stored_key: STANDARD.decode(stored_key).ok()?.try_into().ok()?,
            server_key: STANDARD.decode(server_key).ok()?.try_into().ok()?,
        })
    }

    /// Serializes the keys for the directory.
    fn to_value(&self) -> String {
        let (salt, stored) = (STANDARD.encode(&self.salt.bytes), STANDARD.encode(self.stored_key));
        let server = STANDARD.encode(self.server_key);
        format!("{}:{salt}${stored}:{server}", self.salt.iterations)
    }

    /// Whether these keys were derived from `password`. Compares in constant time.
    pub(super) fn verify(&self, password: &[u8]) -> bool {
        let other = Self::derive(password, self.salt.clone());
        constant_time::verify_slices_are_equal(&other.stored_key, &self.stored_key).is_ok()
    }
}

/// Copies a SHA-256 output into a key. Shorter input would be zero-padded, and longer input truncated.
fn to_key(output: &[u8]) -> [u8; KEY_BYTES] {
    let mut key = [0; KEY_BYTES];
    for (to, from) in key.iter_mut().zip(output) {
        *to = *from;
    }
    key
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The salt of the exchange in RFC 7677 section 3, which the session tests replay.
    const SALT: &str = "W22ZaJ0SNY7soEsUEjb6gQ==";

    fn salt(iterations: u32) -> Salt {
        Salt {
            bytes: STANDARD.decode(SALT).expect("base64"),
            iterations: NonZeroU32::new(iterations).expect("not zero"),
        }
    }

    fn rfc_keys() -> Keys {
        Keys::derive(b"pencil", salt(4_096))
    }

    #[test]
    fn keys_round_trip_and_verify_only_their_password() {
        let keys = rfc_keys();
        let value = keys.to_value();
        assert!(value.starts_with("4096:W22ZaJ0SNY7soEsUEjb6gQ==$"), "{value}");
        assert_eq!(Keys::parse(&value), Some(keys.clone()));
        assert!(keys.verify(b"pencil"));
        assert!(!keys.verify(b"Pencil"));
    }

    #[test]
    fn rfc_4013_3_a_password_has_keys_as_typed_and_as_saslprep_maps_it() {
        for (password, mapped) in [
            ("I\u{ad}X", Some("IX")),
            ("\u{aa}", Some("a")),
            ("\u{2168}", Some("IX")),
            ("USER", None),
            ("gr\u{fc}n", None),
            ("\u{627}1", None),
            ("\u{ad}", None),
        ] {
            let forms = [password].into_iter().chain(mapped);
            let expected = forms.map(|form| Keys::derive(form.as_bytes(), salt(4_096)));
            assert!(
                Keys::parse_all(&make_credentials(password, &salt(4_096))).eq(expected),
                "{password:?}"
            );
        }
    }

    #[test]
    fn keys_with_too_many_rounds_for_clients_count_as_missing() {
        let mut keys = make_credentials("pencil", &salt(4_096));
        assert!(!lacks_keys(&keys) && !lacks_keys(&[]));
        keys[0].value = keys[0].value.replace("4096:", "100000:");
        assert!(lacks_keys(&keys));
        assert_eq!(Salt::for_account(&keys).iterations.get(), SCRAM_ITERATIONS);
    }

    #[test]
    fn malformed_values_are_ignored() {
        let good = rfc_keys().to_value();
        let keys = good.split_once('$').expect("two halves").1;
        for value in [
            String::new(),
            "4096".to_owned(),
            good.replace("4096:", "0:"),
            good.replace("4096:", "1000:"),
            good.replace("4096:", "99999999:"),
            format!("4096:$${keys}"),
            format!("4096:{SALT}$AAAA:AAAA"),
        ] {
            assert_eq!(Keys::parse(&value), None, "{value}");
        }
    }
}
