//! Compares the part types of a message with those that mail-parser finds.

use mail_message::Structure;
use mail_parser::{MessageParser, MessagePart, PartKind};

/// The type of a part, as mail-parser sees it. A part without a type counts as text.
fn mail_parser_type(part: MessagePart<'_>) -> String {
    let name = part
        .content_type()
        .map(|read| format!("{}/{}", read.ctype(), read.subtype().unwrap_or("")));
    match part.kind() {
        PartKind::Multipart => name.unwrap_or_default(),
        PartKind::Message(_) => "message/rfc822".to_owned(),
        // A multipart without parts is text here, since IMAP cannot show one.
        _ => name
            .filter(|name| !name.starts_with("multipart/"))
            .unwrap_or_else(|| "text/plain".to_owned()),
    }
}

fn parsed_types(structure: &Structure) -> Vec<String> {
    let name = |raw: &[u8]| String::from_utf8_lossy(raw).into_owned();
    structure
        .parts
        .iter()
        .map(|part| format!("{}/{}", name(&part.mime.media_type), name(&part.mime.subtype)))
        .collect()
}

pub(crate) fn matches_mail_parser(bytes: &[u8], structure: &Structure) -> bool {
    let Some(message) = MessageParser::default().parse(bytes) else {
        return false;
    };
    let other = message.parts().map(mail_parser_type).collect();
    let lower = |types: Vec<String>| -> Vec<String> { types.iter().map(|name| name.to_lowercase()).collect() };
    lower(other) == lower(parsed_types(structure))
}
