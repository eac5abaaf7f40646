//! The recovery key, which the administrator keeps on paper and which encrypts the CA's key (DESIGN D22).
//!
//! Invariants
//! - 160 random bits, shown once as nine groups of four characters. The last four are a checksum, which distinguishes a typo from
//!   the wrong key.
//! - Similar-looking letters decode alike (Crockford's base 32: no I, L, O, U). Case and spacing are ignored.
//! - A sealed key decrypts only for its cluster, and only if intact (AES-256-GCM, with the cluster's id as associated data). Each
//!   sealed value has its own nonce and a version.

use std::fmt;
use std::str::FromStr;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::{hkdf, rand};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::text::{is_dash, is_invisible};
use mail_model::ClusterId;

const KEY_BYTES: usize = 20;
const KEY_CHARS: usize = KEY_BYTES * 8 / 5;
const CHECK_CHARS: usize = 4;
const ENCODED_CHARS: usize = KEY_CHARS + CHECK_CHARS;
const GROUP_CHARS: usize = 4;
const ALPHABET: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/// The first byte of a sealed value.
const VERSION: u8 = 1;
const PURPOSE: &[u8] = b"holdfast recovery key 1: seals the key of the cluster's CA";

const _: () = assert!((KEY_BYTES * 8).is_multiple_of(5) && ENCODED_CHARS.is_multiple_of(GROUP_CHARS));
const _: () = assert!(CHECK_CHARS * 5 <= 32);

/// The recovery key. Only `to_string` reveals it.
#[derive(Clone, PartialEq, Eq)]
pub struct RecoveryKey([u8; KEY_BYTES]);

/// Why a text is not a valid recovery key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidRecoveryKey {
    /// Too long or too short.
    #[error(
        "a recovery key has {ENCODED_CHARS} characters besides dashes and spaces, this has {0}: it is what holdfast init showed"
    )]
    Length(usize),
    /// An invalid character.
    #[error("invalid character {0:?} in the recovery key")]
    Character(char),
    /// The checksum does not match.
    #[error("the recovery key does not match its last {CHECK_CHARS} characters: a character was mistyped")]
    Checksum,
}

/// Why sealing or opening a key failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecoveryError {
    /// The system gave no random bytes.
    #[error("the system gave no random bytes")]
    Random,
    /// Sealing failed, or the sealed value could not be decrypted afterwards.
    #[error("failed to encrypt the CA key with the recovery key")]
    Seal,
    /// The sealed value is malformed, or has an unknown version.
    #[error("the sealed key of the CA is damaged or of a later version")]
    Damaged,
    /// The wrong key, or the wrong cluster.
    #[error("the recovery key does not open the key of this cluster's CA: is it that of another cluster?")]
    WrongKey,
}

impl RecoveryKey {
    /// Generates a random key.
    ///
    /// # Errors
    /// [`RecoveryError::Random`].
    pub fn generate() -> Result<Self, RecoveryError> {
        let mut key = [0; KEY_BYTES];
        rand::fill(&mut key).map_err(|_| RecoveryError::Random)?;
        Ok(Self(key))
    }

    /// Seals `secret` for `cluster`: base 64 of version, nonce, cipher text and tag.
    ///
    /// # Errors
    /// When random bytes are unavailable.
    pub fn seal(&self, cluster: ClusterId, secret: &[u8]) -> Result<String, RecoveryError> {
        let mut nonce = [0; NONCE_LEN];
        rand::fill(&mut nonce).map_err(|_| RecoveryError::Random)?;
        let mut sealed = secret.to_vec();
        let unique_nonce = Nonce::assume_unique_for_key(nonce);
        self.cipher()?
            .seal_in_place_append_tag(unique_nonce, associated_data(cluster), &mut sealed)
            .map_err(|_| RecoveryError::Seal)?;
        Ok(STANDARD.encode([&[VERSION][..], &nonce, &sealed].concat()))
    }

    /// Decrypts a value that was sealed for `cluster`.
    ///
    /// # Errors
    /// When the value is damaged, or was sealed under another key or for another cluster.
    pub fn open(&self, cluster: ClusterId, sealed: &str) -> Result<Vec<u8>, RecoveryError> {
        let bytes = STANDARD.decode(sealed).map_err(|_| RecoveryError::Damaged)?;
        let (version, rest) = bytes.split_first().ok_or(RecoveryError::Damaged)?;
        let (nonce, sealed) = rest.split_first_chunk::<NONCE_LEN>().ok_or(RecoveryError::Damaged)?;
        if *version != VERSION {
            return Err(RecoveryError::Damaged);
        }
        let mut secret = sealed.to_vec();
        let unique_nonce = Nonce::assume_unique_for_key(*nonce);
        let plaintext_len = self
            .cipher()?
            .open_in_place(unique_nonce, associated_data(cluster), &mut secret)
            .map_err(|_| RecoveryError::WrongKey)?
            .len();
        secret.truncate(plaintext_len);
        Ok(secret)
    }

    fn cipher(&self) -> Result<LessSafeKey, RecoveryError> {
        let extracted = hkdf::Salt::new(hkdf::HKDF_SHA256, PURPOSE).extract(&self.0);
        let expanded = extracted
            .expand(&[PURPOSE], &AES_256_GCM)
            .map_err(|_| RecoveryError::Seal)?;
        Ok(LessSafeKey::new(UnboundKey::from(expanded)))
    }

    fn checksum(&self) -> u32 {
        let hash = digest(&SHA256, &[PURPOSE, &self.0].concat());
        let hash_prefix = hash
            .as_ref()
            .iter()
            .take(4)
            .fold(0_u32, |sum, byte| sum << 8 | u32::from(*byte));
        hash_prefix >> (32 - 5 * CHECK_CHARS)
    }
}

fn associated_data(cluster: ClusterId) -> Aad<[u8; 17]> {
    let mut aad = [VERSION; 17];
    aad[1..].copy_from_slice(&cluster.0);
    Aad::from(aad)
}

/// The lowest five bits as a character.
fn encode_char(value: u32) -> char {
    char::from(ALPHABET[(value & 31) as usize])
}

fn decode_char(character: char) -> Option<u32> {
    let normalized = match character.to_ascii_uppercase() {
        'O' => '0',
        'I' | 'L' => '1',
        other => other,
    };
    let index = ALPHABET.iter().position(|letter| char::from(*letter) == normalized)?;
    u32::try_from(index).ok()
}

impl fmt::Display for RecoveryKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut characters = Vec::with_capacity(ENCODED_CHARS);
        let (mut bits, mut count) = (0_u32, 0);
        for byte in self.0 {
            bits = bits << 8 | u32::from(byte);
            count += 8;
            while count >= 5 {
                count -= 5;
                characters.push(encode_char(bits >> count));
            }
        }
        let checksum = self.checksum();
        characters.extend((0..CHECK_CHARS).rev().map(|index| encode_char(checksum >> (5 * index))));
        let groups = characters
            .chunks(GROUP_CHARS)
            .map(|group| group.iter().collect::<String>());
        f.write_str(&groups.collect::<Vec<_>>().join("-"))
    }
}

impl fmt::Debug for RecoveryKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RecoveryKey(…)")
    }
}

impl FromStr for RecoveryKey {
    type Err = InvalidRecoveryKey;

    fn from_str(text: &str) -> Result<Self, InvalidRecoveryKey> {
        let is_significant = |c: &char| !c.is_whitespace() && !is_dash(*c) && !is_invisible(*c);
        let characters: Vec<char> = text.chars().filter(is_significant).collect();
        if characters.len() != ENCODED_CHARS {
            return Err(InvalidRecoveryKey::Length(characters.len()));
        }
        let mut values = Vec::with_capacity(characters.len());
        for input_char in characters {
            values.push(decode_char(input_char).ok_or(InvalidRecoveryKey::Character(input_char))?);
        }
        let (key_values, check_values) = values.split_at(KEY_CHARS);
        let mut key = [0; KEY_BYTES];
        let (mut bits, mut count, mut bytes) = (0_u32, 0, key.iter_mut());
        for digit in key_values {
            bits = bits << 5 | digit;
            count += 5;
            if count >= 8 {
                count -= 8;
                if let Some(byte) = bytes.next() {
                    *byte = (bits >> count & 0xff) as u8;
                }
            }
        }
        let key = Self(key);
        let checksum = check_values.iter().fold(0, |sum, digit| sum << 5 | digit);
        if key.checksum() == checksum {
            Ok(key)
        } else {
            Err(InvalidRecoveryKey::Checksum)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLUSTER: ClusterId = ClusterId([7; 16]);

    #[test]
    fn recovery_key_parses_regardless_of_case_and_spacing() {
        for bytes in [[0; KEY_BYTES], [0xff; KEY_BYTES], *b"abcdefghijklmnopqrst"] {
            let key = RecoveryKey(bytes);
            let text = key.to_string();
            assert_eq!((text.len(), text.split('-').count()), (44, 9), "{text}");
            assert_eq!(text.parse(), Ok(key.clone()));
            let pasted = text.replace('-', "\u{2013}\u{200b}");
            assert_eq!(pasted.parse(), Ok(key.clone()));
            let sloppy = text
                .to_lowercase()
                .replace('-', " ")
                .replace('0', "o")
                .replace('1', "l");
            assert_eq!(sloppy.parse(), Ok(key));
        }
    }

    #[test]
    fn mistyped_character_is_detected() {
        let text = RecoveryKey(*b"abcdefghijklmnopqrst").to_string();
        for (index, original) in text.char_indices().filter(|(_, c)| *c != '-') {
            let other = if original == 'X' { "Y" } else { "X" };
            let mut misread = text.clone();
            misread.replace_range(index..=index, other);
            assert_eq!(
                misread.parse::<RecoveryKey>(),
                Err(InvalidRecoveryKey::Checksum),
                "{misread}"
            );
        }
        assert_eq!("ABC".parse::<RecoveryKey>(), Err(InvalidRecoveryKey::Length(3)));
        let invalid = text.replacen(&text[..1], "U", 1);
        assert_eq!(invalid.parse::<RecoveryKey>(), Err(InvalidRecoveryKey::Character('U')));
    }

    #[test]
    fn decryption_requires_the_right_key_and_cluster() {
        let key = RecoveryKey::generate().unwrap();
        let sealed = key.seal(CLUSTER, b"the key").unwrap();
        assert_eq!(key.open(CLUSTER, &sealed).unwrap(), b"the key");
        let other = RecoveryKey::generate().unwrap();
        assert_eq!(other.open(CLUSTER, &sealed), Err(RecoveryError::WrongKey));
        assert_eq!(key.open(ClusterId([8; 16]), &sealed), Err(RecoveryError::WrongKey));
        assert_ne!(key.seal(CLUSTER, b"the key").unwrap(), sealed);
    }

    #[test]
    fn damaged_ciphertext_is_rejected() {
        let key = RecoveryKey::generate().unwrap();
        let sealed = STANDARD.decode(key.seal(CLUSTER, b"the key").unwrap()).unwrap();
        for index in 0..sealed.len() {
            let mut damaged = sealed.clone();
            damaged[index] ^= 1;
            assert!(key.open(CLUSTER, &STANDARD.encode(damaged)).is_err(), "byte {index}");
        }
        for text in ["", "AQ==", "not base 64"] {
            assert_eq!(key.open(CLUSTER, text), Err(RecoveryError::Damaged));
        }
    }

    #[test]
    fn the_key_does_not_show_in_debug_output() {
        let key = RecoveryKey::generate().unwrap();
        assert_eq!(format!("{key:?}"), "RecoveryKey(…)");
    }
}
