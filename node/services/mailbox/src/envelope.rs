//! The texts of an envelope that a search looks at.

use mail_message::{Envelope, EnvelopeAddress, RawText, Structure, decode_text};

use crate::AddressField;

/// `None` if the message has no Subject field.
pub(crate) fn subject_text(structure: &Structure) -> Option<String> {
    structure.envelope()?.subject.as_deref().map(decode_text)
}

/// The addresses of a field as people write them: `name <mailbox@host>`.
pub(crate) fn address_texts(envelope: &Envelope, field: AddressField) -> impl Iterator<Item = String> {
    let list = match field {
        AddressField::From => &envelope.from,
        AddressField::To => &envelope.to,
        AddressField::Cc => &envelope.cc,
        AddressField::Bcc => &envelope.bcc,
    };
    list.iter().map(address_text)
}

fn address_text(address: &EnvelopeAddress) -> String {
    let (name, mailbox) = (decoded(address.name.as_ref()), decoded(address.mailbox.as_ref()));
    match &address.host {
        Some(host) => format!("{name} <{mailbox}@{}>", decode_text(host)),
        None => format!("{name} {mailbox}"),
    }
}

pub(crate) fn decoded(part: Option<&RawText>) -> String {
    part.map(|raw| decode_text(raw)).unwrap_or_default()
}
