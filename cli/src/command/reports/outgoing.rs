//! `holdfast reports outgoing`, `send`, `suppress`, `unsuppress` and `suppressed`: the reports that nodes send to external domains.

use std::process::ExitCode;

use admin_api::{
    ListOutgoingReports, ListSuppressions, SendReports, SuppressReports, SuppressionRow, UnsuppressReports,
};
use serde_json::json;

use crate::admin_client::ensure_not_refused;
use crate::command::{Changed, Global, note, partial_results};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::REPLY_TIMEOUT;
use crate::output::{self, Cell, Rows};

pub(super) fn list(global: &Global) -> anyhow::Result<ExitCode> {
    let client = global.strict_client()?;
    let mut answers = global.block_on(client.call_all(&ListOutgoingReports {}, REPLY_TIMEOUT))?;
    ensure_not_refused(&mut answers)?;
    let (nodes, failure_status) = partial_results::replies(answers.into_iter().map(|(_, answer)| answer).collect())?;
    let mut rows: Vec<Vec<Cell>> = Vec::new();
    for node in &nodes {
        if let Some(problem) = &node.problem {
            note(&output::escaped(problem));
        }
        rows.extend(node.reports.iter().map(|report| {
            vec![
                node.node.as_str().into(),
                report.kind.as_str().into(),
                report.domain.as_str().into(),
                output::time(report.begin_ms).into(),
                report.count.to_string().into(),
                report.state.as_str().into(),
                report.detail.as_str().into(),
            ]
        }));
    }
    if global.json {
        output::json(&nodes)?;
    } else {
        output::rows(&Rows {
            kind: None,
            header: &["NODE", "KIND", "DOMAIN", "SINCE (UTC)", "COUNT", "STATE", "DETAIL"],
            rows: &rows,
            empty_text: if nodes.iter().any(|node| node.is_on) {
                "nothing has been counted yet"
            } else {
                "no reports are sent: set send_dmarc or send_tls in [reports] of the cluster file"
            },
        })?;
    }
    let has_problem = nodes.iter().any(|node| node.problem.is_some());
    let problem_status = has_problem.then(|| ExitCode::from(NEEDS_ATTENTION));
    Ok(failure_status.or(problem_status).unwrap_or(ExitCode::SUCCESS))
}

pub(super) fn send(global: &Global) -> anyhow::Result<ExitCode> {
    let client = global.strict_client()?;
    let mut answers = global.block_on(client.call_all(&SendReports {}, REPLY_TIMEOUT))?;
    ensure_not_refused(&mut answers)?;
    let (counts, failure_status) = partial_results::replies(answers.into_iter().map(|(_, answer)| answer).collect())?;
    let reports: usize = counts.iter().sum();
    let text = format!("reports that are due now: {reports}; holdfast reports outgoing shows what becomes of them");
    global.report_done(&text, &json!({ "what": "reports", "done": "due", "reports": reports }))?;
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}

pub(super) fn suppress(global: &Global, target: &str, reason: Option<&str>) -> anyhow::Result<()> {
    let call = SuppressReports {
        target: target.to_owned(),
        reason: reason.unwrap_or_default().to_owned(),
    };
    let client = global.strict_client()?;
    global.block_on(client.call_any(&call))??;
    let (what, done) = (target, "suppressed");
    global.report_done(
        &format!("{} gets no reports", output::escaped(target)),
        &Changed { what, done },
    )
}

pub(super) fn unsuppress(global: &Global, target: &str) -> anyhow::Result<()> {
    let call = UnsuppressReports {
        target: target.to_owned(),
    };
    let client = global.strict_client()?;
    global.block_on(client.call_any(&call))??;
    let (what, done) = (target, "removed");
    let text = format!("{} is removed from the suppression list", output::escaped(target));
    global.report_done(&text, &Changed { what, done })
}

pub(super) fn suppressed(global: &Global) -> anyhow::Result<()> {
    let client = global.strict_client()?;
    let entries = global.block_on(client.fetch_all(ListSuppressions::default()))??;
    if global.json {
        return output::json(&entries);
    }
    let row = |entry: SuppressionRow| -> Vec<Cell> {
        vec![
            entry.target.into(),
            output::time(entry.since_ms).into(),
            entry.until_ms.map(output::time).unwrap_or_default().into(),
            entry.reason.into(),
        ]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["TARGET", "SINCE (UTC)", "UNTIL (UTC)", "REASON"],
        rows: &Vec::from_iter(entries.into_iter().map(row)),
        empty_text: "the suppression list is empty",
    })?)
}
