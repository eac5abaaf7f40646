//! Compares the part types of a message with those that mail-parser finds.

use mail_message::Structure;
use mail_parser::{Message, MessageParser, MimeHeaders, PartType};

/// Collects the types of all parts in order, as mail-parser sees them. A part without a type counts as text.
fn mail_parser_types(message: &Message<'_>, index: usize, out: &mut Vec<String>) {
    let Some(part) = message.parts.get(index) else { return };
    let name = part
        .content_type()
        .map(|read| format!("{}/{}", read.c_type, read.c_subtype.as_deref().unwrap_or("")));
    match &part.body {
        PartType::Multipart(children) => {
            out.push(name.unwrap_or_default());
            for child in children {
                mail_parser_types(message, *child as usize, out);
            }
        }
        PartType::Message(inner) => {
            out.push("message/rfc822".to_owned());
            mail_parser_types(inner, 0, out);
        }
        // A multipart without parts is text here, since IMAP cannot show one.
        _ => out.push(
            name.filter(|name| !name.starts_with("multipart/"))
                .unwrap_or_else(|| "text/plain".to_owned()),
        ),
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
    // mail-parser panics on some malformed messages. There is nothing to compare for those.
    let parsed = std::panic::catch_unwind(|| MessageParser::default().parse(bytes));
    let Ok(Some(message)) = parsed else {
        return false;
    };
    let mut other = Vec::new();
    mail_parser_types(&message, 0, &mut other);
    let lower = |types: Vec<String>| -> Vec<String> { types.iter().map(|name| name.to_lowercase()).collect() };
    lower(other) == lower(parsed_types(structure))
}
