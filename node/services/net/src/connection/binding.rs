//! Channel bindings (RFC 5056): values that let a client verify that its TLS session ends at this node.
//!
//! Invariant: bindings are offered only with TLS 1.3. With older versions clients expect `tls-unique`, which rustls does not
//! provide.

use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, SHA384, SHA512, digest};
use rustls::sign::CertifiedKey;
use rustls::{ProtocolVersion, ServerConnection};
use x509_parser::parse_x509_certificate;

/// The channel bindings of one TLS session.
pub struct Bindings {
    exporter: [u8; 32],
    /// The certificate that the node served to this client.
    certificate: Option<Arc<CertifiedKey>>,
}

impl Bindings {
    /// Extracts the bindings. Must be called after the handshake.
    pub(super) fn from_session(tls: &ServerConnection, certificate: Option<Arc<CertifiedKey>>) -> Option<Self> {
        if tls.protocol_version() != Some(ProtocolVersion::TLSv1_3) {
            return None;
        }
        // RFC 9266 section 2.
        let exporter = tls
            .export_keying_material([0; 32], b"EXPORTER-Channel-Binding", None)
            .ok()?;
        Some(Self { exporter, certificate })
    }

    /// Returns the value of the binding of type `kind`, if the session has such a binding.
    pub fn data(&self, kind: &str) -> Option<Vec<u8>> {
        match kind {
            "tls-exporter" => Some(self.exporter.to_vec()),
            "tls-server-end-point" => server_end_point_hash(self.certificate.as_ref()?.cert.first()?),
            _ => None,
        }
    }
}

/// Hashes a certificate with the hash function of its signature algorithm (RFC 5929 section 4.1).
fn server_end_point_hash(certificate: &[u8]) -> Option<Vec<u8>> {
    let (_, parsed) = parse_x509_certificate(certificate).ok()?;
    // The OIDs of RSA and ECDSA signatures. SHA-1 is replaced by SHA-256.
    let hash_algorithm = match parsed.signature_algorithm.algorithm.to_id_string().as_str() {
        "1.2.840.113549.1.1.5" | "1.2.840.10045.4.1" | "1.2.840.113549.1.1.11" | "1.2.840.10045.4.3.2" => &SHA256,
        "1.2.840.113549.1.1.12" | "1.2.840.10045.4.3.3" => &SHA384,
        "1.2.840.113549.1.1.13" | "1.2.840.10045.4.3.4" => &SHA512,
        _ => return None,
    };
    Some(digest(hash_algorithm, certificate).as_ref().to_vec())
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, KeyPair, PKCS_ECDSA_P256_SHA256, PKCS_ECDSA_P384_SHA384, PKCS_ED25519};

    use super::*;

    #[test]
    fn rfc_5929_4_1_the_signature_of_a_certificate_chooses_the_hash() {
        for (algorithm, bytes) in [
            (&PKCS_ECDSA_P256_SHA256, Some(32)),
            (&PKCS_ECDSA_P384_SHA384, Some(48)),
            (&PKCS_ED25519, None),
        ] {
            let key = KeyPair::generate_for(algorithm).unwrap();
            let certificate = CertificateParams::default().self_signed(&key).unwrap();
            assert_eq!(server_end_point_hash(certificate.der()).map(|hash| hash.len()), bytes);
        }
    }
}
