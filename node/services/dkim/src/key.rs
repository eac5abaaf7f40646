//! Generates keys, formats their DNS records, and signs with them.

use aws_lc_rs::encoding::{AsDer, Pkcs8V1Der, PublicKeyX509Der};
use aws_lc_rs::rsa::{self, KeySize};
use aws_lc_rs::signature::{Ed25519KeyPair, KeyPair};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::sending::{Algorithm, NO_KEY, selectors};
use cluster_directory::{DkimKey, DkimKeys, DkimPair};
use mail_auth::common::crypto::{DkimKey as PrivateKey, Ed25519Key, RsaKey, SigningKey};
use mail_auth::dkim::{Canonicalization, Signature};
use mail_model::Domain;
use membership::keys::WrappingKeys;
use rustls::pki_types::PrivateKeyDer;

use super::signing::Digest;

/// Generates a key pair. Blocks for up to a second.
pub(super) fn generate(wrapping_keys: &WrappingKeys) -> anyhow::Result<[DkimKey; 2]> {
    // Not every receiver verifies a longer key (RFC 8301 section 3.2).
    let (rsa, ed25519) = (rsa::KeyPair::generate(KeySize::Rsa2048)?, Ed25519KeyPair::generate()?);
    let (rsa_public, rsa_private): (PublicKeyX509Der<'_>, Pkcs8V1Der<'_>) = (rsa.public_key().as_der()?, rsa.as_der()?);
    let key = |public: &[u8], private: &[u8]| {
        let (public, wrapped) = (public.to_vec(), wrapping_keys.wrap(private)?);
        anyhow::Ok(DkimKey {
            public,
            wrapped_private_key: wrapped,
        })
    };
    Ok([
        key(rsa_public.as_ref(), rsa_private.as_ref())?,
        key(ed25519.public_key().as_ref(), ed25519.to_pkcs8()?.as_ref())?,
    ])
}

/// The text of the TXT record of a key.
pub fn record(pair: &DkimPair, algorithm: Algorithm) -> String {
    let public = STANDARD.encode(&pair.keys[algorithm as usize].public);
    format!("v=DKIM1; k={}; p={public}", algorithm.name())
}

/// Returns each selector with the text of its record. Empty until the first key pair exists.
pub fn records(keys: &DkimKeys) -> Vec<(String, String)> {
    let with_record = |selector: String| {
        let mut candidates = keys
            .pairs
            .iter()
            .flat_map(|pair| Algorithm::ALL.map(|algorithm| (pair, algorithm)));
        let key = candidates.find(|(pair, algorithm)| algorithm.selector(pair.number) == selector);
        let text = key.map_or_else(|| NO_KEY.to_owned(), |(pair, algorithm)| record(pair, algorithm));
        (selector, text)
    };
    selectors().filter(|_| keys.last_number > 0).map(with_record).collect()
}

/// A private key with its selector.
pub(super) struct Signer {
    pub(super) selector: String,
    pub(super) key: PrivateKey,
}

impl Signer {
    /// Unwraps the private key. Returns `None` if no wrapping key opens it.
    pub(super) fn open(pair: &DkimPair, algorithm: Algorithm, wrapping_keys: &WrappingKeys) -> Option<Self> {
        let private = wrapping_keys.unwrap_key(&pair.keys[algorithm as usize].wrapped_private_key)?;
        let key = match algorithm {
            Algorithm::Rsa => RsaKey::from_key_der(PrivateKeyDer::Pkcs8(private.into())).ok()?.into(),
            Algorithm::Ed25519 => Ed25519Key::from_pkcs8_der(&private).ok()?.into(),
        };
        let selector = algorithm.selector(pair.number);
        Some(Self { selector, key })
    }

    /// One `DKIM-Signature` field, with its line end. Blocks.
    pub(super) fn sign(&self, digest: &Digest, domain: &Domain, now_s: u64) -> Option<String> {
        let mut signature = Signature {
            v: 1,
            a: self.key.algorithm(),
            d: domain.to_string(),
            s: self.selector.clone(),
            h: digest.names.iter().map(ToString::to_string).collect(),
            bh: digest.body_hash.clone(),
            t: now_s,
            ch: Canonicalization::Relaxed,
            cb: Canonicalization::Relaxed,
            ..Signature::default()
        };
        let (mut signed, mut field) = (digest.fields.clone(), Vec::new());
        signature.write(&mut signed, false);
        let sign_result = self.key.sign(signed.as_slice());
        signature.b = sign_result
            .inspect_err(|error| tracing::warn!(%error, "failed to sign with a DKIM key"))
            .ok()?;
        signature.write(&mut field, true);
        // A signature that fills its last line is followed by a fold. dkimpy treats that fold as signed data and fails, so trim
        // it.
        let field = str::from_utf8(&field).ok()?.trim_end_matches(['\r', '\n', '\t', ';']);
        Some(format!("{field};\r\n"))
    }
}
