//! The cluster's certificate authority and the certificates that it signs, at bootstrap and later (DESIGN D22). ECDSA P-256
//! throughout.
//!
//! Invariants
//! - The CA signs end-entity certificates only (path length 0).
//! - A node's certificate is for server and client authentication, an administrator's for client authentication only. The
//!   certificate for mail clients is for server authentication only, and has none of the names that identify cluster members.
//! - The serial number of a node's new certificate exceeds that of its currently registered certificate, regardless of the clock.
//!
//! Must not know: files.

use std::net::IpAddr;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use cluster_config::dns::is_within_zone;
use cluster_config::keys::KeyEntry;
use cluster_config::{ClusterConfig, Name, tls};
use mail_model::NodeId;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose,
    PKCS_ECDSA_P256_SHA256, SanType, date_time_ymd,
};

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use super::BootstrapError;

const DAY: Duration = Duration::from_secs(86_400);
/// Certificates are backdated by a day, for machines whose clocks are behind.
const BACKDATE_PERIOD: Duration = DAY;
const AUTHORITY_VALIDITY_DAYS: u32 = 20 * 365;
const MEMBER_VALIDITY_DAYS: u32 = 10 * 365;
/// The longest validity that mail clients accept, even from a manually added CA.
const SERVICE_VALIDITY_DAYS: u32 = 825;

const _: () = assert!(SERVICE_VALIDITY_DAYS < MEMBER_VALIDITY_DAYS && MEMBER_VALIDITY_DAYS < AUTHORITY_VALIDITY_DAYS);

/// A certificate with its key.
pub struct IssuedCertificate {
    /// The certificate, PEM.
    pub certificate_pem: String,
    /// The certificate's private key, PEM (PKCS #8).
    pub key_pem: String,
}

/// The cluster's own CA.
pub struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificate_pem: String,
}

impl Authority {
    /// Creates a CA with a new key.
    ///
    /// # Errors
    /// When random bytes are unavailable, or the time is outside the range of X.509.
    pub fn generate(cluster: &Name, now: SystemTime) -> Result<Self, BootstrapError> {
        const ERROR_SUBJECT: &str = "the CA";
        let mut params = certificate_params(format!("Holdfast cluster {cluster} CA"), AUTHORITY_VALIDITY_DAYS, now);
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let key = generate_key(ERROR_SUBJECT)?;
        let certificate = params
            .self_signed(&key)
            .map_err(|error| pki_error(ERROR_SUBJECT, &error))?;
        Ok(Self {
            issuer: Issuer::new(params, key),
            certificate_pem: certificate.pem(),
        })
    }

    /// Loads an existing CA from its certificate (PEM) and its key (PKCS #8).
    ///
    /// # Errors
    /// When the certificate or the key cannot be parsed, or they do not match.
    pub fn restore(certificate_pem: &str, key_der: &[u8]) -> Result<Self, BootstrapError> {
        const ERROR_SUBJECT: &str = "certificates";
        let key = KeyPair::try_from(key_der).map_err(|error| pki_error(ERROR_SUBJECT, &error))?;
        let certificate =
            CertificateDer::from_pem_slice(certificate_pem.as_bytes()).map_err(|_| BootstrapError::OtherAuthority)?;
        let public_key = key.public_key_raw();
        // Only the certificate for this key contains the key's public point.
        if !certificate.windows(public_key.len()).any(|part| part == public_key) {
            return Err(BootstrapError::OtherAuthority);
        }
        let issuer = Issuer::from_ca_cert_der(&certificate, key).map_err(|error| pki_error(ERROR_SUBJECT, &error))?;
        Ok(Self {
            issuer,
            certificate_pem: certificate_pem.to_owned(),
        })
    }

    /// The CA's certificate, PEM.
    #[must_use]
    pub fn certificate_pem(&self) -> &str {
        &self.certificate_pem
    }

    /// The CA's private key (PKCS #8), which must never be stored unencrypted.
    #[must_use]
    pub fn key_der(&self) -> &[u8] {
        self.issuer.key().serialized_der()
    }

    /// The CA's public key, a point of P-256.
    #[must_use]
    pub fn public_key(&self) -> &[u8] {
        self.issuer.key().public_key_raw()
    }

    /// Issues a certificate for a node, which also covers the node's host. The new key supersedes `registered_key`.
    ///
    /// # Errors
    /// When the certificate cannot be signed.
    pub fn node(
        &self,
        node: NodeId,
        host: &str,
        registered_key: Option<&KeyEntry>,
        now: SystemTime,
    ) -> Result<IssuedCertificate, BootstrapError> {
        use ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
        let names = vec![tls::node_name(node), host.to_owned()];
        let now_ms = now.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis();
        let min_serial = registered_key.map_or(1, |key| key.admission.saturating_add(1));
        let serial = u64::try_from(now_ms).unwrap_or(0).max(min_serial);
        let usage = [ServerAuth, ClientAuth];
        self.issue(
            "a node's certificate",
            names,
            &usage,
            Some(serial),
            MEMBER_VALIDITY_DAYS,
            now,
        )
    }

    /// Issues a certificate for an administrator.
    ///
    /// # Errors
    /// When the certificate cannot be signed.
    pub fn admin(&self, name: &Name, now: SystemTime) -> Result<IssuedCertificate, BootstrapError> {
        let names = vec![tls::admin_name(name)];
        let usage = [ExtendedKeyUsagePurpose::ClientAuth];
        self.issue(
            "the administrator's certificate",
            names,
            &usage,
            None,
            MEMBER_VALIDITY_DAYS,
            now,
        )
    }

    /// Issues a certificate for mail clients. It covers all names of the service, of webmail and of the MTA-STS policy, and the
    /// hosts of all nodes.
    ///
    /// # Errors
    /// When the certificate cannot be signed.
    pub fn service(&self, config: &ClusterConfig, now: SystemTime) -> Result<IssuedCertificate, BootstrapError> {
        let service = &config.service;
        let service_names = [service.certificate_names(), service.https_only_names()].concat();
        let mut names = Vec::from_iter(service_names.iter().map(ToString::to_string));
        // The policy may also name third-party hosts, which this CA must not certify.
        let exchangers = service.mta_sts.iter().flat_map(|policy| {
            let is_in_policy_domain = |host: &&String| policy.domains.iter().any(|domain| is_within_zone(host, domain));
            policy
                .mx
                .iter()
                .filter(|host| !host.starts_with('*'))
                .filter(is_in_policy_domain)
        });
        for name in exchangers.chain(config.nodes.iter().map(|node| &node.host)) {
            if !names.contains(name) {
                names.push(name.clone());
            }
        }
        let usage = [ExtendedKeyUsagePurpose::ServerAuth];
        self.issue(
            "the certificate for mail clients",
            names,
            &usage,
            None,
            SERVICE_VALIDITY_DAYS,
            now,
        )
    }

    fn issue(
        &self,
        what: &'static str,
        names: Vec<String>,
        usage: &[ExtendedKeyUsagePurpose],
        serial: Option<u64>,
        days: u32,
        now: SystemTime,
    ) -> Result<IssuedCertificate, BootstrapError> {
        let mut params = certificate_params(names.first().cloned().unwrap_or_default(), days, now);
        for name in names {
            params.subject_alt_names.push(match name.parse::<IpAddr>() {
                Ok(address) => SanType::IpAddress(address),
                Err(_) => SanType::DnsName(name.try_into().map_err(|error| pki_error(what, &error))?),
            });
        }
        params.serial_number = serial.map(Into::into);
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = usage.to_vec();
        let key = generate_key(what)?;
        let certificate = params
            .signed_by(&key, &self.issuer)
            .map_err(|error| pki_error(what, &error))?;
        Ok(IssuedCertificate {
            certificate_pem: certificate.pem(),
            key_pem: key.serialize_pem(),
        })
    }
}

fn generate_key(what: &'static str) -> Result<KeyPair, BootstrapError> {
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(|error| pki_error(what, &error))
}

fn certificate_params(common_name: String, days: u32, now: SystemTime) -> CertificateParams {
    // RFC 5280 bounds a common name to 64 characters.
    let common_name: String = common_name.chars().take(64).collect();
    let mut params = CertificateParams::default();
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, common_name);
    let since_1970 = now.duration_since(UNIX_EPOCH).unwrap_or_default();
    params.not_before = date_time_ymd(1970, 1, 1) + since_1970.saturating_sub(BACKDATE_PERIOD);
    params.not_after = date_time_ymd(1970, 1, 1) + since_1970 + DAY * days;
    params
}

fn pki_error(what: &'static str, error: &rcgen::Error) -> BootstrapError {
    let detail = error.to_string();
    BootstrapError::Pki { what, detail }
}
