//! `holdfast backup run`: asks the nodes to write a base snapshot of every group, and waits for the snapshots.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::ExitCode;

use admin_api::{BackupGroupRow, BackupReport, GetBackup, RunBackup, group_list};
use anyhow::{Context, bail, ensure};
use backup_archive::destination::Address;
use clap::Args;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use super::access::LocationOptions;
use super::set_up::set_up;
use super::status::collect_reports;
use crate::admin_client::AdminClient;
use crate::command::config::counted;
use crate::command::mailbox::deleted;
use crate::command::{Global, block_on, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{BACKUP_ERROR_TIMEOUT, BACKUP_POLL_INTERVAL, BACKUP_STALL_TIMEOUT};
use crate::output;
use crate::progress::Progress;

/// Write a backup now; with --to, also set the location of future backups
///
/// The nodes write the backup while they serve mail, and add only what has changed. They read back a seventh of the existing
/// archive and rewrite what is damaged. After the first run they also archive every change, and run automatically according to
/// holdfast backup schedule. Interrupting this command does not stop the backup.
#[derive(Args)]
#[command(mut_group("LocationOptions", |group| group.requires("to")), after_help = "\
A directory has to be the same shared one on all nodes. Giving the current location again updates its credential.

Examples:
  holdfast backup run --to /mnt/backup/mail
  holdfast backup run --to backup@vault.example.org:mail --ssh-key backup_ed25519
  holdfast backup run

Exit status: 0 the backup is complete; 1 it has not begun; 3 it lacks message bodies, or it is not finished and the \
cluster keeps trying.")]
pub(in crate::command) struct Run {
    /// An empty location, or one with an archive of this cluster [default: the current location]
    #[arg(long, value_name = "PLACE")]
    to: Option<Address>,
    /// The backup key file; created if missing [default: backup.key beside the administrator's certificate]
    #[arg(long, value_name = "FILE", requires = "to")]
    key: Option<PathBuf>,
    /// Return as soon as the run has begun
    #[arg(long)]
    no_wait: bool,
    /// Do not ask for confirmation before replacing the current location; implied without a terminal
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    options: LocationOptions,
}

#[derive(Default, Serialize)]
struct Outcome {
    place: String,
    run_ms: u64,
    is_complete: bool,
    groups: usize,
    /// The groups that have no verified base snapshot from this run yet.
    lacking: Vec<u32>,
    /// The groups whose base snapshot lacks message bodies.
    missing: Vec<MissingRow>,
    added_bytes: u64,
    errors: BTreeSet<String>,
}

#[derive(Serialize)]
struct MissingRow {
    group: u32,
    pieces: u64,
}

pub(super) fn run(global: &Global, run: &Run) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    let previous = global.block_on(client.call_any(&GetBackup {}))??;
    let (destination, run_ms) = match &run.to {
        Some(to) => {
            let destination = (to, run.options.credential(to)?);
            let run_ms = set_up(
                global,
                &client,
                destination,
                run.key.as_deref(),
                (previous.place, run.yes),
            )?;
            (to.to_string(), run_ms)
        }
        None => {
            let run_ms = global.block_on(client.call_any(&RunBackup {}))??;
            (previous.place.unwrap_or_default(), run_ms)
        }
    };
    let mut outcome = Outcome {
        place: destination,
        run_ms,
        ..Outcome::default()
    };
    let destination = output::escaped(&outcome.place);
    if run.no_wait {
        let text = format!("the backup to {destination} has begun: holdfast backup status shows its progress");
        return global.report_done(&text, &outcome).map(|()| ExitCode::SUCCESS);
    }
    let progress = global.progress();
    let wait_result = block_on(&progress, wait(&client, &progress, &mut outcome))?;
    drop(progress);
    if let Err(error) = wait_result {
        note(&output::escaped(&format!("the backup is not complete: {error:#}")));
        if global.json {
            output::json(&outcome)?;
        }
        return Ok(NEEDS_ATTENTION.into());
    }
    let (groups, bytes) = (
        counted(outcome.groups, "group", "groups"),
        output::bytes(outcome.added_bytes),
    );
    global.report_done(
        &format!("backed up {groups} to {destination}, and added {bytes}"),
        &outcome,
    )?;
    Ok(ExitCode::SUCCESS)
}

/// Waits as long as the nodes make progress. Shows each error once and keeps waiting, because another node may take over.
async fn wait(client: &AdminClient, progress: &Progress, outcome: &mut Outcome) -> anyhow::Result<()> {
    let (mut last_progress_at, mut reported_nodes) = (Instant::now(), BTreeSet::new());
    loop {
        sleep(BACKUP_POLL_INTERVAL).await;
        let mut report = match client.call_any(&GetBackup {}).await {
            Ok(report) => report,
            Err(_) if last_progress_at.elapsed() < BACKUP_ERROR_TIMEOUT => continue,
            Err(error) => return Err(error).context("no node reports its progress"),
        };
        let is_written = |row: &BackupGroupRow| row.base.is_some_and(|base| base.run_ms >= outcome.run_ms);
        if report.groups.iter().all(is_written) {
            // The node that answered may be unable to read the base snapshots back.
            report = collect_reports(client).await.unwrap_or(report);
        }
        if report.place.as_ref() != Some(&outcome.place) {
            bail!("the backup was stopped, or its location was changed");
        }
        if outcome.update(&report) {
            last_progress_at = Instant::now();
        }
        if outcome.lacking.is_empty() {
            return outcome.ensure_no_missing_bodies();
        }
        let label = format!("backing up: {} added", output::bytes(outcome.added_bytes));
        progress.set_count(&label, outcome.groups - outcome.lacking.len(), outcome.groups);
        let pending_groups = report.groups.iter().filter(|row| outcome.lacking.contains(&row.group));
        for error in pending_groups.filter_map(|row| row.error.as_ref()) {
            if error.run_ms >= outcome.run_ms && reported_nodes.insert(error.node.clone()) {
                progress.suspend(|| note(&output::escaped(&format!("node {}: {}", error.node, error.text))));
            }
        }
        let stall_timeout = if outcome.errors.is_empty() {
            BACKUP_STALL_TIMEOUT
        } else {
            BACKUP_ERROR_TIMEOUT
        };
        if last_progress_at.elapsed() >= stall_timeout {
            let groups = group_list(outcome.lacking.iter().copied());
            bail!("no node has written and verified {groups}. The cluster keeps trying: see holdfast backup status");
        }
    }
}

impl Outcome {
    fn ensure_no_missing_bodies(&self) -> anyhow::Result<()> {
        let pieces: u64 = self.missing.iter().map(|row| row.pieces).sum();
        ensure!(
            pieces == 0,
            "no replica has {} of message bodies in {}. All other mail is backed up, and holdfast check --mail names the messages",
            deleted::counted(pieces, "piece"),
            group_list(self.missing.iter().map(|row| row.group))
        );
        Ok(())
    }

    /// Updates the outcome from a report. Returns whether the run is making progress.
    fn update(&mut self, report: &BackupReport) -> bool {
        let base_of = |row: &BackupGroupRow| row.base.filter(|base| base.run_ms >= self.run_ms);
        let is_done = |row: &&BackupGroupRow| base_of(row).is_some_and(|base| base.is_unverified != Some(true));
        let pending_groups = Vec::from_iter(report.groups.iter().filter(|row| !is_done(row)));
        let running = || pending_groups.iter().filter_map(|row| row.running.as_ref());
        let completed_bytes = report.groups.iter().filter_map(base_of).map(|base| base.added_bytes);
        let added_bytes = completed_bytes
            .chain(running().map(|running| running.added_bytes))
            .sum();
        let errors = pending_groups.iter().filter_map(|row| row.error.as_ref());
        let errors = errors.filter(|error| error.run_ms >= self.run_ms);
        self.errors = errors
            .map(|error| format!("node {}: {}", error.node, error.text))
            .collect();
        if pending_groups.iter().any(|row| base_of(row).is_some()) {
            self.errors.extend(report.troubles.iter().cloned());
        }
        let missing = |row: &BackupGroupRow| {
            let (group, pieces) = (row.group, base_of(row)?.missing_pieces);
            (pieces > 0).then_some(MissingRow { group, pieces })
        };
        self.missing = report.groups.iter().filter_map(missing).collect();
        let has_progressed = running().next().is_some() || pending_groups.len() != self.lacking.len();
        self.lacking = pending_groups.iter().map(|row| row.group).collect();
        (self.groups, self.added_bytes) = (report.groups.len(), added_bytes);
        self.is_complete = pending_groups.is_empty() && self.missing.is_empty();
        has_progressed
    }
}
