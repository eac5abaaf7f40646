//! Verifies a node's certificate chain: the CA signed the first certificate, and each key signed the next.
//!
//! Invariant: validity dates are checked only for an admission (a CA-issued node certificate) that the cluster has not seen yet.
//! Neither long downtime nor a wrong clock can therefore partition nodes that know each other.
//!
//! A superseded key passes this check, so that the node can tell the key's holder why the key is rejected. [`KnownKeys::accepts`]
//! is called after each handshake.

use std::slice::from_ref;
use std::sync::Arc;
use std::time::Duration;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};

use crate::keys::{KnownKeys, Lineage};

/// Verifies a node's chain of renewed keys (its lineage), and delegates everything else to the CA's verifier.
#[derive(Debug)]
pub(super) struct Verifier<V: ?Sized> {
    pub(super) known_keys: KnownKeys,
    pub(super) authority: Arc<V>,
}

impl<V: ?Sized> Verifier<V> {
    /// `verify_with_ca` verifies the CA-issued certificate at a given time. It runs first, because an unauthenticated client can
    /// send a long lineage.
    fn verify<T>(
        &self,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
        verify_with_ca: impl FnOnce(&CertificateDer<'_>, UnixTime) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let Some(lineage) = Lineage::from_chain(chain) else {
            return verify_with_ca(chain.first().ok_or(Error::NoCertificatesPresented)?, now);
        };
        let validation_time = if self.known_keys.has_admitted(&lineage) {
            UnixTime::since_unix_epoch(Duration::from_secs(lineage.admitted_s()))
        } else {
            now
        };
        let verified = verify_with_ca(&chain[lineage.renewals() as usize], validation_time)?;
        if !lineage.has_valid_signatures() {
            return Err(CertificateError::BadSignature.into());
        }
        Ok(verified)
    }
}

/// The methods that the client and server verifiers both delegate to the CA's verifier.
macro_rules! signatures_as_usual {
    () => {
        fn verify_tls12_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            self.authority
                .verify_tls12_signature(message, certificate, signature)
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            self.authority
                .verify_tls13_signature(message, certificate, signature)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            self.authority.supported_verify_schemes()
        }
    };
}

impl ServerCertVerifier for Verifier<dyn ServerCertVerifier> {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        self.verify(
            &[from_ref(end_entity), intermediates].concat(),
            now,
            |admission, validation_time| {
                self.authority
                    .verify_server_cert(admission, &[], name, &[], validation_time)
            },
        )
    }

    signatures_as_usual!();
}

impl ClientCertVerifier for Verifier<dyn ClientCertVerifier> {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.authority.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.verify(
            &[from_ref(end_entity), intermediates].concat(),
            now,
            |admission, validation_time| self.authority.verify_client_cert(admission, &[], validation_time),
        )
    }

    signatures_as_usual!();
}
