//! The keys of an archive.
//!
//! The operator keeps the [`BackupKey`]. Nodes have the [`SealingKey`], which is derived from it and cannot decrypt. Each file
//! has its own random AES-256-GCM key, and stores it sealed with HPKE (RFC 9180, X25519).
//!
//! Invariants
//! - The backup destination sees no key. So it can neither detect whether a known message is stored, nor forge a file that a
//!   reader accepts.
//! - A file's key seals each piece name only once, so the name serves as the nonce.

use std::fmt;
use std::str::FromStr;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::agreement::{ECDH_P256, PrivateKey, X25519};
use aws_lc_rs::encoding::{AsBigEndian, EcPrivateKeyBin};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mail_model::ClusterId;
use minicbor::{Decode, Encode};
use rustls::crypto::aws_lc_rs::hpke::{DH_KEM_P256_HKDF_SHA256_AES_256, DH_KEM_X25519_HKDF_SHA256_AES_256};
use rustls::crypto::hpke::{EncapsulatedSecret, Hpke, HpkePrivateKey, HpkePublicKey};

use crate::error::ArchiveError;
use crate::names::PieceName;

const TEXT_PREFIX: &str = "holdfast-backup-key-1:";
const FILE_KEY_INFO: &[u8] = b"holdfast archive 1: key of a file";
/// Lengths of a public key on each curve.
const X25519_POINT_BYTES: usize = 32;
const P256_POINT_BYTES: usize = 65;

/// The key that decrypts an archive. Only `to_string` reveals it.
#[derive(Clone, PartialEq, Eq)]
pub struct BackupKey([u8; 32]);

/// The error of parsing a backup key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidBackupKey {
    /// The text lacks the prefix of a backup key.
    #[error("a backup key must begin with {TEXT_PREFIX}")]
    MissingPrefix,
    /// The prefix is correct, but the text after it is invalid.
    #[error("the backup key is cut off or mistyped")]
    Damaged,
}

impl BackupKey {
    /// Generates a random key.
    #[must_use]
    pub fn generate() -> Self {
        Self(rand::random())
    }

    #[cfg(test)]
    pub(crate) fn for_test(number: u8) -> Self {
        Self([number; 32])
    }

    /// Derives the key that nodes use.
    ///
    /// # Errors
    /// [`ArchiveError::Failed`], if the crypto library fails.
    pub fn sealing_key(&self) -> Result<SealingKey, ArchiveError> {
        let private = PrivateKey::from_private_key(&X25519, &self.private_key()).ok();
        let public = private.and_then(|private| private.compute_public_key().ok()?.as_ref().try_into().ok());
        Ok(SealingKey {
            public: public.ok_or(ArchiveError::Failed("deriving a key"))?,
            naming_key: blake3::derive_key("holdfast 2026-12 names in an archive", &self.0),
        })
    }

    /// Seals this key to the public key of a cluster's CA, a P-256 point, so that the recovery key can open it.
    ///
    /// # Errors
    /// [`ArchiveError::Failed`], if `public` is not such a key.
    pub fn seal_to_authority(&self, cluster: ClusterId, public: &[u8]) -> Result<Vec<u8>, ArchiveError> {
        seal(DH_KEM_P256_HKDF_SHA256_AES_256, public, &cluster.0, &self.0)
    }

    /// Decrypts the output of [`BackupKey::seal_to_authority`] with the CA's private key in PKCS #8. Returns `None` for any other
    /// key.
    #[must_use]
    pub fn open_by_authority(cluster: ClusterId, private: &[u8], sealed: &[u8]) -> Option<Self> {
        let private = PrivateKey::from_private_key_der(&ECDH_P256, private).ok()?;
        let scalar: EcPrivateKeyBin<'_> = private.as_be_bytes().ok()?;
        let (suite, sealed) = (
            DH_KEM_P256_HKDF_SHA256_AES_256,
            sealed.split_at_checked(P256_POINT_BYTES)?,
        );
        open(suite, scalar.as_ref(), &cluster.0, sealed).map(Self)
    }

    /// The key of a file, if its envelope is sealed to this key.
    pub(crate) fn open_envelope(&self, envelope: &[u8]) -> Option<FileKey> {
        let (suite, sealed) = (
            DH_KEM_X25519_HKDF_SHA256_AES_256,
            envelope.split_at_checked(X25519_POINT_BYTES)?,
        );
        FileKey::of(&open(suite, &self.private_key(), FILE_KEY_INFO, sealed)?)
    }

    fn private_key(&self) -> [u8; 32] {
        blake3::derive_key("holdfast 2026-12 private key of an archive", &self.0)
    }

    fn with_checksum(&self) -> Vec<u8> {
        [&self.0, &blake3::hash(&self.0).as_bytes()[..4]].concat()
    }
}

fn seal(suite: &dyn Hpke, public: &[u8], info: &[u8], key: &[u8; 32]) -> Result<Vec<u8>, ArchiveError> {
    let sealed = suite.seal(info, &[], key, &HpkePublicKey(public.to_vec()));
    let (point, ciphertext) = sealed.map_err(|_| ArchiveError::Failed("sealing a key"))?;
    Ok([point.0, ciphertext].concat())
}

fn open(suite: &dyn Hpke, private: &[u8], info: &[u8], (point, ciphertext): (&[u8], &[u8])) -> Option<[u8; 32]> {
    let (point, private) = (
        EncapsulatedSecret(point.to_vec()),
        HpkePrivateKey::from(private.to_vec()),
    );
    suite
        .open(&point, info, &[], ciphertext, &private)
        .ok()?
        .try_into()
        .ok()
}

impl fmt::Display for BackupKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{TEXT_PREFIX}{}", URL_SAFE_NO_PAD.encode(self.with_checksum()))
    }
}

impl fmt::Debug for BackupKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("BackupKey(..)")
    }
}

impl FromStr for BackupKey {
    type Err = InvalidBackupKey;

    /// Ignores whitespace.
    fn from_str(text: &str) -> Result<Self, InvalidBackupKey> {
        let text: String = text.split_whitespace().collect();
        let encoded = text.strip_prefix(TEXT_PREFIX).ok_or(InvalidBackupKey::MissingPrefix)?;
        let bytes = URL_SAFE_NO_PAD.decode(encoded).map_err(|_| InvalidBackupKey::Damaged)?;
        let key = bytes.first_chunk().copied().map(Self);
        key.filter(|key| key.with_checksum() == bytes)
            .ok_or(InvalidBackupKey::Damaged)
    }
}

/// The key that nodes use to write to an archive. It is a cluster secret.
#[derive(Clone, PartialEq, Eq)]
pub struct SealingKey {
    public: [u8; 32],
    naming_key: [u8; 32],
}

impl SealingKey {
    /// Serializes the key for storage.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        [self.public, self.naming_key].concat()
    }

    /// Reads [`SealingKey::to_bytes`]; `None` for another length.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (public, naming) = bytes.split_first_chunk()?;
        let (public, naming) = (*public, naming.try_into().ok()?);
        Some(Self {
            public,
            naming_key: naming,
        })
    }

    /// The fingerprint of this key and of its backup key.
    #[must_use]
    pub fn id(&self) -> KeyId {
        KeyId(leading_u64(&blake3::hash(&self.to_bytes())))
    }

    /// The name of a sealed piece.
    pub(crate) fn name_of(&self, plain: &[u8]) -> PieceName {
        PieceName::from_hash(&self.hash(0, plain))
    }

    /// Computes the tag that proves that a node wrote the file with this hash.
    pub(crate) fn tag_of(&self, hash: &blake3::Hash) -> blake3::Hash {
        self.hash(1, hash.as_bytes())
    }

    /// A pseudorandom number that depends only on this key and the key of a row.
    pub(crate) fn row_hash(&self, key: &[u8]) -> u64 {
        leading_u64(&self.hash(2, key))
    }

    /// The purpose is hashed last, so that the bytes keep their alignment.
    fn hash(&self, purpose: u8, bytes: &[u8]) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new_keyed(&self.naming_key);
        hasher.update(bytes).update(&[purpose]).finalize()
    }

    /// A new key for one file, and its envelope.
    pub(crate) fn file_key(&self) -> Result<(FileKey, Vec<u8>), ArchiveError> {
        let key = rand::random();
        let envelope = seal(DH_KEM_X25519_HKDF_SHA256_AES_256, &self.public, FILE_KEY_INFO, &key)?;
        Ok((
            FileKey::of(&key).ok_or(ArchiveError::Failed("generating a key"))?,
            envelope,
        ))
    }
}

impl fmt::Debug for SealingKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SealingKey({})", self.id())
    }
}

fn leading_u64(hash: &blake3::Hash) -> u64 {
    u64::from_be_bytes(std::array::from_fn(|at| hash.as_bytes()[at]))
}

/// The fingerprint of a backup key. It is not secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct KeyId(#[n(0)] pub u64);

impl fmt::Display for KeyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// Seals the contents of one file.
pub(crate) struct FileKey(LessSafeKey);

impl FileKey {
    fn of(key: &[u8; 32]) -> Option<Self> {
        Some(Self(LessSafeKey::new(UnboundKey::new(&AES_256_GCM, key).ok()?)))
    }

    /// Encrypts `plaintext`, with `name` as nonce and associated data, and appends it to `output`.
    pub(crate) fn seal(&self, name: PieceName, plaintext: &[u8], output: &mut Vec<u8>) -> Result<(), ArchiveError> {
        let start = output.len();
        output.extend_from_slice(plaintext);
        let tag = (self.0).seal_in_place_separate_tag(nonce(name), Aad::from(name.0), &mut output[start..]);
        output.extend_from_slice(tag.map_err(|_| ArchiveError::Failed("sealing"))?.as_ref());
        Ok(())
    }

    /// Returns the plaintext, if `sealed` was encrypted with this key and name.
    pub(crate) fn open(&self, name: PieceName, sealed: &[u8]) -> Option<Vec<u8>> {
        let mut bytes = sealed.to_vec();
        let plaintext = self.0.open_in_place(nonce(name), Aad::from(name.0), &mut bytes).ok()?;
        let len = plaintext.len();
        bytes.truncate(len);
        Some(bytes)
    }
}

fn nonce(name: PieceName) -> Nonce {
    Nonce::assume_unique_for_key(std::array::from_fn::<_, NONCE_LEN, _>(|at| name.0[at]))
}

#[cfg(test)]
mod tests {
    use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, KeyPair};

    use super::*;

    #[test]
    fn key_text_round_trips_and_typos_are_detected() {
        let key = BackupKey([7; 32]);
        let text = key.to_string();
        assert_eq!(format!(" {}\r\n{}\n", &text[..30], &text[30..]).parse(), Ok(key));
        for mistyped in [text[..text.len() - 4].to_owned(), text.replace("Bwc", "Bwd")] {
            assert_eq!(mistyped.parse::<BackupKey>(), Err(InvalidBackupKey::Damaged));
        }
        assert_eq!("ABCD-EFGH".parse::<BackupKey>(), Err(InvalidBackupKey::MissingPrefix));
    }

    #[test]
    fn ca_key_opens_only_its_own_clusters_backup_key() {
        let make = || EcdsaKeyPair::generate(&ECDSA_P256_SHA256_ASN1_SIGNING).unwrap();
        let (authority, key, cluster) = (make(), BackupKey::generate(), ClusterId([1; 16]));
        let sealed = key.seal_to_authority(cluster, authority.public_key().as_ref()).unwrap();
        let open = |cluster, key_pair: &EcdsaKeyPair| {
            BackupKey::open_by_authority(cluster, key_pair.to_pkcs8v1().unwrap().as_ref(), &sealed)
        };
        assert_eq!(open(cluster, &authority), Some(key));
        assert_eq!(open(cluster, &make()), None);
        assert_eq!(open(ClusterId([2; 16]), &authority), None);
    }
}
