//! Reads the request for an MDN from the header of a message (RFC 8098 2).

use std::collections::HashSet;

use mail_message::{Field, FieldReader, addresses, message_ids};
use mail_model::Mailbox;

use super::{field_named, fits_report};
use crate::header_form::addr_spec;
use crate::limits::KEPT_HEADER_BYTES_MAX;

const FIELDS: &[&str] = &[
    "Content-Type",
    "Disposition-Notification-Options",
    "Disposition-Notification-To",
    "Message-ID",
    "Original-Recipient",
    "Return-Path",
    "Subject",
];

/// What a message asks for, and what an MDN repeats of it.
#[derive(Clone, Debug)]
pub struct MdnRequest {
    /// Who gets the MDN. At least one, and each once.
    pub recipients: Vec<Mailbox>,
    /// Whether the only recipient is the envelope sender. Otherwise the user has to agree to the MDN (RFC 8098 2.1).
    pub is_for_sender: bool,
    /// The subject of the message.
    pub subject: String,
    /// Its Message-ID without the brackets, if a report can hold it.
    pub message_id: Option<String>,
    /// Its field Original-Recipient, if a report can hold it.
    pub original_recipient: Option<String>,
}

/// Why a message gets no MDN.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoMdn {
    /// It has no Disposition-Notification-To with an address.
    NotRequested,
    /// It is an MDN itself (RFC 8098 2.1).
    IsMdn,
    /// It requires an option (RFC 8098 2.2). None is supported.
    RequiresOption,
}

impl MdnRequest {
    /// Reads the header at the start of `message`, which includes the trace fields of its delivery.
    ///
    /// # Errors
    /// Why it gets no MDN.
    pub fn read(message: &[u8]) -> Result<Self, NoMdn> {
        let mut reader = FieldReader::new(FIELDS, KEPT_HEADER_BYTES_MAX);
        reader.push(message);
        let fields = reader.finish();
        let text_of = |name: &str| field_named(&fields, name).map(Field::text).unwrap_or_default();
        let recipients = mailboxes_in(field_named(&fields, "Disposition-Notification-To"));
        if recipients.is_empty() {
            return Err(NoMdn::NotRequested);
        }
        let media_type = text_of("Content-Type").to_ascii_lowercase();
        if media_type.starts_with("multipart/report") && media_type.contains("disposition-notification") {
            return Err(NoMdn::IsMdn);
        }
        if text_of("Disposition-Notification-Options").split(';').any(is_required) {
            return Err(NoMdn::RequiresOption);
        }
        let sender = mailboxes_in(field_named(&fields, "Return-Path"));
        let is_for_sender = matches!((&recipients[..], &sender[..]), ([to], [from]) if to.address() == from.address());
        let original_recipient = Some(text_of("Original-Recipient"));
        Ok(Self {
            recipients,
            is_for_sender,
            subject: text_of("Subject"),
            message_id: field_named(&fields, "Message-ID").and_then(plain_id),
            original_recipient: original_recipient
                .filter(|value| value.contains(';') && fits_report("Original-Recipient", value)),
        })
    }
}

/// The valid addresses of a field, without repetitions.
fn mailboxes_in(field: Option<&Field>) -> Vec<Mailbox> {
    let (rows, mut seen) = (field.map(|field| addresses(&field.value)), HashSet::new());
    let rows = rows.iter().flatten().filter(|row| row.host.is_some());
    let mailboxes = rows.filter_map(|row| Mailbox::parse(&addr_spec(row)));
    let is_new = |mailbox: &Mailbox| mailbox.address().is_some_and(|address| seen.insert(address.quoted()));
    mailboxes.filter(is_new).collect()
}

/// An option has the form `name=importance,value`.
fn is_required(option: &str) -> bool {
    let importance = option.split(['=', ',']).nth(1);
    importance.is_some_and(|importance| importance.trim().eq_ignore_ascii_case("required"))
}

/// The id in a field, unless it has to be quoted or is too long for a report.
fn plain_id(field: &Field) -> Option<String> {
    let id = String::from_utf8(message_ids(&field.value).into_iter().next()?.0).ok()?;
    let is_plain = !id.contains([' ', '<', '>', '(', ')', '"', '\\']);
    (is_plain && fits_report("Original-Message-ID", &format!("<{id}>"))).then_some(id)
}
