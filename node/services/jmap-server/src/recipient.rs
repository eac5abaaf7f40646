//! `Recipient/suggest`, an extension: completes an address from the people whom the user has written to.

use std::collections::BTreeSet;

use jmap_wire::{Arguments, MethodError, UnsignedInt, UtcDate, into_object, parse_value};
use serde_json::{Value, json};

use crate::call::Call;
use crate::error::Result;
use crate::limits::{JMAP_SUGGESTION_TEXT_BYTES_MAX, JMAP_SUGGESTIONS_MAX};

/// The preference whose members are named after the addresses that are never suggested.
const HIDDEN: &str = "hidden-recipients";

fn hidden_addresses(stored: Option<Vec<u8>>) -> BTreeSet<String> {
    let members = into_object(stored.as_deref().and_then(parse_value).unwrap_or_default());
    members.keys().map(|address| address.to_ascii_lowercase()).collect()
}

pub(crate) async fn suggest(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    call.require_own_account()?;
    let text: String = arguments.or_default("text")?;
    let limit: Option<UnsignedInt> = arguments.optional("limit")?;
    arguments.finish()?;
    if text.len() > JMAP_SUGGESTION_TEXT_BYTES_MAX {
        let rule = format!("text has at most {JMAP_SUGGESTION_TEXT_BYTES_MAX} octets");
        return Err(MethodError::invalid(rule).into());
    }
    let limit = limit.map_or(usize::MAX, UnsignedInt::count).min(JMAP_SUGGESTIONS_MAX);
    let hidden = hidden_addresses(call.own.preference(HIDDEN).await?);
    let ranking = call.jmap.recipients.ranking(&call.jmap.mail, &call.own).await?;
    let mut list = Vec::new();
    for recipient in ranking.suggest(&text, &hidden, limit).await {
        let name = Some(recipient.name).filter(|name| !name.is_empty());
        let last_sent_at = Value::from(UtcDate(recipient.last_seconds));
        list.push(json!({
            "name": name,
            "email": recipient.email,
            "count": recipient.messages,
            "lastSentAt": last_sent_at,
        }));
    }
    Ok(json!({"list": list}))
}
