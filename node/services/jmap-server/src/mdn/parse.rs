//! `MDN/parse` (RFC 9007 2.2).

use std::collections::BTreeSet;

use jmap_wire::{Arguments, MethodError};
use mail_message::message_ids;
use mail_model::EmailId;
use mailbox::Filter;
use mailbox::emails::{EmailFilter, EmailQuery};
use serde_json::{Value, json};
use tokio::task::spawn_blocking;

use crate::call::Call;
use crate::error::{Failure, Result};
use crate::limits::JMAP_MDN_PARSE_BLOBS_MAX;

pub(crate) async fn parse(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let ids: BTreeSet<String> = arguments.required("blobIds")?;
    arguments.finish()?;
    MethodError::check_count(ids.len(), JMAP_MDN_PARSE_BLOBS_MAX)?;
    let (mut parsed, mut not_parsable, mut not_found, mut budget) = (Value::Null, Vec::new(), Vec::new(), call.budget);
    for id in ids {
        let Some(blob) = call.blob(&id).await? else {
            not_found.push(id);
            continue;
        };
        let message = call.load(blob).await?;
        let bytes = message.bytes.clone();
        let mdn = spawn_blocking(move || jmap_email::parse_mdn(&bytes)).await;
        drop(message);
        let Some(mut mdn) = mdn.map_err(|_| Failure::new("serverFail", "failed to read an MDN"))? else {
            not_parsable.push(id);
            continue;
        };
        let original = mdn["originalMessageId"].as_str().unwrap_or_default();
        let email = Box::pin(email_with_id(call, original)).await;
        mdn["forEmailId"] = email.map(|email| email.to_string()).into();
        budget.charge(&mdn)?;
        parsed[&id] = mdn;
    }
    let or_null = |ids: Vec<String>| (!ids.is_empty()).then_some(ids);
    let mut response = json!({"notParsable": or_null(not_parsable), "notFound": or_null(not_found)});
    response["parsed"] = parsed;
    Ok(response)
}

/// The only email with the Message-ID in `field`. `None` also if the search fails, as the RFC allows.
async fn email_with_id(call: &Call<'_>, field: &str) -> Option<EmailId> {
    let id = message_ids(field.as_bytes()).into_iter().next()?;
    let filter = Filter::Header("Message-ID".to_owned(), format!("<{}>", String::from_utf8_lossy(&id)));
    let query = EmailQuery {
        filter: EmailFilter::Content(filter),
        order: Vec::new(),
        collapses_threads: false,
    };
    let catalog = call.catalog().await.ok()?;
    let found = call.jmap.mail.query_emails((&call.account, &catalog), &query, 2).await;
    match found.ok()?.ids[..] {
        [only] => Some(only),
        _ => None,
    }
}
