//! States and `/changes` of collections and their items, from the log that they share.

use std::collections::BTreeMap;

use mail_model::CollectionKind;
use mailbox::emails::Changes;
use mailstore::record::{ChangeKind, CollectionChange, DataKind, LogState};

use crate::call::Call;
use crate::changes::ChangesArguments;
use crate::error::{Failure, Result};
use crate::set_call::{collection_kind, read_state};
use crate::state::StateFormat;
use crate::view::View;

/// The text of the current state.
pub(crate) async fn state(call: &Call<'_>, kind: DataKind) -> Result<String> {
    let (format, current) = read_state(call, kind).await?;
    Ok(format.format(current))
}

/// The response for a result of [`since`].
pub(crate) fn respond(arguments: &ChangesArguments, (changes, new_state): (Changes<String>, String)) -> Result {
    let mut response = arguments.respond(Some(changes), &StateFormat::default(), String::clone)?;
    response["newState"] = new_state.into();
    Ok(response)
}

/// The first changes of at most `max` objects after the state `old`, and the text of the state after them.
pub(crate) async fn since(call: &Call<'_>, kind: DataKind, old: &str, max: usize) -> Result<(Changes<String>, String)> {
    let format = View::read_format(&call.account, kind).await?;
    let states = call.states().await?;
    let head = match collection_kind(kind) {
        CollectionKind::Books => states.contacts.unwrap_or_default(),
        CollectionKind::Calendars => states.calendars.unwrap_or_default(),
    };
    let old = format.parse(old).filter(|old| head.has_had(*old));
    let old = old.ok_or_else(Failure::cannot_calculate_changes)?;
    let changes = read_log(call, kind, (old, head.state(kind)), max).await?;
    let new_state = format.format(changes.state);
    Ok((changes, new_state))
}

/// Whether each object existed before the changes, and whether it exists after them.
type Existence = BTreeMap<String, [bool; 2]>;

async fn read_log(
    call: &Call<'_>,
    kind: DataKind,
    (mut reached, current): (LogState, LogState),
    max: usize,
) -> Result<Changes<String>> {
    let mut objects = Existence::new();
    while reached.position < current.position {
        let entries = call
            .account
            .collections(collection_kind(kind))
            .changes(reached, current)
            .await?;
        reached.epoch = current.epoch;
        for entry in entries {
            let object = match (entry, kind) {
                (entry, _) if entry.is_in_schedule_inbox() => None,
                (CollectionChange::Collection(id, change), DataKind::Book | DataKind::Calendar) => Some((
                    id.to_string(),
                    [change != ChangeKind::Created, change != ChangeKind::Destroyed],
                )),
                (CollectionChange::Item(id, before, after), DataKind::Card | DataKind::CalendarEvent) => {
                    Some((id.to_string(), [before.is_some(), after.is_some()]))
                }
                _ => None,
            };
            if let Some((id, exists)) = object {
                if objects.len() == max && !objects.contains_key(&id) {
                    return Ok(changes(objects, reached, true));
                }
                objects.entry(id).or_insert(exists)[1] = exists[1];
            }
            reached.position += 1;
        }
    }
    Ok(changes(objects, current, false))
}

fn changes(objects: Existence, state: LogState, has_more: bool) -> Changes<String> {
    let change = |(id, exists): (String, [bool; 2])| match exists {
        [false, false] => None,
        [false, true] => Some((id, ChangeKind::Created)),
        [true, true] => Some((id, ChangeKind::Updated)),
        [true, false] => Some((id, ChangeKind::Destroyed)),
    };
    Changes {
        objects: objects.into_iter().filter_map(change).collect(),
        state,
        has_more,
    }
}
