//! `Email/get` (RFC 8621 4.2).

use bytes::Bytes;
use jmap_email::{EmailReader, Projection, ProjectionArgs};
use jmap_wire::{Arguments, GetArguments, GetResponse, Object, UtcDate};
use mail_model::EmailId;
use mailbox::emails::{Catalog, Email};
use mailstore::StoreError;
use mailstore::query::Details;
use mailstore::record::DataKind;
use screening::{AuthorCheck, is_one_click_signed};
use serde_json::Value;

use super::keywords;
use super::selection::{ONE_CLICK_SIGNED, SENDER_CHECK, Selection};
use super::snooze::{self, SNOOZED};
use crate::blob::message_blob_id;
use crate::call::Call;
use crate::error::Result;
use crate::limits::JMAP_READ_BATCH_MESSAGES;
use crate::state;

pub(crate) async fn get(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let mut get = GetArguments::take(&mut arguments, |id| call.resolve(id))?;
    let selection = Selection::take(call, get.properties.take(), arguments, false)?;
    let (catalog, mut response, mut budget) = (call.catalog().await?, GetResponse::default(), call.budget);
    for ids in get
        .ids_or(catalog.emails().map(|email| email.id))?
        .chunks(JMAP_READ_BATCH_MESSAGES)
    {
        let emails = Vec::from_iter(ids.iter().filter_map(|id| catalog.email(EmailId::parse(id)?)));
        let mut objects = read_emails(call, &catalog, &emails, &selection)
            .await?
            .into_iter()
            .peekable();
        for id in ids {
            let Some(mut object) = objects.next_if(|object| object["id"] == **id) else {
                response.not_found.push(id.clone());
                continue;
            };
            call.jmap
                .sanitizer
                .sanitize_values(&mut object, &mut call.budget)
                .await?;
            let object = Value::Object(object);
            budget.charge(&object)?;
            response.list.push(object);
        }
        tokio::task::yield_now().await;
    }
    Ok(response.into_json(&state::of_catalog(&catalog, DataKind::Email)))
}

/// Some properties of one email. `Err` in the result says why they are not valid, and `None` that there is no such email.
pub(crate) async fn read_email(
    call: &Call<'_>,
    id: EmailId,
    arguments: &ProjectionArgs,
) -> Result<Result<Option<Object>, String>> {
    let projection = match Projection::new(arguments, false) {
        Ok(projection) => projection,
        Err(cause) => return Ok(Err(cause)),
    };
    let selection = Selection {
        projection,
        has_sender_check: false,
        has_snoozed: false,
    };
    let catalog = call.catalog().await?;
    let mut objects = read_emails(call, &catalog, catalog.email(id).as_slice(), &selection).await?;
    Ok(Ok(objects.pop()))
}

/// The objects of `emails`, in order. One whose message is gone or damaged is left out, so that it does not hide the others.
async fn read_emails(
    call: &Call<'_>,
    catalog: &Catalog,
    emails: &[&Email],
    selection: &Selection,
) -> Result<Vec<Object>> {
    let projection = &selection.projection;
    let metadata = |email: &&Email| metadata(call, catalog, email, selection);
    if !projection.needs_message() && !selection.has_sender_check {
        return Ok(emails.iter().map(metadata).collect());
    }
    let details = call.details(emails).await?;
    let stored_metadata = |email: &&Email, details: &Details| {
        let mut object = metadata(email);
        if selection.has_sender_check {
            object.insert(SENDER_CHECK.to_owned(), sender_check(details));
            if is_one_click_signed(&details.cold.prefix) {
                object.insert(ONE_CLICK_SIGNED.to_owned(), true.into());
            }
        }
        object
    };
    let stored = emails
        .iter()
        .zip(&details)
        .filter_map(|(email, details)| Some((email, details.as_ref()?)));
    if !projection.needs_message() {
        return Ok(stored.map(|(email, details)| stored_metadata(email, details)).collect());
    }
    let bodies = call
        .account
        .read_bodies(&Vec::from_iter(details.iter().flatten()))
        .await;
    let mut objects = Vec::with_capacity(emails.len());
    for ((email, details), body) in stored.zip(bodies) {
        match read_message(call, details, body, projection, &message_blob_id(email.id)).await {
            Ok(object) => objects.push(stored_metadata(email, details).into_iter().chain(object).collect()),
            Err(StoreError::Expunged) => {}
            Err(error) if error.is_unreadable() => {
                tracing::warn!(email = %email.id, %error, "failed to read a message")
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(objects)
}

fn sender_check(details: &Details) -> Value {
    let name = AuthorCheck::read(&details.cold.prefix).map(|check| match check {
        AuthorCheck::Confirmed => "confirmed",
        AuthorCheck::Failed => "failed",
        AuthorCheck::Unconfirmed => "unconfirmed",
    });
    name.into()
}

fn metadata(call: &Call<'_>, catalog: &Catalog, email: &Email, selection: &Selection) -> Object {
    let row = &email.first().row;
    let values: [(&str, &dyn Fn() -> Value); 7] = [
        ("id", &|| email.id.to_string().into()),
        ("blobId", &|| message_blob_id(email.id).into()),
        ("threadId", &|| row.thread.to_string().into()),
        ("mailboxIds", &|| {
            email.mailboxes().map(|id| (call.mailbox_id(id), true)).collect()
        }),
        ("keywords", &|| keywords::to_json(&catalog.flags(email))),
        ("size", &|| row.size.into()),
        ("receivedAt", &|| UtcDate(row.received).into()),
    ];
    let wanted = values
        .into_iter()
        .filter(|(name, _)| *name == "id" || selection.projection.has(name));
    let mut object: Object = wanted.map(|(name, value)| (name.to_owned(), value())).collect();
    if selection.has_snoozed {
        object.insert(SNOOZED.to_owned(), snooze::to_json(call, catalog, email));
    }
    object
}

/// The properties that come from a stored message. `body` is all of it but the prefix, if that was read already.
pub(super) async fn read_message(
    call: &Call<'_>,
    details: &Details,
    body: Option<Bytes>,
    projection: &Projection,
    blob_id: &str,
) -> Result<Object, StoreError> {
    let (structure, prefix) = (call.stored_structure(details).await?, &details.cold.prefix);
    let mut reader = EmailReader::new(projection, &structure, prefix.len() as u64, blob_id);
    if let Some(body) = body {
        return Ok(read_from_memory(reader, &[prefix, &body[..]].concat()));
    }
    while let Some(range) = reader.next_range() {
        let mut pieces = call.account.read(details, range);
        while pieces.next().await?.is_some_and(|bytes| reader.push(&bytes)) {}
    }
    Ok(reader.finish())
}

pub(super) fn read_from_memory(mut reader: EmailReader<'_>, message: &[u8]) -> Object {
    while let Some(range) = reader.next_range() {
        reader.push(
            message
                .get(range.start as usize..range.end as usize)
                .unwrap_or_default(),
        );
    }
    reader.finish()
}
