//! `holdfast backup list`: shows what an archive can restore, based on file names only.

use std::collections::{BTreeMap, BTreeSet};

use backup_archive::destination::Address;
use backup_archive::{Archive, ArchiveError, Gap};
use clap::Args;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::GroupId;
use serde::Serialize;

use super::DAY_MS;
use super::access::LocationOptions;
use crate::command::{Global, block_on};
use crate::limits::ARCHIVE_LIST_CONCURRENCY;
use crate::output::{self, Cell, Rows, Tone};
use crate::progress::Progress;

/// Show which times an archive can restore, and its backups, gaps and size
#[derive(Args)]
#[command(after_help = "\
It needs no node and no backup key, and looks only at file names: holdfast backup check reads the contents. Times are in UTC.

Examples:
  holdfast backup list /mnt/backup
  holdfast backup list backup@vault.example.org:mail --groups
  holdfast backup list s3://backups/mail --s3-endpoint https://s3.example.org")]
pub(in crate::command) struct List {
    /// The location of the archive
    place: Address,
    /// Show each group, too
    #[arg(long)]
    groups: bool,
    #[command(flatten)]
    options: LocationOptions,
}

#[derive(Serialize)]
struct ArchiveListing {
    cluster: String,
    key: String,
    /// The earliest time to which every group can be restored. `None` while some group has no backup.
    from_ms: Option<u64>,
    latest_ms: Option<u64>,
    backup_bytes: u64,
    log_bytes: u64,
    days: Vec<DayRow>,
    gaps: Vec<GapRow>,
    groups: Vec<GroupRow>,
}

/// The backups of one day in UTC.
#[derive(Serialize)]
struct DayRow {
    first_ms: u64,
    last_ms: u64,
    backups: usize,
    groups: usize,
}

#[derive(Serialize)]
struct GroupRow {
    group: u32,
    backups_ms: Vec<u64>,
    latest_ms: Option<u64>,
    backup_bytes: u64,
    log_bytes: u64,
}

/// A period that cannot be restored for one group.
#[derive(Serialize)]
pub(super) struct GapRow {
    group: u32,
    from_ms: u64,
    until_ms: Option<u64>,
}

impl GapRow {
    pub(super) fn new(group: GroupId, gap: Gap) -> Self {
        Self {
            group: group.0,
            from_ms: gap.after.time_ms,
            until_ms: gap.until_ms,
        }
    }
}

pub(super) fn run(global: &Global, list: &List) -> anyhow::Result<()> {
    let progress = global.progress();
    progress.set_message("reading the archive");
    let listing = block_on(&progress, async {
        let archive = list.options.open(&list.place).await?;
        anyhow::Ok(scan_archive(&archive, &progress).await?)
    })??;
    drop(progress);
    if global.json {
        return output::json(&listing);
    }
    show(&listing)?;
    if list.groups {
        show_groups(&listing.groups)?;
    }
    Ok(())
}

async fn scan_archive(archive: &Archive, progress: &Progress) -> Result<ArchiveListing, ArchiveError> {
    let ids = archive.groups_of_cluster().await?;
    let scan_group = |group: GroupId| async move {
        let (history, usage) = futures::try_join!(archive.history(group), archive.usage(group))?;
        Ok::<_, ArchiveError>((group, history, usage))
    };
    let mut scans = stream::iter(ids.clone())
        .map(scan_group)
        .buffered(ARCHIVE_LIST_CONCURRENCY);
    let (mut groups, mut gaps) = (Vec::new(), Vec::new());
    while let Some((group, history, usage)) = scans.try_next().await? {
        gaps.extend(history.gaps().into_iter().map(|gap| GapRow::new(group, gap)));
        groups.push(GroupRow {
            group: group.0,
            backups_ms: history.bases().iter().map(|base| base.time_ms).collect(),
            latest_ms: history.latest().map(|latest| latest.time_ms),
            backup_bytes: usage.base_bytes,
            log_bytes: usage.log_bytes,
        });
        progress.set_count("listing groups", groups.len(), ids.len());
    }
    let oldest_backups: Option<Vec<_>> = groups.iter().map(|row| row.backups_ms.first().copied()).collect();
    Ok(ArchiveListing {
        cluster: archive.label().cluster.to_string(),
        key: archive.label().key.to_string(),
        from_ms: oldest_backups.into_iter().flatten().max(),
        latest_ms: groups.iter().filter_map(|row| row.latest_ms).max(),
        backup_bytes: groups.iter().map(|row| row.backup_bytes).sum(),
        log_bytes: groups.iter().map(|row| row.log_bytes).sum(),
        days: backups_by_day(&groups),
        gaps,
        groups,
    })
}

fn backups_by_day(groups: &[GroupRow]) -> Vec<DayRow> {
    let mut days = BTreeMap::<u64, Vec<(u64, u32)>>::new();
    for row in groups {
        for ms in &row.backups_ms {
            days.entry(ms / DAY_MS).or_default().push((*ms, row.group));
        }
    }
    let row = |backups: Vec<(u64, u32)>| {
        Some(DayRow {
            first_ms: backups.iter().min()?.0,
            last_ms: backups.iter().max()?.0,
            backups: backups.len(),
            groups: backups.iter().map(|(_, group)| group).collect::<BTreeSet<_>>().len(),
        })
    };
    days.into_values().filter_map(row).collect()
}

fn time_cell(ms: Option<u64>, placeholder: &str) -> Cell {
    ms.map_or_else(|| Tone::Warning.cell(placeholder), |ms| output::time(ms).into())
}

fn show(listing: &ArchiveListing) -> std::io::Result<()> {
    output::rows(&Rows {
        kind: Some("archive"),
        header: &["restores from", "latest change", "backups", "log", "backup key"],
        rows: &[vec![
            time_cell(listing.from_ms, "not all groups yet"),
            time_cell(listing.latest_ms, "none"),
            output::bytes(listing.backup_bytes).into(),
            output::bytes(listing.log_bytes).into(),
            listing.key.as_str().into(),
        ]],
        empty_text: "",
    })?;
    output::gap()?;
    let row = |day: &DayRow| -> Vec<Cell> {
        let times = [day.first_ms, day.last_ms].map(output::time);
        let counts = [day.backups, day.groups].map(|count| count.to_string());
        times.into_iter().chain(counts).map(Cell::from).collect()
    };
    output::rows(&Rows {
        kind: Some("day"),
        header: &["first backup of the day", "last one", "backups", "of groups"],
        rows: &listing.days.iter().map(row).collect::<Vec<_>>(),
        empty_text: "there is no backup yet",
    })?;
    show_gaps(&listing.gaps)
}

/// Shows the gaps, if there are any.
pub(super) fn show_gaps(gaps: &[GapRow]) -> std::io::Result<()> {
    if gaps.is_empty() {
        return Ok(());
    }
    let row = |gap: &GapRow| {
        vec![
            gap.group.to_string().into(),
            output::time(gap.from_ms).into(),
            time_cell(gap.until_ms, "the next backup"),
        ]
    };
    output::gap()?;
    output::rows(&Rows {
        kind: Some("gap"),
        header: &["gap in group", "after", "until"],
        rows: &gaps.iter().map(row).collect::<Vec<_>>(),
        empty_text: "",
    })
}

fn show_groups(groups: &[GroupRow]) -> std::io::Result<()> {
    let row = |row: &GroupRow| {
        vec![
            row.group.to_string().into(),
            time_cell(row.backups_ms.first().copied(), "no backup"),
            time_cell(row.backups_ms.last().copied(), "none"),
            time_cell(row.latest_ms, "none"),
            output::bytes(row.backup_bytes).into(),
            output::bytes(row.log_bytes).into(),
        ]
    };
    output::gap()?;
    output::rows(&Rows {
        kind: Some("group"),
        header: &[
            "group",
            "restores from",
            "last backup",
            "latest change",
            "backups",
            "log",
        ],
        rows: &groups.iter().map(row).collect::<Vec<_>>(),
        empty_text: "",
    })
}
