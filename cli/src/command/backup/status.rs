//! `holdfast backup status`: the state of the backup as the nodes report it. The nodes read back the latest base snapshots, but
//! no packs.

use std::process::ExitCode;

use admin_api::{BackupGroupRow, BackupReport, GetBackup};
use clap::Args;

use super::schedule::{NO_BACKUP, describe_schedule};
use crate::admin_client::{AdminClient, CallError};
use crate::command::mailbox::deleted::counted;
use crate::command::{Global, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::STATUS_TIMEOUT;
use crate::output::{self, Cell, Rows, Tone};

/// Show the location, age and errors of the backup
#[derive(Args)]
#[command(after_help = "\
BASE is the group's latest complete state in the archive. BEHIND is how long its later changes have waited. Times are in UTC.

Exit status: 0 all is well; 1 the query failed; 3 there is no backup, or it fails, is too old, has an \
open gap, lacks message bodies, or a base cannot be read.

Examples:
  holdfast backup status
  holdfast backup status --json")]
pub(in crate::command) struct Status {}

pub(super) fn run(global: &Global, _: &Status) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    let report = global.block_on(collect_reports(&client))??;
    match &report.place {
        _ if global.json => output::json(&report)?,
        None => note(NO_BACKUP),
        Some(destination) => show(destination, &report)?,
    }
    Ok(if report.place.is_some() && report.troubles.is_empty() {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}

/// Warns that the backup still contains the erased mail. Does not fail if the cluster does not answer.
pub(in crate::command) fn warn_backup_retains_mail(global: &Global, client: &AdminClient) {
    warn_backup_retains(global, client, "this mail");
}

pub(in crate::command) fn warn_backup_retains(global: &Global, client: &AdminClient, what: &str) {
    if let Ok(Ok(BackupReport { place: Some(place), .. })) = global.block_on(client.call_any(&GetBackup {})) {
        note(&format!(
            "the backup in {} keeps {what} until holdfast backup prune removes what is older than today",
            output::escaped(&place)
        ));
    }
}

/// The merged reports of all nodes that answer.
pub(super) async fn collect_reports(client: &AdminClient) -> Result<BackupReport, CallError> {
    let answers = client.call_all(&GetBackup {}, STATUS_TIMEOUT).await;
    match BackupReport::merged(answers.into_iter().filter_map(|(_, answer)| answer.ok())) {
        Some(merged) => Ok(merged),
        None => client.call_any(&GetBackup {}).await,
    }
}

fn show(destination: &str, report: &BackupReport) -> std::io::Result<()> {
    output::rows(&Rows {
        kind: Some("group"),
        header: &["GROUP", "BASE", "BEHIND", "NOTE"],
        rows: &Vec::from_iter(report.groups.iter().map(cells)),
        empty_text: "",
    })?;
    output::gap()?;
    let oldest = report.groups.iter().map(|row| row.base.map(|base| base.began_ms)).min();
    let oldest = match oldest.flatten() {
        Some(ms) => {
            let now_ms = u64::try_from(jiff::Timestamp::now().as_millisecond()).unwrap_or(0);
            format!("{} ago", output::duration(now_ms.saturating_sub(ms) / 1_000))
        }
        None => "none yet".to_owned(),
    };
    let lines = [
        format!("place: {destination}"),
        format!("schedule: {}", describe_schedule(report)),
        format!("latest backup of all groups: {oldest}"),
    ];
    lines.iter().try_for_each(|line| output::line(&output::escaped(line)))?;
    let mut problems = report.troubles.iter();
    problems.try_for_each(|problem| output::line(&Tone::Bad.cell(problem).painted()))
}

fn cells(row: &BackupGroupRow) -> Vec<Cell> {
    let error = row
        .error
        .as_ref()
        .map(|error| format!("{}: {}", error.node, error.text));
    let running = row.running.as_ref();
    let running = running.map(|writer| {
        format!(
            "{} writes a base: {} added",
            writer.node,
            output::bytes(writer.added_bytes)
        )
    });
    let gap = row.gap.map(|gap| {
        let until = gap.until_ms.map_or_else(|| "now".to_owned(), output::time);
        format!("gap from {} until {until}", output::time(gap.after_ms))
    });
    let missing = row.base.map(|base| base.missing_pieces).filter(|pieces| *pieces > 0);
    let missing = missing.map(|pieces| format!("lacks {} of message bodies", counted(pieces, "piece")));
    let unverified = row.base.filter(|base| base.is_unverified == Some(true));
    let unverified = unverified.map(|_| "the base is not verified".to_owned());
    let is_bad = error.is_some() || missing.is_some() || row.gap.is_some_and(|gap| gap.until_ms.is_none());
    let notes = Vec::from_iter([error, missing, unverified, running, gap].into_iter().flatten());
    vec![
        row.group.to_string().into(),
        row.base
            .map_or_else(|| Tone::Warning.cell("none"), |base| output::time(base.began_ms).into()),
        row.archived_ms
            .map_or_else(|| "-".to_owned(), |_| output::duration(row.behind_s))
            .into(),
        if is_bad { Tone::Bad } else { Tone::Plain }.cell(notes.join("; ")),
    ]
}
