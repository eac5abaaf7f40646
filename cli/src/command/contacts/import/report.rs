//! Shows the result of an import of contacts: a row for each file, and on standard error what needs a look.

use serde::Serialize;
use serde_json::json;

use crate::command::collections::import::{Run, conclude, show_names};
use crate::command::per_account::{Outcome, show_lines};
use crate::command::{Global, note};
use crate::output::{self, Cell, Rows};

/// What an import has done for one account.
#[derive(Default, Serialize)]
pub(super) struct Report {
    pub(super) files: Vec<FileReport>,
    /// A sentence for each entry or card that is not imported.
    pub(super) failures: Vec<String>,
    pub(super) notes: Vec<String>,
    /// The names that several cards have.
    pub(super) namesakes: Vec<String>,
    /// The names of the entries that are left out, because the owner has deleted their cards.
    pub(super) deleted_names: Vec<String>,
    /// Some names that are not ASCII, which show whether the charset is right.
    pub(super) sample_names: Vec<String>,
    #[serde(skip)]
    pub(super) has_written: bool,
}

/// What has become of the entries of one file.
#[derive(Default, Serialize)]
pub(super) struct FileReport {
    file: String,
    source: String,
    entries: usize,
    pub(super) created: usize,
    pub(super) merged: usize,
    pub(super) skipped: usize,
    pub(super) deleted: usize,
}

impl FileReport {
    pub(super) fn new(file: &str, source: &str, entries: usize) -> Self {
        let (file, source) = (file.to_owned(), source.to_owned());
        Self {
            file,
            source,
            entries,
            ..Self::default()
        }
    }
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
    let deleted: usize = outcomes.iter().map(|outcome| outcome.report.deleted_names.len()).sum();
    let heading = format!("entries left out, since their cards were deleted: {deleted}. --include-deleted adds them");
    show_names(&heading, outcomes, |report| &report.deleted_names);
    if !is_verbose {
        return Ok(());
    }
    show_names(
        "these names are on several cards, which were not merged",
        outcomes,
        |report| &report.namesakes,
    );
    if is_dry_run {
        show_names("check that these names look right", outcomes, |report| {
            &report.sample_names
        });
    }
    conclude(run, is_dry_run);
    Ok(())
}

fn show_files(outcomes: &[Outcome<Report>]) -> std::io::Result<()> {
    let mut rows = Vec::new();
    for Outcome { address, report, .. } in outcomes {
        rows.extend(report.files.iter().map(|file| {
            let counts =
                [file.entries, file.created, file.merged, file.skipped, file.deleted].map(|count| count.to_string());
            Vec::from_iter(
                [address, &file.file, &file.source]
                    .into_iter()
                    .chain(&counts)
                    .map(Cell::from),
            )
        }));
    }
    output::rows(&Rows {
        kind: None,
        header: &[
            "ACCOUNT", "FILE", "SOURCE", "ENTRIES", "NEW", "MERGED", "SKIPPED", "LEFT OUT",
        ],
        rows: &rows,
        empty_text: "",
    })
}
