//! `holdfast ldap source`: the directory server that accounts are copied from.

use std::process::ExitCode;

use admin_api::{GetNode, LastSync, NodeReport, UnlinkAccount};
use anyhow::ensure;
use clap::Subcommand;
use cluster_config::SourceKind;
use inspect::cluster_status::ClusterStatus;
use inspect::problem::{Problem, ProblemKind};
use serde::Serialize;

use crate::admin_client::AdminClient;
use crate::command::{Changed, Global, note};
use crate::exit;
use crate::limits::STATUS_TIMEOUT;
use crate::output::{self, Cell, Rows, Tone};

/// Inspect the directory server that accounts are copied from, or detach an account from it
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast ldap source status")]
pub(in crate::command) enum Source {
    /// Show which nodes reach which servers, and the result of the latest copy
    #[command(after_help = "Example:\n  holdfast ldap source status\n\n\
        Exit status: 0 all is well; 3 there is a problem with the servers or the copy")]
    Status,
    /// Make a copied account a local one, with the last password that it has logged in with
    #[command(after_help = "Example:\n  holdfast ldap source unlink ann@example.org\n\n\
        The next copy adopts the account again if it still finds the person. A blocked or removed person's account stays locked.")]
    Unlink {
        /// An address of the account
        address: String,
    },
}

#[derive(Serialize)]
struct Status<'a> {
    servers: Vec<ServerRow<'a>>,
    last_sync: Option<&'a LastSync>,
    problems: Vec<Problem>,
    /// These do not change the exit status.
    warnings: Vec<String>,
}

/// One server, as one node sees it.
#[derive(Serialize)]
struct ServerRow<'a> {
    node: &'a str,
    url: &'a str,
    error: Option<&'a str>,
}

pub(super) fn run(global: &Global, client: &AdminClient, command: &Source) -> anyhow::Result<ExitCode> {
    let Source::Unlink { address } = command else {
        return status(global, client);
    };
    let call = UnlinkAccount {
        address: address.clone(),
    };
    global.block_on(client.call_any(&call))??;
    let changed = Changed {
        what: address,
        done: "unlinked",
    };
    global.report_done(
        &format!("{} is a local account now", output::escaped(address)),
        &changed,
    )?;
    Ok(ExitCode::SUCCESS)
}

pub(super) fn ensure_configured(client: &AdminClient) -> anyhow::Result<()> {
    let page = cluster_config::page("docs/admin/ldap-source.md");
    ensure!(
        client.config().ldap_source.is_some(),
        "the cluster file has no table [ldap_source]; {page} says how to add it"
    );
    Ok(())
}

fn status(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    ensure_configured(client)?;
    let mut reports: Vec<NodeReport> = Vec::new();
    for (_, answer) in global.block_on(client.call_all(&GetNode {}, STATUS_TIMEOUT))? {
        match answer {
            Ok(report) => reports.push(report),
            Err(error) => note(&error.to_string()),
        }
    }
    let answers = reports.iter().map(|report| (report.node.clone(), Ok(report.clone())));
    let last_sync = LastSync::latest(&reports);
    let warning = last_sync.zip(client.config().ldap_source.as_ref());
    let warning =
        warning.and_then(|(last, source)| password_time_warning(source.kind, last.without_password_time, last.people));
    let mut status = Status {
        servers: reports.iter().flat_map(server_rows).collect(),
        last_sync,
        warnings: warning.into_iter().collect(),
        problems: ClusterStatus::from_reports(answers.collect(), client.config().groups).problems,
    };
    ensure!(
        !status.servers.is_empty(),
        "no node answers that runs with [ldap_source]; see holdfast status"
    );
    status
        .problems
        .retain(|problem| problem.kind == ProblemKind::LdapSource);
    if global.json {
        output::json(&status)?
    } else {
        show(&status)?
    }
    Ok(if status.problems.is_empty() {
        ExitCode::SUCCESS
    } else {
        exit::NEEDS_ATTENTION.into()
    })
}

/// Warns if a copy cannot notice the password resets of `count` people.
fn password_time_warning(kind: SourceKind, count: u64, people: u64) -> Option<String> {
    let advice = match kind {
        SourceKind::OpenLdap => {
            "The overlay ppolicy keeps pwdChangedTime from the next change on, and bind_dn has to see it"
        }
        SourceKind::ActiveDirectory => "bind_dn has to see pwdLastSet",
    };
    (count > 0).then(|| {
        format!(
            "the source tells no time of the last password change for {count} of {people} people. After a reset there, their \
             sessions and app passwords may last until somebody tries the old or the new password. {advice}"
        )
    })
}

fn server_rows(report: &NodeReport) -> impl Iterator<Item = ServerRow<'_>> {
    let servers = report.ldap_source.iter().flat_map(|source| &source.servers);
    servers.map(move |server| ServerRow {
        node: &report.node,
        url: &server.url,
        error: server.error.as_deref(),
    })
}

fn show(status: &Status<'_>) -> std::io::Result<()> {
    let row = |row: &ServerRow<'_>| {
        let state = row
            .error
            .map_or_else(|| Tone::Good.cell("works"), |error| Tone::Bad.cell(error));
        vec![Cell::from(row.node), Cell::from(row.url), state]
    };
    output::rows(&Rows {
        kind: Some("server"),
        header: &["NODE", "SERVER", "STATE"],
        rows: &Vec::from_iter(status.servers.iter().map(row)),
        empty_text: "",
    })?;
    output::gap()?;
    let mut lines = Vec::new();
    if let Some(last) = status.last_sync
        && let Some(succeeded_ms) = last.succeeded_ms
    {
        let (time, people, teams, skipped) = (output::time(succeeded_ms), last.people, last.teams, last.skipped);
        lines.push(format!(
            "last complete copy: {time} UTC; people: {people}, groups: {teams}, skipped: {skipped}"
        ));
        lines.extend(last.skip_reasons.iter().map(|reason| format!("skipped: {reason}")));
    }
    lines.extend(status.warnings.iter().map(|warning| format!("warning: {warning}")));
    lines.extend(status.problems.iter().map(Problem::to_string));
    lines.iter().try_for_each(|line| output::line(&output::escaped(line)))
}
