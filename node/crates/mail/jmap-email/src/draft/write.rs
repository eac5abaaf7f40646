//! Joins the encoded headers and bodies of a draft into a message (RFC 5322, RFC 2046 5.1).
//!
//! mail-builder's own `MimePart` is not used: it reads the clock for boundaries, and refolds values in Raw form.
//!
//! Invariant: each boundary begins with a tag that occurs nowhere else in the message.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};

use jiff::Timestamp;
use mail_message::rfc5322_date;
use mail_model::InternalDate;

use super::Draft;
use super::content::{self, Content};
use super::part::{Body, DraftPart};

/// Writes the message of `draft`.
pub(super) fn message(draft: &Draft, blobs: &HashMap<String, Vec<u8>>, now: Timestamp, message_id: &str) -> Vec<u8> {
    let message_id = message_id.replace(|letter: char| letter.is_control() || " <>".contains(letter), "");
    let date = rfc5322_date(InternalDate {
        utc_seconds: now.as_second(),
        offset_minutes: 0,
    });
    let defaults = [
        ("Date", format!(" {date}")),
        ("Message-ID", format!(" <{message_id}>")),
        ("MIME-Version", " 1.0".into()),
    ];
    let is_absent = |name: &str| draft.header.find(name).or(draft.root.header.find(name)).is_none();
    let mut tag = tag_from(&defaults);
    // A further tag is a hash of the whole previous attempt, so the content cannot be made to contain it as well.
    loop {
        let mut writer = Writer {
            blobs,
            tag: &tag,
            tags_written: 0,
            multiparts: 0,
            has_8bit_part: false,
            bytes: Vec::new(),
        };
        for (name, value) in defaults.iter().filter(|(name, _)| is_absent(name)) {
            writer.field(name, value);
        }
        for (name, value) in draft.header.lines() {
            writer.field(name, value);
        }
        writer.part(&draft.root, true);
        if writer.multiparts == 0 || memchr::memmem::find_iter(&writer.bytes, &tag).count() == writer.tags_written {
            return writer.bytes;
        }
        tag = tag_from(&writer.bytes);
    }
}

/// Neither base64 nor quoted-printable can contain `=_`.
fn tag_from(seed: &impl Hash) -> String {
    let mut hasher = DefaultHasher::new();
    seed.hash(&mut hasher);
    format!("=_{:016x}", hasher.finish())
}

struct Writer<'a> {
    blobs: &'a HashMap<String, Vec<u8>>,
    tag: &'a str,
    tags_written: usize,
    multiparts: usize,
    /// Whether the current multipart contains a part with the encoding `8bit`.
    has_8bit_part: bool,
    bytes: Vec<u8>,
}

impl Writer<'_> {
    fn text(&mut self, pieces: &[&str]) {
        for piece in pieces {
            self.bytes.extend_from_slice(piece.as_bytes());
        }
    }

    fn field(&mut self, name: &str, value: &str) {
        self.text(&[name, ":", value, "\r\n"]);
    }

    fn part(&mut self, part: &DraftPart, is_root: bool) {
        let blobs = self.blobs;
        let Content { encoding, bytes } = match &part.body {
            Body::Parts(children) => return self.multipart(part, children),
            Body::Value(text) => content::of_value(&part.media_type, text, is_root),
            Body::Blob(id) => content::of_blob(&part.media_type, blobs.get(id).map_or(&[], Vec::as_slice), is_root),
        };
        for (name, value) in part.header.lines() {
            self.field(name, value);
        }
        self.text(&["Content-Transfer-Encoding: ", encoding, "\r\n\r\n"]);
        self.bytes.extend_from_slice(&bytes);
        self.has_8bit_part |= encoding == "8bit";
    }

    fn multipart(&mut self, part: &DraftPart, children: &[DraftPart]) {
        self.multiparts += 1;
        // The last underscore keeps one boundary from being the start of another.
        let boundary = format!("{}_{}_", self.tag, self.multiparts);
        for (name, value) in part.header.lines() {
            if name.eq_ignore_ascii_case("content-type") {
                self.field(name, &format!("{value};\r\n boundary=\"{boundary}\""));
            } else {
                self.field(name, value);
            }
        }
        let header_end = self.bytes.len();
        let has_8bit_sibling = std::mem::take(&mut self.has_8bit_part);
        for child in children {
            self.text(&["\r\n--", &boundary, "\r\n"]);
            self.part(child, false);
        }
        self.text(&["\r\n--", &boundary, "--\r\n"]);
        self.tags_written += children.len() + 2;
        // RFC 2045 6.4.
        if self.has_8bit_part {
            self.bytes
                .splice(header_end..header_end, *b"Content-Transfer-Encoding: 8bit\r\n");
        }
        self.has_8bit_part |= has_8bit_sibling;
    }
}
