//! Checks the certificate of an MX host against its TLSA records (RFC 7672 section 3). Does no I/O.

use aws_lc_rs::digest::{SHA256, SHA512, digest};
use hickory_proto::rr::rdata::TLSA;
use hickory_proto::rr::rdata::tlsa::{CertUsage, Matching, Selector};
use mail_model::Domain;
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, RootCertStore};
use x509_parser::parse_x509_certificate;

/// The certificate requirements from the TLSA records of one host.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) struct Dane {
    /// The TLSA base name, under which the records were found. The handshake sends this name as SNI.
    pub(super) base: String,
    /// The recipients' domain, if a certificate may have that name in place of `base`.
    domain: Option<Domain>,
    /// The usable TLSA records. Never empty.
    records: Vec<TLSA>,
}

impl Dane {
    /// Returns `None` if no record is usable. `domain` is the recipients' domain, if its MX records are signed.
    pub(super) fn from_records(base: &str, domain: Option<&Domain>, records: &[TLSA]) -> Option<Self> {
        let records = Vec::from_iter(records.iter().filter(|record| is_usable(record)).cloned());
        // Names matter only for DANE-TA. Omitting the domain otherwise lets domains that share a host share its connections.
        let checks_names = records.iter().any(|record| record.cert_usage == CertUsage::DaneTa);
        (!records.is_empty()).then(|| Self {
            base: base.to_owned(),
            domain: domain.filter(|_| checks_names).cloned(),
            records,
        })
    }

    pub(super) fn check(
        &self,
        leaf: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
        algorithms: &WebPkiSupportedAlgorithms,
    ) -> Result<(), rustls::Error> {
        // DANE-EE: neither names nor validity dates are checked.
        if self.matches(CertUsage::DaneEe, leaf) {
            return Ok(());
        }
        // DANE-TA: the issuer is in the chain, or a record contains its full certificate.
        let record_certificates = self
            .records
            .iter()
            .map(|record| CertificateDer::from(&record.cert_data[..]));
        let issuers = chain
            .iter()
            .map(|issuer| CertificateDer::from(&issuer[..]))
            .chain(record_certificates);
        let mut anchors = RootCertStore::empty();
        anchors.add_parsable_certificates(issuers.filter(|issuer| self.matches(CertUsage::DaneTa, issuer)));
        if anchors.is_empty() {
            return Err(CertificateError::ApplicationVerificationFailure.into());
        }
        let leaf = ParsedCertificate::try_from(leaf)?;
        verify_server_cert_signed_by_trust_anchor(&leaf, &anchors, chain, now, algorithms.all)?;
        let covers = |name: &str| {
            let name = ServerName::try_from(name).map_err(|_| CertificateError::NotValidForName)?;
            verify_server_name(&leaf, &name)
        };
        match &self.domain {
            Some(domain) if covers(domain.as_str()).is_ok() => Ok(()),
            _ => covers(&self.base),
        }
    }

    /// Whether a record with this usage matches `certificate`.
    fn matches(&self, usage: CertUsage, certificate: &[u8]) -> bool {
        let mut records = self.records.iter().filter(|record| record.cert_usage == usage);
        records.any(|record| {
            let selected = match record.selector {
                Selector::Spki => public_key(certificate),
                _ => Some(certificate),
            };
            selected.is_some_and(|selected| match record.matching {
                Matching::Sha256 => digest(&SHA256, selected).as_ref() == record.cert_data,
                Matching::Sha512 => digest(&SHA512, selected).as_ref() == record.cert_data,
                _ => selected == record.cert_data,
            })
        })
    }
}

/// The `SubjectPublicKeyInfo` of a certificate of any version.
pub(super) fn public_key(certificate: &[u8]) -> Option<&[u8]> {
    let (_, parsed) = parse_x509_certificate(certificate).ok()?;
    Some(parsed.tbs_certificate.subject_pki.raw)
}

/// Whether the record can be used. RFC 7672 3.1.3: the usages that rely on public CAs do not apply to SMTP.
fn is_usable(record: &TLSA) -> bool {
    let is_well_formed = match record.matching {
        Matching::Raw => !record.cert_data.is_empty(),
        Matching::Sha256 => record.cert_data.len() == SHA256.output_len(),
        Matching::Sha512 => record.cert_data.len() == SHA512.output_len(),
        _ => false,
    };
    is_well_formed
        && matches!(record.cert_usage, CertUsage::DaneEe | CertUsage::DaneTa)
        && matches!(record.selector, Selector::Full | Selector::Spki)
}

#[cfg(test)]
mod tests {
    use rustls::crypto::aws_lc_rs::default_provider;

    use super::*;
    use crate::smtp_client::tests::Authority;

    fn record(usage: u8, selector: u8, matching: u8, certificate: &[u8]) -> TLSA {
        let selected = if selector == 1 {
            public_key(certificate).unwrap()
        } else {
            certificate
        };
        let data = match matching {
            1 => digest(&SHA256, selected).as_ref().to_vec(),
            2 => digest(&SHA512, selected).as_ref().to_vec(),
            _ => selected.to_vec(),
        };
        TLSA::new(usage.into(), selector.into(), matching.into(), data)
    }

    fn passes(record: TLSA, chain: &[CertificateDer<'static>], now: UnixTime) -> bool {
        let dane = Dane::from_records("mx.far.test", Some(&Domain::new("far.test").unwrap()), &[record]).unwrap();
        let algorithms = default_provider().signature_verification_algorithms;
        dane.check(&chain[0], &chain[1..], now, &algorithms).is_ok()
    }

    /// Returns a time after every certificate has expired.
    fn after_expiry() -> UnixTime {
        UnixTime::since_unix_epoch(std::time::Duration::from_secs(1 << 37))
    }

    #[test]
    fn dane_ee_ignores_names_and_dates() {
        let authority = Authority::new();
        let [chain, other] = ["elsewhere.test"; 2].map(|name| authority.issue(name).0);
        for (selector, matching) in [(0, 0), (0, 1), (0, 2), (1, 0), (1, 1), (1, 2)] {
            assert!(passes(record(3, selector, matching, &chain[0]), &chain, after_expiry()));
            assert!(!passes(
                record(3, selector, matching, &other[0]),
                &chain,
                UnixTime::now()
            ));
            assert!(!passes(
                record(3, selector, matching, &chain[1]),
                &chain,
                UnixTime::now()
            ));
        }
    }

    #[test]
    fn dane_ta_checks_signature_name_and_dates() {
        let (authority, now) = (Authority::new(), UnixTime::now());
        let chain = authority.issue("mx.far.test").0;
        let issuer = || record(2, 1, 1, &chain[1]);
        assert!(passes(issuer(), &chain, now));
        assert!(passes(issuer(), &authority.issue("far.test").0, now));
        assert!(passes(record(2, 0, 0, &chain[1]), &chain[..1], now));
        assert!(!passes(issuer(), &chain[..1], now));
        assert!(!passes(issuer(), &chain, after_expiry()));
        assert!(!passes(issuer(), &authority.issue("elsewhere.test").0, now));
        let forged = [Authority::new().issue("mx.far.test").0.remove(0), chain[1].clone()];
        assert!(!passes(issuer(), &forged, now));
    }

    #[test]
    fn records_for_public_cas_and_unknown_ones_are_not_usable() {
        let leaf = &Authority::new().issue("mx.far.test").0[0];
        let truncated = TLSA::new(CertUsage::DaneEe, Selector::Spki, Matching::Sha256, vec![1; 31]);
        let records = [
            record(0, 0, 1, leaf),
            record(1, 1, 1, leaf),
            record(3, 2, 1, leaf),
            record(3, 1, 3, leaf),
            truncated,
        ];
        assert_eq!(Dane::from_records("mx.far.test", None, &records), None);
    }
}
