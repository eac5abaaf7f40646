//! `holdfast backup check`: reads a whole archive, and reports each fault with advice.

use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};

use admin_api::BackupCheckOutput;
use backup_archive::destination::Address;
use backup_archive::{CheckReport, Fault, FaultKind};
use clap::Args;
use serde::Serialize;

use super::access::{KeyOption, LocationOptions};
use super::archived::ArchivedPositions;
use super::list::{GapRow, show_gaps};
use super::replay;
use crate::command::config::counted;
use crate::command::{Global, note};
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Rows, Tone};
use crate::runtime::Runtime;

/// The advice for each fault needs a running cluster. Without one, a damaged file may still have the only copy of some mail.
const ADVICE_WITHOUT_CLUSTER: &str = "if the cluster is gone, delete nothing: holdfast backup restore PLACE --cluster --dry-run shows \
    what these faults cost, and --accept-gap restores the rest";

/// Read every byte of an archive, and report damaged or missing data
#[derive(Args)]
#[command(after_help = "\
Without --key it needs no node and no backup key, and verifies that every file is intact, that every backup has all its pieces and \
message bodies, and that no group's log ends early. It shows where each group ends. With --key it also decrypts everything, \
and has holdfast-node replay and check the latest state of all accounts; that needs free space in $TMPDIR for the rows and the newest \
log of one group. A gap that the cluster itself left is shown, but is not a fault.

Examples:
  holdfast backup check /mnt/backup
  holdfast backup check backup@vault.example.org:mail --key backup.key

Exit status: 0 the archive is whole; 1 it could not be read; 3 it has faults, lacks bodies, or a log ends early.")]
pub(in crate::command) struct Check {
    /// The location of the archive; s3://BUCKET/PREFIX@versions reads the originals of overwritten and deleted files
    pub(super) place: Address,
    #[command(flatten)]
    key: KeyOption,
    #[command(flatten)]
    options: LocationOptions,
}

#[derive(Serialize)]
struct Report {
    files: u64,
    bytes: u64,
    is_decrypted: bool,
    latest_ms: Option<u64>,
    lost_bodies: u64,
    faults: Vec<FaultRow>,
    gaps: Vec<GapRow>,
    groups: Vec<EndRow>,
    replayed: Option<BackupCheckOutput>,
    advice_without_cluster: Option<&'static str>,
}

/// The latest restorable state of a group.
#[derive(Serialize)]
struct EndRow {
    group: u32,
    latest_ms: u64,
}

#[derive(Serialize)]
struct FaultRow {
    file: String,
    flaw: &'static str,
    text: String,
    advice: &'static str,
}

pub(super) fn run(global: &Global, check: &Check) -> anyhow::Result<ExitCode> {
    // Both steps share one runtime, which owns the connection to the archive.
    let runtime = Runtime::new()?;
    let start_progress = || {
        let progress = global.progress();
        progress.set_message("reading the archive");
        progress
    };
    let archive = runtime.block_on(Some(&start_progress()), check.options.open(&check.place))?;
    let key = check.key.is_specified().then(|| check.key.key(global, archive.label()));
    let key = key.transpose()?;

    let archived_positions = runtime.block_on(None, ArchivedPositions::fetch(global, &check.place));
    let (progress, bytes_read) = (start_progress(), AtomicU64::new(0));
    let on_bytes_read = |bytes: u64| {
        let bytes_read = bytes_read.fetch_add(bytes, Ordering::Relaxed) + bytes;
        progress.set_message(format!("checking: {} read", output::bytes(bytes_read)));
    };
    let mut check_report = runtime.block_on(
        Some(&progress),
        backup_archive::check(&archive, key.as_ref(), &on_bytes_read),
    )?;
    archived_positions.compare(&mut check_report);
    let mut report = Report::new(&check_report, key.is_some());
    if let Some(key) = &key {
        progress.set_message("replaying the latest state");
        progress.reveal();
        let credential = check.options.local_credential(&check.place)?;
        match replay::check(&check.place, &credential, key) {
            Ok(replayed) => report.replayed = Some(replayed),
            Err(error) if report.faults.is_empty() => return Err(error),
            Err(error) => progress.suspend(|| note(&format!("{error:#}"))),
        }
    }
    drop(progress);
    let is_intact = report.faults.is_empty() && report.findings().is_empty();
    report.advice_without_cluster = (!is_intact).then_some(ADVICE_WITHOUT_CLUSTER);

    if global.json {
        output::json(&report)?
    } else {
        show(global, &report)?
    }
    Ok(if is_intact {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}

impl Report {
    fn new(check_report: &CheckReport, is_decrypted: bool) -> Self {
        let gaps = check_report.gaps.iter().map(|(group, gap)| GapRow::new(*group, *gap));
        let ends = check_report.latest.iter().map(|(group, latest)| EndRow {
            group: group.0,
            latest_ms: latest.time_ms,
        });
        Self {
            files: check_report.files,
            bytes: check_report.bytes,
            is_decrypted,
            latest_ms: check_report.latest.values().map(|latest| latest.time_ms).max(),
            lost_bodies: check_report.lost_blobs,
            faults: check_report.faults.iter().map(FaultRow::from_fault).collect(),
            gaps: gaps.collect(),
            groups: ends.collect(),
            replayed: None,
            advice_without_cluster: None,
        }
    }

    fn findings(&self) -> &[String] {
        self.replayed.as_ref().map_or(&[], |replayed| &replayed.findings)
    }
}

impl FaultRow {
    fn from_fault(fault: &Fault) -> Self {
        let flaw = match fault.kind {
            FaultKind::Missing => "missing",
            FaultKind::CutOff(_) => "cut-off",
            FaultKind::Damaged => "damaged",
            FaultKind::Forged => "forged",
            FaultKind::LacksPieces { .. } => "lacks-pieces",
            FaultKind::LacksEntries { .. } => "lacks-entries",
            FaultKind::EndsEarly(_) => "ends-early",
            FaultKind::LacksBodies(_) => "lacks-bodies",
        };
        Self {
            file: fault.file.clone(),
            flaw,
            text: fault.kind.to_string(),
            advice: advice(fault),
        }
    }
}

fn advice(fault: &Fault) -> &'static str {
    // `groups/GROUP/FOLDER/…`, `receipts/GROUP/…`, or a label.
    let parts = Vec::from_iter(fault.file.split('/'));
    let folder = if parts[0] == "receipts" {
        parts.first()
    } else {
        parts.get(2)
    };
    match (folder.copied(), &fault.kind) {
        (None, _) => "the other copy is enough: delete this one, and holdfast backup run --to PLACE writes it again",
        (_, FaultKind::Forged) => "find out who else writes to this location, then delete the file",
        (Some("receipts"), FaultKind::Missing) => "holdfast backup run writes it again",
        (Some("receipts"), _) => "delete the file, and holdfast backup run writes it again",
        (_, FaultKind::EndsEarly(_)) => "holdfast backup status says why; the log catches up once that is repaired",
        (_, FaultKind::LacksBodies(_)) => {
            "holdfast check --mail names the messages: restore them, or delete them and run holdfast mailbox forget; then holdfast backup run"
        }
        (Some("bases"), FaultKind::Missing) if parts.len() > 3 => {
            "holdfast backup run writes a new base; this fault stays until prune, or until you delete its receipt"
        }
        (Some("bases"), FaultKind::Damaged | FaultKind::CutOff(_)) => {
            "delete the file and its receipt, and holdfast backup run writes a new base"
        }
        (Some("log"), _) => {
            "the log cannot be written again: holdfast backup run ends the gap, and prune removes it in time"
        }
        (_, FaultKind::Missing) => "holdfast backup run writes it again",
        (_, FaultKind::LacksPieces { .. }) => {
            "holdfast backup run writes the pieces that the cluster still has; if this fault stays, delete the file"
        }
        _ => {
            "holdfast backup run writes again what the cluster still has of it; delete the file unless that reports missing bodies"
        }
    }
}

fn show(global: &Global, report: &Report) -> std::io::Result<()> {
    let row = |fault: &FaultRow| {
        vec![
            fault.file.as_str().into(),
            Tone::Bad.cell(&fault.text),
            fault.advice.into(),
        ]
    };
    let mut rows: Vec<_> = report.faults.iter().map(row).collect();
    let advice = "holdfast check shows whether the cluster has this too; if not, holdfast backup run";
    let finding_row = |text: &String| vec!["the latest state".into(), Tone::Bad.cell(text), advice.into()];
    rows.extend(report.findings().iter().map(finding_row));
    output::rows(&Rows {
        kind: Some("fault"),
        header: &["file", "fault", "what to do"],
        rows: &rows,
        empty_text: "the archive is whole",
    })?;
    report.advice_without_cluster.into_iter().for_each(note);
    show_gaps(&report.gaps)?;
    if !global.quiet {
        let end = |row: &EndRow| vec![row.group.to_string().into(), output::time(row.latest_ms).into()];
        output::gap()?;
        output::rows(&Rows {
            kind: Some("group"),
            header: &["group", "latest change (UTC)"],
            rows: &Vec::from_iter(report.groups.iter().map(end)),
            empty_text: "no group can be restored",
        })?;
        note(&format!(
            "{} {} files ({}) and found {}",
            if report.is_decrypted { "decrypted" } else { "read" },
            report.files,
            output::bytes(report.bytes),
            counted(rows.len(), "fault", "faults")
        ));
        if let Some(BackupCheckOutput { accounts, messages, .. }) = &report.replayed {
            note(&format!(
                "replayed the latest state (accounts: {accounts}, messages: {messages})"
            ));
        }
    }
    Ok(())
}
