//! Shows the result of an import of calendars: a row for each file, and on standard error what needs a look.

use calendar::Entry;
use serde::Serialize;
use serde_json::json;

use super::plan::{Candidate, Decision, Verdict};
use super::{Source, Target};
use crate::command::collections::import::{Run, conclude, show_names};
use crate::command::per_account::{Outcome, show_lines};
use crate::command::{Global, note};
use crate::output::{self, Cell, Rows};

/// What an import has done for one account.
#[derive(Default, Serialize)]
pub(super) struct Report {
    files: Vec<FileReport>,
    /// A sentence for each entry that is not imported.
    pub(super) failures: Vec<String>,
    pub(super) notes: Vec<String>,
    /// The titles of the entries of which the account has another version.
    kept_titles: Vec<String>,
    /// The titles of the entries that are left out, because the owner has deleted them.
    deleted_titles: Vec<String>,
    pub(super) is_compared: bool,
    #[serde(skip)]
    pub(super) has_written: bool,
}

/// What has become of the entries of one file.
#[derive(Default, Serialize)]
struct FileReport {
    file: String,
    calendar: String,
    entries: usize,
    created: usize,
    updated: usize,
    skipped: usize,
    kept: usize,
    deleted: usize,
}

impl Report {
    /// Replaces what it says about the entries.
    pub(super) fn describe(
        &mut self,
        sources: &[Source],
        targets: &[Target],
        candidates: &[Candidate<'_>],
        decisions: &[Decision],
    ) {
        (self.files, self.failures, self.kept_titles, self.deleted_titles) = Default::default();
        for (source, target) in sources.iter().zip(targets) {
            self.files.push(FileReport {
                file: source.path.clone(),
                calendar: target.title.clone(),
                entries: source.file.entries.len(),
                ..FileReport::default()
            });
            for entry in &source.file.entries {
                if let Err(error) = &entry.object {
                    self.failures.push(failure(source, entry, &error.to_string()));
                }
            }
        }
        for (candidate, decision) in candidates.iter().zip(decisions) {
            let (row, entry) = (&mut self.files[candidate.source], candidate.entry);
            match &decision.verdict {
                Verdict::Created => row.created += 1,
                Verdict::Updated => row.updated += 1,
                Verdict::Skipped => row.skipped += 1,
                Verdict::Kept => {
                    row.kept += 1;
                    self.kept_titles.push(entry.title.clone());
                }
                Verdict::Deleted => {
                    row.deleted += 1;
                    self.deleted_titles.push(entry.title.clone());
                }
                Verdict::Failed(reason) => self.failures.push(failure(&sources[candidate.source], entry, reason)),
            }
        }
    }
}

fn failure(source: &Source, entry: &Entry, reason: &str) -> String {
    let title = (!entry.title.is_empty()).then(|| format!(" ({})", entry.title));
    let (path, line, title) = (&source.path, entry.line, title.unwrap_or_default());
    format!("{path} line {line}{title} is not imported: {reason}")
}

/// `run` is set if it has changed anything.
pub(super) fn show(
    global: &Global,
    is_dry_run: bool,
    run: Option<&Run>,
    notes: &[String],
    outcomes: &[Outcome<Report>],
) -> anyhow::Result<()> {
    if global.json {
        let import_ms = run.map(|run| run.import_ms);
        return output::json(
            &json!({ "dry_run": is_dry_run, "import_ms": import_ms, "notes": notes, "accounts": outcomes }),
        );
    }
    let is_verbose = !global.quiet && outcomes.iter().any(|outcome| !outcome.report.files.is_empty());
    if is_verbose {
        show_files(outcomes)?;
    }
    notes.iter().for_each(|text| note(&output::escaped(text)));
    show_lines(outcomes, |outcome| &outcome.report.notes);
    show_lines(outcomes, |outcome| &outcome.report.failures);
    let heading = "left out, since the owner has deleted them; --include-deleted adds them";
    show_names(heading, outcomes, |report| &report.deleted_titles);
    let heading = "left out, since the account keeps another version";
    show_names(heading, outcomes, |report| &report.kept_titles);
    if is_verbose {
        conclude(run, is_dry_run);
    }
    Ok(())
}

fn show_files(outcomes: &[Outcome<Report>]) -> std::io::Result<()> {
    let mut rows = Vec::new();
    for Outcome { address, report, .. } in outcomes {
        for file in &report.files {
            let left_out = file.kept + file.deleted;
            let counts = [file.entries, file.created, file.updated, file.skipped, left_out].map(|it| it.to_string());
            let fields = [address, &file.file, &file.calendar].into_iter().chain(&counts);
            rows.push(Vec::from_iter(fields.map(Cell::from)));
        }
    }
    output::rows(&Rows {
        kind: None,
        header: &[
            "ACCOUNT", "FILE", "CALENDAR", "ENTRIES", "NEW", "UPDATED", "SKIPPED", "LEFT OUT",
        ],
        rows: &rows,
        empty_text: "",
    })
}
