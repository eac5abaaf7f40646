//! The part of the consistency check that covers address books, calendars, and the rows that wait for scheduling.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use mail_model::{AccountId, CollectionId, CollectionKind, LogIndex};

use super::CheckReport;
use super::check_held::for_each_held;
use crate::command::PutItem;
use crate::key::collections::Home;
use crate::limits::COLLECTION_LOG_ENTRIES;
use crate::record::{
    Amount, CollectionsHead, DeletedItemRow, HeldRow, IncomingRow, ItemData, ItemPlace, ItemRow, OutboxRow,
};
use crate::rows::{Failure, Rows};
use crate::state::{all_collections, collection_row, outbox_texts, scheduling_row, span_key};
use crate::tables::AccountTable;
use crate::{codec, key};

pub(super) fn check_collections(
    rows: &impl Rows,
    (home, head): (Home, CollectionsHead),
    report: &mut CheckReport,
) -> Result<(), Failure> {
    let (tables, noun) = (home.tables(), home.kind.item_noun());
    let (mut items, mut bytes, mut by_collection) = (0, 0, BTreeMap::<CollectionId, u32>::new());
    for (row_key, row) in rows.rows(&home.rows_in(tables.items), usize::MAX)? {
        let item: ItemRow = codec::decode("item row", &row)?;
        let is_indexed = row_key == home.item(&item.place) && is_in_indexes(rows, home, &item)?;
        report.expect(is_indexed, || format!("{noun} {} is missing from an index", item.id));
        check_data(rows, home, &item, report)?;
        if !item.place.collection.is_schedule_inbox() {
            (items, bytes) = (items + 1, bytes + u64::from(item.bytes));
        }
        *by_collection.entry(item.place.collection).or_default() += 1;
    }
    report.expect((head.items, head.bytes) == (items, bytes), || {
        format!(
            "account counts {} {noun}s of {} bytes, there are {items} of {bytes}",
            head.items, head.bytes
        )
    });
    let live: u64 = by_collection.values().copied().map(u64::from).sum();
    check_counts(rows, (home, head), by_collection, report)?;
    let deleted = check_deleted(rows, (home, head), report)?;
    let held = check_held_texts(rows, home, report)?;
    let mut expected_rows = vec![
        (tables.places, live),
        (tables.uids, live),
        (tables.data, live + deleted + held),
        (tables.log, head.last.position.min(COLLECTION_LOG_ENTRIES)),
    ];
    expected_rows.extend((home.kind == CollectionKind::Calendars).then_some((AccountTable::EventSpan, live)));
    for (table, expected) in expected_rows {
        check_row_count(rows, (home.account, table), expected, report)?;
    }
    Ok(())
}

fn check_row_count(
    rows: &impl Rows,
    (account, table): (AccountId, AccountTable),
    expected: u64,
    report: &mut CheckReport,
) -> Result<(), Failure> {
    let mut found = 0;
    rows.visit(&key::table_of_account(table, account), &mut |_, _| {
        found += 1;
        ControlFlow::Continue(())
    })?;
    report.expect(found == expected, || {
        format!("the table {table:?} has {found} rows, and should have {expected}")
    });
    Ok(())
}

fn is_in_indexes(rows: &impl Rows, home: Home, item: &ItemRow) -> Result<bool, Failure> {
    let mut is_indexed = item.event.is_some() == (home.kind == CollectionKind::Calendars);
    for index_key in [
        home.item_place(item.id),
        home.item_uid(&item.uid, item.place.collection),
    ] {
        is_indexed &= rows.row::<ItemPlace>("place of an item", &index_key)?.as_ref() == Some(&item.place);
    }
    if let Some((index_key, event)) = span_key(home, item).zip(item.event) {
        let found: Option<(i64, String)> = rows.row("span row", &index_key)?;
        is_indexed &= found.is_some_and(|(end, name)| end == event.span.end && name == item.place.name);
    }
    Ok(is_indexed)
}

fn check_data(rows: &impl Rows, home: Home, item: &ItemRow, report: &mut CheckReport) -> Result<(), Failure> {
    let data: Option<ItemData> = rows.row("data of an item", &home.item_data(item.id))?;
    let found = data.map(|data| (PutItem::tag_of(&data.text), data.text.len()));
    report.expect(found == Some((item.tag, item.bytes as usize)), || match home.kind {
        CollectionKind::Books => format!("card {} has no vCard, or a wrong one", item.id),
        CollectionKind::Calendars => format!("event {} has no text, or a wrong one", item.id),
    });
    Ok(())
}

/// Compares the collections with the number of items that were found in each.
fn check_counts(
    rows: &impl Rows,
    (home, head): (Home, CollectionsHead),
    mut by_collection: BTreeMap<CollectionId, u32>,
    report: &mut CheckReport,
) -> Result<(), Failure> {
    let noun = home.kind.collection_noun();
    let inbox = collection_row(rows, home, CollectionId::SCHEDULE_INBOX)?;
    for row in all_collections(rows, home)?.into_iter().chain(inbox) {
        let found = by_collection.remove(&row.id).unwrap_or(0);
        report.expect(row.items == found && row.position <= head.last.position, || {
            format!("{noun} {} has a wrong count or position", row.id)
        });
    }
    report.expect(by_collection.is_empty(), || match home.kind {
        CollectionKind::Books => "a card has no address book".to_owned(),
        CollectionKind::Calendars => "an event has no calendar".to_owned(),
    });
    Ok(())
}

/// Returns the number of retained items.
fn check_deleted(
    rows: &impl Rows,
    (home, head): (Home, CollectionsHead),
    report: &mut CheckReport,
) -> Result<u64, Failure> {
    let (mut total, noun) = (Amount::default(), home.kind.item_noun());
    for (_, row) in rows.rows(&home.deleted_items_from(0), usize::MAX)? {
        let deleted: DeletedItemRow = codec::decode("deleted item", &row)?;
        let age = home.deleted_item_age(deleted.deleted_ms, deleted.position);
        report.expect(
            head.deleted_from <= deleted.position && rows.bytes(&age)?.is_some(),
            || format!("the deleted {noun} {} would never be purged", deleted.item.id),
        );
        check_data(rows, home, &deleted.item, report)?;
        total = total.plus(deleted.charge());
    }
    report.expect(head.deleted == total, || {
        format!(
            "account counts {:?} as deleted {noun}s, there are {total:?}",
            head.deleted
        )
    });
    Ok(total.messages)
}

/// Returns the number of held items.
fn check_held_texts(rows: &impl Rows, home: Home, report: &mut CheckReport) -> Result<u64, Failure> {
    let mut count = 0;
    for_each_held(rows, home.account, |_, row| match row {
        HeldRow::Item(id, held) if held.kind == home.kind => {
            count += 1;
            check_data(rows, home, &ItemRow { id, ..held.item }, report)
        }
        HeldRow::Item(..) | HeldRow::Message(..) => Ok(()),
    })?;
    Ok(count)
}

/// Checks that exactly the subscriptions have a state.
pub(super) fn check_subscriptions(
    rows: &impl Rows,
    account: AccountId,
    report: &mut CheckReport,
) -> Result<(), Failure> {
    let mut subscriptions = all_collections(rows, Home::calendars(account))?;
    subscriptions.retain(|row| row.settings.is_subscription());
    for row in &subscriptions {
        let state = rows.bytes(&key::calendars::fetch_state(account, row.id))?;
        report.expect(state.is_some(), || {
            format!("calendar {} would never be fetched", row.id)
        });
    }
    let expected = subscriptions.len() as u64;
    check_row_count(rows, (account, AccountTable::CalendarFetch), expected, report)
}

/// Checks the outbox and the incoming rows. Returns the bodies that the latter refer to.
pub(super) fn check_scheduling(
    rows: &impl Rows,
    account: AccountId,
    report: &mut CheckReport,
) -> Result<Vec<LogIndex>, Failure> {
    let all = |table| rows.rows(&key::table_of_account(table, account), usize::MAX);
    let (mut outbox, mut texts, mut last_number, mut bodies) = (Amount::default(), 0, 0, Vec::new());
    for (_, bytes) in all(AccountTable::ScheduleOutbox)? {
        let row: OutboxRow = codec::decode("outbox row", &bytes)?;
        let found = Vec::from_iter(outbox_texts(rows, account, row.number)?.into_iter().flatten());
        let text_bytes: usize = found.iter().map(String::len).sum();
        report.expect(text_bytes as u64 == row.bytes, || {
            format!("outbox row {} lacks a text, or has a wrong one", row.number)
        });
        outbox = outbox.plus(row.amount());
        texts += found.len() as u64;
        last_number = row.number;
    }
    for (_, bytes) in all(AccountTable::ScheduleIncoming)? {
        let row: IncomingRow = codec::decode("incoming row", &bytes)?;
        bodies.push(row.body);
        last_number = row.number.max(last_number);
    }
    let (totals, incoming) = (scheduling_row(rows, account)?, bodies.len() as u64);
    report.expect(
        (totals.outbox, totals.incoming) == (outbox, incoming) && last_number <= totals.last_number,
        || format!("account counts {totals:?}, there are {outbox:?} in the outbox and {incoming} incoming rows"),
    );
    check_row_count(rows, (account, AccountTable::ScheduleOutboxText), texts, report)?;
    Ok(bodies)
}
