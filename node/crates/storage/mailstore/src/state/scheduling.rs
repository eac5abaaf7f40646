//! Reads and writes the rows that the leader's workers follow: the outbox, incoming mail, and subscriptions. `record/scheduling.rs`
//! has the invariants.

use mail_model::{AccountId, CollectionId};

use crate::event::{FETCH_TOPIC, SCHEDULE_TOPIC};
use crate::limits::{INCOMING_ROWS_PER_ACCOUNT, OUTBOX_BYTES_PER_ACCOUNT, OUTBOX_ROWS_PER_ACCOUNT};
use crate::record::{FetchState, IncomingRow, OutboxRow, SchedulingRow};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{add_body_reference, is_partial, release};
use crate::tables::AccountTable;
use crate::{codec, key};

pub(crate) fn scheduling_row(rows: &impl Rows, account: AccountId) -> Result<SchedulingRow, Failure> {
    let row: Option<SchedulingRow> = rows.row("scheduling row", &key::calendars::scheduling(account))?;
    Ok(row.unwrap_or_default())
}

pub(crate) fn outbox_row(rows: &impl Rows, account: AccountId, number: u64) -> Result<Option<OutboxRow>, Failure> {
    rows.row("outbox row", &key::calendars::outbox_row(account, number))
}

/// The former and the new text of an outbox row.
pub(crate) fn outbox_texts(rows: &impl Rows, account: AccountId, number: u64) -> Result<[Option<String>; 2], Failure> {
    let [before, after] = key::calendars::outbox_texts(account, number);
    Ok([rows.row("outbox text", &before)?, rows.row("outbox text", &after)?])
}

pub(crate) fn incoming_row(rows: &impl Rows, account: AccountId, number: u64) -> Result<Option<IncomingRow>, Failure> {
    rows.row("incoming row", &key::calendars::incoming_row(account, number))
}

/// Writes the totals for one more row, tells the worker, and returns the number of that row.
fn count_new_row(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, mut totals: SchedulingRow) -> u64 {
    totals.last_number = buffer.now_ms().max(totals.last_number + 1);
    buffer.put(key::calendars::scheduling(account), &totals);
    buffer.emit(SCHEDULE_TOPIC, codec::encode(&account));
    totals.last_number
}

/// Adds an outbox row with the former and the new text of an event. Returns false, and writes nothing, if the outbox is full.
pub(crate) fn add_to_outbox(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    (uid, resend_to): (&str, &[String]),
    texts: [Option<&str>; 2],
) -> Result<bool, Failure> {
    let mut row = OutboxRow {
        number: 0,
        changed_ms: buffer.now_ms(),
        changed_by: buffer.actor().map(|actor| actor.account),
        uid: uid.to_owned(),
        resend_to: resend_to.to_vec(),
        bytes: texts.iter().flatten().map(|text| text.len() as u64).sum(),
        cursor: 0,
    };
    let mut totals = scheduling_row(buffer, account)?;
    totals.outbox = totals.outbox.plus(row.amount());
    if totals.outbox.messages > OUTBOX_ROWS_PER_ACCOUNT || totals.outbox.bytes > OUTBOX_BYTES_PER_ACCOUNT {
        return Ok(false);
    }
    row.number = count_new_row(buffer, account, totals);
    buffer.put(key::calendars::outbox_row(account, row.number), &row);
    for (text_key, text) in key::calendars::outbox_texts(account, row.number).into_iter().zip(texts) {
        if let Some(text) = text {
            buffer.put(text_key, &text);
        }
    }
    Ok(true)
}

pub(crate) fn remove_from_outbox(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    row: &OutboxRow,
) -> Result<(), Failure> {
    let mut totals = scheduling_row(buffer, account)?;
    totals.outbox = totals.outbox.minus(row.amount());
    buffer.put(key::calendars::scheduling(account), &totals);
    buffer.delete(key::calendars::outbox_row(account, row.number));
    for text_key in key::calendars::outbox_texts(account, row.number) {
        buffer.delete(text_key);
    }
    Ok(())
}

/// The outbox rows of all accounts, except those of a partial copy, which a move deletes.
pub(crate) fn all_outbox_rows(rows: &impl Rows) -> Result<Vec<(AccountId, OutboxRow)>, Failure> {
    let mut found = Vec::new();
    for (row_key, bytes) in rows.rows(&key::whole_table(AccountTable::ScheduleOutbox), usize::MAX)? {
        let account = key::account_of(&row_key).ok_or_else(|| missing("account of an outbox row"))?;
        if !is_partial(rows, account)? {
            found.push((account, codec::decode("outbox row", &bytes)?));
        }
    }
    Ok(found)
}

/// Adds an incoming row, and gives it its number. An account that has too many gets none: its owner can answer from the mail.
pub(crate) fn add_incoming(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    mut row: IncomingRow,
) -> Result<(), Failure> {
    let mut totals = scheduling_row(buffer, account)?;
    if totals.incoming >= INCOMING_ROWS_PER_ACCOUNT {
        return Ok(());
    }
    totals.incoming += 1;
    row.number = count_new_row(buffer, account, totals);
    buffer.put(key::calendars::incoming_row(account, row.number), &row);
    add_body_reference(buffer, row.body)
}

pub(crate) fn remove_incoming(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    row: &IncomingRow,
) -> Result<(), Failure> {
    let mut totals = scheduling_row(buffer, account)?;
    totals.incoming = totals.incoming.saturating_sub(1);
    buffer.put(key::calendars::scheduling(account), &totals);
    buffer.delete(key::calendars::incoming_row(account, row.number));
    release(buffer, row.body).map(drop)
}

/// The states of an account's subscriptions.
pub(crate) fn fetch_states(rows: &impl Rows, account: AccountId) -> Result<Vec<(CollectionId, FetchState)>, Failure> {
    let mut states = Vec::new();
    for (row_key, bytes) in rows.rows(&key::table_of_account(AccountTable::CalendarFetch, account), usize::MAX)? {
        let id = key::id_of(&row_key).ok_or_else(|| missing("id of a subscription"))?;
        states.push((CollectionId(id), codec::decode("fetch state", &bytes)?));
    }
    Ok(states)
}

/// Sets or removes the state of a subscription, and tells its worker.
pub(crate) fn set_fetch_state(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    calendar: CollectionId,
    state: Option<&FetchState>,
) {
    let row_key = key::calendars::fetch_state(account, calendar);
    match state {
        Some(state) => buffer.put(row_key, state),
        None => buffer.delete(row_key),
    }
    buffer.emit(FETCH_TOPIC, codec::encode(&(account, calendar)));
}

/// Tells the workers about the waiting rows and the subscriptions of an account that leaves or enters the group.
pub(crate) fn announce_calendar_work(buffer: &mut WriteBuffer<'_, '_>, account: AccountId) -> Result<(), Failure> {
    let totals = scheduling_row(buffer, account)?;
    if totals.outbox.messages + totals.incoming > 0 {
        buffer.emit(SCHEDULE_TOPIC, codec::encode(&account));
    }
    for (calendar, _) in fetch_states(buffer, account)? {
        buffer.emit(FETCH_TOPIC, codec::encode(&(account, calendar)));
    }
    Ok(())
}
