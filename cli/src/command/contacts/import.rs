//! `holdfast contacts import`: merges files of contacts into the address books of accounts.
//!
//! Invariant: a card is written together with its origins, and only if it is as it was read. After a conflict, the plan is made
//! again from what the account has then.

mod report;

use std::path::Path;
use std::process::ExitCode;

use admin_api::{AddBook, AddressBook, CardChangeOutcome, ItemChange, ItemLocation};
use anyhow::bail;
use mail_model::CollectionKind;
use user_files::contacts::{ContactFile, new_card_name};
use vcard::{EntryOutcome, PlannedCard};

use self::report::{FileReport, Report};
use super::book::Books;
use super::read::{self, ReadOptions};
use super::sources::Sources;
use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::command::collections::import::{Run, parse_label};
use crate::command::collections::{Collection, calls};
use crate::command::per_account;
use crate::command::transfer::ACCOUNTS_HELP;
use crate::command::transfer::accounts::Person;
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{CONTACT_PLANS_MAX, CONTACT_SAMPLES_MAX};
use crate::output;

/// Merge old address books into those of accounts
///
/// Reads vCard 2.1 to 4.0, LDIF, SquirrelMail's .abook, and the CSV or TSV of IMP, Turba, Outlook, Google and Thunderbird. An entry
/// is merged into the card with its UID, or else with one of its addresses; without a UID, also with its name and number. No value is dropped, and each card gets a category such
/// as "from IMP". Groups keep their members. A second run changes nothing, and leaves out the cards that the owner has deleted.
///
/// Faulty cards are repaired: a line without a colon continues the text above it or goes into the note, a control character becomes
/// a blank, and a card without a name gets one. The numbers and labels that only Outlook or Android shows become ordinary ones.
///
/// A table with a column user or owner is split among the accounts.
#[derive(clap::Args)]
#[command(after_help = format!("Examples:\n  holdfast contacts import ann@example.org ann.abook outlook.csv --dry-run\n  \
holdfast contacts import '*' 'squirrelmail/{{user}}.abook' imp_addr.tsv --encoding windows-1252\n\n{ACCOUNTS_HELP}\n\n\
Exit status: 0 done; 1 nothing was imported; 3 some entries or accounts were not imported"))]
pub(in crate::command) struct Import {
    /// The accounts that get the contacts
    accounts: String,
    /// The files, or - for standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    /// The address book for new cards, which is created if necessary [default: the account's first]
    #[arg(long, value_name = "TITLE", value_parser = parse_label)]
    book: Option<String>,
    /// Where the files are from, for the category "from NAME" [default: the program that wrote each file]
    #[arg(long, value_name = "NAME", value_parser = parse_label)]
    source: Option<String>,
    #[command(flatten)]
    options: ReadOptions,
    /// Also add the imported cards that the owner has deleted. They are recognized by UID, or by name with address or number
    #[arg(long)]
    include_deleted: bool,
    /// Read and compare everything, and change nothing
    #[arg(long)]
    dry_run: bool,
}

pub(super) fn run(global: &Global, client: &AdminClient, import: &Import) -> anyhow::Result<ExitCode> {
    let mut people = per_account::select(global, client, &import.accounts)?;
    let sources = Sources::find(&import.files, &mut people, import.options);
    let sources = sources.map_err(|error| anyhow::anyhow!(output::escaped(&format!("{error:#}"))))?;
    let run = Run::begin(CollectionKind::Books, &import.accounts)?;
    let outcomes = per_account::for_each(global, &people, async |person, report: &mut Report| {
        let files = sources.take(person, &mut report.notes)?;
        describe_files(&files, report);
        import.merge(client, person, run.import_ms, &files, report).await
    })?;
    let Some(outcomes) = outcomes else {
        return Ok(run.interrupted());
    };
    let has_written = outcomes.iter().any(|outcome| outcome.report.has_written);
    report::show(
        global,
        import.dry_run,
        has_written.then_some(&run),
        &sources.notes,
        &outcomes,
    )?;
    let status = per_account::exit_status(
        &outcomes,
        |report| !report.failures.is_empty(),
        |report| report.has_written,
    );
    // With a part of the accounts selected, the rows of other users are left out on purpose.
    let has_lost_rows = import.accounts == "*" && sources.has_other_users.get();
    Ok(if has_lost_rows && status == ExitCode::SUCCESS {
        NEEDS_ATTENTION.into()
    } else {
        status
    })
}

fn describe_files(files: &[(String, ContactFile)], report: &mut Report) {
    for (path, file) in files {
        for entry in &file.entries {
            report.notes.extend(
                entry
                    .remarks
                    .iter()
                    .map(|remark| format!("{path} line {}: {}", entry.line, read::describe(remark))),
            );
        }
        let names = file
            .entries
            .iter()
            .flat_map(|entry| &entry.card)
            .map(vcard::VCard::display_name);
        report
            .sample_names
            .extend(names.filter(|name| !name.is_ascii()).take(CONTACT_SAMPLES_MAX));
    }
}

impl Import {
    async fn merge(
        &self,
        client: &AdminClient,
        person: &Person,
        import_ms: u64,
        files: &[(String, ContactFile)],
        report: &mut Report,
    ) -> anyhow::Result<()> {
        for _ in 0..CONTACT_PLANS_MAX {
            let books = Books::fetch(client, person).await?;
            let deleted = if self.include_deleted {
                Vec::new()
            } else {
                calls::deleted_entries::<AddressBook>(client, person).await?
            };
            let planned = self.plan(&books, deleted, import_ms, files, report);
            let book = self
                .book_for_new_cards(client, person, &books, &planned, report)
                .await?;
            if self.dry_run {
                return Ok(());
            }
            let changes = Vec::from_iter(planned.into_iter().map(|card| to_change(card, &books, &book)));
            report.has_written |= !changes.is_empty();
            let outcomes = calls::change::<AddressBook>(client, person, &changes).await?;
            for (change, outcome) in changes.iter().zip(&outcomes) {
                if let (Some(vcard), CardChangeOutcome::Refused(reason)) = (&change.text, outcome) {
                    report
                        .failures
                        .push(format!("{} is not stored: {reason}", AddressBook::describe(vcard)));
                }
            }
            if !outcomes.contains(&CardChangeOutcome::Conflict) {
                return Ok(());
            }
        }
        bail!("a client keeps changing the cards; repeat the command to finish")
    }

    /// Returns the cards to store, and fills in what the report says about them.
    fn plan(
        &self,
        books: &Books,
        deleted: Vec<u64>,
        import_ms: u64,
        files: &[(String, ContactFile)],
        report: &mut Report,
    ) -> Vec<PlannedCard> {
        let mut plan = vcard::Import::new(
            import_ms,
            books.items.iter().map(|card| (&card.text[..], &card.origins[..])),
        );
        plan.leave_out(deleted);
        (report.files, report.failures, report.deleted_names) = Default::default();
        for (path, file) in files {
            let source = self.source.as_deref().unwrap_or(file.source);
            let name = Path::new(path).file_name().unwrap_or_default().to_string_lossy();
            let mut row = FileReport::new(path, source, file.entries.len());
            for (entry, outcome) in file.entries.iter().zip(file.add_to(&mut plan, source, &name)) {
                match outcome {
                    Ok(EntryOutcome::Created) => row.created += 1,
                    Ok(EntryOutcome::Merged) => row.merged += 1,
                    Ok(EntryOutcome::Skipped) => row.skipped += 1,
                    Ok(EntryOutcome::Deleted) => {
                        row.deleted += 1;
                        report
                            .deleted_names
                            .extend(entry.card.iter().map(vcard::VCard::display_name));
                    }
                    Err(cause) => report
                        .failures
                        .push(format!("{path} line {} is not imported: {cause}", entry.line)),
                }
            }
            report.files.push(row);
        }
        report.namesakes = plan.namesakes().into_iter().collect();
        plan.finish()
    }

    /// Returns the id of the book, which is created only if a card needs it.
    async fn book_for_new_cards(
        &self,
        client: &AdminClient,
        person: &Person,
        books: &Books,
        planned: &[PlannedCard],
        report: &mut Report,
    ) -> anyhow::Result<String> {
        let existing = self
            .book
            .as_ref()
            .map_or(books.collections.first(), |title| books.find(title));
        let is_needed = existing.is_none() && planned.iter().any(|card| card.replaces.is_none());
        let Some(title) = self.book.clone().filter(|_| is_needed) else {
            return Ok(existing.map(|book| book.id.clone()).unwrap_or_default());
        };
        report.notes.push(format!("the address book {title:?} is new"));
        if self.dry_run {
            return Ok(String::new());
        }
        let account = person.address.to_string();
        Ok(client.call_with_retries(&AddBook { account, title }).await?)
    }
}

fn to_change(planned: PlannedCard, books: &Books, book_for_new: &str) -> ItemChange {
    let old = planned.replaces.map(|index| &books.items[index]);
    let new_location = || ItemLocation {
        collection: book_for_new.to_owned(),
        name: new_card_name(&planned.card),
    };
    ItemChange {
        location: old.map_or_else(new_location, |old| old.location.clone()),
        tag: old.map(|old| old.tag),
        text: Some(planned.card.to_string()),
        origins: planned.origins,
    }
}
