//! The cluster's own CA. Users must install this CA if it signed the certificate that their mail clients see.

use std::path::Path;
use std::sync::Arc;

use anyhow::Context;
use aws_lc_rs::digest::{SHA256, digest};
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use mail_model::Domain;
use rustls::pki_types::CertificateDer;
use x509_parser::parse_x509_certificate;

use super::{ErrorPage, Site};

/// The certificate of the cluster's CA.
pub(super) struct Authority {
    pub(super) certificate: CertificateDer<'static>,
    /// The subject of the CA, as it appears in the issuer field of certificates.
    subject: Vec<u8>,
    /// The SHA-256 fingerprint of the certificate, in the format that programs display.
    pub(super) fingerprint: String,
}

impl Authority {
    /// Loads the CA certificate. Blocks.
    pub(super) fn load(file: &Path) -> anyhow::Result<Self> {
        let certificate = cluster_config::tls::authority_certificate(file)?;
        let (_, parsed) = parse_x509_certificate(&certificate).with_context(|| format!("read {}", file.display()))?;
        let hash = digest(&SHA256, &certificate);
        Ok(Self {
            subject: parsed.subject().as_raw().to_vec(),
            fingerprint: Vec::from_iter(hash.as_ref().iter().map(|byte| format!("{byte:02X}"))).join(":"),
            certificate,
        })
    }

    fn has_issued(&self, certificate: &[u8]) -> bool {
        parse_x509_certificate(certificate).is_ok_and(|(_, parsed)| parsed.issuer().as_raw() == self.subject)
    }
}

impl Site {
    /// Returns the CA only if mail clients currently need it, so that nobody is asked to trust it unnecessarily.
    pub(super) fn needed_authority(&self) -> Option<&Authority> {
        let mut names = self.node.config.service.all_names().into_iter();
        let served_certificate = |name: Domain| self.certificate.for_name(Some(name.as_str())).certified_key;
        let is_needed = names.any(|name| self.authority.has_issued(&served_certificate(name).cert[0]));
        is_needed.then_some(&self.authority)
    }
}

pub(super) async fn download(State(site): State<Arc<Site>>) -> Result<impl IntoResponse, ErrorPage> {
    let unneeded = || ErrorPage::translated(StatusCode::NOT_FOUND, "account-setup-no-certificate".into());
    let authority = site.needed_authority().ok_or_else(unneeded)?;
    let headers = [
        (header::CONTENT_TYPE, "application/pkix-cert".to_owned()),
        (
            header::CONTENT_DISPOSITION,
            format!("attachment; filename=\"{}-ca.crt\"", site.name()),
        ),
    ];
    Ok((headers, authority.certificate.to_vec()))
}
