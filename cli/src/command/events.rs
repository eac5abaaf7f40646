//! `holdfast events`: shows the cluster's event log, which every node has, and events that nodes have not yet written to it.
//! The event log accepts no events while the system group has no quorum, which is when events matter most.

use std::collections::VecDeque;

use admin_api::{EventRow, ListEvents, ListPendingEvents};
use anyhow::ensure;

use super::{Global, note, run_until_interrupted};
use crate::admin_client::AdminClient;
use crate::limits::{EVENT_POLL_INTERVAL, EVENT_ROWS_DEFAULT, EVENTS_PER_CALL, SEEN_EVENTS_MAX, STATUS_TIMEOUT};
use crate::output::{self, Cell, Rows};

/// Show what happened to nodes, shelves and groups, and what the cluster decided and why
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast events\n  holdfast events --shelf n1/shelf2\n  holdfast events --follow\n  \
    holdfast events --after 1200 --json\n\n\
    The newest are shown last. The page docs/admin/events.md says what each kind of event means and what to do. \
    An event without a number is not yet in the event log, which accepts events only while most nodes are up; its node keeps it \
    until then. With --follow and --json each event is a line of its own."
)]
pub(super) struct Events {
    /// Show all events after this number, instead of the newest
    #[arg(long, value_name = "NUMBER")]
    after: Option<u64>,
    /// Keep showing new events until interrupted
    #[arg(long, short)]
    follow: bool,
    /// Show all events of this shelf: NODE/SHELF, or SHELF on any node
    #[arg(long, value_name = "SHELF")]
    shelf: Option<String>,
}

impl Events {
    fn matches(&self, event: &EventRow) -> bool {
        let Some(shelf_filter) = &self.shelf else { return true };
        event.about == "shelf" && shelf_matches(&event.subject, shelf_filter)
    }

    /// Builds the first request. Without `--after` or `--shelf`, the request asks only for the newest events.
    fn first_request(&self) -> ListEvents {
        let after = self.after.or(self.shelf.as_ref().map(|_| 0));
        let limit = if after.is_some() {
            EVENTS_PER_CALL
        } else {
            EVENT_ROWS_DEFAULT
        };
        ListEvents { after, limit }
    }
}

/// Whether `shelf_filter`, with or without a node, names the shelf `NODE/SHELF`.
fn shelf_matches(shelf: &str, shelf_filter: &str) -> bool {
    shelf == shelf_filter || shelf.rsplit_once('/').is_some_and(|(_, name)| name == shelf_filter)
}

pub(super) fn run(global: &Global, arguments: &Events) -> anyhow::Result<()> {
    let client = global.client()?;
    let mut seen_events = SeenEvents::default();
    let (events, last_number) =
        global.block_on(fetch_new_events(&client, arguments.first_request(), &mut seen_events))??;
    let matching: Vec<EventRow> = events.into_iter().filter(|event| arguments.matches(event)).collect();
    // A shelf that was removed from the cluster file still has its events.
    if let Some(name) = arguments.shelf.as_ref().filter(|_| matching.is_empty()) {
        let is_known = client.config().shelf_names().any(|shelf| shelf_matches(&shelf, name));
        ensure!(is_known, "there is no shelf {name}: holdfast shelf list shows all");
    }
    if arguments.follow {
        show_each(global, &matching)?;
        return run_until_interrupted(follow(global, &client, arguments, last_number, seen_events))?;
    }
    if global.json {
        return output::json(&matching);
    }
    output::rows(&Rows {
        kind: None,
        header: &["NUMBER", "TIME (UTC)", "NODE", "KIND", "WHAT HAPPENED"],
        rows: &matching.iter().map(row).collect::<Vec<_>>(),
        empty_text: "nothing has happened",
    })?;
    Ok(())
}

/// Recently shown events, so that a node's pending event is not repeated when it reaches the event log.
#[derive(Default)]
struct SeenEvents(VecDeque<EventRow>);

impl SeenEvents {
    /// Returns the logged events and pending node events that have not been shown yet.
    fn filter_new(&mut self, logged: Vec<EventRow>, mut pending: Vec<EventRow>) -> Vec<EventRow> {
        pending.sort_by_key(|event| event.time_ms);
        let mut events = logged;
        events.append(&mut pending);
        events.retain(|event| {
            let is_new = !self.0.iter().any(|seen_event| is_same_event(seen_event, event));
            if is_new {
                self.0.truncate(SEEN_EVENTS_MAX - 1);
                self.0.push_front(event.clone());
            }
            is_new
        });
        events
    }
}

/// Compares two events, ignoring their numbers.
fn is_same_event(left: &EventRow, right: &EventRow) -> bool {
    left.time_ms == right.time_ms && left.kind == right.kind && left.node == right.node && left.text == right.text
}

/// Returns the events to show next, and the number to resume after.
async fn fetch_new_events(
    client: &AdminClient,
    call: ListEvents,
    seen_events: &mut SeenEvents,
) -> anyhow::Result<(Vec<EventRow>, u64)> {
    // The pending events come first, so that none moves into the event log unseen. An unreachable node reports its events later.
    let pending = client.call_all(&ListPendingEvents {}, STATUS_TIMEOUT).await.into_iter();
    let pending = Vec::from_iter(pending.filter_map(|(_, answer)| answer.ok()).flatten());
    let (logged, last_number) = fetch_event_log(client, call).await?;
    Ok((seen_events.filter_new(logged, pending), last_number))
}

/// Returns all logged events from the position in `call` on, and the number to resume after.
async fn fetch_event_log(client: &AdminClient, mut call: ListEvents) -> anyhow::Result<(Vec<EventRow>, u64)> {
    let mut events: Vec<EventRow> = Vec::new();
    loop {
        let page = client.call_any(&call).await?;
        events.extend(page.rows);
        let last_number = events.last().and_then(|event| event.number).or(call.after).unwrap_or(0);
        if !page.more {
            return Ok((events, last_number));
        }
        call = ListEvents {
            after: Some(last_number),
            limit: EVENTS_PER_CALL,
        };
    }
}

async fn follow(
    global: &Global,
    client: &AdminClient,
    arguments: &Events,
    mut last_number: u64,
    mut seen_events: SeenEvents,
) -> anyhow::Result<()> {
    let mut is_error_reported = false;
    loop {
        tokio::time::sleep(EVENT_POLL_INTERVAL).await;
        let call = ListEvents {
            after: Some(last_number),
            limit: EVENTS_PER_CALL,
        };
        match fetch_new_events(client, call, &mut seen_events).await {
            Ok((events, newest_number)) => {
                (last_number, is_error_reported) = (newest_number, false);
                let matching: Vec<EventRow> = events.into_iter().filter(|event| arguments.matches(event)).collect();
                show_each(global, &matching)?;
            }
            // Keep following: node outages are among the things that the user is watching for.
            Err(error) if !is_error_reported => {
                note(&format!("{error:#}"));
                is_error_reported = true;
            }
            Err(_) => {}
        }
    }
}

/// Prints events as they arrive, unaligned, because the widths of future rows are unknown.
fn show_each(global: &Global, events: &[EventRow]) -> anyhow::Result<()> {
    for event in events {
        if global.json {
            output::line(&serde_json::to_string(event)?)?;
        } else {
            let fields = row(event).into_iter().map(|cell| cell.text);
            output::line(&fields.collect::<Vec<_>>().join("  "))?;
        }
    }
    Ok(())
}

fn row(event: &EventRow) -> Vec<Cell> {
    let evidence = event.evidence.iter().map(|line| format!("\n  {line}"));
    let text = event.text.clone() + &evidence.collect::<String>();
    vec![
        event
            .number
            .map_or_else(|| "-".to_owned(), |number| number.to_string())
            .into(),
        output::time(event.time_ms).into(),
        event.node.clone().into(),
        event.kind.clone().into(),
        text.into(),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pending_event_is_not_repeated_when_it_reaches_the_event_log() {
        let event_at = |time_ms, number| EventRow {
            number,
            time_ms,
            ..event("node", "n1")
        };
        let mut seen_events = SeenEvents::default();
        let mut new_events = |logged: &[u64], pending: &[u64]| {
            let logged = logged.iter().map(|ms| event_at(*ms, Some(*ms))).collect();
            let pending = pending.iter().map(|ms| event_at(*ms, None)).collect();
            let new_events = seen_events.filter_new(logged, pending).into_iter();
            new_events
                .map(|event| (event.time_ms, event.number.is_some()))
                .collect::<Vec<_>>()
        };
        assert_eq!(
            new_events(&[1, 2], &[5, 4, 2]),
            [(1, true), (2, true), (4, false), (5, false)]
        );
        assert_eq!(new_events(&[], &[4, 5, 6]), [(6, false)]);
        assert_eq!(new_events(&[3, 4, 5], &[5, 6]), [(3, true)]);
        assert_eq!(new_events(&[6, 7], &[]), [(7, true)]);
    }

    fn event(about: &str, subject: &str) -> EventRow {
        EventRow {
            number: None,
            time_ms: 0,
            node: "n1".to_owned(),
            kind: "x".to_owned(),
            about: about.to_owned(),
            subject: subject.to_owned(),
            text: String::new(),
            evidence: Vec::new(),
        }
    }

    #[test]
    fn shelf_filter_matches_with_or_without_the_node_name() {
        let matches_filter = |shelf: &str, event: EventRow| {
            let (after, follow, shelf) = (None, false, Some(shelf.to_owned()));
            Events { after, follow, shelf }.matches(&event)
        };
        assert!(matches_filter("a", event("shelf", "n1/a")) && matches_filter("n1/a", event("shelf", "n1/a")));
        assert!(!matches_filter("n2/a", event("shelf", "n1/a")) && !matches_filter("a", event("node", "a")));
        assert!(!matches_filter("n1", event("shelf", "n1/a")));
    }
}
