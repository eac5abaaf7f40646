//! `deleted`, `undelete` and `forget` of `holdfast contacts` and `holdfast calendar`: the retained deleted items of an account.

use std::process::ExitCode;

use admin_api::{
    Call, DeletedCardFilter, DeletedCardSummary, DeletedCardsOutcome, DeletedEventSummary, DeletedEventsOutcome,
    ForgetCards, ForgetEvents, ListDeletedCards, ListDeletedEvents, UndeleteCards, UndeleteEvents,
};
use anyhow::ensure;
use clap::builder::RangedU64ValueParser;
use clap::{ArgGroup, Args};
use cluster_config::limits::DELETED_ROWS_MAX;
use mail_model::CollectionKind;
use serde_json::json;

use super::command_of;
use crate::admin_client::{AdminClient, CallError};
use crate::command::mailbox::deleted::{counted, non_empty_text};
use crate::command::{Global, backup, moment, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::DELETED_ROWS_DEFAULT;
use crate::output::{self, Cell, Rows};
use crate::prompt;

#[derive(Args)]
struct FilterArgs {
    /// An address of the account
    address: String,
    /// Only those deleted since this time: 2h, 7d, yesterday, or '2026-03-01 14:30'; in UTC, unless a zone such as Europe/Berlin follows
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    since: Option<u64>,
    /// Only those deleted before this time
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    before: Option<u64>,
    /// Only those with this text in a card's name or addresses, or in an event's title, ignoring case
    #[arg(long, value_name = "TEXT", value_parser = non_empty_text)]
    name: Option<String>,
}

const FILTER_ARG_IDS: [&str; 3] = ["since", "before", "name"];

/// Requires a filter or `--all`, so that a change never affects all items by default.
fn filter_required_group() -> ArgGroup {
    ArgGroup::new("named")
        .args(FILTER_ARG_IDS)
        .arg("all")
        .multiple(true)
        .required(true)
}

#[derive(Args)]
pub(in crate::command) struct Deleted {
    #[command(flatten)]
    which: FilterArgs,
    /// How many of the latest to show
    #[arg(long, value_name = "NUMBER", default_value_t = DELETED_ROWS_DEFAULT,
          value_parser = RangedU64ValueParser::<usize>::new().range(0..=DELETED_ROWS_MAX as u64))]
    limit: usize,
}

#[derive(Args)]
#[command(group(filter_required_group()))]
pub(in crate::command) struct Undelete {
    #[command(flatten)]
    which: FilterArgs,
    /// All that the account has deleted
    #[arg(long, conflicts_with_all = FILTER_ARG_IDS)]
    all: bool,
}

#[derive(Args)]
#[command(group(filter_required_group()))]
pub(in crate::command) struct Forget {
    #[command(flatten)]
    which: FilterArgs,
    /// All that the account has deleted
    #[arg(long, conflicts_with_all = FILTER_ARG_IDS)]
    all: bool,
    /// Do not ask for confirmation; implied without a terminal
    #[arg(long)]
    yes: bool,
}

impl FilterArgs {
    fn parse(&self) -> anyhow::Result<(String, DeletedCardFilter)> {
        moment::check_period(self.since, self.before)?;
        let filter = DeletedCardFilter {
            since_ms: self.since,
            before_ms: self.before,
            name: self.name.clone(),
        };
        Ok((self.address.clone(), filter))
    }
}

/// The time of a deletion, who has made it, and the cells between these two.
type Row = (u64, Option<String>, [String; 3]);

pub(in crate::command) fn list(
    global: &Global,
    client: &AdminClient,
    kind: CollectionKind,
    arguments: &Deleted,
) -> anyhow::Result<()> {
    let ((account, filter), limit) = (arguments.which.parse()?, arguments.limit);
    if kind.is_books() {
        let report = global.block_on(client.call_any(&ListDeletedCards { account, filter, limit }))??;
        if global.json {
            return output::json(&report);
        }
        let row = |it: DeletedCardSummary| (it.deleted_ms, it.deleted_by, [it.book, it.name, it.addresses]);
        let rows = Vec::from_iter(report.latest.into_iter().map(row));
        return show(kind, &rows, report.cards, report.undelete_days);
    }
    let report = global.block_on(client.call_any(&ListDeletedEvents { account, filter, limit }))??;
    if global.json {
        return output::json(&report);
    }
    let row = |it: DeletedEventSummary| (it.deleted_ms, it.deleted_by, [it.calendar, it.title, it.day]);
    let rows = Vec::from_iter(report.latest.into_iter().map(row));
    show(kind, &rows, report.events, report.undelete_days)
}

/// `rows` are the latest of `count` items.
fn show(kind: CollectionKind, rows: &[Row], count: usize, undelete_days: u32) -> anyhow::Result<()> {
    let (noun, names_people) = (kind.item_noun(), rows.iter().any(|(_, person, _)| person.is_some()));
    let header = match kind {
        CollectionKind::Books => ["DELETED (UTC)", "BOOK", "NAME", "ADDRESSES", "DELETED BY"],
        CollectionKind::Calendars => ["DELETED (UTC)", "CALENDAR", "TITLE", "DAY", "DELETED BY"],
    };
    let header = &header[..header.len() - usize::from(!names_people)];
    let cells = |(deleted_ms, person, [collection, name, detail]): &Row| {
        let time = output::time(*deleted_ms);
        let person = person.clone().unwrap_or_else(|| "the owner".to_owned());
        let fields = [&time, collection, name, detail, &person];
        Vec::from_iter(fields.into_iter().take(header.len()).map(Cell::from))
    };
    output::rows(&Rows {
        kind: None,
        header,
        rows: &Vec::from_iter(rows.iter().map(cells)),
        empty_text: &match undelete_days {
            _ if count > 0 => String::new(),
            0 => format!("no deleted {noun}s are kept: holdfast policy set --undelete-days 30 keeps them from now on"),
            days => format!("no deleted {noun} of the last {days} days matches"),
        },
    })?;
    if count > rows.len() {
        let shown = rows.len();
        note(&format!(
            "these are the latest {shown} of {count} {noun}s: --limit shows more"
        ));
    }
    Ok(())
}

/// The items that were restored or purged, and the selected ones that are left.
struct Counts {
    done: u64,
    left: u64,
    /// Those of them for which a room is not free.
    left_out: Vec<String>,
}

impl From<DeletedCardsOutcome> for Counts {
    fn from(DeletedCardsOutcome { cards, left }: DeletedCardsOutcome) -> Self {
        Self {
            done: cards,
            left,
            left_out: Vec::new(),
        }
    }
}

impl From<DeletedEventsOutcome> for Counts {
    fn from(DeletedEventsOutcome { events, left, left_out }: DeletedEventsOutcome) -> Self {
        Self {
            done: events,
            left,
            left_out,
        }
    }
}

pub(in crate::command) fn undelete(
    global: &Global,
    client: &AdminClient,
    kind: CollectionKind,
    arguments: &Undelete,
) -> anyhow::Result<ExitCode> {
    let ((account, filter), address) = (arguments.which.parse()?, arguments.which.address.as_str());
    let counts = match kind {
        CollectionKind::Books => global.block_on(call_until_done(client, &UndeleteCards { account, filter })),
        CollectionKind::Calendars => global.block_on(call_until_done(client, &UndeleteEvents { account, filter })),
    }??;
    let text = format!("{address} has {} back", counted(counts.done, kind.item_noun()));
    report(global, kind, (address, "undeleted"), &text, counts)
}

pub(in crate::command) fn forget(
    global: &Global,
    client: &AdminClient,
    kind: CollectionKind,
    arguments: &Forget,
) -> anyhow::Result<ExitCode> {
    let ((account, filter), address) = (arguments.which.parse()?, arguments.which.address.as_str());
    let noun = kind.item_noun();
    if !arguments.yes {
        let scope = if arguments.all { "all" } else { "these" };
        prompt::confirm(&format!(
            "Drop {scope} deleted {noun}s of {address}? This cannot be undone."
        ))?;
    }
    let counts = match kind {
        CollectionKind::Books => global.block_on(call_until_done(client, &ForgetCards { account, filter })),
        CollectionKind::Calendars => global.block_on(call_until_done(client, &ForgetEvents { account, filter })),
    }??;
    if counts.done > 0 {
        backup::warn_backup_retains(global, client, &format!("these {noun}s"));
    }
    let dropped = counted(counts.done, &format!("deleted {noun}"));
    let text = format!("permanently dropped {dropped} of {address}");
    report(global, kind, (address, "forgotten"), &text, counts)
}

/// Repeats a call while it makes progress, and sums the replies.
async fn call_until_done<C: Call<Reply: Into<Counts>>>(client: &AdminClient, call: &C) -> Result<Counts, CallError> {
    let mut total: Counts = client.call_any(call).await?.into();
    let mut has_progressed = total.done > 0;
    while has_progressed && total.left > 0 {
        let last: Counts = match client.call_any(call).await {
            Err(error) if !error.is_uncertain() => {
                note(&error.to_string());
                break;
            }
            reply => reply?.into(),
        };
        has_progressed = last.done > 0;
        (total.done, total.left, total.left_out) = (total.done + last.done, last.left, last.left_out);
    }
    Ok(total)
}

fn report(
    global: &Global,
    kind: CollectionKind,
    (address, action): (&str, &str),
    text: &str,
    Counts { done, left, left_out }: Counts,
) -> anyhow::Result<ExitCode> {
    let (noun, command) = (kind.item_noun(), command_of(kind));
    ensure!(
        done + left > 0,
        "no deleted {noun} matches, and nothing changed: holdfast {command} deleted {address} shows what is kept"
    );
    let items = format!("{noun}s");
    let mut value = json!({ "what": address, "done": action, (items.as_str()): done, "left": left });
    if !left_out.is_empty() {
        value["left_out"] = json!(left_out);
    }
    global.report_done(text, &value)?;
    if left == 0 {
        return Ok(ExitCode::SUCCESS);
    }
    for text in &left_out {
        note(&output::escaped(&format!("left out: {text}")));
    }
    let advice = if left_out.is_empty() {
        format!("Repeat the command; if they stay, the account has no room for more {items}")
    } else {
        "Move or delete the bookings that they overlap, and repeat the command".to_owned()
    };
    note(&format!("{items} that are left: {left}. {advice}"));
    Ok(NEEDS_ATTENTION.into())
}
