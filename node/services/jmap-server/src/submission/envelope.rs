//! The envelope of a submission (RFC 8621 7): as the client gives it, or from the header of the message.

use std::collections::{BTreeMap, BTreeSet};

use jmap_wire::{Object, SetError, UtcDate};
use mail_message::limits::FIELD_BYTES_MAX;
use mail_model::{Mailbox, ReversePath};
use mailstore::limits::OUTBOUND_RECIPIENTS_MAX;
use serde::Deserialize;
use serde_json::Value;

use crate::limits::{JMAP_PARAMETER_BYTES_MAX, JMAP_SEND_DELAY_MAX};

/// The header fields that name recipients. Their properties have the same names.
const RECIPIENT_FIELDS: [&str; 3] = ["to", "cc", "bcc"];

type Parameters = BTreeMap<String, Option<String>>;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct Envelope {
    pub(super) mail_from: EnvelopeAddress,
    rcpt_to: Vec<EnvelopeAddress>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct EnvelopeAddress {
    pub(super) email: String,
    pub(super) parameters: Option<Parameters>,
}

/// The properties of an Email that [`Envelope::from_header`] reads its recipients from.
pub(super) fn recipient_properties() -> impl Iterator<Item = String> {
    RECIPIENT_FIELDS.into_iter().flat_map(properties_of)
}

/// All instances of a field, in raw form and as addresses. The property `to` would have only the last one.
fn properties_of(field: &str) -> [String; 2] {
    [format!("header:{field}:all"), format!("header:{field}:asAddresses:all")]
}

/// The addresses in a list of `EmailAddress` objects.
pub(super) fn addresses(list: &Value) -> impl Iterator<Item = &str> {
    items(list).filter_map(|address| address["email"].as_str())
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Whether an identity covers an address. `*@example.org` covers its whole domain (RFC 8621 6).
fn allows(identity: &str, address: &str) -> bool {
    match identity.strip_prefix("*@") {
        Some(domain) => address
            .rsplit_once('@')
            .is_some_and(|(_, other)| other.eq_ignore_ascii_case(domain)),
        None => address.eq_ignore_ascii_case(identity),
    }
}

/// Reads an envelope sender.
pub(super) fn reverse_path(text: &str) -> Option<ReversePath> {
    match text {
        "" => Some(ReversePath::Null),
        _ => Mailbox::parse(text).map(ReversePath::Mailbox),
    }
}

fn invalid(cause: impl Into<String>) -> SetError {
    SetError::invalid(["envelope"], cause)
}

impl Envelope {
    /// The envelope for an email that is sent as `identity`.
    pub(super) fn from_header(email: &Object, identity: &str) -> Result<Self, SetError> {
        let address = |email: &str| EnvelopeAddress {
            email: email.to_owned(),
            parameters: None,
        };
        let mut rcpt_to = Vec::new();
        for field in RECIPIENT_FIELDS {
            let [raw, parsed] = properties_of(field);
            // The reader has cut such a field, so its last recipients would get nothing.
            if items(&email[&raw])
                .filter_map(Value::as_str)
                .any(|value| value.len() + 2 >= FIELD_BYTES_MAX)
            {
                let error = SetError::new("invalidEmail", "the field is too long to read; give an envelope");
                return Err(error.with("properties", [field]));
            }
            rcpt_to.extend(items(&email[&parsed]).flat_map(addresses).map(address));
        }
        let author = addresses(&email["sender"]).chain(addresses(&email["from"])).next();
        let mail_from = address(author.filter(|author| allows(identity, author)).unwrap_or(identity));
        Ok(Self { mail_from, rcpt_to })
    }

    /// The recipients without repetitions.
    pub(super) fn recipients(&self) -> Result<Vec<String>, SetError> {
        if self
            .rcpt_to
            .iter()
            .any(|to| to.parameters.as_ref().is_some_and(|it| !it.is_empty()))
        {
            return Err(invalid("a recipient can have no parameters"));
        }
        let mut seen = BTreeSet::new();
        let distinct = self.rcpt_to.iter().filter(|to| seen.insert(to.email.to_lowercase()));
        match Vec::from_iter(distinct.map(|to| to.email.clone())) {
            recipients if recipients.is_empty() => Err(SetError::new("noRecipients", "the message has no recipient")),
            recipients if recipients.len() > OUTBOUND_RECIPIENTS_MAX => Err(too_many_recipients()),
            recipients => Ok(recipients),
        }
    }

    /// The time that FUTURERELEASE asks for (RFC 4865 3), in milliseconds since 1970. Checks the other parameters too.
    pub(super) fn hold_until_ms(&self, now_ms: u64) -> Result<Option<u64>, SetError> {
        let (mut until_ms, mut names) = (None, BTreeSet::new());
        for (name, value) in self.mail_from.parameters.iter().flatten() {
            let (name, value) = (name.to_ascii_uppercase(), value.as_deref().unwrap_or_default());
            let time_ms = match name.as_str() {
                _ if value.len() > JMAP_PARAMETER_BYTES_MAX || !names.insert(name.clone()) => None,
                // The server finds these out by itself.
                "SIZE" | "BODY" | "SMTPUTF8" => continue,
                "HOLDFOR" => value
                    .parse::<u32>()
                    .ok()
                    .map(|seconds| now_ms + u64::from(seconds) * 1_000),
                "HOLDUNTIL" => UtcDate::parse(value).map(|UtcDate(seconds)| seconds.max(0).cast_unsigned() * 1_000),
                _ => return Err(invalid(format!("the parameter {name:.40} is not supported"))),
            };
            let time_ms = time_ms.filter(|_| until_ms.is_none());
            until_ms =
                Some(time_ms.ok_or_else(|| invalid(format!("{name:.40} is not valid, or repeats another parameter")))?);
        }
        if until_ms
            .is_some_and(|until_ms| u128::from(until_ms.saturating_sub(now_ms)) > JMAP_SEND_DELAY_MAX.as_millis())
        {
            Err(invalid("the time is further away than maxDelayedSend"))
        } else {
            Ok(until_ms.filter(|until_ms| *until_ms > now_ms))
        }
    }
}

pub(super) fn too_many_recipients() -> SetError {
    SetError::new("tooManyRecipients", "send it to fewer at a time").with("maxRecipients", OUTBOUND_RECIPIENTS_MAX)
}
