//! Shows and sends the DMARC and TLS reports of this node, and changes the suppression list.

use admin_api::{
    Done, ListOutgoingReports, ListSuppressions, OutgoingReportRow, OutgoingReports, Page, SendReports,
    SuppressReports, SuppressionRow, UnsuppressReports,
};
use cluster_directory::limits::SUPPRESSION_PAGE_ROWS;
use cluster_directory::{Read, ReportSuppression};
use mail_reports::outgoing::ReportStatus;
use node_base::clock::now_ms;

use super::CallContext;
use super::failure::{self, ApiError};

pub(super) async fn list(node: CallContext, _: ListOutgoingReports) -> Result<OutgoingReports, ApiError> {
    let (name, counts) = (&node.local.name, node.report_counts.as_ref());
    let (unsent, reports) = counts.map(|counts| counts.list()).unwrap_or_default();
    let row = |report: ReportStatus| OutgoingReportRow {
        kind: report.kind.name().to_owned(),
        domain: report.domain,
        begin_ms: report.begin_ms,
        count: report.count,
        state: report.state.name().to_owned(),
        detail: report.detail,
    };
    Ok(OutgoingReports {
        node: name.clone(),
        is_on: counts.is_some(),
        unsent,
        problem: counts.and_then(|counts| Some(counts.problem(name)?.description)),
        reports: reports.into_iter().map(row).collect(),
    })
}

pub(super) async fn send(node: CallContext, _: SendReports) -> Result<usize, ApiError> {
    match &node.report_counts {
        Some(counts) => Ok(counts.send_now()),
        None => Err(ApiError::refused(format_args!(
            "node {} sends no reports: set send_dmarc or send_tls in [reports] of the cluster file",
            node.local.name
        ))),
    }
}

pub(super) async fn suppressed(node: CallContext, call: ListSuppressions) -> Result<Page<SuppressionRow>, ApiError> {
    let mut entries = node.directory.report_suppressions(now_ms(), Read::Fresh).await?;
    entries.retain(|entry| call.after.as_ref().is_none_or(|after| entry.target > *after));
    let row = |entry: ReportSuppression| SuppressionRow {
        target: entry.target,
        reason: entry.reason,
        since_ms: entry.since_ms,
        until_ms: entry.until_ms,
    };
    Ok(Page {
        more: entries.len() > SUPPRESSION_PAGE_ROWS,
        rows: entries.into_iter().take(SUPPRESSION_PAGE_ROWS).map(row).collect(),
    })
}

pub(super) async fn suppress(node: CallContext, call: SuppressReports) -> Result<Done, ApiError> {
    if call.reason.contains(char::is_control) {
        return Err(ApiError::invalid(
            "the reason has a control character: write one line of text",
        ));
    }
    let command = cluster_directory::SuppressReports::Add(new_target(&call.target)?, call.reason);
    node.directory.change(command).await?;
    Ok(Done {})
}

pub(super) async fn unsuppress(node: CallContext, call: UnsuppressReports) -> Result<Done, ApiError> {
    let target = target(&call.target)?;
    let entries = node.directory.report_suppressions(now_ms(), Read::Fresh).await?;
    if !entries.iter().any(|entry| entry.target == target) {
        return Err(ApiError::not_found(format_args!(
            "{target} is not on the suppression list"
        )));
    }
    let command = cluster_directory::SuppressReports::Remove(target);
    node.directory.change(command).await?;
    Ok(Done {})
}

/// An address or a domain in the form that the list has.
fn target(text: &str) -> Result<String, ApiError> {
    if text.contains('@') {
        return Ok(failure::address(text)?.to_string());
    }
    let domain = failure::domain(text)?;
    if !domain.as_str().contains('.') {
        return Err(ApiError::invalid(format_args!(
            "{text:?} is neither an address nor a domain with a dot"
        )));
    }
    Ok(domain.to_string())
}

/// A URI that was copied from a tag `rua` would pass as an address, and suppress nothing.
pub fn new_target(text: &str) -> Result<String, ApiError> {
    let target = target(text)?;
    if target.starts_with("mailto:") {
        return Err(ApiError::invalid("write the address without mailto:"));
    }
    Ok(target)
}
