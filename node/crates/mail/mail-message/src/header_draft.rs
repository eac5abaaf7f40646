//! Accumulates the header fields of one part and derives the part's kind from them.
//!
//! Invariants: if a field is repeated, the first one wins, except that address lists are concatenated. Every retained value is
//! charged to a budget.

use crate::address_list::address_list;
use crate::base_subject::base_subject;
use crate::budget::Budget;
use crate::date::SentDate;
use crate::field_scan::ScannedField;
use crate::limits::{BOUNDARY_BYTES_MAX, ENCODING_BYTES, ENVELOPE_RESERVE_BYTES};
use crate::message_id::{in_reply_to, message_id, references};
use crate::params::{ContentType, Param, content_type, disposition, languages, single_token};
use crate::part::{Envelope, MimeFields, PartKind, RawText, ThreadKeys};

const MIME_NAMES: [&str; 8] = [
    "content-type",
    "content-transfer-encoding",
    "content-id",
    "content-description",
    "content-disposition",
    "content-language",
    "content-location",
    "content-md5",
];

const ENVELOPE_NAMES: [&str; 11] = [
    "date",
    "subject",
    "from",
    "sender",
    "reply-to",
    "to",
    "cc",
    "bcc",
    "in-reply-to",
    "message-id",
    "references",
];

/// The remaining budgets for MIME fields and for envelopes.
#[derive(Debug)]
pub(crate) struct Budgets {
    pub(crate) mime: Budget,
    pub(crate) envelopes: Budget,
}

/// Data that comes only from the top-level header.
#[derive(Debug, Default)]
pub(crate) struct MessageMetadata {
    pub(crate) thread: ThreadKeys,
    pub(crate) sent: Option<SentDate>,
    pub(crate) base_subject: String,
}

/// The fields collected so far from the header of one part.
#[derive(Debug, Default)]
pub(crate) struct HeaderDraft {
    mime: MimeFields,
    has_content_type: bool,
    content_type: Option<ContentType>,
    /// Present if the header is that of a message.
    envelope: Option<Box<Envelope>>,
    /// Present if this is the top-level header.
    metadata: Option<Box<MessageMetadata>>,
}

/// The result of parsing a complete header.
pub(crate) struct ParsedHeader {
    pub(crate) kind: PartKind,
    pub(crate) mime: MimeFields,
    pub(crate) envelope: Option<Box<Envelope>>,
    pub(crate) metadata: Option<Box<MessageMetadata>>,
    /// The boundary, if the part is a multipart.
    pub(crate) boundary: Option<Vec<u8>>,
}

impl HeaderDraft {
    /// Starts a header. `is_root` marks the header of any message, and `is_top_level` the top-level header.
    pub(crate) fn new(is_root: bool, is_top_level: bool) -> Self {
        Self {
            envelope: is_root.then(Box::default),
            metadata: is_top_level.then(Box::default),
            ..Self::default()
        }
    }

    /// Whether a field of this name is relevant in this header.
    pub(crate) fn wants(&self, name: &[u8]) -> bool {
        let is_in = |names: &[&str]| names.iter().any(|known| name.eq_ignore_ascii_case(known.as_bytes()));
        is_in(&MIME_NAMES) || (self.envelope.is_some() && is_in(&ENVELOPE_NAMES))
    }

    pub(crate) fn add_field(&mut self, field: &ScannedField, budgets: &mut Budgets) {
        let name = field.name.to_ascii_lowercase();
        if name.starts_with(b"content-") {
            self.add_mime_field(&name, &field.value, &mut budgets.mime);
        } else if let Some(envelope) = &mut self.envelope {
            if let Some(facts) = &mut self.metadata {
                facts.add_field(&name, &field.value, envelope);
            }
            add_envelope_field(envelope, &name, &field.value, &mut budgets.envelopes);
        }
    }

    fn add_mime_field(&mut self, name: &[u8], value: &[u8], budget: &mut Budget) {
        let mime = &mut self.mime;
        match name {
            b"content-type" if !self.has_content_type => {
                self.has_content_type = true;
                self.content_type = content_type(value, budget);
            }
            b"content-transfer-encoding" if mime.encoding.is_none() => {
                let token = single_token(value);
                let fits_budget = !token.is_empty() && budget.charge_excess(ENCODING_BYTES, 1, token.len());
                mime.encoding = fits_budget.then(|| RawText::from(token));
            }
            b"content-id" => set_if_absent(&mut mime.id, value, budget),
            b"content-description" => set_if_absent(&mut mime.description, value, budget),
            b"content-disposition" if mime.disposition.is_none() => mime.disposition = disposition(value, budget),
            b"content-language" if mime.language.is_empty() => mime.language = languages(value, budget),
            b"content-location" => set_if_absent(&mut mime.location, value, budget),
            b"content-md5" => set_if_absent(&mut mime.md5, value, budget),
            _ => {}
        }
    }

    /// Determines the kind of the part. In a digest, a part without Content-Type is a message (RFC 2046 5.1.5). A container is
    /// treated as text if the limits allow no more parts (`can_nest` is false), and so is a multipart without a usable boundary.
    pub(crate) fn finish(self, in_digest: bool, can_nest: bool, parses_global_messages: bool) -> ParsedHeader {
        let Self {
            mut mime,
            has_content_type,
            content_type,
            envelope,
            metadata: facts,
        } = self;
        let mut kind = PartKind::Text;
        let mut boundary = None;
        if let Some(parsed_type) = content_type {
            (mime.media_type, mime.subtype, mime.params) =
                (parsed_type.media_type, parsed_type.subtype, parsed_type.params);
            kind = if parses_global_messages && mime.is_global_message() {
                PartKind::Message
            } else {
                kind_of(&mime)
            };
            boundary = parsed_type.boundary.map(|boundary| boundary.trim_ascii_end().to_vec());
        } else if in_digest && !has_content_type {
            mime.media_type = RawText::from(&b"message"[..]);
            mime.subtype = RawText::from(&b"rfc822"[..]);
            kind = PartKind::Message;
        } else {
            set_default_type(&mut mime);
        }
        boundary = boundary.filter(|boundary| {
            kind == PartKind::Multipart && can_nest && (1..=BOUNDARY_BYTES_MAX).contains(&boundary.len())
        });
        let is_unusable_container = match kind {
            PartKind::Multipart => boundary.is_none(),
            PartKind::Message => !can_nest,
            PartKind::Text | PartKind::Basic => false,
        };
        if is_unusable_container {
            kind = PartKind::Text;
            set_default_type(&mut mime);
        }
        ParsedHeader {
            kind,
            mime,
            envelope,
            metadata: facts,
            boundary,
        }
    }
}

fn kind_of(mime: &MimeFields) -> PartKind {
    if mime.media_type.eq_ignore_ascii_case(b"text") {
        PartKind::Text
    } else if mime.media_type.eq_ignore_ascii_case(b"multipart") {
        PartKind::Multipart
    } else if mime.media_type.eq_ignore_ascii_case(b"message") && mime.subtype.eq_ignore_ascii_case(b"rfc822") {
        PartKind::Message
    } else {
        PartKind::Basic
    }
}

/// Sets the default type of RFC 2045 5.2.
pub(crate) fn set_default_type(mime: &mut MimeFields) {
    mime.media_type = RawText::from(&b"text"[..]);
    mime.subtype = RawText::from(&b"plain"[..]);
    let (name, value) = (RawText::from(&b"charset"[..]), RawText::from(&b"us-ascii"[..]));
    mime.params = vec![Param { name, value }];
}

impl MessageMetadata {
    /// `envelope` shows which fields have already been seen.
    fn add_field(&mut self, name: &[u8], value: &[u8], envelope: &Envelope) {
        match name {
            b"date" if envelope.date.is_none() => self.sent = SentDate::parse(value),
            b"subject" if envelope.subject.is_none() => self.base_subject = base_subject(value),
            b"message-id" if envelope.message_id.is_none() => self.thread.message_id = message_id(value),
            b"in-reply-to" if envelope.in_reply_to.is_none() => self.thread.in_reply_to = in_reply_to(value),
            b"references" if self.thread.references.is_empty() => self.thread.references = references(value),
            _ => {}
        }
    }
}

fn add_envelope_field(envelope: &mut Envelope, name: &[u8], value: &[u8], budget: &mut Budget) {
    // Senders matter more than further recipients and may appear later, so reserve budget for them.
    let [recipient_reserve, sender_reserve] = [2, 1].map(|shares| shares * ENVELOPE_RESERVE_BYTES);
    match name {
        b"date" => set_if_absent(&mut envelope.date, value, budget),
        b"subject" => set_if_absent(&mut envelope.subject, value, budget),
        b"from" => address_list(value, sender_reserve, budget, &mut envelope.from),
        b"sender" => address_list(value, sender_reserve, budget, &mut envelope.sender),
        b"reply-to" => address_list(value, sender_reserve, budget, &mut envelope.reply_to),
        b"to" => address_list(value, recipient_reserve, budget, &mut envelope.to),
        b"cc" => address_list(value, recipient_reserve, budget, &mut envelope.cc),
        b"bcc" => address_list(value, recipient_reserve, budget, &mut envelope.bcc),
        b"in-reply-to" => set_if_absent(&mut envelope.in_reply_to, value, budget),
        b"message-id" => set_if_absent(&mut envelope.message_id, value, budget),
        _ => {}
    }
}

fn set_if_absent(slot: &mut Option<RawText>, value: &[u8], budget: &mut Budget) {
    if slot.is_none() {
        *slot = budget.try_copy(value.trim_ascii());
    }
}
