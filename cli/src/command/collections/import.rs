//! What the imports of contacts and of calendars share: their ID, finding the files of each account, and the end of the report.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context, ensure};
use jiff::Timestamp;
use mail_model::{CollectionKind, ItemOrigin};
use serde::Serialize;

use super::command_of;
use crate::command::note;
use crate::command::per_account::{self, Outcome};
use crate::command::transfer::accounts::Person;
use crate::limits::{CONTACT_LABEL_CHARS_MAX, TRANSFER_LINES_SHOWN_MAX};
use crate::{output, shell};

/// One run of an import.
pub(in crate::command) struct Run {
    /// When it began. The origins of its items have this ID.
    pub(in crate::command) import_ms: u64,
    undo_command: String,
}

impl Run {
    /// `accounts` is the argument that selects them.
    pub(in crate::command) fn begin(kind: CollectionKind, accounts: &str) -> anyhow::Result<Self> {
        let (import_ms, command) = (u64::try_from(Timestamp::now().as_millisecond())?, command_of(kind));
        let undo_command = format!("holdfast {command} undo {} {import_ms}", shell::quote(accounts));
        Ok(Self {
            import_ms,
            undo_command,
        })
    }

    pub(in crate::command) fn interrupted(&self) -> ExitCode {
        let command = &self.undo_command;
        per_account::interrupted(&format!(
            "repeat the command to continue, or undo its changes with {command}"
        ))
    }
}

/// An import that has touched an item, as lists show it.
#[derive(Serialize)]
pub(in crate::command) struct OriginRow {
    import_ms: u64,
    source: String,
    file: String,
}

impl From<&ItemOrigin> for OriginRow {
    fn from(origin: &ItemOrigin) -> Self {
        Self {
            import_ms: origin.import_ms,
            source: origin.source.clone(),
            file: origin.file.clone(),
        }
    }
}

impl OriginRow {
    pub(in crate::command) fn describe(rows: &[Self]) -> String {
        let text = |row: &Self| format!("{} ({}, import {})", row.source, row.file, row.import_ms);
        Vec::from_iter(rows.iter().map(text)).join("; ")
    }
}

/// The last line of a report. `run` is set if it has changed anything.
pub(in crate::command) fn conclude(run: Option<&Run>, is_dry_run: bool) {
    note(&match run {
        Some(run) => format!("this is import {}; to undo it: {}", run.import_ms, run.undo_command),
        None if is_dry_run => "dry run: nothing has changed".to_owned(),
        None => "nothing has changed".to_owned(),
    });
}

/// Parses the title of a collection, or the name of a source.
pub(in crate::command) fn parse_label(text: &str) -> Result<String, String> {
    if (1..=CONTACT_LABEL_CHARS_MAX).contains(&text.trim().chars().count()) && !text.contains(char::is_control) {
        return Ok(text.trim().to_owned());
    }
    Err(format!("write 1 to {CONTACT_LABEL_CHARS_MAX} characters on one line"))
}

/// The existing files that `template` gives, each with the people for whom it does. Adds a note on the people who have none.
pub(in crate::command) fn locate<'p>(
    template: &str,
    people: &'p [Person],
    notes: &mut Vec<String>,
) -> anyhow::Result<Vec<(String, Vec<&'p Person>)>> {
    let mut users = BTreeMap::<String, Vec<&Person>>::new();
    for person in people {
        users.entry(person.fill(template)?).or_default().push(person);
    }
    let is_present = |path: &String| path == "-" || !matches!(Path::new(path).try_exists(), Ok(false));
    let (present, missing): (Vec<_>, Vec<_>) = users.into_iter().partition(|(path, _)| is_present(path));
    if let Some((example, _)) = missing.first() {
        ensure!(!present.is_empty(), "{example} does not exist");
        let count: usize = missing.iter().map(|(_, people)| people.len()).sum();
        notes.push(format!(
            "accounts without {template}: {count}; for example, {example} does not exist"
        ));
    }
    Ok(present)
}

/// For a path that had a placeholder. Users may control such files, and a link could give them the data of another.
pub(in crate::command) fn ensure_regular(path: &str) -> anyhow::Result<()> {
    let metadata = fs::symlink_metadata(path).with_context(|| path.to_owned())?;
    ensure!(metadata.is_file(), "{path} is a link, or not a regular file");
    Ok(())
}

/// Shows the first of some names of all accounts, if there are any.
pub(in crate::command) fn show_names<R>(heading: &str, outcomes: &[Outcome<R>], names_of: fn(&R) -> &[String]) {
    let names = BTreeSet::from_iter(outcomes.iter().flat_map(|outcome| names_of(&outcome.report)));
    let shown = Vec::from_iter(names.iter().take(TRANSFER_LINES_SHOWN_MAX).map(|name| name.as_str())).join("; ");
    let more = if names.len() > TRANSFER_LINES_SHOWN_MAX {
        "; --json lists more"
    } else {
        ""
    };
    if !names.is_empty() {
        note(&output::escaped(&format!("{heading}: {shown}{more}")));
    }
}
