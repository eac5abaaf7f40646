//! Extracts what the reporting server wrote itself, and leaves out the message that it returns.

use mail_message::{BodyText, Field, FieldReader, Part, PartKind, StructureReader};

use crate::limits::HEAD_BYTES;
use crate::phrases::{self, has_any, starts_with_any};

/// The decoded pieces of a message that decide its meaning. A missing piece is empty.
#[derive(Default)]
pub(crate) struct Notice {
    header: Vec<Field>,
    /// The text for people, up to the returned message.
    pub(crate) text: String,
    /// The delivery-status part (RFC 3464, RFC 6533).
    pub(crate) status: String,
    /// The `Feedback-Type` of a feedback report, in lower case.
    pub(crate) feedback_type: Option<String>,
}

impl Notice {
    pub(crate) fn read(head: &[u8]) -> Self {
        let mut reader = StructureReader::new();
        reader.push(head);
        let parts = reader.finish().parts;
        let mut notice = Self {
            header: fields(head),
            ..Self::default()
        };
        for (index, part) in parts.iter().enumerate() {
            let has_children = parts
                .get(index + 1)
                .is_some_and(|next| next.parent == Some(index as u32));
            match part.mime.subtype.to_ascii_lowercase().as_slice() {
                b"rfc822" | b"rfc822-headers" | b"global" | b"global-headers" => break,
                b"delivery-status" | b"global-delivery-status" => notice.status = decoded(part, head),
                b"feedback-report" => {
                    let report = fields(decoded(part, head).trim_start().as_bytes());
                    notice.feedback_type = Some(value(&report, "feedback-type"));
                }
                _ if part.kind == PartKind::Message => break,
                // Later text parts are an alternative form, or the returned message.
                _ if has_children || part.kind == PartKind::Basic || !notice.text.is_empty() => {}
                _ => notice.text = before_returned_message(&decoded(part, head)),
            }
        }
        // A wrong boundary hides all parts, so the body is read as plain text.
        if let (true, Some(root)) = (notice.text.is_empty() && notice.status.is_empty(), parts.first())
            && root.kind == PartKind::Multipart
            && parts.iter().all(|part| part.kind != PartKind::Message)
        {
            notice.text = before_returned_message(&decoded(root, head));
        }
        notice
    }

    pub(crate) fn is_report(&self) -> bool {
        self.field("content-type").starts_with("multipart/report")
    }

    pub(crate) fn is_from_server(&self) -> bool {
        has_any(&self.field("from"), phrases::SERVERS) || !self.field("x-failed-recipients").is_empty()
    }

    /// The first header field of this name, decoded and in lower case.
    pub(crate) fn field(&self, name: &str) -> String {
        value(&self.header, name)
    }
}

fn fields(header: &[u8]) -> Vec<Field> {
    let mut reader = FieldReader::all(HEAD_BYTES);
    reader.push(header);
    reader.finish()
}

fn value(fields: &[Field], name: &str) -> String {
    let field = fields
        .iter()
        .find(|field| field.name.eq_ignore_ascii_case(name.as_bytes()));
    field
        .map(|field| mail_message::decode_text(&field.value).trim().to_lowercase())
        .unwrap_or_default()
}

fn decoded(part: &Part, head: &[u8]) -> String {
    let (mut decoder, mut text) = (BodyText::readable(&part.mime), String::new());
    let body = head.get(part.body_start as usize..part.body_end as usize);
    decoder.push(body.unwrap_or_default(), &mut text);
    decoder.finish(&mut text);
    text
}

fn before_returned_message(text: &str) -> String {
    let mut kept = String::new();
    for line in text.lines() {
        let lower = line.trim().to_lowercase();
        let is_rule = lower.starts_with(['-', '=', '|', '*', '_']) || lower.ends_with(':');
        if starts_with_any(&lower, phrases::RETURNED_STARTS) || is_rule && has_any(&lower, phrases::RETURNED_TITLES) {
            break;
        }
        // These lines repeat words of the post.
        if !lower.starts_with('>') && !lower.starts_with("subject:") {
            kept.extend([line, "\n"]);
        }
    }
    kept.trim().to_owned()
}
