//! Seals secrets with HPKE (RFC 9180) and AES-256-GCM: to nodes with X25519, and to the key of the CA with P-256.
//!
//! A sealed secret is the encapsulated key, followed by the cipher text.
//!
//! Invariant: a sealed secret opens only in its cluster, and only under its name.

use std::collections::BTreeMap;

use anyhow::Context;
use aws_lc_rs::agreement::{ECDH_P256, PrivateKey, X25519};
use aws_lc_rs::encoding::{AsBigEndian, EcPrivateKeyBin};
use cluster_directory::{Envelope, SealedSecret, SecretName};
use mail_model::{ClusterId, NodeId};
use rustls::crypto::aws_lc_rs::hpke::{DH_KEM_P256_HKDF_SHA256_AES_256, DH_KEM_X25519_HKDF_SHA256_AES_256};
use rustls::crypto::hpke::{EncapsulatedSecret, Hpke, HpkePrivateKey, HpkePublicKey};
use rustls::pki_types::PrivateKeyDer;

/// The key derivation context for a node's encryption key.
const CONTEXT: &str = "holdfast 2026-12 encryption key of a node";

/// The public encryption key of each node that receives a secret.
pub(crate) type Recipients = BTreeMap<NodeId, [u8; 32]>;

/// An encryption key of this node. It is derived from the TLS key, so one write renews both.
pub(crate) struct DecryptionKey {
    pub(crate) public: [u8; 32],
    private: HpkePrivateKey,
}

impl DecryptionKey {
    pub(crate) fn derive(key: &PrivateKeyDer<'_>) -> anyhow::Result<Self> {
        let private = blake3::derive_key(CONTEXT, key.secret_der());
        let public = PrivateKey::from_private_key(&X25519, &private)?.compute_public_key()?;
        Ok(Self {
            public: public.as_ref().try_into()?,
            private: private.to_vec().into(),
        })
    }
}

/// Seals and opens one secret.
pub(crate) struct Sealer {
    /// The HPKE `info`: the cluster id and the secret's name, to which the secret is bound.
    pub(crate) info: Vec<u8>,
    /// The public key of the CA, if the recovery key should be able to open the secret.
    authority: Option<Vec<u8>>,
}

impl Sealer {
    pub(crate) fn new(cluster: ClusterId, name: SecretName, authority: Vec<u8>) -> Self {
        let info = [b"holdfast secret 1".as_slice(), &cluster.0, &[name as u8]].concat();
        let authority = match name {
            // The key of the CA lasts for twenty years, and would open every recorded session of TLS 1.2.
            SecretName::TicketKeys => None,
            // Losing these keys loses only the bounces of the last few days.
            SecretName::SrsKeys => None,
            SecretName::CertificateKeys => Some(authority),
        };
        Self { info, authority }
    }

    /// Seals `content` to the recipients, and to the key of the CA if the recovery key should be able to open it.
    pub(crate) fn seal(
        &self,
        content: &[u8],
        recipients: &Recipients,
        version: u64,
        created_ms: u64,
    ) -> anyhow::Result<SealedSecret> {
        let seal = |suite: &dyn Hpke, key: &[u8]| {
            let (encapsulated, ciphertext) = suite.seal(&self.info, &[], content, &HpkePublicKey(key.to_vec()))?;
            anyhow::Ok([encapsulated.0, ciphertext].concat())
        };
        let envelope = |(&node, &key): (&NodeId, &[u8; 32])| {
            let sealed = seal(DH_KEM_X25519_HKDF_SHA256_AES_256, &key)?;
            anyhow::Ok(Envelope { node, key, sealed })
        };
        let for_recovery = self
            .authority
            .as_ref()
            .map(|key| seal(DH_KEM_P256_HKDF_SHA256_AES_256, key));
        Ok(SealedSecret {
            version,
            created_ms,
            envelopes: recipients.iter().map(envelope).collect::<Result<_, _>>()?,
            for_recovery: for_recovery.transpose().context("seal to the CA")?.unwrap_or_default(),
        })
    }

    /// Decrypts the secret with the private key of a CA (PKCS #8). Returns `None` if that key does not open it.
    pub(crate) fn recover(&self, secret: &SealedSecret, authority: &[u8]) -> Option<Vec<u8>> {
        let private = PrivateKey::from_private_key_der(&ECDH_P256, authority).ok()?;
        let point = private.compute_public_key().ok()?;
        let scalar: EcPrivateKeyBin<'_> = private.as_be_bytes().ok()?;
        let (encapsulated, ciphertext) = secret.for_recovery.split_at_checked(point.as_ref().len())?;
        let (encapsulated, private) = (
            EncapsulatedSecret(encapsulated.to_vec()),
            scalar.as_ref().to_vec().into(),
        );
        let opened = DH_KEM_P256_HKDF_SHA256_AES_256.open(&encapsulated, &self.info, &[], ciphertext, &private);
        opened.ok()
    }

    /// Decrypts the secret. Returns `None` if none of these keys opens it.
    pub(crate) fn open(&self, secret: &SealedSecret, decryption_keys: &[DecryptionKey]) -> Option<Vec<u8>> {
        decryption_keys.iter().find_map(|decryption_key| {
            let envelope = secret
                .envelopes
                .iter()
                .find(|envelope| envelope.key == decryption_key.public)?;
            let (encapsulated, ciphertext) = envelope.sealed.split_at_checked(decryption_key.public.len())?;
            let encapsulated = EncapsulatedSecret(encapsulated.to_vec());
            let opened = DH_KEM_X25519_HKDF_SHA256_AES_256.open(
                &encapsulated,
                &self.info,
                &[],
                ciphertext,
                &decryption_key.private,
            );
            opened.ok()
        })
    }
}
