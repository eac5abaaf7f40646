//! The certificates that mail clients and browsers see, selected by the name that the client asks for (SNI).
//!
//! One certificate comes from files: the site's own certificate, or else the one issued by the cluster's CA. The node reads it at
//! startup and at each SIGHUP. The other certificates are ordered through ACME, and take precedence.
//!
//! Invariant: installing a new certificate ends no session, and a failed reload changes nothing.
//!
//! Must not know: how certificates are ordered.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::Context;
use cluster_config::tls::{self, CertificateFiles};
use cluster_config::{certificate_der_expiry, check_service_certificate};
use mail_model::Domain;
use node_base::clock::now_ms;
use parking_lot::{RwLock, RwLockReadGuard, RwLockWriteGuard};
use rustls::ServerConfig;
use rustls::client::verify_server_name;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::server::{ClientHello, ParsedCertificate, ResolvesServerCert};
use rustls::sign::CertifiedKey;

/// A certificate with its chain and its key. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Identity {
    /// The chain and the signing key, in the form that rustls uses.
    pub certified_key: Arc<CertifiedKey>,
    /// When the certificate expires, in milliseconds since 1970.
    pub expires_ms: u64,
}

impl Identity {
    fn new(chain: Vec<CertificateDer<'static>>, key: PrivateKeyDer<'static>) -> anyhow::Result<Self> {
        let expiry = chain
            .first()
            .and_then(certificate_der_expiry)
            .context("the chain has no certificate")?;
        Ok(Self {
            certified_key: Arc::new(CertifiedKey::from_der(chain, key, &default_provider())?),
            expires_ms: expiry.duration_since(UNIX_EPOCH)?.as_secs() * 1_000,
        })
    }

    /// Parses a chain in PEM and a key in PKCS #8.
    ///
    /// # Errors
    /// When the chain or the key cannot be parsed, or the key does not match the certificate.
    pub fn from_pem(chain: &str, key: Vec<u8>) -> anyhow::Result<Self> {
        let chain = CertificateDer::pem_slice_iter(chain.as_bytes()).collect::<Result<_, _>>()?;
        Self::new(chain, PrivateKeyDer::Pkcs8(key.into()))
    }

    /// Whether the certificate is valid for this name.
    pub fn covers(&self, name: &str) -> bool {
        let leaf = self
            .certified_key
            .end_entity_cert()
            .and_then(ParsedCertificate::try_from);
        let leaf_and_name = leaf.ok().zip(ServerName::try_from(name).ok());
        leaf_and_name.is_some_and(|(leaf, name)| verify_server_name(&leaf, &name).is_ok())
    }
}

/// Selects the certificate for each TLS handshake with a client.
#[derive(Debug)]
pub struct ServiceCertificate {
    files: CertificateFiles,
    /// The names of the service. A client that asks for none of the cluster's names is treated as asking for the first name.
    names: Vec<Domain>,
    /// Whether the cluster orders certificates through ACME. If so, the certificate from the files need not cover `names`.
    uses_acme: bool,
    certificates: RwLock<CertificateSet>,
}

#[derive(Debug)]
struct CertificateSet {
    from_files: Identity,
    /// The certificates ordered by ACME, by name.
    acme: BTreeMap<String, Identity>,
}

impl CertificateSet {
    /// Returns the best certificate for `name`, or `None` if no certificate covers it. An expired certificate is the last resort.
    fn find_for_name(&self, name: &str, now_ms: u64) -> Option<&Identity> {
        let ordered = self.acme.get(name);
        let is_valid = |identity: &&Identity| now_ms < identity.expires_ms;
        ordered.filter(is_valid).or_else(|| {
            let from_files = Some(&self.from_files).filter(|own| own.covers(name));
            from_files.filter(is_valid).or(ordered).or(from_files)
        })
    }
}

impl ServiceCertificate {
    /// Reads the files. Blocks.
    ///
    /// # Errors
    /// When the files are unusable for TLS.
    pub fn load(files: CertificateFiles, names: Vec<Domain>, uses_acme: bool) -> anyhow::Result<Arc<Self>> {
        let certificates = RwLock::new(CertificateSet {
            from_files: read_identity(&files, &names, uses_acme)?,
            acme: BTreeMap::new(),
        });
        Ok(Arc::new(Self {
            files,
            names,
            uses_acme,
            certificates,
        }))
    }

    /// Reloads the files. Blocks.
    ///
    /// # Errors
    /// As [`Self::load`].
    pub fn reload(&self) -> anyhow::Result<()> {
        let identity = read_identity(&self.files, &self.names, self.uses_acme)?;
        self.certificates_mut().from_files = identity;
        Ok(())
    }

    /// Replaces the set of ACME certificates. Each certificate is served for the name that is its key.
    pub fn set_acme_certificates(&self, ordered: BTreeMap<String, Identity>) {
        self.certificates_mut().acme = ordered;
    }

    /// Returns a TLS configuration that always serves the current certificates. Blocks.
    ///
    /// # Errors
    /// As [`Self::load`].
    pub fn tls_config(self: &Arc<Self>) -> anyhow::Result<ServerConfig> {
        let mut config = tls::service_config(&self.files)?;
        config.cert_resolver = self.clone();
        Ok(config)
    }

    /// Returns the certificate for a client that asks for this name (in lower case), or for no name.
    pub fn for_name(&self, name: Option<&str>) -> Identity {
        let (certificates, now_ms) = (self.certificates(), now_ms());
        if certificates.acme.is_empty() {
            return certificates.from_files.clone();
        }
        let mut names = name.into_iter().chain(self.names.first().map(Domain::as_str));
        let identity = names.find_map(|name| certificates.find_for_name(name, now_ms));
        identity.unwrap_or(&certificates.from_files).clone()
    }

    /// Returns the earliest expiry of the certificates served for the names of the service.
    pub fn earliest_expiry(&self) -> SystemTime {
        let expiries = self
            .names
            .iter()
            .map(|name| self.for_name(Some(name.as_str())).expires_ms);
        UNIX_EPOCH + Duration::from_millis(expiries.min().unwrap_or(0))
    }

    /// Whether every name of the service has an ACME certificate.
    pub fn has_all_acme_certificates(&self) -> bool {
        let certificates = self.certificates();
        self.names
            .iter()
            .all(|name| certificates.acme.contains_key(name.as_str()))
    }

    fn certificates(&self) -> RwLockReadGuard<'_, CertificateSet> {
        self.certificates.read()
    }

    fn certificates_mut(&self) -> RwLockWriteGuard<'_, CertificateSet> {
        self.certificates.write()
    }
}

impl ResolvesServerCert for ServiceCertificate {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let name = hello.server_name().map(|name| name.trim_end_matches('.'));
        Some(self.for_name(name).certified_key)
    }
}

/// Reads the certificate files. Accepts a certificate even if mail clients will reject it, because other servers deliver without
/// verifying it.
fn read_identity(files: &CertificateFiles, names: &[Domain], uses_acme: bool) -> anyhow::Result<Identity> {
    let check_result = check_service_certificate(files, names, SystemTime::now());
    for problem in check_result.err().into_iter().flatten() {
        if problem.is_fatal() {
            return Err(problem.into());
        } else if !uses_acme {
            tracing::error!(%problem, "mail clients will not trust this node");
        }
    }
    let (chain, key) = files.read()?;
    Identity::new(chain, key).with_context(|| format!("use {}", files.chain.display()))
}

#[cfg(test)]
mod tests {
    use rustls::{ClientConfig, RootCertStore};
    use tokio_rustls::{TlsAcceptor, TlsConnector};

    use super::*;

    const NAME: &str = "mail.a.org";

    fn renew(files: &CertificateFiles) -> CertificateDer<'static> {
        let generated = rcgen::generate_simple_self_signed([NAME.to_owned()]).unwrap();
        std::fs::write(&files.chain, generated.cert.pem()).unwrap();
        std::fs::write(&files.key, generated.signing_key.serialize_pem()).unwrap();
        generated.cert.der().clone()
    }

    async fn serves(server: &TlsAcceptor, certificate: &CertificateDer<'static>) -> bool {
        let mut roots = RootCertStore::empty();
        roots.add(certificate.clone()).unwrap();
        let client = ClientConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        let (client_side, server_side) = tokio::io::duplex(1 << 16);
        let connect = TlsConnector::from(Arc::new(client)).connect(NAME.try_into().unwrap(), client_side);
        tokio::join!(connect, server.accept(server_side)).0.is_ok()
    }

    #[tokio::test]
    async fn reload_serves_new_certificate_and_partial_renewal_keeps_old() {
        let dir = tempfile::tempdir().unwrap();
        let files = CertificateFiles::named(dir.path(), "service");
        let old = renew(&files);
        let old_key = std::fs::read(&files.key).unwrap();
        let certificate = ServiceCertificate::load(files.clone(), vec![Domain::new(NAME).unwrap()], false).unwrap();
        let server = TlsAcceptor::from(Arc::new(certificate.tls_config().unwrap()));
        renew(&files);
        std::fs::write(&files.key, old_key).unwrap();
        assert!(certificate.reload().is_err() && serves(&server, &old).await);
        let new = renew(&files);
        certificate.reload().unwrap();
        assert!(serves(&server, &new).await && !serves(&server, &old).await);
    }

    fn acme_certificate(name: &str, expires_ms: u64) -> (String, Identity) {
        let generated = rcgen::generate_simple_self_signed([name.to_owned()]).unwrap();
        let identity = Identity::from_pem(&generated.cert.pem(), generated.signing_key.serialize_der()).unwrap();
        (name.to_owned(), Identity { expires_ms, ..identity })
    }

    #[test]
    fn sni_selects_acme_certificate_and_falls_back_to_files_on_expiry() {
        let dir = tempfile::tempdir().unwrap();
        let files = CertificateFiles::named(dir.path(), "service");
        let file_certificate = renew(&files);
        let certificate = ServiceCertificate::load(files, vec![Domain::new(NAME).unwrap()], true).unwrap();
        let served_for = |name| certificate.for_name(name).certified_key.cert[0].clone();
        let leaf = |(_, identity): &(String, Identity)| identity.certified_key.cert[0].clone();
        let (main, other) = (
            acme_certificate(NAME, u64::MAX),
            acme_certificate("autoconfig.a.org", 1),
        );
        certificate.set_acme_certificates([main.clone(), other.clone()].into());
        assert_eq!(
            [Some(NAME), Some("strange.org"), None].map(served_for),
            [&main; 3].map(leaf)
        );
        assert_eq!(served_for(Some("autoconfig.a.org")), leaf(&other));
        certificate.set_acme_certificates([acme_certificate(NAME, 1)].into());
        assert_eq!(served_for(Some(NAME)), file_certificate);
    }
}
