//! The Email type (RFC 8621 4), and search snippets (5). `jmap-email` reads and writes the messages.

mod copy;
mod create;
mod filter;
mod get;
mod import;
mod keyword_list;
mod keywords;
mod parse;
mod query;
mod sanitize;
mod selection;
mod set;
mod snippet;
mod snooze;
mod update;

use jmap_wire::SetError;
use mailstore::{LimitKind, Rejection};
use serde_json::Value;

pub(crate) use self::copy::copy;
pub(crate) use self::get::{get, read_email};
pub(crate) use self::import::{has_utf8_header, import};
pub(crate) use self::keyword_list::list_keywords;
pub(crate) use self::keywords::to_json as keywords_to_json;
pub(crate) use self::parse::parse;
pub(crate) use self::query::{SORT_OPTIONS, query, query_changes};
pub(crate) use self::sanitize::Sanitizer;
pub(crate) use self::set::{set, set_with};
pub(crate) use self::snippet::snippets;
use crate::error::{Result, set_error};

/// Both results. If both are `invalidProperties`, the error lists the properties of both (RFC 8620 5.3).
fn both<A, B>(one: Result<A, SetError>, other: Result<B, SetError>) -> Result<(A, B), SetError> {
    let (one, other) = match (one, other) {
        (Err(one), Err(other)) => (one, other),
        (one, other) => return Ok((one?, other?)),
    };
    let errors = [one.clone(), other].map(Value::from);
    if errors.iter().any(|error| error["type"] != "invalidProperties") {
        return Err(one);
    }
    let properties = errors.iter().filter_map(|error| error["properties"].as_array());
    let descriptions = Vec::from_iter(errors.iter().filter_map(|error| error["description"].as_str()));
    Err(SetError::invalid(
        properties.flatten().cloned(),
        descriptions.join("; "),
    ))
}

/// Words the store's rejection of a change of an email.
fn rejected(rejection: Rejection) -> SetError {
    let description = rejection.to_string();
    match rejection {
        Rejection::NoSuchMailbox | Rejection::NoMailboxLeft => SetError::invalid(["mailboxIds"], description),
        Rejection::NotInSnoozed => SetError::invalid([snooze::SNOOZED, "mailboxIds"], description),
        Rejection::BadSnoozeTarget => SetError::invalid([snooze::SNOOZED], description),
        Rejection::TooManySnoozed => SetError::new("overQuota", description),
        Rejection::Limit(LimitKind::Mailboxes) => SetError::new("tooManyMailboxes", description),
        Rejection::Limit(LimitKind::KeywordsOfMessage | LimitKind::KeywordsOfMailbox) => {
            SetError::new("tooManyKeywords", description)
        }
        other => set_error(other),
    }
}
