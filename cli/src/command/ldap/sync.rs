//! `holdfast ldap sync`: copies accounts and teams from another directory server now.

use std::process::ExitCode;

use admin_api::{GetSync, PreviewSync, StartSync, StartedSync, SyncChange, SyncOutcome};
use anyhow::Context;
use mail_model::Level;
use tokio::time::sleep;

use super::source::ensure_configured;
use crate::admin_client::AdminClient;
use crate::command::{Global, block_on, level, note};
use crate::exit;
use crate::limits::{SYNC_PROGRESS_INTERVAL, SYNC_REASONS_SHOWN_MAX};
use crate::output::{self, Cell, Rows};
use crate::progress::Progress;

/// Copy people and groups from the directory server in the cluster file now; the first copy starts the schedule
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  holdfast ldap sync --dry-run\n  holdfast ldap sync\n\n\
    Exit status: 0 all is copied; 1 it failed, and nothing changed; 3 entries are skipped, removals are held, or it is done \
    in part; 5 the node stopped answering")]
pub(in crate::command) struct SyncArguments {
    /// Show what would change, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// Carry out removals even if they exceed removals_percent_max
    #[arg(long)]
    accept_removals: bool,
}

pub(super) fn run(global: &Global, client: &AdminClient, arguments: &SyncArguments) -> anyhow::Result<ExitCode> {
    ensure_configured(client)?;
    global.block_on(level::ensure_reached(client, Level::SIGN_IN))??;
    let accept_removals = arguments.accept_removals;
    let started = if arguments.dry_run {
        global.block_on(client.call_with_retries(&PreviewSync { accept_removals }))??
    } else {
        global.block_on(client.call_with_retries(&StartSync { accept_removals }))??
    };
    let progress = global.progress();
    let result = block_on(&progress, follow(client, &started, &progress))?;
    drop(progress);
    let outcome = match result {
        Err(error) if !arguments.dry_run => {
            note(&format!(
                "the copy may be done in part, or still run: {error:#}; repeat the command"
            ));
            return Ok(exit::UNCERTAIN.into());
        }
        result => result?,
    };
    if global.json {
        output::json(&outcome)?
    } else {
        show(global, &outcome)?
    }
    if let Some(error) = &outcome.error {
        note(&format!("the copy has failed: {}", output::escaped(error)));
    }
    Ok(match (&outcome.error, outcome.held_removals + outcome.skipped) {
        (Some(_), _) if outcome.planned == 0 => exit::NOT_DONE.into(),
        (None, 0) => ExitCode::SUCCESS,
        _ => exit::NEEDS_ATTENTION.into(),
    })
}

/// Polls the node that runs the copy until it has ended.
async fn follow(client: &AdminClient, started: &StartedSync, progress: &Progress) -> anyhow::Result<SyncOutcome> {
    let mut nodes = client.config().nodes.iter();
    let node = nodes.find(|node| node.name.to_string() == started.node);
    let node = node.with_context(|| format!("the cluster file has no node {}", started.node))?;
    progress.set_message("reading the directory server");
    loop {
        sleep(SYNC_PROGRESS_INTERVAL).await;
        let reply = client.call(node, &GetSync { id: started.id }).await?;
        if let Some(outcome) = reply.outcome {
            return Ok(outcome);
        }
        if reply.planned > 0 {
            progress.set_count("copying", reply.changed as usize, reply.planned as usize);
        }
    }
}

fn show(global: &Global, outcome: &SyncOutcome) -> anyhow::Result<()> {
    if outcome.people == 0 {
        return Ok(());
    }
    show_changes("change", "ACTION", &outcome.changes)?;
    if !outcome.held.is_empty() {
        output::gap()?;
        show_changes("held", "HELD", &outcome.held)?;
    }
    for reason in outcome.skip_reasons.iter().take(SYNC_REASONS_SHOWN_MAX) {
        note(&format!("skipped: {}", output::escaped(reason)));
    }
    let SyncOutcome {
        people,
        ignored,
        teams,
        changed,
        skipped,
        held_removals,
        ..
    } = outcome;
    if !global.quiet {
        let verb = if outcome.dry_run { "to change" } else { "changed" };
        note(&format!(
            "people found: {people}, of them in other domains: {ignored}; groups found: {teams}; {verb}: {changed}; skipped: {skipped}"
        ));
    }
    if *held_removals > 0 {
        note(&format!(
            "removals that are held: {held_removals}; if they are right, repeat with --accept-removals"
        ));
    }
    Ok(())
}

fn show_changes(kind: &str, heading: &str, changes: &[SyncChange]) -> std::io::Result<()> {
    let row =
        |change: &SyncChange| Vec::from([&change.action, &change.kind, &change.name, &change.details].map(Cell::from));
    output::rows(&Rows {
        kind: Some(kind),
        header: &[heading, "KIND", "NAME", "DETAILS"],
        rows: &Vec::from_iter(changes.iter().map(row)),
        empty_text: "no account or team changes",
    })
}
