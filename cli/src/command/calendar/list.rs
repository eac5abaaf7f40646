//! `holdfast calendar list`: the calendars of accounts, or their events with the imports that they are from.

use std::process::ExitCode;

use admin_api::{CalendarLinkRow, CalendarRow, StoredItem};
use calendar::{Calendar, Time};
use serde::Serialize;

use super::collection::Calendars;
use crate::admin_client::AdminClient;
use crate::command::collections::Collection;
use crate::command::collections::import::OriginRow;
use crate::command::{Global, per_account};
use crate::output::{self, Cell, Rows};

/// List the calendars of accounts with their secret links, or their events
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast calendar list '*'\n  holdfast calendar list ann@example.org --events --calendar Work\n\n\
    The audit log records that you have read them.\n\n\
    Exit status: 0 done; 1 no account could be read; 3 some accounts could not be read"
)]
pub(in crate::command) struct List {
    /// An address, a pattern such as '*@example.org', or @FILE for a list of addresses
    accounts: String,
    /// List the events and tasks, each with the file and the ID of the imports that it is from
    #[arg(long)]
    events: bool,
    /// With --events: only this calendar; the events of a subscription are listed only in this way
    #[arg(long, value_name = "TITLE", requires = "events")]
    calendar: Option<String>,
}

#[derive(Default, Serialize)]
struct Report {
    #[serde(skip_serializing_if = "Option::is_none")]
    calendars: Option<Vec<CalendarRow>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    events: Option<Vec<EventRow>>,
}

#[derive(Serialize)]
struct EventRow {
    calendar: String,
    uid: String,
    title: String,
    day: String,
    origins: Vec<OriginRow>,
}

pub(super) fn run(global: &Global, client: &AdminClient, list: &List) -> anyhow::Result<ExitCode> {
    let people = per_account::select(global, client, &list.accounts)?;
    let outcomes = per_account::for_each(global, &people, async |person, report: &mut Report| {
        if !list.events {
            report.calendars = Some(CalendarRow::list(client, person.address.to_string()).await?);
            return Ok(());
        }
        let calendars = Calendars::fetch_named(client, person, list.calendar.as_deref()).await?;
        let mut events = Vec::from_iter(calendars.items.iter().map(|item| event_row(&calendars, item)));
        events.sort_by(|one, other| (&one.calendar, &one.day).cmp(&(&other.calendar, &other.day)));
        report.events = Some(events);
        Ok(())
    })?;
    let Some(outcomes) = outcomes else {
        return Ok(per_account::interrupted("nothing is listed"));
    };
    if global.json {
        output::json(&outcomes)?;
    } else if outcomes.iter().any(|outcome| outcome.error.is_none()) {
        let mut rows = Vec::new();
        for outcome in &outcomes {
            let (address, report) = (outcome.address.as_str(), &outcome.report);
            rows.extend((report.calendars.iter().flatten()).map(|row| calendar_cells(address, row)));
            rows.extend(report.events.iter().flatten().map(|row| event_cells(address, row)));
        }
        let header = if list.events {
            ["ACCOUNT", "CALENDAR", "DAY", "TITLE", "FROM"]
        } else {
            ["ACCOUNT", "CALENDAR", "EVENTS", "SUBSCRIPTION", "LINKS"]
        };
        output::rows(&Rows {
            kind: None,
            header: &header,
            rows: &rows,
            empty_text: "there are no events: holdfast calendar import adds them from files",
        })?;
    }
    Ok(per_account::exit_status(&outcomes, |_| false, |_| false))
}

fn event_row(calendars: &Calendars, item: &StoredItem) -> EventRow {
    let object = Calendar::parse(&item.text).unwrap_or_default();
    let main = object.main();
    let start = main.and_then(|main| main.first("DTSTART").or(main.first("DUE")));
    let start = start.and_then(|start| Time::of(start).ok());
    EventRow {
        calendar: calendars.title_of(item).to_owned(),
        uid: object.uid().unwrap_or_default(),
        title: main.and_then(|main| main.text("SUMMARY")).unwrap_or_default(),
        day: start.map(|time| time.civil().date().to_string()).unwrap_or_default(),
        origins: item.origins.iter().map(OriginRow::from).collect(),
    }
}

fn event_cells(account: &str, row: &EventRow) -> Vec<Cell> {
    let origins = OriginRow::describe(&row.origins);
    [account, &row.calendar, &row.day, &row.title, &origins]
        .map(Cell::from)
        .into()
}

fn calendar_cells(account: &str, row: &CalendarRow) -> Vec<Cell> {
    let source = row.source.as_ref().map(|source| match &source.error {
        Some(error) => format!("{}: {error}", source.host),
        None => source.host.clone(),
    });
    let links = Vec::from_iter(row.links.iter().map(describe_link)).join("; ");
    let (events, source) = (row.events.to_string(), source.unwrap_or_default());
    [account, &row.title, &events, &source, &links].map(Cell::from).into()
}

fn describe_link(link: &CalendarLinkRow) -> String {
    let shown = if link.shows_details { "details" } else { "busy times" };
    let used = link.used_ms.map(|ms| format!("last used {} UTC", output::time(ms)));
    format!("{} ({shown}, {})", link.id, used.as_deref().unwrap_or("never used"))
}
