//! `holdfast dkim`: the keys that sign outgoing mail.

use std::process::ExitCode;

use admin_api::{DkimDomainRow, DkimKeyRow, DkimReport, GetDkim, RotateDkim};
use anyhow::ensure;
use clap::Subcommand;
use cluster_config::sending::Signatures;
use inspect::dns::NO_KEYS;

use super::{Global, note};
use crate::admin_client::AdminClient;
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Cell, Rows, Tone};

/// Show and replace the keys that sign outgoing mail
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast dkim show\n  holdfast dkim rotate")]
pub(super) enum Dkim {
    /// Show the keys, which of them sign for each domain, and why the newest keys do not sign yet
    ///
    /// A key signs for a domain once all the domain's name servers have the record that holdfast dns show prints. The cluster
    /// notices a new record within five minutes. To sign despite a broken name server, list that server in dkim_skip_name_servers
    /// of the cluster file.
    #[command(after_help = "Example:\n  holdfast dkim show\n\n\
        Exit status: 0 every domain signs with the newest keys; 3 one does not; 1 the query failed")]
    Show,
    /// Generate new keys
    ///
    /// The current keys sign for a domain until the domain has the records of the new keys, and are kept for seven more days.
    /// There are at most two pairs of keys, so a second rotation waits for the first. If the cluster serves a zone, it rotates
    /// the keys automatically twice a year.
    #[command(after_help = "Examples:\n  holdfast dkim rotate\n  holdfast dkim rotate --revoke")]
    Rotate {
        /// Drop the current keys immediately, after a theft. Queued mail loses its signature, and new mail is unsigned until the
        /// new records are published
        #[arg(long)]
        revoke: bool,
    },
}

pub(super) fn run(global: &Global, dkim: &Dkim) -> anyhow::Result<ExitCode> {
    let client = AdminClient::new(global.cluster()?)?;
    ensure!(
        client.config().outbound.is_some(),
        "no mail leaves this cluster, so it signs none: its cluster file has no [outbound]"
    );
    let report = global.block_on(client.call_any(&GetDkim {}))??;
    let Dkim::Rotate { revoke } = *dkim else {
        return show(global, &report, client.config().signatures());
    };
    global.block_on(client.call_any(&RotateDkim { revoke }))??;
    let is_signing = |is_newest| {
        report
            .keys
            .iter()
            .any(|key| key.is_newest == is_newest && key.domains > 0)
    };
    let has_former = report.keys.iter().any(|key| !key.is_newest);
    let summary = match revoke {
        true => "the keys are revoked, and the cluster generates new ones",
        false if has_former && is_signing(true) => "the cluster generates new keys once the former ones are removed",
        false => "the cluster generates new keys",
    };
    let next_step = match client.config().service.zone {
        Some(_) => "holdfast dkim show says when they sign",
        None => "bring your DNS in line with holdfast dns show, and run holdfast dns check",
    };
    global.report_done(&format!("{summary}: {next_step}"), &RotateDkim { revoke })?;
    Ok(ExitCode::SUCCESS)
}

fn show(global: &Global, report: &DkimReport, signatures: Signatures) -> anyhow::Result<ExitCode> {
    if global.json {
        output::json(report)?;
    } else if signatures == Signatures::None {
        note("no mail is signed: the cluster file says dkim = \"none\" for every outbound route");
    } else if report.keys.is_empty() {
        note(NO_KEYS);
    } else {
        output::rows(&Rows {
            kind: Some("key"),
            header: &["SELECTOR", "STATE", "MADE (UTC)", "DOMAINS", "GOES"],
            rows: &Vec::from_iter(report.keys.iter().map(|key| key_cells(key, signatures))),
            empty_text: "",
        })?;
        output::gap()?;
        output::rows(&Rows {
            kind: Some("domain"),
            header: &["DOMAIN", "SIGNED BY", "NOTE"],
            rows: &Vec::from_iter(report.domains.iter().map(domain_cells)),
            empty_text: "the cluster has no domain",
        })?;
        if report.is_asked {
            note("new keys were requested: they are generated once no mail needs one of the two pairs");
        }
    }
    let is_healthy = !report.keys.is_empty() && report.domains.iter().all(|row| row.lack.is_none());
    Ok(if is_healthy {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}

fn key_cells(key: &DkimKeyRow, signatures: Signatures) -> Vec<Cell> {
    let state = match key.domains {
        _ if !signatures.includes(key.algorithm) => Tone::Plain.cell("unused"),
        0 if key.is_newest => Tone::Warning.cell("waiting"),
        0 => Tone::Plain.cell("retired"),
        _ => Tone::Good.cell("signing"),
    };
    vec![
        key.selector.as_str().into(),
        state,
        output::time(key.made_ms).into(),
        key.domains.to_string().into(),
        key.end_ms.map_or_else(|| "-".to_owned(), output::time).into(),
    ]
}

fn domain_cells(row: &DkimDomainRow) -> Vec<Cell> {
    let selectors = if row.selectors.is_empty() {
        Tone::Bad.cell("none")
    } else {
        Tone::Good.cell(row.selectors.join(","))
    };
    let problem = Tone::Warning.cell(row.lack.clone().unwrap_or_default());
    vec![row.domain.as_str().into(), selectors, problem]
}
