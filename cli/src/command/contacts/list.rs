//! `holdfast contacts list`: the cards of accounts, with the imports that they are from.

use std::process::ExitCode;

use admin_api::StoredItem;
use serde::Serialize;
use vcard::VCard;

use super::book::Books;
use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::command::collections::import::OriginRow;
use crate::command::per_account;
use crate::output::{self, Cell, Rows};

/// List the cards of accounts, each with the source, the file and the ID of the imports that it is from
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast contacts list ann@example.org\n  holdfast contacts list '*' --json\n\n\
    The event log records that you have read these cards.\n\n\
    Exit status: 0 done; 1 no account could be read; 3 some accounts could not be read"
)]
pub(in crate::command) struct List {
    /// An address, a pattern such as '*@example.org', or @FILE for a list of addresses
    accounts: String,
    /// Only this address book
    #[arg(long, value_name = "TITLE")]
    book: Option<String>,
}

#[derive(Default, Serialize)]
struct Report {
    cards: Vec<CardRow>,
}

#[derive(Serialize)]
struct CardRow {
    book: String,
    uid: String,
    name: String,
    addresses: Vec<String>,
    origins: Vec<OriginRow>,
}

pub(super) fn run(global: &Global, client: &AdminClient, list: &List) -> anyhow::Result<ExitCode> {
    let people = per_account::select(global, client, &list.accounts)?;
    let outcomes = per_account::for_each(global, &people, async |person, report: &mut Report| {
        let books = Books::fetch(client, person).await?.only(list.book.as_deref())?;
        report
            .cards
            .extend(books.items.iter().map(|card| card_row(&books, card)));
        report
            .cards
            .sort_by_cached_key(|card| (card.book.clone(), card.name.to_lowercase()));
        Ok(())
    })?;
    let Some(outcomes) = outcomes else {
        return Ok(per_account::interrupted("nothing is listed"));
    };
    if global.json {
        output::json(&outcomes)?;
    } else if outcomes.iter().any(|outcome| outcome.error.is_none()) {
        let rows = outcomes
            .iter()
            .flat_map(|outcome| outcome.report.cards.iter().map(|card| cells(&outcome.address, card)));
        output::rows(&Rows {
            kind: None,
            header: &["ACCOUNT", "BOOK", "NAME", "ADDRESSES", "FROM"],
            rows: &Vec::from_iter(rows),
            empty_text: "there are no cards: holdfast contacts import adds them from files",
        })?;
    }
    Ok(per_account::exit_status(&outcomes, |_| false, |_| false))
}

fn card_row(books: &Books, stored: &StoredItem) -> CardRow {
    let card = VCard::parse(&stored.text).unwrap_or_else(|_| VCard::new(""));
    CardRow {
        book: books.title_of(stored).to_owned(),
        uid: card.uid().unwrap_or_default(),
        name: card.display_name(),
        addresses: card.addresses(),
        origins: stored.origins.iter().map(OriginRow::from).collect(),
    }
}

fn cells(account: &str, card: &CardRow) -> Vec<Cell> {
    let origins = OriginRow::describe(&card.origins);
    [account, &card.book, &card.name, &card.addresses.join(", "), &origins]
        .map(Cell::from)
        .into()
}
