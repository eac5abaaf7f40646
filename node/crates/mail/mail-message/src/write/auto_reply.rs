//! Writes the replies that a person's filter sends: a vacation reply (RFC 5230 5), and a rejection (RFC 5429 2.2.1).

use mail_model::{Address, InternalDate, Mailbox};

use super::dsn::text_part;
use super::{rfc5322_date, text};
use crate::limits::{DSN_HEADER_BYTES_MAX, OUTPUT_LINE_BYTES_MAX};
use crate::{
    FieldReader, MimeFields, PartKind, StructureReader, TransferEncoding, TransferReader, decode_charset, downgraded,
    param_value,
};

/// An automatic reply to a message (RFC 3834 3).
pub struct AutoReply<'a> {
    /// The display name of the sender, or an empty string.
    pub name: &'a str,
    /// The sender.
    pub from: &'a Address,
    /// The envelope sender of the message.
    pub to: &'a Mailbox,
    /// Line breaks and control characters are replaced, and a very long subject is truncated.
    pub subject: &'a str,
    /// The current time.
    pub date: InternalDate,
    /// The part of the Message-ID before the `@`. Letters, digits and dots.
    pub id: &'a str,
    /// The header of the message.
    pub original: &'a [u8],
    /// The value of Content-Language. The language of a text that a person has written is unknown.
    pub language: Option<&'a str>,
}

/// The content of a reply that refuses a message.
pub struct Rejection<'a> {
    /// The name of this server.
    pub host: &'a str,
    /// The envelope recipient of the message.
    pub recipient: &'a str,
    /// The part for people, with the recipient's reason.
    pub text: &'a str,
    /// Whether the report is a DSN, as `ereject` needs. Otherwise it is an MDN.
    pub is_dsn: bool,
}

impl AutoReply<'_> {
    /// A MIME entity with a text and its HTML form, for [`Self::with_entity`].
    #[must_use]
    pub fn alternatives(text: &str, html: &str) -> String {
        let mut boundaries = (0_u32..).map(|number| format!("=_reply{number}."));
        let boundary = boundaries
            .find(|it| !text.contains(it) && !html.contains(it))
            .unwrap_or_default();
        let mut entity = format!("Content-Type: multipart/alternative; boundary=\"{boundary}\"\r\n");
        for (media_type, content) in [("text/plain", text), ("text/html", html)] {
            let part = text_part(media_type, content.lines().map(str::as_bytes));
            entity += &format!("\r\n--{boundary}\r\n{}", String::from_utf8_lossy(&part));
        }
        entity + &format!("\r\n--{boundary}--\r\n")
    }

    /// Makes an entity that a person has written fit for [`Self::with_entity`]. A part that is not UTF-8 or has a line that is too
    /// long is re-encoded, and so are header fields that are not ASCII.
    #[must_use]
    pub fn repaired_entity(entity: &[u8]) -> String {
        let mut reader = StructureReader::new();
        reader.push(entity);
        let (mut repaired, mut copied) = (String::new(), 0);
        for part in reader.finish().parts {
            let [start, middle, end] = [part.header_start, part.body_start, part.body_end].map(|at| at as usize);
            let body = &entity[middle..end];
            let is_valid =
                str::from_utf8(body).is_ok_and(|text| text.lines().all(|line| line.len() <= OUTPUT_LINE_BYTES_MAX));
            if !is_valid && matches!(part.kind, PartKind::Text | PartKind::Basic) {
                repaired += &decode_charset(b"", &entity[copied..start]);
                repaired += &encoded_part(&part.mime, &entity[start..middle], body);
                copied = end;
            }
        }
        repaired += &decode_charset(b"", &entity[copied..]);
        String::from_utf8_lossy(&downgraded(repaired.as_bytes())).into_owned()
    }

    /// Builds a reply with a plain text.
    #[must_use]
    pub fn with_text(&self, body: &str) -> Vec<u8> {
        [self.header(), text_part("text/plain", body.lines().map(str::as_bytes))].concat()
    }

    /// Builds a reply from a MIME entity. Only its `Content-` fields are used, so it cannot replace one of ours.
    #[must_use]
    pub fn with_entity(&self, entity: &str) -> Vec<u8> {
        let (mut lines, mut fields, mut is_kept) = (entity.lines(), Vec::new(), false);
        let starts_with = |line: &str, name: &str| line.to_ascii_lowercase().starts_with(name);
        for line in lines.by_ref().take_while(|line| !line.is_empty()) {
            is_kept = starts_with(line, "content-") || is_kept && line.starts_with([' ', '\t']);
            fields.extend(is_kept.then_some(line));
        }
        if !entity.is_ascii() && !fields.iter().any(|line| starts_with(line, "content-transfer-encoding")) {
            fields.push("Content-Transfer-Encoding: 8bit");
        }
        let lines = fields.into_iter().chain([""]).chain(lines);
        let entity = String::from_iter(lines.map(|line| line.replace(['\r', '\0'], "") + "\r\n"));
        [self.header(), entity.into_bytes()].concat()
    }

    /// Builds a report that the message is refused. It quotes only the header, so it cannot carry spam to a forged sender.
    #[must_use]
    pub fn with_rejection(&self, rejection: &Rejection<'_>) -> Vec<u8> {
        let (host, id, recipient) = (rejection.host, self.id, text::one_line(rejection.recipient));
        let recipient = recipient.replace(|letter: char| !letter.is_ascii(), "?");
        let (kind, report) = if rejection.is_dsn {
            (
                "delivery-status",
                format!(
                    "Reporting-MTA: dns; {host}\r\n\r\nFinal-Recipient: rfc822; {recipient}\r\nAction: failed\r\nStatus: 5.7.1\r\n"
                ),
            )
        } else {
            (
                "disposition-notification",
                format!(
                    "Reporting-UA: {host}\r\nFinal-Recipient: rfc822; {recipient}\r\n{}\
                     Disposition: automatic-action/MDN-sent-automatically; deleted\r\n",
                    String::from_iter(self.thread().last().map(|id| format!("Original-Message-ID: {id}\r\n")))
                ),
            )
        };
        let header = self.original[..self.original.len().min(DSN_HEADER_BYTES_MAX)].split(|byte| *byte == b'\n');
        let header = header.map(<[u8]>::trim_ascii_end).take_while(|line| !line.is_empty());
        let parts = [
            text_part("text/plain", rejection.text.lines().map(str::as_bytes)),
            format!("Content-Type: message/{kind}\r\n\r\n{report}").into_bytes(),
            text_part("text/rfc822-headers", header),
        ];
        let mut message = self.header();
        message
            .extend(format!("Content-Type: multipart/report; report-type={kind};\r\n boundary=\"{id}\"\r\n").bytes());
        for part in parts {
            message.extend(format!("\r\n--{id}\r\n").bytes().chain(part));
        }
        message.extend(format!("\r\n--{id}--\r\n").bytes());
        message
    }

    /// The ids for the References field. The last one is that of the message. Empty if the message has no usable id.
    fn thread(&self) -> Vec<String> {
        let mut reader = StructureReader::new();
        reader.push(self.original);
        let keys = reader.finish().thread;
        let bracketed = |id: &crate::RawText| {
            let is_usable = id.len() < 900 && id.iter().all(u8::is_ascii_graphic);
            is_usable.then(|| format!("<{}>", String::from_utf8_lossy(id)))
        };
        let own_id = keys.message_id.as_ref().and_then(bracketed);
        own_id.map_or_else(Vec::new, |id| {
            keys.references.iter().filter_map(bracketed).chain([id]).collect()
        })
    }

    fn header(&self) -> Vec<u8> {
        let name = match text::one_line(&self.name[..self.name.floor_char_boundary(200)]) {
            name if name.is_empty() => name,
            name => format!("\"{}\" ", name.replace('\\', "\\\\").replace('"', "\\\"")),
        };
        let mut header = format!(
            "From: {name}<{from}>\r\nTo: <{to}>\r\n{subject}\r\nDate: {date}\r\nMessage-ID: <{id}@{domain}>\r\n\
             Auto-Submitted: auto-replied\r\nX-Auto-Response-Suppress: All\r\nMIME-Version: 1.0\r\n",
            from = self.from.quoted(),
            to = self.to,
            subject = text::wrapped(&format!("Subject: {}", text::one_line(self.subject))).join("\r\n "),
            date = rfc5322_date(self.date),
            id = self.id,
            domain = self.from.domain(),
        );
        if let Some(language) = self.language {
            header += &format!("Content-Language: {language}\r\n");
        }
        let thread = self.thread();
        if let Some(id) = thread.last() {
            header += &format!("In-Reply-To: {id}\r\nReferences: {}\r\n", thread.join("\r\n "));
        }
        downgraded(header.as_bytes())
    }
}

/// A part with a body in ASCII. A text is converted to UTF-8.
fn encoded_part(mime: &MimeFields, header: &[u8], body: &[u8]) -> String {
    let (mut decoder, mut content) = (
        TransferReader::new(TransferEncoding::of(mime.encoding.as_deref())),
        Vec::new(),
    );
    decoder.push(body, &mut content);
    decoder.finish(&mut content);
    if mime.media_type.eq_ignore_ascii_case(b"text") {
        // A script that was saved in another encoding may still claim UTF-8.
        let is_utf8 = |charset: &String| charset.replace('-', "").eq_ignore_ascii_case("utf8");
        let charset = param_value(&mime.params, "charset").filter(|charset| !is_utf8(charset));
        content = decode_charset(charset.unwrap_or_default().as_bytes(), &content).into_bytes();
    }
    let mut fields = FieldReader::raw(None, usize::MAX);
    fields.push(header);
    let mut part = Vec::new();
    for field in fields.finish() {
        let is_named = |name: &[u8]| field.name.eq_ignore_ascii_case(name);
        if !is_named(b"Content-Type") && !is_named(b"Content-Transfer-Encoding") {
            part.extend([&field.name[..], b":", &field.value, b"\r\n"].concat());
        }
    }
    let mut media_type = decode_charset(b"", &[&mime.media_type[..], b"/", &mime.subtype].concat());
    for param in mime
        .params
        .iter()
        .filter(|param| !param.name.eq_ignore_ascii_case(b"charset"))
    {
        let [name, value] = [&param.name, &param.value].map(|text| decode_charset(b"", text));
        let value = value.replace('\\', "\\\\").replace('"', "\\\"");
        // The pieces of RFC 2231 that are encoded take no quotes.
        let quote = if name.ends_with('*') { "" } else { "\"" };
        media_type += &format!(";\r\n {name}={quote}{value}{quote}");
    }
    let lines = content.split_inclusive(|byte| *byte == b'\n');
    let lines = lines.map(|line| {
        let line = line.strip_suffix(b"\n").unwrap_or(line);
        line.strip_suffix(b"\r").unwrap_or(line)
    });
    part.extend(text_part(&media_type, lines));
    decode_charset(b"", &part)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reply(write: impl Fn(&AutoReply<'_>) -> Vec<u8>) -> String {
        let message = write(&AutoReply {
            name: "Ann \"A\" M\u{fc}ller\r\nBcc: eve@b.org",
            from: &Address::new("ann@a.org").unwrap(),
            to: &Mailbox::parse("Bob@b.org").unwrap(),
            subject: "Gr\u{fc}\u{df}e\r\nBcc: eve@b.org",
            date: InternalDate {
                utc_seconds: 0,
                offset_minutes: 0,
            },
            id: "1",
            original: b"References: <a@b>\r\nMessage-ID: <c@d>\r\n\r\n",
            language: None,
        });
        String::from_utf8(message).unwrap()
    }

    #[test]
    fn rfc_5230_5_reply_is_marked_threaded_and_takes_no_fields_from_its_texts() {
        let plain = reply(|reply| reply.with_text("Z\u{fc}rich\r\n"));
        assert!(plain.is_ascii() && !plain.contains("\nBcc:"), "{plain}");
        assert!(plain.contains("\r\nAuto-Submitted: auto-replied\r\n"));
        assert!(plain.contains("\r\nIn-Reply-To: <c@d>\r\nReferences: <a@b>\r\n <c@d>\r\n"));
        let entity =
            reply(|reply| reply.with_entity("From: boss@a.org,\r\n x\r\nContent-Type: text/html;\r\n a=b\r\n\r\n<p>"));
        assert!(
            entity.ends_with("<c@d>\r\nContent-Type: text/html;\r\n a=b\r\n\r\n<p>\r\n"),
            "{entity}"
        );
    }

    #[test]
    fn rfc_5429_2_rejection_is_a_report_of_three_parts() {
        for (is_dsn, line) in [(true, "Status: 5.7.1"), (false, "MDN-sent-automatically; deleted")] {
            let rejection = Rejection {
                host: "a.org",
                recipient: "ann@a.org",
                text: "No.",
                is_dsn,
            };
            let (report, mut reader) = (reply(|reply| reply.with_rejection(&rejection)), StructureReader::new());
            reader.push(report.as_bytes());
            assert!(reader.finish().parts.len() == 4 && report.contains(line), "{report}");
        }
    }
}
