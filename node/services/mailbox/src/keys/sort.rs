//! Sort keys (RFC 5256, section 3; RFC 5957).

use mail_message::{Envelope, EnvelopeAddress, collation_key};
use mail_model::SortKey;

use super::Message;
use crate::envelope::decoded;
use crate::limits::SORT_TEXT_BYTES_MAX;

/// Appends bytes that sort like the message. No key is the beginning of another one.
pub(super) fn write(out: &mut Vec<u8>, message: &Message<'_>, key: SortKey) {
    let first_address = |list: fn(&Envelope) -> &[EnvelopeAddress], show: fn(&EnvelopeAddress) -> String| {
        let address = message.envelope().and_then(|envelope| list(envelope).first());
        address.map(show).unwrap_or_default()
    };
    match key {
        SortKey::Arrival => push_number(out, message.hot.date.utc_seconds),
        SortKey::Date => push_number(out, message.sent_seconds()),
        SortKey::Size => push_number(out, message.hot.size.into()),
        SortKey::Subject => push_text(out, message.base_subject()),
        SortKey::From => push_text(out, &first_address(|envelope| &envelope.from, local_part)),
        SortKey::To => push_text(out, &first_address(|envelope| &envelope.to, local_part)),
        SortKey::Cc => push_text(out, &first_address(|envelope| &envelope.cc, local_part)),
        SortKey::DisplayFrom => push_text(out, &first_address(|envelope| &envelope.from, display_name)),
        SortKey::DisplayTo => push_text(out, &first_address(|envelope| &envelope.to, display_name)),
    }
}

/// Flips the sign bit, so that negative numbers sort first.
fn push_number(out: &mut Vec<u8>, number: i64) {
    out.extend((number ^ i64::MIN).to_be_bytes());
}

/// Appends a collation key and a zero terminator, so that a text sorts before every longer text that starts with it.
fn push_text(out: &mut Vec<u8>, text: &str) {
    let key = collation_key(text);
    out.extend(key.bytes().filter(|byte| *byte != 0).take(SORT_TEXT_BYTES_MAX));
    out.push(0);
}

fn local_part(address: &EnvelopeAddress) -> String {
    decoded(address.mailbox.as_ref())
}

/// RFC 5957, section 3.
fn display_name(address: &EnvelopeAddress) -> String {
    match (decoded(address.name.as_ref()), decoded(address.host.as_ref())) {
        (name, _) if !name.is_empty() => name,
        (_, host) if !host.is_empty() => format!("{}@{host}", local_part(address)),
        _ => local_part(address),
    }
}
