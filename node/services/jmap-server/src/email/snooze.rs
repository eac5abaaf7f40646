//! The property `snoozed` (draft-ietf-extra-email-snooze). It stays after the email has woken, and then has the time of that.

use std::collections::{BTreeMap, BTreeSet};

use jmap_wire::{Arguments, Object, SetError, UtcDate, changed_properties};
use mail_model::{EmailId, MailboxId, SpecialUse};
use mailbox::emails::{Catalog, Email};
use mailstore::Rejection;
use mailstore::command::SnoozeChange;
use serde_json::{Value, json};

use super::rejected;
use crate::call::Call;
use crate::capability::SNOOZE;
use crate::error::{Refused, Result};

pub(super) const SNOOZED: &str = "snoozed";

/// The keywords that an email gets or loses when it wakes. A client cannot choose others.
const WAKE_KEYWORDS: [(&str, bool); 2] = [("$new", true), ("$seen", false)];

/// The value of the property. It names no mailbox that is deleted, or hidden from the user.
pub(super) fn to_json(call: &Call<'_>, catalog: &Catalog, email: &Email) -> Value {
    let Some(snooze) = email.snooze() else {
        return Value::Null;
    };
    let target = (catalog.mailboxes.contains_key(&snooze.target)).then(|| call.mailbox_id(snooze.target));
    json!({
        "until": Value::from(UtcDate(snooze.until)),
        "moveToMailboxId": target,
        "setKeywords": Value::from_iter(WAKE_KEYWORDS),
    })
}

/// Reads the parts of a patch that concern the property. `added_mailboxes` are those that the same patch puts the email into.
pub(super) async fn parse(
    call: &Call<'_>,
    id: EmailId,
    patch: Vec<(Vec<String>, Value)>,
    added_mailboxes: &BTreeSet<MailboxId>,
) -> Result<Option<SnoozeChange>, Refused> {
    if !call.account.supports_snooze() {
        return Err(invalid("mail can be snoozed only after the administrator has finished the upgrade").into());
    }
    if !call.using.contains(SNOOZE) {
        return Err(invalid(format!("the request does not use {SNOOZE}")).into());
    }
    let catalog = call.catalog().await?;
    let email = catalog.email(id).ok_or_else(SetError::not_found)?;
    let current = to_json(call, &catalog, email);
    let mut changed = changed_properties(&Object::from_iter([(SNOOZED.to_owned(), current.clone())]), patch)?;
    let is_snoozed_mailbox = |id: &MailboxId| {
        let mailbox = catalog.mailboxes.get(id);
        mailbox.is_some_and(|mailbox| mailbox.special_use == Some(SpecialUse::Snoozed))
    };
    // A client may send a whole object back. That changes nothing, unless it moves the email to where it has to wake.
    let value = match changed.remove(SNOOZED) {
        Some(value) => value,
        None if added_mailboxes.iter().any(is_snoozed_mailbox) => current,
        None => return Ok(None),
    };
    Ok(Some(match value {
        Value::Null => SnoozeChange::Clear,
        Value::Object(details) => read_details(call, Arguments::new(details))?,
        _ => return Err(invalid("expected an object or null").into()),
    }))
}

fn read_details(call: &Call<'_>, mut details: Arguments) -> Result<SnoozeChange, SetError> {
    let unreadable = |error: jmap_wire::MethodError| invalid(error.description);
    let UtcDate(until) = details.required("until").map_err(unreadable)?;
    let target: Option<String> = details.optional("moveToMailboxId").map_err(unreadable)?;
    let keywords: BTreeMap<String, bool> = details.or_default("setKeywords").map_err(unreadable)?;
    if let Some(name) = details.into_rest().keys().next() {
        return Err(invalid(format!("{name:.200} is not a property of snoozed")));
    }
    for (keyword, is_set) in keywords {
        if !WAKE_KEYWORDS.contains(&(keyword.to_ascii_lowercase().as_str(), is_set)) {
            return Err(invalid(
                "setKeywords can only set $new and clear $seen, which always happens",
            ));
        }
    }
    let target = target.map(|id| {
        call.parse_mailbox_id(&id)
            .ok_or_else(|| rejected(Rejection::BadSnoozeTarget))
    });
    Ok(SnoozeChange::Set {
        until,
        target: target.transpose()?,
    })
}

fn invalid(description: impl Into<String>) -> SetError {
    SetError::invalid([SNOOZED], description)
}
