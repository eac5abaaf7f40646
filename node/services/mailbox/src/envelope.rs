//! The texts of a structure that a search looks at: subject, addresses and file names.

use mail_message::{Envelope, EnvelopeAddress, HeaderCharset, RawText, Structure, decode_text};

use crate::AddressField;

/// `None` if the message has no Subject field.
pub(crate) fn subject_text(structure: &Structure, charset: HeaderCharset) -> Option<String> {
    Some(charset.decode(structure.envelope()?.subject.as_deref()?))
}

/// The addresses of a field as people write them: `name <mailbox@host>`.
pub(crate) fn address_texts(
    envelope: &Envelope,
    field: AddressField,
    charset: HeaderCharset,
) -> impl Iterator<Item = String> {
    let list = match field {
        AddressField::From => &envelope.from,
        AddressField::To => &envelope.to,
        AddressField::Cc => &envelope.cc,
        AddressField::Bcc => &envelope.bcc,
    };
    list.iter().map(move |address| address_text(address, charset))
}

fn address_text(address: &EnvelopeAddress, charset: HeaderCharset) -> String {
    let name = charset.decode(address.name.as_deref().unwrap_or_default());
    let mailbox = decoded(address.mailbox.as_ref());
    match &address.host {
        Some(host) => format!("{name} <{mailbox}@{}>", decode_text(host)),
        None => format!("{name} {mailbox}"),
    }
}

/// The file names of all parts, also of those in attached messages.
pub(crate) fn file_names(structure: &Structure, charset: HeaderCharset) -> impl Iterator<Item = String> {
    structure
        .parts
        .iter()
        .filter_map(move |part| charset.file_name(&part.mime))
}

pub(crate) fn decoded(part: Option<&RawText>) -> String {
    part.map(|raw| decode_text(raw)).unwrap_or_default()
}
