//! `holdfast contacts export`: writes the cards of accounts as vCard or CSV.

use std::io::Write;
use std::path::Path;
use std::process::ExitCode;

use anyhow::Context;
use mail_model::CollectionKind;
use serde::Serialize;
use vcard::VCard;

use super::book::{Books, write_vcards};
use super::csv;
use crate::admin_client::AdminClient;
use crate::command::collections::export as destination;
use crate::command::transfer::ACCOUNTS_HELP;
use crate::command::{Global, per_account};

/// Write the cards of accounts as vCard, byte for byte, or as a table
#[derive(clap::Args)]
#[command(after_help = format!("Examples:\n  holdfast contacts export ann@example.org ann.vcf\n  \
holdfast contacts export '*' 'contacts/{{address}}.csv'\n\n\
In a table, text that a spreadsheet program would take as a formula gets an apostrophe in front, which contacts import removes. \
An account that a pattern selects gets no file if it has no cards.\n\n{ACCOUNTS_HELP}\n\n\
Exit status: 0 done; 1 nothing was exported; 3 some accounts were not exported"))]
pub(in crate::command) struct Export {
    /// The accounts
    accounts: String,
    /// The file to write or replace [default: standard output]
    file: Option<String>,
    /// The format [default: csv for a .csv file, tsv for a .tsv file, else vcf]
    #[arg(long, ignore_case = true)]
    format: Option<Format>,
    /// Only this address book
    #[arg(long, value_name = "TITLE")]
    book: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Format {
    #[value(alias = "vcard")]
    Vcf,
    Csv,
    Tsv,
}

#[derive(Default, Serialize)]
struct Report {
    file: Option<String>,
    cards: usize,
    notes: Vec<String>,
}

pub(super) fn run(global: &Global, client: &AdminClient, export: &Export) -> anyhow::Result<ExitCode> {
    let people = per_account::select(global, client, &export.accounts)?;
    let template = destination::template(export.file.as_deref(), &people, CollectionKind::Books)?;
    let extension = template.and_then(|file| Path::new(file).extension()?.to_str());
    let of_extension = extension.and_then(|extension| clap::ValueEnum::from_str(extension, true).ok());
    let format = export.format.or(of_extension).unwrap_or(Format::Vcf);
    if template.is_none() {
        let (books, mut notes) = (global.block_on(Books::fetch(client, &people[0]))??, Vec::new());
        let mut bytes = Vec::new();
        write(&mut bytes, format, &books.only(export.book.as_deref())?, &mut notes)?;
        destination::print(&bytes)?;
        notes
            .iter()
            .for_each(|text| crate::command::note(&crate::output::escaped(text)));
        return Ok(ExitCode::SUCCESS);
    }
    let outcomes = per_account::for_each(global, &people, async |person, report: &mut Report| {
        let books = Books::fetch(client, person).await?.only(export.book.as_deref())?;
        if !(books.items.is_empty() && person.is_from_pattern) {
            let path = person.fill(template.unwrap_or_default())?;
            write_file(Path::new(&path), format, &books, &mut report.notes).with_context(|| format!("write {path}"))?;
            (report.file, report.cards) = (Some(path), books.items.len());
        }
        Ok(())
    })?;
    let Some(outcomes) = outcomes else {
        return Ok(per_account::interrupted("the export is incomplete"));
    };
    per_account::show_lines(&outcomes, |outcome| &outcome.report.notes);
    let cards: usize = outcomes.iter().map(|outcome| outcome.report.cards).sum();
    let files = outcomes.iter().filter(|outcome| outcome.report.file.is_some()).count();
    global.report_done(&format!("cards exported: {cards}, files written: {files}"), &outcomes)?;
    Ok(per_account::exit_status(&outcomes, |_| false, |_| false))
}

fn write_file(path: &Path, format: Format, books: &Books, notes: &mut Vec<String>) -> anyhow::Result<()> {
    let mut file = destination::create(path)?;
    if format != Format::Vcf {
        // Excel reads a file as UTF-8 only if it has a byte-order mark.
        file.write_all("\u{feff}".as_bytes())?;
    }
    write(file, format, books, notes)
}

fn write(output: impl Write, format: Format, books: &Books, notes: &mut Vec<String>) -> anyhow::Result<()> {
    if format == Format::Vcf {
        return Ok(write_vcards(output, &books.items)?);
    }
    let mut cards = books
        .items
        .iter()
        .map(|card| VCard::parse(&card.text))
        .collect::<Result<Vec<_>, _>>()?;
    cards.sort_by_cached_key(|card| card.display_name().to_lowercase());
    let left_out = Vec::from_iter(csv::write(
        output,
        if format == Format::Tsv { b'\t' } else { b',' },
        &cards,
    )?);
    if !left_out.is_empty() {
        notes.push(format!(
            "the table has no column for {}; --format vcf keeps everything",
            left_out.join(", ")
        ));
    }
    Ok(())
}
