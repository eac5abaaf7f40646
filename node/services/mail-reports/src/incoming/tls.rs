//! Turns a TLS report (RFC 8460 section 4.4) into numbers.

use std::collections::BTreeMap;

use cluster_directory::{ReportOutcome, ReportSums};
use mail_auth::report::tlsrpt::{FailureDetails, Policy, PolicyType, TlsReport};
use mail_model::Domain;
use serde_json::Value;

use super::limits::TLS_REPORT_BYTES_MAX;
use super::tally::{Site, Tally};

/// Fields that the sums do not need, and whose usual forms `mail-auth` rejects. Even the RFC's example has `mx-host` as a string.
const UNUSED_FIELDS: [&str; 7] = [
    "mx-host",
    "policy-string",
    "contact-info",
    "sending-mta-ip",
    "receiving-ip",
    "additional-information",
    "failure-reason-code",
];

/// The sessions under the policies of one type.
#[derive(Clone, Copy, Default)]
struct Sessions {
    total: u64,
    failed: u64,
}

/// The sessions with one policy domain.
#[derive(Default)]
struct DomainSessions {
    dane: Sessions,
    mta_sts: Sessions,
    other: Sessions,
}

impl DomainSessions {
    fn add(&mut self, policy: &Policy) {
        let sessions = match policy.policy.policy_type {
            PolicyType::Tlsa => &mut self.dane,
            PolicyType::Sts => &mut self.mta_sts,
            PolicyType::NoPolicyFound | PolicyType::Other => &mut self.other,
        };
        let failed = u64::from(policy.summary.total_failure);
        sessions.total += u64::from(policy.summary.total_success) + failed;
        sessions.failed += failed;
    }

    /// Microsoft lists each session under both DANE and MTA-STS, other senders under only one. Only equal totals reveal that.
    fn distinct(&self) -> Sessions {
        let (dane, mta_sts, other) = (self.dane, self.mta_sts, self.other);
        let (total, failed) = if dane.total == mta_sts.total {
            (dane.total, dane.failed.max(mta_sts.failed))
        } else {
            (dane.total + mta_sts.total, dane.failed + mta_sts.failed)
        };
        Sessions {
            total: total + other.total,
            failed: failed + other.failed,
        }
    }
}

pub(super) fn read(document: &str, site: &Site) -> Result<Tally, ReportOutcome> {
    if !document.contains("\"date-range\"") {
        return Err(ReportOutcome::NoReport);
    }
    if document.len() > TLS_REPORT_BYTES_MAX {
        return Err(ReportOutcome::TooLarge);
    }
    let mut value: Value = serde_json::from_str(document).map_err(|_| ReportOutcome::Malformed)?;
    normalize("", &mut value);
    let report = TlsReport::parse_json(value.to_string().as_bytes()).map_err(|_| ReportOutcome::Malformed)?;
    let mut names = vec!["tls".to_owned(), report.organization_name.unwrap_or_default()];
    let mut sums: BTreeMap<Domain, ReportSums> = BTreeMap::new();
    // By our domain and the policy domain, which may be a subdomain of it.
    let mut sessions: BTreeMap<(Domain, String), DomainSessions> = BTreeMap::new();
    // Google has sent policies without a domain. Its ids end with the domain.
    let named_in_id = report.report_id.rsplit('_').next().unwrap_or_default();
    for policy in report.policies {
        let name = match policy.policy.policy_domain.as_str() {
            "" => named_in_id,
            name => name,
        };
        if let Some(domain) = site.domain_of(name) {
            let key = (domain.clone(), name.to_ascii_lowercase());
            sessions.entry(key).or_default().add(&policy);
            let sums = sums.entry(domain).or_default();
            sums.tls_reports = 1;
            for failure in &policy.failure_details {
                sums.add_tls_failure(cause_of(failure), failure.failed_session_count.into());
            }
        }
        names.push(policy.policy.policy_domain);
    }
    for ((domain, _), listed) in sessions {
        let (sums, distinct) = (sums.entry(domain).or_default(), listed.distinct());
        sums.tls_succeeded += distinct.total - distinct.failed;
        sums.tls_failed += distinct.failed;
    }
    let has_id = !report.report_id.is_empty();
    names.push(report.report_id);
    let range = report.date_range;
    let seconds = |timestamp: i64| u64::try_from(timestamp).unwrap_or(0);
    Ok(Tally {
        names,
        has_id,
        needs_signature: true,
        period: (
            seconds(range.start_datetime.to_timestamp()),
            seconds(range.end_datetime.to_timestamp()),
        ),
        sums,
    })
}

/// The result type is one of the names in the RFC, or `other`.
fn cause_of(failure: &FailureDetails) -> (String, Option<Domain>) {
    let result = serde_json::to_value(failure.result_type).unwrap_or_default();
    let host = failure.receiving_mx_hostname.as_deref();
    (
        result.as_str().unwrap_or("other").to_ascii_lowercase(),
        host.and_then(|host| Domain::new(host).ok()),
    )
}

/// Repairs what reporters get wrong in the field `name`. `serde_json` has bounded the depth.
fn normalize(name: &str, value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|key, field| !field.is_null() && !UNUSED_FIELDS.contains(&key.as_str()));
            let required = match name {
                "policy" => Some("policy-type"),
                "failure-details" => Some("result-type"),
                _ => None,
            };
            if let Some(key) = required {
                fields.entry(key).or_insert_with(|| "other".into());
            }
            fields.iter_mut().for_each(|(key, field)| normalize(key, field));
        }
        Value::Array(items) => items.iter_mut().for_each(|item| normalize(name, item)),
        Value::String(text) if name.ends_with("-type") => text.make_ascii_lowercase(),
        Value::String(text) if name.ends_with("-count") => *value = text.trim().parse::<u32>().unwrap_or(0).into(),
        Value::Number(number) if name == "report-id" => *value = number.to_string().into(),
        _ => {}
    }
}
