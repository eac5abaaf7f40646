//! The certificate that mail programs see. The node reads it at its start and at each SIGHUP.
//!
//! Invariant: a reload ends no session, and one that fails changes nothing.

use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};
use std::time::SystemTime;

use cluster_config::tls::{self, CertificateFiles};
use cluster_config::{CertificateError, certificate_end, check_service_certificate};
use mail_model::Domain;
use rustls::ServerConfig;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;

/// See the module.
#[derive(Debug)]
pub(crate) struct ServiceCertificate {
    files: CertificateFiles,
    names: Vec<Domain>,
    current: RwLock<Loaded>,
}

#[derive(Debug)]
struct Loaded {
    config: ServerConfig,
    end: SystemTime,
}

impl ServiceCertificate {
    /// Reads the certificate for these names. Blocks.
    ///
    /// # Errors
    /// When the files allow no TLS.
    pub(crate) fn load(files: CertificateFiles, names: Vec<Domain>) -> anyhow::Result<Arc<Self>> {
        let current = RwLock::new(read(&files, &names)?);
        Ok(Arc::new(Self { files, names, current }))
    }

    /// Reads it again. Blocks.
    ///
    /// # Errors
    /// As [`Self::load`].
    pub(crate) fn reload(&self) -> anyhow::Result<()> {
        let loaded = read(&self.files, &self.names)?;
        *self.current.write().unwrap_or_else(PoisonError::into_inner) = loaded;
        Ok(())
    }

    /// TLS that always shows the current certificate.
    pub(crate) fn tls(self: &Arc<Self>) -> ServerConfig {
        let mut config = self.current().config.clone();
        config.cert_resolver = self.clone();
        config
    }

    /// When the current certificate ends.
    pub(crate) fn end(&self) -> SystemTime {
        self.current().end
    }

    fn current(&self) -> RwLockReadGuard<'_, Loaded> {
        self.current.read().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ResolvesServerCert for ServiceCertificate {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        self.current().config.cert_resolver.resolve(hello)
    }
}

/// Takes a certificate even if mail programs will complain about it: other servers deliver without looking.
fn read(files: &CertificateFiles, names: &[Domain]) -> anyhow::Result<Loaded> {
    let checked = check_service_certificate(files, names, SystemTime::now());
    for problem in checked.err().into_iter().flatten() {
        match problem {
            CertificateError::Uncovered { .. } | CertificateError::Expired { .. } | CertificateError::NotYet { .. } => {
                tracing::error!(%problem, "mail programs will not trust this node");
            }
            CertificateError::Read(_) | CertificateError::Unusable { .. } | CertificateError::OtherKey { .. } => {
                return Err(problem.into());
            }
        }
    }
    Ok(Loaded {
        config: tls::service_config(files)?,
        end: certificate_end(files)?,
    })
}

#[cfg(test)]
mod tests {
    use rustls::pki_types::CertificateDer;
    use rustls::{ClientConfig, RootCertStore};
    use tokio_rustls::{TlsAcceptor, TlsConnector};

    use super::*;

    const NAME: &str = "mail.a.org";

    fn renew(files: &CertificateFiles) -> CertificateDer<'static> {
        let made = rcgen::generate_simple_self_signed([NAME.to_owned()]).unwrap();
        std::fs::write(&files.chain, made.cert.pem()).unwrap();
        std::fs::write(&files.key, made.signing_key.serialize_pem()).unwrap();
        made.cert.der().clone()
    }

    async fn shows(server: &TlsAcceptor, certificate: &CertificateDer<'static>) -> bool {
        let mut roots = RootCertStore::empty();
        roots.add(certificate.clone()).unwrap();
        let client = ClientConfig::builder()
            .with_root_certificates(roots)
            .with_no_client_auth();
        let (near, far) = tokio::io::duplex(1 << 16);
        let connect = TlsConnector::from(Arc::new(client)).connect(NAME.try_into().unwrap(), near);
        tokio::join!(connect, server.accept(far)).0.is_ok()
    }

    #[tokio::test]
    async fn a_reload_shows_the_new_certificate_and_half_a_renewal_keeps_the_old_one() {
        let dir = tempfile::tempdir().unwrap();
        let files = CertificateFiles::named(dir.path(), "service");
        let old = renew(&files);
        let old_key = std::fs::read(&files.key).unwrap();
        let certificate = ServiceCertificate::load(files.clone(), vec![Domain::new(NAME).unwrap()]).unwrap();
        let server = TlsAcceptor::from(Arc::new(certificate.tls()));
        renew(&files);
        std::fs::write(&files.key, old_key).unwrap();
        assert!(certificate.reload().is_err() && shows(&server, &old).await);
        let new = renew(&files);
        certificate.reload().unwrap();
        assert!(shows(&server, &new).await && !shows(&server, &old).await);
    }
}
