//! `holdfast reports dmarc` and `holdfast reports tls`: the sums of the reports that have arrived.

use std::io;

use admin_api::{DmarcReporter, DomainReports, IncomingReports, ListIncomingReports, RejectVerdict, ReportedSource};

use crate::admin_client::AdminClient;
use crate::command::{Global, note};
use crate::output::{self, Cell, Rows, Tone};

/// Which reports are added up.
#[derive(clap::Args)]
pub(in crate::command) struct Selection {
    /// Show the details of this domain [default: one line for each domain]
    domain: Option<String>,
    /// How many days to go back, up to 90 [default: 30]
    #[arg(long, value_name = "NUMBER")]
    days: Option<u64>,
}

/// `print` gets the domains, and the one whose details were asked for.
pub(super) fn show(
    global: &Global,
    selection: &Selection,
    print: fn(&[DomainReports], Option<&DomainReports>) -> io::Result<()>,
) -> anyhow::Result<()> {
    let client = global.strict_client()?;
    let reports = global.block_on(Box::pin(fetch(&client, selection)))??;
    if global.json {
        return output::json(&reports);
    }
    let detailed = reports.domains.first().filter(|_| selection.domain.is_some());
    print(&reports.domains, detailed)?;
    if let Some(row) = detailed.filter(|row| !row.reporters.is_empty()) {
        note(&output::escaped(&format!(
            "reports are from {}",
            row.reporters.join(", ")
        )));
    }
    if let Some(text) = intake_note(&reports) {
        note(&output::escaped(&text));
    }
    Ok(())
}

/// A caller who sees only some domains gets their sums, but no counts of the messages.
fn intake_note(reports: &IncomingReports) -> Option<String> {
    let Some(address) = &reports.address else {
        return Some("incoming reports are off: they need an address in [reports] of the cluster file".to_owned());
    };
    if !reports.received.is_empty() {
        return Some(format!("messages to {address}: {}", reports.received_text()));
    }
    let has_reports = |row: &DomainReports| row.dmarc.reports > 0 || row.tls.reports > 0;
    if reports.domains.iter().any(has_reports) {
        return None;
    }
    Some(format!(
        "no report has reached {address}: holdfast dns check says whether your domains ask for them"
    ))
}

async fn fetch(client: &AdminClient, selection: &Selection) -> anyhow::Result<IncomingReports> {
    let mut call = ListIncomingReports {
        domain: selection.domain.clone(),
        after: None,
        days: selection.days,
    };
    let mut all = client.call_any(&call).await?;
    while all.more {
        call.after = all.domains.last().map(|row| row.domain.clone());
        let page = client.call_any(&call).await?;
        all.domains.extend(page.domains);
        all.more = page.more;
    }
    Ok(all)
}

fn number(count: u64) -> Cell {
    count.to_string().into()
}

fn failures(count: u64) -> Cell {
    let tone = if count > 0 { Tone::Bad } else { Tone::Plain };
    tone.cell(count.to_string())
}

fn optional(text: Option<&str>) -> Cell {
    text.unwrap_or("-").into()
}

pub(super) fn print_dmarc(domains: &[DomainReports], detailed: Option<&DomainReports>) -> io::Result<()> {
    output::rows(&Rows {
        kind: Some("domain"),
        header: &[
            "DOMAIN",
            "REPORTS",
            "PASS",
            "AT RISK",
            "UNKNOWN",
            "WOULD P=REJECT LOSE MAIL",
        ],
        rows: &Vec::from_iter(domains.iter().map(dmarc_cells)),
        empty_text: "the cluster has no domain",
    })?;
    let Some(row) = detailed else { return Ok(()) };
    output::gap()?;
    output::rows(&Rows {
        kind: Some("source"),
        header: &["SOURCE", "KIND", "BY DKIM", "ONLY BY SPF", "FAIL", "AUTHENTICATES AS"],
        rows: &Vec::from_iter(row.dmarc.sources.iter().map(source_cells)),
        empty_text: "no mail was reported",
    })?;
    if row.dmarc.reporters.is_empty() {
        return Ok(());
    }
    output::gap()?;
    output::rows(&Rows {
        kind: Some("reporter"),
        header: &["REPORTER", "NEW", "PASS", "AT RISK", "UNKNOWN", "ITS ANSWER"],
        rows: &Vec::from_iter(row.dmarc.reporters.iter().map(reporter_cells)),
        empty_text: "",
    })
}

fn answer(verdict: RejectVerdict) -> Cell {
    let tone = match verdict {
        RejectVerdict::NoData => Tone::Plain,
        RejectVerdict::Safe => Tone::Good,
        RejectVerdict::CheckSources => Tone::Warning,
        RejectVerdict::LosesMail => Tone::Bad,
    };
    tone.cell(verdict.answer())
}

fn reporter_cells(reporter: &DmarcReporter) -> Vec<Cell> {
    vec![
        reporter.domain.as_str().into(),
        Cell::from(if reporter.is_new { "yes" } else { "no" }),
        number(reporter.passed),
        failures(reporter.at_risk),
        number(reporter.unknown),
        answer(reporter.reject),
    ]
}

fn dmarc_cells(row: &DomainReports) -> Vec<Cell> {
    vec![
        row.domain.as_str().into(),
        number(row.dmarc.reports),
        number(row.dmarc.passed),
        failures(row.dmarc.at_risk),
        number(row.dmarc.unknown),
        answer(row.dmarc.reject),
    ]
}

fn source_cells(source: &ReportedSource) -> Vec<Cell> {
    let (address, kind) = match &source.address {
        Some(address) => (address.as_str(), source.kind.name()),
        None => ("others", "-"),
    };
    vec![
        address.into(),
        kind.into(),
        number(source.by_dkim),
        number(source.by_spf),
        failures(source.failed),
        optional(source.other_domain.as_deref()),
    ]
}

pub(super) fn print_tls(domains: &[DomainReports], detailed: Option<&DomainReports>) -> io::Result<()> {
    let cells = |row: &DomainReports| {
        vec![
            Cell::from(row.domain.as_str()),
            number(row.tls.reports),
            number(row.tls.succeeded),
            failures(row.tls.failed),
        ]
    };
    output::rows(&Rows {
        kind: Some("domain"),
        header: &["DOMAIN", "REPORTS", "SESSIONS WITH TLS", "FAILED"],
        rows: &Vec::from_iter(domains.iter().map(cells)),
        empty_text: "the cluster has no domain",
    })?;
    let Some(row) = detailed else { return Ok(()) };
    let mut rows = Vec::new();
    for failure in &row.tls.failures {
        let (cause, host) = (failure.result.as_str(), failure.host.as_deref());
        rows.push(vec![Cell::from(cause), optional(host), number(failure.sessions)]);
    }
    output::gap()?;
    output::rows(&Rows {
        kind: Some("failure"),
        header: &["CAUSE", "MX HOST", "SESSIONS"],
        rows: &rows,
        empty_text: "no cause of a failure was reported",
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn caller_who_sees_sums_is_not_told_that_no_report_has_arrived() {
        let mut reports = IncomingReports {
            address: Some("r@a.org".to_owned()),
            domains: vec![DomainReports::default()],
            ..IncomingReports::default()
        };
        assert!(
            intake_note(&reports)
                .unwrap()
                .starts_with("no report has reached r@a.org")
        );
        reports.domains[0].tls.reports = 1;
        assert_eq!(intake_note(&reports), None);
    }
}
