//! Asks the CA when to renew (RFC 9773), so that the cluster replaces a certificate that the CA revokes.
//!
//! Invariants
//! - Advice can only make a renewal earlier. Without an answer, the default time applies.
//! - Advice is only in the leader's memory. The next leader asks again.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::{Duration, SystemTime};

use anyhow::{Context, ensure};
use bytes::Bytes;
use cluster_directory::{Certificate, NameRecord};
use hyper::HeaderMap;
use hyper::header::RETRY_AFTER;
use instant_acme::CertificateIdentifier;
use mail_model::Domain;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, Der};
use serde_json::Value;
use x509_parser::extensions::ParsedExtension;
use x509_parser::parse_x509_certificate;

use super::limits::{RENEWAL_INFO_INTERVAL, RENEWAL_INFO_INTERVAL_MAX, RENEWAL_INFO_INTERVAL_MIN};
use super::transport::parse_retry_after;

/// The CA's renewal information for each certificate.
#[derive(Default)]
pub(super) struct RenewalAdvice(BTreeMap<Key, Advice>);

/// Identifies a certificate without parsing it, by its renewal and expiry times.
type Key = (u64, u64);

/// Times are in milliseconds since 1970.
#[derive(Default)]
struct Advice {
    /// The suggested window, and the time in it that was chosen.
    window: Option<(Range<u64>, u64)>,
    next_poll_ms: u64,
}

fn key(certificate: &Certificate) -> Key {
    (certificate.renew_ms, certificate.expiry_ms)
}

impl RenewalAdvice {
    /// When to renew a certificate.
    pub(super) fn renew_ms(&self, certificate: &Certificate) -> u64 {
        let window = self.0.get(&key(certificate)).and_then(|advice| advice.window.as_ref());
        window.map_or(certificate.renew_ms, |(_, chosen_ms)| {
            certificate.renew_ms.min(*chosen_ms)
        })
    }

    /// Asks the CA at `authority` about one certificate, if that is due for any. `get` downloads a URL.
    pub(super) async fn update<F: Future<Output = anyhow::Result<(HeaderMap, Bytes)>>>(
        &mut self,
        records: &BTreeMap<Domain, NameRecord>,
        authority: &str,
        now_ms: u64,
        get: impl Fn(String) -> F,
    ) {
        let Some(certificate) = self.next_due(records, authority, now_ms) else {
            return;
        };
        self.0.retain(|(_, end_ms), _| now_ms < *end_ms);
        let (window, wait) = fetch_renewal_info(certificate, get).await.unwrap_or_else(|error| {
            let error = format!("{error:#}");
            tracing::warn!(error, "failed to get renewal information from the CA, will retry");
            (None, None)
        });
        let wait = wait.unwrap_or(RENEWAL_INFO_INTERVAL);
        let wait = wait.clamp(RENEWAL_INFO_INTERVAL_MIN, RENEWAL_INFO_INTERVAL_MAX);
        self.record_window(certificate, window, now_ms + wait.as_secs() * 1_000);
    }

    fn next_due<'r>(
        &self,
        records: &'r BTreeMap<Domain, NameRecord>,
        authority: &str,
        now_ms: u64,
    ) -> Option<&'r Certificate> {
        records.values().find_map(|record| {
            let certificate = record.certificate.as_ref()?;
            let first_ms = record.issued_ms + RENEWAL_INFO_INTERVAL_MIN.as_secs() * 1_000;
            let due_ms = self
                .0
                .get(&key(certificate))
                .map_or(first_ms, |advice| advice.next_poll_ms);
            let is_due = (due_ms..certificate.expiry_ms).contains(&now_ms);
            (is_due && certificate.authority == authority).then_some(certificate)
        })
    }

    /// Chooses a random time in a new window (section 4.2). Without a window, the previous one applies.
    pub(super) fn record_window(&mut self, certificate: &Certificate, window: Option<Range<u64>>, next_poll_ms: u64) {
        let advice = self.0.entry(key(certificate)).or_default();
        advice.next_poll_ms = next_poll_ms;
        if let Some(window) = window
            && advice.window.as_ref().is_none_or(|(previous, _)| *previous != window)
        {
            advice.window = Some((window.clone(), rand::random_range(window)));
        }
    }
}

/// The suggested window, and when to ask again. Neither if the CA has no renewal information.
async fn fetch_renewal_info<F: Future<Output = anyhow::Result<(HeaderMap, Bytes)>>>(
    certificate: &Certificate,
    get: impl Fn(String) -> F,
) -> anyhow::Result<(Option<Range<u64>>, Option<Duration>)> {
    let directory: Value = serde_json::from_slice(&get(certificate.authority.clone()).await?.1)?;
    let Some(url) = directory["renewalInfo"].as_str() else {
        return Ok((None, None));
    };
    let id = identifier(&certificate.chain).context("the certificate has no authority key identifier")?;
    let (headers, body) = get(format!("{}/{id}", url.trim_end_matches('/'))).await?;
    let info: Value = serde_json::from_slice(&body)?;
    let time = |name: &str| {
        let time: jiff::Timestamp = info["suggestedWindow"][name].as_str()?.parse().ok()?;
        u64::try_from(time.as_millisecond()).ok()
    };
    let (start, end) = time("start")
        .zip(time("end"))
        .context("the response has no suggested window")?;
    ensure!(start < end, "the suggested window is empty");
    let wait = headers.get(RETRY_AFTER).and_then(|value| value.to_str().ok());
    Ok((
        Some(start..end),
        wait.and_then(|wait| parse_retry_after(wait, SystemTime::now())),
    ))
}

/// The CA's identifier for the first certificate of a PEM chain (section 4.1).
pub(super) fn identifier(chain: &str) -> Option<CertificateIdentifier<'static>> {
    let leaf = CertificateDer::from_pem_slice(chain.as_bytes()).ok()?;
    let (_, leaf) = parse_x509_certificate(&leaf).ok()?;
    let issuer = leaf
        .iter_extensions()
        .find_map(|extension| match extension.parsed_extension() {
            ParsedExtension::AuthorityKeyIdentifier(issuer) => issuer.key_identifier.as_ref(),
            _ => None,
        })?;
    Some(CertificateIdentifier::new(
        Der::from(issuer.0),
        Der::from(leaf.raw_serial()),
    ))
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::future::ready;

    use cluster_directory::testing::domain;
    use rcgen::{CertificateParams, KeyIdMethod, KeyPair};
    use serde_json::json;

    use super::*;

    const CA: &str = "https://ca.test/directory";
    const HOUR_MS: u64 = 3_600_000;
    /// The renewal info URL for the issuer key `01 02 03` and a serial number whose first bit is set.
    const INFO_URL: &str = "https://ca.test/info/AQID.AIdlQyE";

    fn certificate() -> Certificate {
        let mut params = CertificateParams::new(["a.org".to_owned()]).unwrap();
        params.serial_number = Some(vec![0x87, 0x65, 0x43, 0x21].into());
        params.key_identifier_method = KeyIdMethod::PreSpecified(vec![1, 2, 3]);
        params.use_authority_key_identifier_extension = true;
        Certificate {
            authority: CA.to_owned(),
            chain: params.self_signed(&KeyPair::generate().unwrap()).unwrap().pem(),
            key: Vec::new(),
            renew_ms: 1_000 * HOUR_MS,
            expiry_ms: 1_500 * HOUR_MS,
        }
    }

    #[tokio::test]
    async fn rfc_9773_4_suggested_window_applies_and_ca_errors_change_nothing() {
        let certificate = certificate();
        let record = NameRecord {
            certificate: Some(certificate.clone()),
            ..NameRecord::default()
        };
        let records = BTreeMap::from(["a.org", "b.org"].map(|name| (domain(name), record.clone())));
        let mut advice = RenewalAdvice::default();
        let mut step = async |hour: u64, directory: &Value, info: &Value| {
            let requested_urls = RefCell::new(Vec::new());
            let get = |url: String| {
                let body = if url == CA { directory } else { info };
                requested_urls.borrow_mut().push(url);
                let headers = HeaderMap::from_iter([(RETRY_AFTER, 7_200.into())]);
                ready(Ok((headers, Bytes::from(body.to_string()))))
            };
            advice.update(&records, CA, hour * HOUR_MS, get).await;
            (
                requested_urls.into_inner().join(" "),
                advice.renew_ms(&certificate) / HOUR_MS,
            )
        };
        let (without_info, with_info) = (json!({}), json!({ "renewalInfo": "https://ca.test/info" }));
        let window = |start, end| json!({ "suggestedWindow": { "start": start, "end": end } });
        let soon = window("1970-01-02T00:00:00Z", "1970-01-02T01:00:00Z");
        let empty = window("1970-01-01T00:00:00Z", "1970-01-01T00:00:00Z");
        let both_urls = format!("{CA} {INFO_URL}");
        assert_eq!(step(0, &with_info, &soon).await, (String::new(), 1_000));
        assert_eq!(step(1, &without_info, &soon).await, (CA.to_owned(), 1_000));
        assert_eq!(step(6, &with_info, &soon).await, (String::new(), 1_000));
        assert_eq!(step(7, &with_info, &soon).await, (both_urls.clone(), 24));
        assert_eq!(step(8, &with_info, &soon).await, (String::new(), 24));
        assert_eq!(step(9, &with_info, &empty).await, (both_urls.clone(), 24));
        assert_eq!(step(15, &with_info, &json!([])).await, (both_urls, 24));
        assert_eq!(step(1_500, &with_info, &soon).await.0, "");
    }
}
