//! `Email/parse` (RFC 8621 4.9).

use std::collections::BTreeSet;

use jmap_email::{EmailReader, Projection};
use jmap_wire::limits::JMAP_SET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError, Object};
use serde_json::{Value, json};

use super::get::{read_from_memory, read_message};
use super::import::begins_with_header;
use super::selection::{SENDER_CHECK, Selection};
use crate::blob::{Blob, structure_of};
use crate::call::Call;
use crate::error::Result;

pub(crate) async fn parse(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let ids: BTreeSet<String> = arguments.required("blobIds")?;
    MethodError::check_count(ids.len(), JMAP_SET_OBJECTS_MAX)?;
    let selection = Selection::take(call, arguments.optional("properties")?, arguments, true)?;
    let (mut parsed, mut not_parsable, mut not_found, mut budget) = (Value::Null, Vec::new(), Vec::new(), call.budget);
    for id in ids {
        let Some(blob) = call.blob(&id).await? else {
            not_found.push(id);
            continue;
        };
        match parse_blob(call, blob, &id, &selection.projection).await? {
            Some(mut object) => {
                call.jmap
                    .sanitizer
                    .sanitize_values(&mut object, &mut call.budget)
                    .await?;
                if selection.has_sender_check {
                    object.insert(SENDER_CHECK.to_owned(), Value::Null);
                }
                parsed[&id] = object.into();
                budget.charge(&parsed[&id])?;
            }
            None => not_parsable.push(id),
        }
        tokio::task::yield_now().await;
    }
    let or_null = |ids: Vec<String>| (!ids.is_empty()).then_some(ids);
    let mut response = json!({"notParsable": or_null(not_parsable), "notFound": or_null(not_found)});
    response["parsed"] = parsed;
    Ok(response)
}

async fn parse_blob(call: &Call<'_>, blob: Blob, id: &str, projection: &Projection) -> Result<Option<Object>> {
    let (mut object, size) = if let Blob::Message(details) = &blob {
        (
            read_message(call, details, None, projection, id).await?,
            blob.stored_bytes(),
        )
    } else {
        let message = call.load(blob).await?;
        if !begins_with_header(&message.bytes) {
            return Ok(None);
        }
        let structure = structure_of(&message.bytes);
        (
            read_from_memory(EmailReader::new(projection, &structure, 0, id), &message.bytes),
            structure.size,
        )
    };
    let absent = ["id", "threadId", "mailboxIds", "keywords", "receivedAt"].map(|name| (name, Value::Null));
    let metadata = absent.into_iter().chain([("blobId", id.into()), ("size", size.into())]);
    object.extend(
        metadata
            .filter(|(name, _)| projection.has(name))
            .map(|(name, value)| (name.to_owned(), value)),
    );
    Ok(Some(object))
}
