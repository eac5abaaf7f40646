//! Reads an MDN into its JMAP object (RFC 9007 2.2).

use mail_message::{
    BodyText, Field, FieldReader, Part, PartKind, Structure, StructureReader, TransferReader, comment_len, decode_text,
};
use serde_json::{Map, Value, json};

use super::{MdnDisposition, field_named, is_standard_field};
use crate::body_part::{has_type, is_child_of, is_visible, transfer_encoding};
use crate::limits::{KEPT_HEADER_BYTES_MAX, MDN_PART_BYTES_MAX};

/// The MDN object of a message, with a null `forEmailId`. `None` if it is no MDN, or has a disposition that RFC 9007 lacks.
#[must_use]
pub fn parse_mdn(message: &[u8]) -> Option<Value> {
    let mut reader = StructureReader::new();
    reader.push(message);
    let structure = reader.finish();
    let index = structure.parts.iter().position(|part| is_report(&structure, part))?;
    let (earlier, rest) = structure.parts.split_at(index);
    let (report, later) = rest.split_first()?;
    let fields = report_fields(body_of(message, report), report);
    let text_of = |name: &str| field_named(&fields, name).map(one_line);
    let disposition = disposition(&field_named(&fields, "Disposition")?.value)?;
    let (mut errors, mut extensions) = (Vec::new(), Map::new());
    for field in &fields {
        let name = String::from_utf8_lossy(&field.name).into_owned();
        if name.eq_ignore_ascii_case("Error") {
            errors.push(one_line(field));
        } else if !is_standard_field(&name) && field.name.iter().all(u8::is_ascii_graphic) {
            extensions.entry(name).or_insert_with(|| one_line(field).into());
        }
    }
    let is_original = |part: &Part| {
        part.parent == report.parent && (has_type(&part.mime, "message", "rfc822") || part.mime.is_global_message())
    };
    let subject = structure.envelope().and_then(|envelope| envelope.subject.as_deref());
    let for_people = earlier.get(report.parent? as usize..)?;
    Some(json!({
        "forEmailId": null,
        "subject": subject.map(decode_text),
        "textBody": text_body(message, for_people),
        "includeOriginalMessage": later.iter().any(is_original),
        "reportingUA": text_of("Reporting-UA"),
        "disposition": {
            "actionMode": disposition.action_mode,
            "sendingMode": disposition.sending_mode,
            "type": disposition.kind,
        },
        "mdnGateway": text_of("MDN-Gateway"),
        "originalRecipient": text_of("Original-Recipient"),
        "finalRecipient": text_of("Final-Recipient"),
        "originalMessageId": text_of("Original-Message-ID"),
        "error": (!errors.is_empty()).then_some(errors),
        "extensionFields": (!extensions.is_empty()).then_some(extensions),
    }))
}

/// The report of an attached MDN does not count.
fn is_report(structure: &Structure, part: &Part) -> bool {
    let subtypes = ["disposition-notification", "global-disposition-notification"];
    subtypes.iter().any(|subtype| has_type(&part.mime, "message", subtype))
        && is_child_of(structure, part, "report")
        && is_visible(structure, part)
}

/// The start of the encoded body of a part.
fn body_of<'m>(message: &'m [u8], part: &Part) -> &'m [u8] {
    let body = message.get(part.body_start as usize..part.body_end as usize);
    let body = body.unwrap_or_default();
    &body[..body.len().min(MDN_PART_BYTES_MAX)]
}

fn report_fields(body: &[u8], part: &Part) -> Vec<Field> {
    let (mut decoder, mut decoded) = (TransferReader::new(transfer_encoding(&part.mime)), Vec::new());
    decoder.push(body, &mut decoded);
    decoder.finish(&mut decoded);
    let mut reader = FieldReader::all(KEPT_HEADER_BYTES_MAX);
    // Some programs put empty lines between the fields, as in a DSN.
    for line in decoded.split_inclusive(|byte| *byte == b'\n') {
        if !line.trim_ascii().is_empty() {
            reader.push(line);
        }
    }
    reader.finish()
}

fn one_line(field: &Field) -> String {
    let text = String::from_utf8_lossy(&field.value).replace(char::is_control, " ");
    text.trim().to_owned()
}

/// Reads `action-mode/sending-mode; type/modifiers`, with comments and white space anywhere.
fn disposition(mut rest: &[u8]) -> Option<MdnDisposition> {
    let mut text = String::new();
    while let Some(byte) = rest.first().copied() {
        let len = if byte == b'(' { comment_len(rest).max(1) } else { 1 };
        if byte != b'(' && !byte.is_ascii_whitespace() {
            text.push(char::from(byte.to_ascii_lowercase()));
        }
        rest = rest.get(len..).unwrap_or_default();
    }
    let (modes, kind) = text.split_once(';')?;
    let (action_mode, sending_mode) = modes.split_once('/')?;
    MdnDisposition::new(action_mode, sending_mode, kind.split('/').next()?)
}

/// The plain text among the parts before the report, or else the first other text.
fn text_body(message: &[u8], parts: &[Part]) -> Option<String> {
    let plain = parts.iter().find(|part| has_type(&part.mime, "text", "plain"));
    let part = plain.or_else(|| parts.iter().find(|part| part.kind == PartKind::Text))?;
    let (mut reader, mut text) = (BodyText::readable(&part.mime), String::new());
    reader.push(body_of(message, part), &mut text);
    reader.finish(&mut text);
    Some(text.replace("\r\n", "\n"))
}
