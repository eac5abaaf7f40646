//! Checks that mail clients will accept the service certificate without a warning: the certificate covers every name of the
//! service, is valid now, and matches its key.
//!
//! Must not know: its callers. Reads only the certificate and key files.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use mail_model::Domain;
use rustls::client::verify_server_name;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;
use rustls::sign::CertifiedKey;
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::tls::{CertificateFiles, TlsError, provider};

/// A problem with the certificate for mail clients.
#[derive(Debug, thiserror::Error)]
pub enum CertificateError {
    /// A file cannot be read.
    #[error(transparent)]
    Read(#[from] TlsError),
    /// The file is not an X.509 certificate.
    #[error("{file} is not a usable certificate: {detail}")]
    Unusable {
        /// The file.
        file: String,
        /// The cause.
        detail: String,
    },
    /// The key does not match the certificate.
    #[error("the key in {key} does not match the certificate in {chain}")]
    KeyMismatch {
        /// The key's file.
        key: String,
        /// The certificate's file.
        chain: String,
    },
    /// The certificate does not cover a name, so clients that connect by that name will warn.
    #[error("the certificate in {file} does not cover {name}")]
    NameNotCovered {
        /// The file.
        file: String,
        /// The name.
        name: Domain,
    },
    /// The certificate has expired.
    #[error("the certificate in {file} has expired")]
    Expired {
        /// The file.
        file: String,
    },
    /// The certificate is not valid yet.
    #[error("the certificate in {file} is not valid yet")]
    NotYetValid {
        /// The file.
        file: String,
    },
}

impl CertificateError {
    /// Whether the error makes TLS impossible. For other errors, clients only warn.
    #[must_use]
    pub fn is_fatal(&self) -> bool {
        matches!(self, Self::Read(_) | Self::Unusable { .. } | Self::KeyMismatch { .. })
    }
}

/// Checks a certificate against the names of the service at the time `now`, and returns how long the certificate remains valid.
///
/// # Errors
/// All problems found, at least one.
pub fn check_service_certificate(
    files: &CertificateFiles,
    names: &[Domain],
    now: SystemTime,
) -> Result<Duration, Vec<CertificateError>> {
    let (chain, key) = files.read().map_err(|error| vec![error.into()])?;
    let file = files.chain.display().to_string();
    let mut errors = Vec::new();
    let remaining = match leaf_certificate(&file, &chain)
        .and_then(|leaf| check_name_coverage(&file, leaf, names, &mut errors).map(|()| leaf))
    {
        Ok(leaf) => remaining_validity(&file, leaf, now),
        Err(error) => Err(error),
    };
    if let Err(error) = CertifiedKey::from_der(chain.clone(), key, &provider()) {
        errors.push(match error {
            rustls::Error::InconsistentKeys(_) => CertificateError::KeyMismatch {
                key: files.key.display().to_string(),
                chain: file.clone(),
            },
            other => CertificateError::Unusable {
                file: files.key.display().to_string(),
                detail: other.to_string(),
            },
        });
    }
    match remaining {
        Ok(remaining) if errors.is_empty() => Ok(remaining),
        Ok(_) => Err(errors),
        Err(error) => {
            errors.push(error);
            Err(errors)
        }
    }
}

/// Returns the expiry time of a certificate, without checking its names.
///
/// # Errors
/// When the files cannot be read, or the first section is not a certificate.
pub fn certificate_file_expiry(files: &CertificateFiles) -> Result<SystemTime, CertificateError> {
    let (chain, _) = files.read()?;
    let file = files.chain.display().to_string();
    certificate_der_expiry(leaf_certificate(&file, &chain)?).ok_or_else(|| unusable(&file, "it is not X.509"))
}

/// Returns the expiry time of a certificate, or `None` if the bytes are not a certificate.
#[must_use]
pub fn certificate_der_expiry(certificate: &CertificateDer<'_>) -> Option<SystemTime> {
    let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
    let not_after_s = u64::try_from(certificate.validity().not_after.timestamp()).unwrap_or(0);
    Some(UNIX_EPOCH + Duration::from_secs(not_after_s))
}

fn leaf_certificate<'a>(
    file: &str,
    chain: &'a [CertificateDer<'static>],
) -> Result<&'a CertificateDer<'static>, CertificateError> {
    chain.first().ok_or_else(|| unusable(file, "it is empty"))
}

fn unusable(file: &str, detail: impl ToString) -> CertificateError {
    CertificateError::Unusable {
        file: file.to_owned(),
        detail: detail.to_string(),
    }
}

/// Verifies the names in the same way as mail clients.
fn check_name_coverage(
    file: &str,
    leaf: &CertificateDer<'_>,
    names: &[Domain],
    errors: &mut Vec<CertificateError>,
) -> Result<(), CertificateError> {
    let parsed = ParsedCertificate::try_from(leaf).map_err(|error| unusable(file, error))?;
    for name in names {
        let server_name = ServerName::try_from(name.as_str());
        if !server_name.is_ok_and(|server_name| verify_server_name(&parsed, &server_name).is_ok()) {
            errors.push(CertificateError::NameNotCovered {
                file: file.to_owned(),
                name: name.clone(),
            });
        }
    }
    Ok(())
}

fn remaining_validity(file: &str, leaf: &CertificateDer<'_>, now: SystemTime) -> Result<Duration, CertificateError> {
    let (_, certificate) = X509Certificate::from_der(leaf).map_err(|error| unusable(file, error))?;
    let now = now.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    let unsigned_seconds = |time: i64| u64::try_from(time).unwrap_or(0);
    let validity = certificate.validity();
    if now < unsigned_seconds(validity.not_before.timestamp()) {
        return Err(CertificateError::NotYetValid { file: file.to_owned() });
    }
    match unsigned_seconds(validity.not_after.timestamp()).checked_sub(now) {
        Some(remaining_s) => Ok(Duration::from_secs(remaining_s)),
        None => Err(CertificateError::Expired { file: file.to_owned() }),
    }
}
