//! A sign-in token: a signed, time-limited token that lets an administrator's browser view the state of the cluster.
//!
//! The tool signs the expiry time with the administrator's key. Any node can verify the token against the CA without storing
//! anything, so sign-in works on a node that has just started, and without a quorum. The token is the base64 of: the expiry
//! (seconds since 1970, 8 bytes), the length of the signature (1 byte), the signature, and the certificate.
//!
//! Invariant: a token opens only read-only pages. It cannot change anything, and does not reveal the key.

use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1, UnparsedPublicKey};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use rustls::SignatureScheme;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::danger::ClientCertVerifier;
use x509_parser::prelude::{FromDer, X509Certificate};

use super::{Credentials, TlsError, client_verifier, peer_admin, provider, setup_error};
use crate::limits::{SIGN_IN_CLOCK_SKEW_S, SIGN_IN_TOKEN_MINUTES_MAX};

const ERROR_CONTEXT: &str = "a pass for the service page";

/// The signed bytes. The prefix separates them from everything else that this key signs.
fn signed_part(expiry_s: u64) -> Vec<u8> {
    [b"holdfast service page pass 1\0".as_slice(), &expiry_s.to_be_bytes()].concat()
}

impl Credentials {
    /// Creates a sign-in token that expires at `expiry_s`, in seconds since 1970. The token needs no escaping in links and
    /// cookies.
    ///
    /// # Errors
    /// When the key is not a P-256 key.
    pub fn sign_in_token(&self, expiry_s: u64) -> Result<String, TlsError> {
        let key = provider().key_provider.load_private_key(self.key.clone_key());
        let key = key.map_err(|error| setup_error(ERROR_CONTEXT, &error))?;
        let signer = key.choose_scheme(&[SignatureScheme::ECDSA_NISTP256_SHA256]);
        let signer = signer.ok_or(TlsError::WrongRole("an administrator"))?;
        let signature = signer
            .sign(&signed_part(expiry_s))
            .map_err(|error| setup_error(ERROR_CONTEXT, &error))?;
        let length = u8::try_from(signature.len()).map_err(|error| setup_error(ERROR_CONTEXT, &error))?;
        let parts: [&[u8]; 4] = [&expiry_s.to_be_bytes(), &[length], &signature, &self.chain[0]];
        Ok(URL_SAFE_NO_PAD.encode(parts.concat()))
    }
}

/// A verified sign-in token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignInToken {
    /// The name in the certificate.
    pub administrator: String,
    /// Seconds until the token expires.
    pub remaining_s: u64,
}

/// Verifies sign-in tokens against the cluster's CA.
pub struct SignInTokenVerifier(Arc<dyn ClientCertVerifier>);

impl SignInTokenVerifier {
    /// Creates a verifier for the CA that these credentials trust.
    ///
    /// # Errors
    /// When the credentials trust no CA.
    pub fn new(credentials: &Credentials) -> Result<Self, TlsError> {
        client_verifier(credentials, ERROR_CONTEXT).map(Self)
    }

    /// Verifies a token. Returns `None` unless an administrator has signed `text` and it is valid at `now_s`, in seconds since
    /// 1970.
    #[must_use]
    pub fn check(&self, text: &str, now_s: u64) -> Option<SignInToken> {
        let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let (expiry_bytes, rest) = bytes.split_first_chunk()?;
        let (length, rest) = rest.split_first()?;
        let (signature, certificate) = rest.split_at_checked(usize::from(*length))?;
        let expiry_s = u64::from_be_bytes(*expiry_bytes);
        let allowed_lifetime_s = 1..=SIGN_IN_TOKEN_MINUTES_MAX * 60 + SIGN_IN_CLOCK_SKEW_S;
        let left_s = expiry_s
            .checked_sub(now_s)
            .filter(|left_s| allowed_lifetime_s.contains(left_s))?;
        let chain = [CertificateDer::from(certificate)];
        let now = UnixTime::since_unix_epoch(Duration::from_secs(now_s));
        self.0.verify_client_cert(&chain[0], &[], now).ok()?;
        let (_, parsed_certificate) = X509Certificate::from_der(certificate).ok()?;
        let key = UnparsedPublicKey::new(
            &ECDSA_P256_SHA256_ASN1,
            &parsed_certificate.public_key().subject_public_key.data,
        );
        key.verify(&signed_part(expiry_s), signature).ok()?;
        let administrator = peer_admin(&chain).ok()?;
        Some(SignInToken {
            administrator,
            remaining_s: left_s,
        })
    }
}
