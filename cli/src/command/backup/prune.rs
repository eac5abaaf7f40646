//! `holdfast backup prune`: deletes data older than the retention period.
//!
//! Invariant: a fault in one group does not prevent pruning the others.

use std::process::ExitCode;

use backup_archive::destination::Address;
use backup_archive::{Archive, ArchiveError, DestinationErrorKind, PruneReport};
use clap::Args;
use mail_model::{GroupId, LogPosition};
use serde::Serialize;

use super::DAY_MS;
use super::access::LocationOptions;
use crate::command::{Global, block_on, note};
use crate::exit::NEEDS_ATTENTION;
use crate::output;
use crate::progress::Progress;

/// Delete archive data that is not needed to restore the last N days
#[derive(Args)]
#[command(after_help = "\
It needs no node and no backup key, but a credential that may write and delete. The cluster may write meanwhile. The latest complete backup of \
each group stays, however old it is. Erased mail leaves the archive with the last backup that has it. The age of a backup is that of its \
file, so preserve file times when you copy an archive. Legal holds do not stop pruning: held data is in each new backup, but what was \
deleted before a legal hold began is only in older ones.

Examples:
  holdfast backup prune /mnt/backup --keep-days 30 --dry-run
  holdfast backup prune backup@vault.example.org:mail --keep-days 90 --quiet

Exit status: 0 done; 1 nothing was deleted; 3 some groups were not pruned.")]
pub(in crate::command) struct Prune {
    /// The location of the archive
    place: Address,
    /// Keep every point in time within this many days restorable
    #[arg(long, value_name = "N")]
    keep_days: u32,
    /// Delete nothing, and show what would be deleted
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    options: LocationOptions,
}

#[derive(Default, Serialize)]
struct Report {
    is_dry_run: bool,
    kept_from_ms: u64,
    backups: u64,
    log_files: u64,
    packs: u64,
    freed_bytes: u64,
    troubles: Vec<PruneFailure>,
}

/// Why a group was not pruned.
#[derive(Serialize)]
struct PruneFailure {
    group: u32,
    text: String,
}

pub(super) fn run(global: &Global, prune: &Prune) -> anyhow::Result<ExitCode> {
    anyhow::ensure!(
        !prune.place.reads_versions(),
        "older versions can only be read: the bucket's lifecycle rules delete them"
    );
    let progress = global.progress();
    progress.set_message("reading the archive");
    let report = block_on(&progress, prune_all_groups(prune, &progress))??;
    drop(progress);
    let text = format!(
        "{} {} (backups of groups: {}, files of the log: {}, packs: {}); every time after {} UTC stays restorable",
        if prune.dry_run { "would free" } else { "freed" },
        output::bytes(report.freed_bytes),
        report.backups,
        report.log_files,
        report.packs,
        output::time(report.kept_from_ms)
    );
    global.report_done(&text, &report)?;
    for PruneFailure { group, text } in &report.troubles {
        note(&format!("group {group} was not pruned: {text}"));
    }
    Ok(if report.troubles.is_empty() {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}

async fn prune_all_groups(prune: &Prune, progress: &Progress) -> anyhow::Result<Report> {
    let now_ms = u64::try_from(jiff::Timestamp::now().as_millisecond())?;
    let mut report = Report {
        is_dry_run: prune.dry_run,
        kept_from_ms: now_ms.saturating_sub(u64::from(prune.keep_days) * DAY_MS),
        ..Report::default()
    };
    let archive = prune.options.open(&prune.place).await?;
    let groups = archive.groups().await?;
    for (number, group) in groups.iter().enumerate() {
        progress.set_count("pruning groups", number, groups.len());
        let oldest = if report.is_untouched() {
            Some(oldest_backup(&archive, *group).await?)
        } else {
            None
        };
        match backup_archive::prune(&archive, *group, report.kept_from_ms, prune.dry_run).await {
            Ok(pruned) => report.add(pruned),
            // A credential may allow deleting but not copying. Backups are deleted first, so an unchanged oldest backup shows
            // that nothing was deleted.
            Err(ArchiveError::Place(error))
                if error.kind == DestinationErrorKind::Denied
                    && oldest.is_some()
                    && oldest == oldest_backup(&archive, *group).await.ok() =>
            {
                return Err(error.into());
            }
            // The location is unreachable: every further group would wait just as long and fail.
            Err(ArchiveError::Place(error)) if archive.groups().await.is_err() => {
                report.record_failure(group.0, format!("{error}; the remaining groups were skipped"));
                break;
            }
            Err(ArchiveError::Fault(fault)) => {
                report.record_failure(group.0, format!("{fault}; holdfast backup check says what to do"));
            }
            Err(error) => report.record_failure(group.0, error.to_string()),
        }
    }
    Ok(report)
}

async fn oldest_backup(archive: &Archive, group: GroupId) -> Result<Option<LogPosition>, ArchiveError> {
    Ok(archive.history(group).await?.bases().first().copied())
}

impl Report {
    fn add(&mut self, pruned: PruneReport) {
        self.backups += pruned.bases;
        self.log_files += pruned.segments;
        self.packs += pruned.packs;
        self.freed_bytes += pruned.freed_bytes;
    }

    fn record_failure(&mut self, group: u32, text: String) {
        self.troubles.push(PruneFailure { group, text });
    }

    /// Whether nothing has been deleted and nothing has failed yet.
    fn is_untouched(&self) -> bool {
        self.backups + self.log_files + self.packs == 0 && self.troubles.is_empty()
    }
}
