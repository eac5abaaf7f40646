//! The keys of the tables that only calendars have: spans, subscriptions and scheduling.
//!
//! The index of spans sorts the events of a calendar into classes by length, and then by start. An event of a class can overlap a
//! period only if it starts at most that length before it. So a query reads one short range of each class, and all of only the
//! last class, which has the endless series.

use mail_model::{AccountId, CollectionId, ItemId};
use replication::KeyRange;

use super::Key;
use crate::record::Span;
use crate::tables::AccountTable;

/// The longest span of each class, in seconds. The last class has no bound. Stored keys depend on these numbers.
const SPAN_CLASSES: [Option<i64>; 5] = [
    Some(4 * 86_400),
    Some(32 * 86_400),
    Some(256 * 86_400),
    Some(2_048 * 86_400),
    None,
];

fn span_prefix(account: AccountId, calendar: CollectionId, class: usize, start: i64) -> Key {
    let calendar = Key::account(AccountTable::EventSpan, account).bytes(&calendar.0);
    calendar.bytes(&[class as u8]).number(start.abs_diff(i64::MIN))
}

pub(crate) fn event_span(account: AccountId, calendar: CollectionId, span: Span, event: ItemId) -> Vec<u8> {
    let length = span.end.saturating_sub(span.start);
    let class = SPAN_CLASSES.partition_point(|longest| longest.is_some_and(|longest| longest < length));
    span_prefix(account, calendar, class, span.start).bytes(&event.0).0
}

/// For each class, the events that start before the end of `span`, and may end after its start. A range may be inverted.
pub fn event_spans(account: AccountId, calendar: CollectionId, span: Span) -> impl Iterator<Item = KeyRange> {
    SPAN_CLASSES.into_iter().enumerate().map(move |(class, longest)| {
        let earliest = longest.map_or(i64::MIN, |longest| span.start.saturating_sub(longest));
        let [from, to] = [earliest, span.end].map(|start| span_prefix(account, calendar, class, start).0);
        KeyRange::new(from, to)
    })
}

pub(crate) fn fetch_state(account: AccountId, calendar: CollectionId) -> Vec<u8> {
    Key::account(AccountTable::CalendarFetch, account).bytes(&calendar.0).0
}

/// The key of an account's scheduling settings and totals.
pub fn scheduling(account: AccountId) -> Vec<u8> {
    Key::account(AccountTable::Scheduling, account).0
}

pub(crate) fn outbox_row(account: AccountId, number: u64) -> Vec<u8> {
    Key::account(AccountTable::ScheduleOutbox, account).number(number).0
}

/// The former and the new text of an outbox row.
pub(crate) fn outbox_texts(account: AccountId, number: u64) -> [Vec<u8>; 2] {
    [0_u8, 1].map(|version| {
        let row = Key::account(AccountTable::ScheduleOutboxText, account).number(number);
        row.bytes(&[version]).0
    })
}

pub(crate) fn incoming_row(account: AccountId, number: u64) -> Vec<u8> {
    Key::account(AccountTable::ScheduleIncoming, account).number(number).0
}
