//! Checks that mail clients will accept the service certificate without a warning: it covers every name of the service, is valid
//! now, and matches its key.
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
    /// It is not an X.509 certificate.
    #[error("{file} is not a usable certificate: {detail}")]
    Unusable {
        /// The file.
        file: String,
        /// The cause.
        detail: String,
    },
    /// The key does not match the certificate.
    #[error("the key in {key} does not match the certificate in {chain}")]
    OtherKey {
        /// The key's file.
        key: String,
        /// The certificate's file.
        chain: String,
    },
    /// Clients that connect by this name will warn.
    #[error("the certificate in {file} does not cover {name}")]
    Uncovered {
        /// The file.
        file: String,
        /// The name.
        name: Domain,
    },
    /// It has expired.
    #[error("the certificate in {file} has expired")]
    Expired {
        /// The file.
        file: String,
    },
    /// It is not valid yet.
    #[error("the certificate in {file} is not valid yet")]
    NotYet {
        /// The file.
        file: String,
    },
}

impl CertificateError {
    /// Whether the error makes TLS impossible. For other errors, clients only warn.
    #[must_use]
    pub fn is_fatal(&self) -> bool {
        matches!(self, Self::Read(_) | Self::Unusable { .. } | Self::OtherKey { .. })
    }
}

/// Checks a certificate against the names of the service at the time `now`, and returns how long it is still valid.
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
    let mut wrong = Vec::new();
    let left = match first(&file, &chain).and_then(|leaf| covers(&file, leaf, names, &mut wrong).map(|()| leaf)) {
        Ok(leaf) => time_left(&file, leaf, now),
        Err(error) => Err(error),
    };
    if let Err(error) = CertifiedKey::from_der(chain.clone(), key, &provider()) {
        wrong.push(match error {
            rustls::Error::InconsistentKeys(_) => CertificateError::OtherKey {
                key: files.key.display().to_string(),
                chain: file.clone(),
            },
            other => CertificateError::Unusable {
                file: files.key.display().to_string(),
                detail: other.to_string(),
            },
        });
    }
    match left {
        Ok(left) if wrong.is_empty() => Ok(left),
        Ok(_) => Err(wrong),
        Err(error) => {
            wrong.push(error);
            Err(wrong)
        }
    }
}

/// Returns the expiry time of a certificate, without checking its names.
///
/// # Errors
/// When the files cannot be read, or the first section is not a certificate.
pub fn certificate_end(files: &CertificateFiles) -> Result<SystemTime, CertificateError> {
    let (chain, _) = files.read()?;
    let file = files.chain.display().to_string();
    end_of(first(&file, &chain)?).ok_or_else(|| unusable(&file, "it is not X.509"))
}

/// Returns the expiry time of a certificate, or `None` if the bytes are not a certificate.
#[must_use]
pub fn end_of(certificate: &CertificateDer<'_>) -> Option<SystemTime> {
    let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
    let end = u64::try_from(certificate.validity().not_after.timestamp()).unwrap_or(0);
    Some(UNIX_EPOCH + Duration::from_secs(end))
}

fn first<'a>(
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
fn covers(
    file: &str,
    leaf: &CertificateDer<'_>,
    names: &[Domain],
    wrong: &mut Vec<CertificateError>,
) -> Result<(), CertificateError> {
    let parsed = ParsedCertificate::try_from(leaf).map_err(|error| unusable(file, error))?;
    for name in names {
        let asked = ServerName::try_from(name.as_str());
        if !asked.is_ok_and(|asked| verify_server_name(&parsed, &asked).is_ok()) {
            wrong.push(CertificateError::Uncovered {
                file: file.to_owned(),
                name: name.clone(),
            });
        }
    }
    Ok(())
}

fn time_left(file: &str, leaf: &CertificateDer<'_>, now: SystemTime) -> Result<Duration, CertificateError> {
    let (_, certificate) = X509Certificate::from_der(leaf).map_err(|error| unusable(file, error))?;
    let now = now.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    let second = |time: i64| u64::try_from(time).unwrap_or(0);
    let validity = certificate.validity();
    if now < second(validity.not_before.timestamp()) {
        return Err(CertificateError::NotYet { file: file.to_owned() });
    }
    match second(validity.not_after.timestamp()).checked_sub(now) {
        Some(left) => Ok(Duration::from_secs(left)),
        None => Err(CertificateError::Expired { file: file.to_owned() }),
    }
}
