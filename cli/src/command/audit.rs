//! `holdfast audit`: searches and verifies the audit log, and sets its retention.

use std::process::ExitCode;

use admin_api::{AuditKind, AuditRow, GetAuditStatus, ListAudit, SetAuditRetention, VerifyAudit};
use anyhow::Context;
use cluster_config::NodeConfig;
use futures::future::join_all;
use serde::Serialize;

use super::size::{Size, warn_if_no_unit};
use super::{Global, moment, note};
use crate::admin_client::{AdminClient, CallError};
use crate::exit;
use crate::limits::{AUDIT_ARGUMENT_CHARS_SHOWN_MAX, AUDIT_ROWS_SHOWN_DEFAULT};
use crate::output::{self, Cell, Rows, Tone};

/// Show who has changed something or read private data, and who was refused
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast audit\n  holdfast audit --account ann@example.org --since 7d\n  \
        holdfast audit --actor provisioning --kind refusal\n  holdfast audit verify\n\n\
        The newest are shown last. It works without a quorum, but what a certificate does meanwhile appears only afterwards."
)]
pub(super) struct Audit {
    #[command(subcommand)]
    command: Option<Command>,
    /// Only records about this account: an address, or the id of a removed one
    #[arg(long)]
    account: Option<String>,
    /// Only those of a person, certificate or token whose name contains this
    #[arg(long, value_name = "NAME")]
    actor: Option<String>,
    /// Only calls that begin with this, such as account/password or alias
    #[arg(long)]
    call: Option<String>,
    /// Only records with this in their arguments, accounts or client address
    #[arg(long)]
    text: Option<String>,
    /// Only this kind: change, read, refusal, sign-in or gap
    #[arg(long, value_parser = parse_kind)]
    kind: Option<AuditKind>,
    /// From this time on, such as 7d or '2026-03-01 14:30'
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    since: Option<u64>,
    /// Before this time
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    before: Option<u64>,
    /// How many of the newest to show; 0 for all
    #[arg(long, value_name = "NUMBER", default_value_t = AUDIT_ROWS_SHOWN_DEFAULT)]
    limit: u32,
}

#[derive(clap::Subcommand)]
enum Command {
    /// Recompute the chain of hashes on each node; exits with status 3 if it is broken, or a node does not answer
    #[command(
        after_help = "Examples:\n  holdfast audit verify\n  holdfast audit verify --entry 1200 --hash HASH\n\n\
        Whoever controls all nodes can rewrite the whole chain. To notice that, keep a number and its hash elsewhere: this \
        command prints the latest, and the log of each node has all, as JSON after the word audit."
    )]
    Verify {
        /// Also check that the entry with this number has the hash that was kept
        #[arg(long, value_name = "NUMBER", requires = "hash")]
        entry: Option<u64>,
        /// That hash
        #[arg(long, requires = "entry")]
        hash: Option<String>,
    },
    /// Show the size of the audit log, or set how much of it is retained
    #[command(after_help = "Examples:\n  holdfast audit retention\n  holdfast audit retention --days 800 --size 1G")]
    Retention {
        /// Delete records at this age
        #[arg(long)]
        days: Option<u32>,
        /// Delete the oldest records above this size, such as 500M
        #[arg(long)]
        size: Option<Size>,
    },
}

fn parse_kind(text: &str) -> Result<AuditKind, String> {
    let kind = AuditKind::ALL.into_iter().find(|kind| kind.name() == text);
    kind.ok_or_else(|| format!("choose from {}", AuditKind::ALL.map(AuditKind::name).join(", ")))
}

pub(super) fn run(global: &Global, audit: &Audit) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    match &audit.command {
        None => list(global, &client, audit)?,
        Some(Command::Retention { days, size }) => retention(global, &client, *days, *size)?,
        Some(Command::Verify { entry, hash }) => return verify(global, &client, entry.zip(hash.as_deref())),
    }
    Ok(ExitCode::SUCCESS)
}

fn list(global: &Global, client: &AdminClient, audit: &Audit) -> anyhow::Result<()> {
    moment::check_period(audit.since, audit.before)?;
    let account_id = audit.account.as_deref().and_then(|text| text.parse::<u64>().ok());
    let mut call = ListAudit {
        account: audit.account.clone().filter(|_| account_id.is_none()),
        account_id,
        actor: audit.actor.clone(),
        call: audit.call.clone(),
        text: audit.text.clone(),
        kind: audit.kind,
        since_ms: audit.since,
        before_ms: audit.before,
        cursor: None,
        limit: None,
    };
    let (mut rows, wanted) = (Vec::new(), if audit.limit == 0 { u32::MAX } else { audit.limit });
    while (rows.len() as u64) < u64::from(wanted) {
        call.limit = Some(wanted - rows.len() as u32);
        let page = global.block_on(client.call_any(&call))??;
        rows.extend(page.rows);
        call.cursor = page.next;
        if call.cursor.is_none() {
            break;
        }
    }
    rows.reverse();
    if call.cursor.is_some() {
        note(&format!("these are the newest {wanted}; --limit 0 shows all"));
    }
    if global.json {
        return output::json(&rows);
    }
    Ok(output::rows(&Rows {
        kind: None,
        header: &["NUMBER", "TIME (UTC)", "WHO", "VIA", "CALL", "OUTCOME", "ARGUMENTS"],
        rows: &Vec::from_iter(rows.into_iter().map(row)),
        empty_text: "no record matches",
    })?)
}

fn row(record: AuditRow) -> Vec<Cell> {
    let tone = if record.outcome == "done" {
        Tone::Plain
    } else {
        Tone::Warning
    };
    let arguments = match (record.kind, record.arguments) {
        (AuditKind::Gap, _) => "records may be missing before this one".to_owned(),
        (_, None) => format!("erased with {}", record.accounts.join(", ")),
        (_, Some(arguments)) if arguments == "null" => String::new(),
        (_, Some(arguments)) => match arguments.char_indices().nth(AUDIT_ARGUMENT_CHARS_SHOWN_MAX) {
            Some((end, _)) => format!("{}... (--json shows all)", &arguments[..end]),
            None => arguments,
        },
    };
    vec![
        record.number.to_string().into(),
        output::time(record.time_ms).into(),
        record.actor.into(),
        Vec::from_iter([Some(record.via), record.client].into_iter().flatten())
            .join(" from ")
            .into(),
        record.call.into(),
        tone.cell(record.outcome),
        arguments.into(),
    ]
}

fn retention(global: &Global, client: &AdminClient, days: Option<u32>, size: Option<Size>) -> anyhow::Result<()> {
    warn_if_no_unit(size);
    let bytes_max = size
        .map(|size| {
            size.limit()
                .context("the audit log needs a size: write it as in 500M or 5G")
        })
        .transpose()?;
    if days.is_some() || bytes_max.is_some() {
        global.block_on(client.call_any(&SetAuditRetention { days, bytes_max }))??;
    }
    let mut status = global.block_on(client.call_any(&GetAuditStatus {}))??;
    // That node's replica may not have applied the change yet.
    (status.days, status.bytes_max) = (days.unwrap_or(status.days), bytes_max.unwrap_or(status.bytes_max));
    if global.json {
        return output::json(&status);
    }
    let since = status.oldest_ms.map(|ms| format!(" since {} UTC", output::time(ms)));
    Ok(output::line(&format!(
        "the audit log has {}{}; it retains {} days, and at most {}",
        output::bytes(status.bytes),
        since.unwrap_or_default(),
        status.days,
        output::bytes(status.bytes_max)
    ))?)
}

/// What one node has found.
#[derive(Default, Serialize)]
struct Verified {
    node: String,
    first: u64,
    last: u64,
    hash: String,
    gaps: Vec<u64>,
    faults: Vec<String>,
}

fn verify(global: &Global, client: &AdminClient, kept: Option<(u64, &str)>) -> anyhow::Result<ExitCode> {
    let nodes = &client.config().nodes;
    let outcomes = global.block_on(join_all(nodes.iter().map(|node| verify_on(client, node, kept))))?;
    let mut reports = Vec::new();
    for (node, outcome) in nodes.iter().zip(outcomes) {
        let report = match outcome {
            Ok(report) => report,
            Err(error) if error.is_refusal() => return Err(error.into()),
            Err(error) => Verified {
                faults: vec![format!("not verified: {error}")],
                ..Verified::default()
            },
        };
        reports.push(Verified {
            node: node.name.to_string(),
            ..report
        });
    }
    if global.json {
        output::json(&reports)?;
    } else {
        for report in &reports {
            show(report)?;
        }
    }
    let is_intact = reports.iter().all(|report| report.faults.is_empty());
    Ok(if is_intact {
        ExitCode::SUCCESS
    } else {
        exit::NEEDS_ATTENTION.into()
    })
}

async fn verify_on(client: &AdminClient, node: &NodeConfig, kept: Option<(u64, &str)>) -> Result<Verified, CallError> {
    let (mut report, mut after) = (Verified::default(), None);
    loop {
        let part = client.call(node, &VerifyAudit { after }).await?;
        if after.is_none() {
            report.first = part.first;
        }
        (report.last, report.hash, after) = (part.last, part.hash, Some(part.last));
        report.gaps.extend(part.gaps);
        report.faults.extend(part.faults);
        if !part.more {
            break;
        }
    }
    if let Some((number, hash)) = kept {
        let part = client.call(node, &VerifyAudit { after: Some(number) }).await?;
        if part.first - 1 != number {
            report
                .faults
                .push(format!("entry {number} is not among the retained ones"));
        } else if !part.previous_hash.eq_ignore_ascii_case(hash.trim()) {
            report
                .faults
                .push(format!("entry {number} has another hash: {}", part.previous_hash));
        }
    }
    Ok(report)
}

fn show(report: &Verified) -> std::io::Result<()> {
    let Verified {
        node,
        first,
        last,
        hash,
        gaps,
        faults,
    } = report;
    for fault in faults {
        output::line(&format!("{node}: {}", output::escaped(fault)))?;
    }
    for gap in gaps {
        output::line(&format!(
            "{node}: records may be missing before entry {gap}; holdfast audit --kind gap says why"
        ))?;
    }
    match (faults.is_empty(), first <= last) {
        (false, _) => Ok(()),
        (true, false) => output::line(&format!("{node}: the audit log is empty")),
        (true, true) => output::line(&format!(
            "{node}: entries {first} to {last} are intact; the last has the hash {hash}"
        )),
    }
}
