//! Adds up the DMARC and TLS reports about each domain, and judges whether `p=reject` would lose mail.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use admin_api::{
    DmarcReporter, DmarcSummary, DomainReports, IncomingReports, ListIncomingReports, RejectVerdict, ReportedSource,
    ReportedSourceKind, ReportedTlsFailure, TlsSummary,
};
use cluster_directory::limits::REPORT_DAYS;
use cluster_directory::{Directory, Read, ReportRow, ReportSums, SourceSums, report_day};
use mail_model::Domain;
use node_base::clock::now_ms;

use super::CallContext;
use super::failure::{ApiError, domain};
use super::limits::{REPORT_DAYS_DEFAULT, REPORT_PAGE_DOMAINS_MAX, REPORT_SHOWN_ROWS_MAX, REPORT_SUMMED_ROWS_MAX};

pub(super) async fn list(node: CallContext, call: ListIncomingReports) -> Result<IncomingReports, ApiError> {
    let days = call.days.unwrap_or(REPORT_DAYS_DEFAULT);
    if !(1..=REPORT_DAYS).contains(&days) {
        return Err(ApiError::invalid(format!("the sums go back 1 to {REPORT_DAYS} days")));
    }
    let (directory, first_day) = (&node.directory, report_day(now_ms()).saturating_sub(days));
    let wanted = call.domain.as_deref().map(domain).transpose()?;
    let after = call.after.unwrap_or_default();
    let mut names = directory.domain_names(Read::Local).await?;
    names.retain(|name| node.view.has_domain(name));
    match &wanted {
        Some(name) if names.contains(name) => names = vec![name.clone()],
        Some(name) => return Err(ApiError::not_found(format!("there is no domain {name}"))),
        None => names.retain(|name| name.as_str() > after.as_str()),
    }
    let mut reply = IncomingReports {
        address: node.local.config.reports.address.as_ref().map(ToString::to_string),
        days,
        more: names.len() > REPORT_PAGE_DOMAINS_MAX,
        ..IncomingReports::default()
    };
    for name in names.iter().take(REPORT_PAGE_DOMAINS_MAX) {
        let summary = Box::pin(add_up(directory, name, first_day, wanted.is_some())).await?;
        reply.domains.push(summary);
    }
    if node.view.is_cluster() {
        let intake = directory.report_intake(Read::Local).await?;
        for (outcome, count) in intake.days.range(first_day..).flat_map(|(_, daily)| &daily.outcomes) {
            *reply.received.entry(outcome.name().to_owned()).or_default() += count;
        }
    }
    Ok(reply)
}

async fn add_up(
    directory: &Directory,
    name: &Domain,
    first_day: u64,
    is_detailed: bool,
) -> Result<DomainReports, ApiError> {
    let (mut sums, mut reporters) = (ReportSums::default(), Reporters::default());
    let mut add = |row: ReportRow| {
        if is_detailed {
            reporters.add(row.clone());
        }
        sums.add(row.sums);
        if sums.sources.len().max(sums.tls_failures.len()) > REPORT_SUMMED_ROWS_MAX {
            sums.trim(REPORT_SUMMED_ROWS_MAX / 2, REPORT_SUMMED_ROWS_MAX / 2);
        }
    };
    directory
        .visit_report_rows(name, first_day, Read::Local, &mut add)
        .await?;
    let (mut dmarc, mut tls) = (dmarc_summary(&sums), tls_summary(&sums));
    if is_detailed {
        dmarc.sources = source_rows(&sums);
        dmarc.reporters = reporters.dmarc_rows();
    } else {
        tls.failures.clear();
    }
    Ok(DomainReports {
        domain: name.to_string(),
        reporters: reporters.names(),
        dmarc,
        tls,
    })
}

/// The sums of each reporter. They are judged apart, so that one reporter's numbers cannot change what another seems to say.
#[derive(Default)]
pub struct Reporters {
    /// With whether the reporter is established.
    sums: BTreeMap<Domain, (bool, ReportSums)>,
    /// The sources that all of them list.
    source_count: usize,
}

impl Reporters {
    /// Adds a row to the sums of its reporter. Beyond the limit, new reporters are left out.
    pub fn add(&mut self, row: ReportRow) {
        if self.sums.len() >= REPORT_SUMMED_ROWS_MAX && !self.sums.contains_key(&row.reporter) {
            return;
        }
        let (is_established, sums) = self.sums.entry(row.reporter).or_default();
        *is_established |= row.is_established;
        let listed = sums.sources.len();
        sums.add(row.sums);
        sums.tls_failures.clear();
        self.source_count += sums.sources.len() - listed;
        if self.source_count > REPORT_SUMMED_ROWS_MAX {
            let sources_max = REPORT_SUMMED_ROWS_MAX / 2 / self.sums.len();
            self.sums.values_mut().for_each(|(_, sums)| sums.trim(sources_max, 0));
            self.source_count = self.sums.values().map(|(_, sums)| sums.sources.len()).sum();
        }
    }

    fn names(&self) -> Vec<String> {
        let mut all = Vec::from_iter(&self.sums);
        all.sort_by_key(|(_, (_, sums))| Reverse(sums.dmarc_reports + sums.tls_reports));
        all.truncate(REPORT_SHOWN_ROWS_MAX);
        all.iter().map(|(name, _)| name.to_string()).collect()
    }

    /// One row for each reporter that has sent DMARC data.
    pub fn dmarc_rows(&self) -> Vec<DmarcReporter> {
        let mut rows = Vec::new();
        for (name, (is_established, sums)) in &self.sums {
            let summary = dmarc_summary(sums);
            if summary.reject != RejectVerdict::NoData {
                rows.push(DmarcReporter {
                    domain: name.to_string(),
                    is_new: !is_established,
                    passed: summary.passed,
                    at_risk: summary.at_risk,
                    unknown: summary.unknown,
                    reject: summary.reject,
                });
            }
        }
        rows.sort_by_key(|row| {
            let messages = row.passed.saturating_add(row.at_risk).saturating_add(row.unknown);
            (row.at_risk == 0, row.is_new, Reverse(messages))
        });
        rows.truncate(REPORT_SHOWN_ROWS_MAX);
        rows
    }
}

fn kind_of(source: &SourceSums) -> ReportedSourceKind {
    if source.is_own {
        ReportedSourceKind::Node
    } else if source.counts.forwarded > 0 {
        ReportedSourceKind::Forwarder
    } else if source.counts.passed() > 0 {
        ReportedSourceKind::Known
    } else {
        ReportedSourceKind::Unknown
    }
}

fn source_row(address: Option<String>, kind: ReportedSourceKind, source: &SourceSums) -> ReportedSource {
    ReportedSource {
        address,
        kind,
        other_domain: source.other_domain.as_ref().map(ToString::to_string),
        by_dkim: source.counts.by_dkim,
        by_spf: source.counts.by_spf,
        failed: source.counts.failed.saturating_add(source.counts.forwarded),
    }
}

/// Without the lists.
pub fn dmarc_summary(sums: &ReportSums) -> DmarcSummary {
    let (mut total, mut unknown) = (sums.other_sources, sums.other_sources.failed);
    for source in sums.sources.values() {
        total = total.plus(source.counts);
        if kind_of(source) == ReportedSourceKind::Unknown {
            unknown = unknown.saturating_add(source.counts.failed);
        }
    }
    let at_risk = total.total().saturating_sub(total.passed()).saturating_sub(unknown);
    DmarcSummary {
        reports: sums.dmarc_reports,
        passed: total.passed(),
        at_risk,
        unknown,
        reject: match (at_risk, unknown, total.passed()) {
            (0, 0, 0) => RejectVerdict::NoData,
            (0, 0, _) => RejectVerdict::Safe,
            (0, _, _) => RejectVerdict::CheckSources,
            _ => RejectVerdict::LosesMail,
        },
        sources: Vec::new(),
        reporters: Vec::new(),
    }
}

/// The sources of mail, the most important first.
pub fn source_rows(sums: &ReportSums) -> Vec<ReportedSource> {
    let mut sources = Vec::from_iter(&sums.sources);
    sources.sort_by_key(|(_, source)| Reverse(source.rank()));
    let mut rest = SourceSums {
        counts: sums.other_sources,
        ..SourceSums::default()
    };
    let mut rows = Vec::new();
    for (address, source) in sources {
        if rows.len() < REPORT_SHOWN_ROWS_MAX {
            rows.push(source_row(Some(address.to_string()), kind_of(source), source));
        } else {
            rest.counts = rest.counts.plus(source.counts);
        }
    }
    if rest.counts.total() > 0 {
        rows.push(source_row(None, ReportedSourceKind::Unknown, &rest));
    }
    rows
}

fn tls_summary(sums: &ReportSums) -> TlsSummary {
    let mut failures = Vec::new();
    for ((result, host), sessions) in &sums.tls_failures {
        failures.push(ReportedTlsFailure {
            result: result.clone(),
            host: host.as_ref().map(ToString::to_string),
            sessions: *sessions,
        });
    }
    failures.sort_by_key(|failure| Reverse(failure.sessions));
    failures.truncate(REPORT_SHOWN_ROWS_MAX);
    TlsSummary {
        reports: sums.tls_reports,
        succeeded: sums.tls_succeeded,
        failed: sums.tls_failed,
        failures,
    }
}
