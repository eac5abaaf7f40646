//! `holdfast calendar import`: adds the events and tasks of iCalendar files to the calendars of accounts.
//!
//! Invariants
//! - An event is written together with its origins, and only if it is as it was read. After a conflict, the plan is made again
//!   from what the account has then.
//! - The import ends by reading the account again, and comparing it with the files (DESIGN D43).

mod compare;
mod plan;
mod report;

use std::collections::HashMap;
use std::path::Path;
use std::process::ExitCode;

use admin_api::{AddCalendar, CalendarRow, CardChangeOutcome, ItemChange, ItemLocation};
use anyhow::{Context, anyhow, bail};
use calendar::{CalendarError, Expander, File};
use encoding_rs::Encoding;
use mail_model::{Address, CollectionKind};

use self::plan::{Candidate, Decision, Verdict};
use self::report::Report;
use super::collection::Calendars;
use crate::admin_client::AdminClient;
use crate::command::collections::calls;
use crate::command::collections::import::{Run, ensure_regular, locate, parse_label};
use crate::command::transfer::ACCOUNTS_HELP;
use crate::command::transfer::accounts::Person;
use crate::command::{Global, per_account};
use crate::limits::{CONTACT_LABEL_CHARS_MAX, CONTACT_PLANS_MAX};
use crate::{input_file, output};

/// Add the events and tasks of iCalendar files to accounts, without inviting anybody
///
/// Each file goes into the calendar that it names, which is created if necessary, or else into the account's first. A second run
/// changes nothing, and leaves out the events that the owner has deleted. At the end the tool compares the account with the files.
///
/// An event whose UID the account has is updated if the file has a higher SEQUENCE, or if it is from an earlier import, is unchanged
/// here, and is not newer. Otherwise the account keeps its version, and the event is named.
#[derive(clap::Args)]
#[command(after_help = format!("Examples:\n  holdfast calendar import ann@example.org work.ics private.ics --dry-run\n  \
holdfast calendar import '*' 'old/{{user}}.ics' --calendar Calendar\n\n{ACCOUNTS_HELP}\n\n\
Exit status: 0 done; 1 nothing was imported; 3 some entries or accounts were not imported"))]
pub(in crate::command) struct Import {
    /// The accounts that get the events
    accounts: String,
    /// The files, or - for standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    /// The calendar for all new events, which is created if necessary [default: the one that each file names]
    #[arg(long, value_name = "TITLE", value_parser = parse_label)]
    calendar: Option<String>,
    /// The charset of text that is not UTF-8 or UTF-16, such as windows-1252
    #[arg(long, value_name = "NAME", value_parser = input_file::parse_encoding)]
    encoding: Option<&'static Encoding>,
    /// Also add the imported events that the owner has deleted
    #[arg(long)]
    include_deleted: bool,
    /// Read and compare everything, and change nothing
    #[arg(long)]
    dry_run: bool,
}

/// A file that has been read.
struct Source {
    path: String,
    file: File,
}

pub(super) fn run(global: &Global, client: &AdminClient, import: &Import) -> anyhow::Result<ExitCode> {
    let (mut people, mut notes) = (per_account::select(global, client, &import.accounts)?, Vec::new());
    let paths = paths_by_account(&import.files, &people, &mut notes);
    let paths = paths.map_err(|error| anyhow!(output::escaped(&format!("{error:#}"))))?;
    people.retain(|person| paths.contains_key(&person.address));
    let run = Run::begin(CollectionKind::Calendars, &import.accounts)?;
    let outcomes = per_account::for_each(global, &people, async |person, report: &mut Report| {
        let mut sources = Vec::new();
        for path in &paths[&person.address] {
            sources.push(import.read(path)?);
        }
        import.store(client, person, run.import_ms, &sources, report).await
    })?;
    let Some(outcomes) = outcomes else {
        return Ok(run.interrupted());
    };
    let has_written = outcomes.iter().any(|outcome| outcome.report.has_written);
    report::show(global, import.dry_run, has_written.then_some(&run), &notes, &outcomes)?;
    Ok(per_account::exit_status(
        &outcomes,
        |report| !report.failures.is_empty(),
        |report| report.has_written,
    ))
}

/// No file goes to two accounts: that would be a mistake that shows one person's appointments to another.
fn paths_by_account(
    templates: &[String],
    people: &[Person],
    notes: &mut Vec<String>,
) -> anyhow::Result<HashMap<Address, Vec<String>>> {
    let mut paths = HashMap::<Address, Vec<String>>::new();
    for template in templates {
        for (path, people) in locate(template, people, notes)? {
            if let [one, other, ..] = people[..] {
                let (one, other) = (&one.address, &other.address);
                bail!(
                    "{one} and {other} would both get the events of {path}; name one account, or put {{user}} or {{address}} into the path"
                );
            }
            paths.entry(people[0].address.clone()).or_default().push(path);
        }
    }
    Ok(paths)
}

impl Import {
    fn read(&self, path: &str) -> anyhow::Result<Source> {
        if self.files.iter().all(|template| template != path) {
            ensure_regular(path)?;
        }
        let bytes = input_file::read_bytes(Path::new(path)).with_context(|| path.to_owned())?;
        let text = calendar::decode(&bytes, self.encoding);
        let mut expander = Expander::new(jiff::tz::db());
        match text.and_then(|text| calendar::split(&text, &mut expander)) {
            Ok(mut file) => {
                file.add_missing_zones(&mut expander);
                let path = path.to_owned();
                Ok(Source { path, file })
            }
            Err(CalendarError::UnknownCharset(line)) => {
                bail!("{path} line {line} is not in UTF-8: add an option such as --encoding windows-1252")
            }
            Err(error) => bail!("{path}: {error}"),
        }
    }

    async fn store(
        &self,
        client: &AdminClient,
        person: &Person,
        import_ms: u64,
        sources: &[Source],
        report: &mut Report,
    ) -> anyhow::Result<()> {
        let candidates = plan::candidates(sources);
        for _ in 0..CONTACT_PLANS_MAX {
            let mut account = Calendars::fetch(client, person).await?;
            let deleted = if self.include_deleted {
                Vec::new()
            } else {
                calls::deleted_entries::<CalendarRow>(client, person).await?
            };
            let mut decisions = plan::decide(import_ms, &candidates, &account, deleted);
            let mut targets = Vec::new();
            for (index, source) in sources.iter().enumerate() {
                let mut own = (candidates.iter().zip(&decisions)).filter(|(candidate, _)| candidate.source == index);
                let is_needed = own.any(|(_, decision)| decision.creates());
                let target = self.target(client, (person, &account), (&source.file, is_needed), &mut report.notes);
                targets.push(target.await?);
            }
            report.describe(sources, &targets, &candidates, &decisions);
            if self.dry_run {
                return Ok(());
            }
            let (indexes, changes) = changes(&candidates, &decisions, &account, &targets);
            report.has_written |= !changes.is_empty();
            let outcomes = calls::change::<CalendarRow>(client, person, &changes).await;
            let note = "the import has stopped, so its numbers are only the plan; repeat the command to finish";
            let outcomes = outcomes.inspect_err(|_| report.notes.push(note.to_owned()))?;
            if outcomes.contains(&CardChangeOutcome::Conflict) {
                continue;
            }
            for (index, outcome) in indexes.into_iter().zip(outcomes) {
                if let CardChangeOutcome::Refused(reason) = outcome {
                    decisions[index].verdict = Verdict::Failed(reason);
                }
            }
            if !changes.is_empty() {
                account = Calendars::fetch(client, person).await?;
            }
            compare::check(&candidates, &mut decisions, &account.items);
            report.describe(sources, &targets, &candidates, &decisions);
            report.is_compared = true;
            return Ok(());
        }
        bail!("a client keeps changing the events; repeat the command to finish")
    }

    /// The title of the calendar for the new events of a file. Empty for the account's first.
    fn title(&self, person: &Person, account: &Calendars, file: &File) -> String {
        // Google names the main calendar after its owner.
        let is_other = |name: &&str| !name.eq_ignore_ascii_case(&person.address.to_string());
        let name = self.calendar.as_deref().or(file.name.as_deref().filter(is_other));
        let name = name.unwrap_or_default();
        if account.find(name).is_some() {
            return name.to_owned();
        }
        let shortened = String::from_iter(name.chars().take(CONTACT_LABEL_CHARS_MAX));
        shortened.replace(char::is_control, " ").trim().to_owned()
    }

    /// Finds the calendar for the new events of a file. A missing one is created only if `is_needed`.
    async fn target(
        &self,
        client: &AdminClient,
        (person, account): (&Person, &Calendars),
        (file, is_needed): (&File, bool),
        notes: &mut Vec<String>,
    ) -> anyhow::Result<Target> {
        let title = self.title(person, account, file);
        let first = account.collections.first().filter(|_| title.is_empty());
        if let Some(row) = first.or(account.find(&title)) {
            let (id, title) = (row.id.clone(), row.title.clone());
            return Ok(Target { id, title });
        }
        let note = format!("the calendar {title:?} is new");
        if is_needed && !notes.contains(&note) {
            notes.push(note);
        }
        if !is_needed || self.dry_run {
            let id = String::new();
            return Ok(Target { id, title });
        }
        let call = AddCalendar {
            account: person.address.to_string(),
            title: title.clone(),
            description: file.description.clone(),
            color: file.color.clone(),
            time_zone: file.zone.clone(),
        };
        let id = client.call_with_retries(&call).await?;
        Ok(Target { id, title })
    }
}

/// The calendar for the new events of a file. Its id is empty if it was not created.
struct Target {
    id: String,
    title: String,
}

/// The changes of a plan, and the index of the candidate of each.
fn changes(
    candidates: &[Candidate<'_>],
    decisions: &[Decision],
    account: &Calendars,
    targets: &[Target],
) -> (Vec<usize>, Vec<ItemChange>) {
    let change = |(index, (candidate, decision)): (usize, (&Candidate<'_>, &Decision))| {
        let write = decision.write.as_ref()?;
        let old = write.replaces.map(|index| &account.items[index]);
        // The UID may have characters that do not fit into a URL.
        let new_location = || ItemLocation {
            collection: targets[candidate.source].id.clone(),
            name: format!("{}.ics", vcard::derived_uid(&candidate.object.summary.uid)),
        };
        let change = ItemChange {
            location: old.map_or_else(new_location, |old| old.location.clone()),
            tag: old.map(|old| old.tag),
            text: Some(candidate.object.text.clone()),
            origins: write.origins.clone(),
        };
        Some((index, change))
    };
    candidates.iter().zip(decisions).enumerate().filter_map(change).unzip()
}
