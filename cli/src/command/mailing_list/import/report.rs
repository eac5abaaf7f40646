//! The result of an import, as text and as JSON.

use std::process::ExitCode;

use serde::Serialize;
use serde_json::json;

use super::plan::DroppedRow;
use crate::command::mailing_list::counted;
use crate::command::{Global, note};
use crate::exit::{NEEDS_ATTENTION, NOT_DONE};
use crate::limits::TRANSFER_LINES_SHOWN_MAX;
use crate::output::{self, Tone};

/// What an import has done with one list, or would do.
#[derive(Debug, Default, Serialize)]
pub(super) struct ListReport {
    /// Its name in Mailman, if it cannot be read.
    pub(super) address: String,
    /// `created` with the list; `replaced` in a list that no import has filled; `kept` after an earlier import. `None` if the
    /// import has failed before that.
    pub(super) settings: Option<&'static str>,
    /// The settings that are kept, and differ from Mailman's.
    pub(super) kept_settings: Vec<String>,
    pub(super) members_added: usize,
    /// Those that the list has, or has got from an earlier import.
    pub(super) members_skipped: usize,
    pub(super) posts_added: usize,
    /// Those that the list has, or has got from an earlier import.
    pub(super) posts_skipped: usize,
    pub(super) old_urls: usize,
    pub(super) dropped: Vec<DroppedRow>,
    /// The members and posts that could not be imported.
    pub(super) missing: Vec<String>,
    pub(super) notes: Vec<String>,
    /// What has stopped the import of this list.
    pub(super) error: Option<String>,
}

impl ListReport {
    fn summary(&self, settings: &str, is_dry_run: bool) -> String {
        let will = if is_dry_run { "would be " } else { "" };
        let state = match settings {
            "created" => format!("{will}created"),
            _ => format!("exists, its settings {will}{settings}"),
        };
        format!(
            "{}: {state}; {}, {} and {} {will}imported",
            self.address,
            counted(self.members_added, "member"),
            counted(self.posts_added, "post"),
            counted(self.old_urls, "old URL"),
        )
    }

    fn lines(&self, is_dry_run: bool) -> Vec<(Tone, String)> {
        let mut lines = vec![match self.settings {
            Some(settings) => (Tone::Plain, self.summary(settings, is_dry_run)),
            None => (Tone::Bad, format!("{}: not imported", self.address)),
        }];
        if self.members_skipped + self.posts_skipped > 0 {
            let text = format!(
                "  skipped: {} and {} that the list has or had; those that were removed here do not come back",
                counted(self.members_skipped, "member"),
                counted(self.posts_skipped, "post"),
            );
            lines.push((Tone::Plain, text));
        }
        if !self.kept_settings.is_empty() {
            let keys = self.kept_settings.join(", ");
            lines.push((
                Tone::Warning,
                format!("  kept, though Mailman has another value: {keys}"),
            ));
        }
        for row in &self.dropped {
            let (tone, mark) = if row.needs_check {
                (Tone::Warning, "! ")
            } else {
                (Tone::Plain, "  ")
            };
            lines.push((
                tone,
                format!("{mark}dropped {} ({}): {}", row.setting, row.value, row.remark),
            ));
        }
        for (tone, label, texts) in [
            (Tone::Bad, "missing", &self.missing),
            (Tone::Plain, "note", &self.notes),
        ] {
            let shown = texts.iter().take(TRANSFER_LINES_SHOWN_MAX);
            lines.extend(shown.map(|text| (tone, format!("  {label}: {text}"))));
            let more = texts.len().saturating_sub(TRANSFER_LINES_SHOWN_MAX);
            lines.extend((more > 0).then(|| (tone, format!("  {label}: {more} more; --json has all"))));
        }
        lines
    }
}

/// Shows the reports, and returns the exit status.
pub(super) fn show(global: &Global, is_dry_run: bool, reports: &[ListReport]) -> anyhow::Result<ExitCode> {
    if global.json {
        output::json(&json!({"dry_run": is_dry_run, "lists": reports}))?;
    }
    for report in reports {
        for (tone, text) in report.lines(is_dry_run) {
            let is_shown = !global.quiet || is_dry_run || tone != Tone::Plain;
            if is_shown && !global.json {
                output::line(&tone.cell(text.replace('\n', " ")).painted())?;
            }
        }
        if let Some(error) = &report.error {
            note(&output::escaped(&format!("{}: {error}", report.address)));
        }
    }
    let is_whole = |report: &ListReport| report.error.is_none() && report.missing.is_empty();
    Ok(if reports.iter().all(is_whole) {
        ExitCode::SUCCESS
    } else if reports.iter().all(|report| report.settings.is_none()) {
        NOT_DONE.into()
    } else {
        NEEDS_ATTENTION.into()
    })
}
