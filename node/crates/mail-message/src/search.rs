//! SEARCH BODY and TEXT (RFC 3501 6.4.4) over a streamed message, guided by its structure.
//!
//! The search covers:
//! - The headers of the message (TEXT only) and of enclosed messages, field by field, with encoded words decoded.
//! - The file name and description from a part's MIME fields. TEXT also searches these fields whole, but BODY does not, since
//!   users do not search a body for "text/plain".
//! - The readable text (`body_text.rs`) of text parts, and of message/* parts without children (delivery reports).
//!
//! Nothing else is searched, including the text between parts.
//!
//! Invariants: a match never spans two fields or parts. Only a chunk of a few kilobytes and one field are buffered.

use std::ops::Range;

use crate::body_text::{BodyText, Markup};
use crate::budget::Budget;
use crate::encoded_word::decode_text;
use crate::field_scan::ScannedField;
use crate::header_text::HeaderLines;
use crate::limits::{MIME_TEXT_BYTES_MAX, SEARCH_CHUNK_BYTES};
use crate::params::{content_type, disposition, param_value, single_token};
use crate::part::{Part, PartKind, Structure};
use crate::text_match::TextMatch;
use crate::transfer::TransferEncoding;

/// Where a key may match.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchScope {
    /// SEARCH BODY: not in the header of the message.
    Body,
    /// SEARCH TEXT: anywhere.
    Text,
}

/// Looks for several keys in one pass.
pub struct TextSearch {
    keys: Vec<(SearchScope, TextMatch)>,
    /// The segments still to be read, in reverse order.
    segments: Vec<Segment>,
    current: Option<ActiveSegment>,
    offset: u64,
    /// The encoding from the last header. Structures from older parsers lack an encoding that was quoted.
    encoding: Option<TransferEncoding>,
    text: String,
}

/// A range of the message that is searched.
struct Segment {
    range: Range<u64>,
    is_message_header: bool,
    content: Content,
}

enum Content {
    Header,
    Body { markup: Markup, charset: Vec<u8> },
}

/// The segment that is being read.
struct ActiveSegment {
    end: u64,
    is_message_header: bool,
    reader: Reader,
}

enum Reader {
    Header(HeaderLines),
    Body(BodyText),
}

impl TextSearch {
    /// Creates a search for `keys` in a message with the given structure and a prefix of `prefix_len` bytes before its body.
    #[must_use]
    pub fn new(structure: &Structure, prefix_len: u64, keys: &[(SearchScope, &str)]) -> Self {
        let mut segments = Vec::new();
        for (index, part) in structure.parts.iter().enumerate() {
            let header = structure.header_range(index, prefix_len).unwrap_or_default();
            segments.push(Segment {
                range: header,
                is_message_header: index == 0,
                content: Content::Header,
            });
            if is_searched(part) {
                let range = structure.body_range(index, prefix_len).unwrap_or_default();
                segments.push(Segment {
                    range,
                    is_message_header: false,
                    content: body_content(part),
                });
            }
        }
        segments.retain(|segment| !segment.range.is_empty());
        segments.reverse();
        let keys = keys.iter().map(|(scope, key)| (*scope, TextMatch::new(key))).collect();
        Self {
            keys,
            segments,
            current: None,
            offset: 0,
            encoding: None,
            text: String::new(),
        }
    }

    /// Consumes the next bytes of the message, prefix first. Returns true once all keys are found and no more input is needed.
    pub fn push(&mut self, chunk: &[u8]) -> bool {
        for piece in chunk.chunks(SEARCH_CHUNK_BYTES) {
            if self.is_complete() {
                return true;
            }
            self.push_piece(piece);
        }
        self.is_complete()
    }

    /// Ends the message. Returns whether each key was found, in the order given.
    #[must_use]
    pub fn finish(mut self) -> Vec<bool> {
        self.end_current();
        self.keys.iter().map(|(_, key)| key.is_found()).collect()
    }

    fn is_complete(&self) -> bool {
        self.keys.iter().all(|(_, key)| key.is_found())
    }

    fn push_piece(&mut self, piece: &[u8]) {
        let mut rest = piece;
        while !rest.is_empty() {
            if self.current.as_ref().is_some_and(|current| current.end <= self.offset) {
                self.end_current();
            }
            if self.current.is_none() && !self.begin_next() {
                let gap = self
                    .segments
                    .last()
                    .map_or(u64::MAX, |next| next.range.start.saturating_sub(self.offset));
                rest = self.advance(rest, gap).1;
                continue;
            }
            let segment_bytes_left = self
                .current
                .as_ref()
                .map_or(0, |current| current.end.saturating_sub(self.offset));
            let (head, tail) = self.advance(rest, segment_bytes_left);
            rest = tail;
            self.read(head);
        }
    }

    /// Splits off at most `len` bytes and advances the offset by that amount.
    fn advance<'a>(&mut self, bytes: &'a [u8], len: u64) -> (&'a [u8], &'a [u8]) {
        let len = usize::try_from(len).unwrap_or(usize::MAX).min(bytes.len());
        self.offset += len as u64;
        bytes.split_at(len)
    }

    /// Begins the next segment if the offset has reached it.
    fn begin_next(&mut self) -> bool {
        let Some(segment) = self.segments.pop_if(|next| next.range.start <= self.offset) else {
            return false;
        };
        let encoding = self.encoding.take().unwrap_or(TransferEncoding::Identity);
        let reader = match segment.content {
            Content::Header => Reader::Header(HeaderLines::default()),
            Content::Body { markup, charset } => Reader::Body(BodyText::new(encoding, &charset, markup)),
        };
        self.keys.iter_mut().for_each(|(_, key)| key.restart());
        let is_message_header = segment.is_message_header;
        self.current = Some(ActiveSegment {
            end: segment.range.end,
            is_message_header,
            reader,
        });
        true
    }

    fn read(&mut self, bytes: &[u8]) {
        let Self {
            keys,
            current,
            encoding,
            text,
            ..
        } = self;
        let Some(ActiveSegment {
            is_message_header,
            reader,
            ..
        }) = current
        else {
            return;
        };
        match reader {
            Reader::Header(lines) => {
                lines.push(
                    bytes,
                    |_| true,
                    |field| {
                        *encoding = encoding.or_else(|| encoding_in(&field));
                        match_field(keys, *is_message_header, &field);
                    },
                );
            }
            Reader::Body(body) => {
                text.clear();
                body.push(bytes, text);
                match_text(keys, *is_message_header, text);
            }
        }
    }

    fn end_current(&mut self) {
        let Some(ActiveSegment {
            is_message_header,
            reader,
            ..
        }) = self.current.take()
        else {
            return;
        };
        match reader {
            Reader::Header(mut lines) => {
                if let Some(field) = lines.scan.end() {
                    self.encoding = self.encoding.or_else(|| encoding_in(&field));
                    match_field(&mut self.keys, is_message_header, &field);
                }
            }
            Reader::Body(body) => {
                self.text.clear();
                body.finish(&mut self.text);
                match_text(&mut self.keys, is_message_header, &self.text);
            }
        }
    }
}

fn encoding_in(field: &ScannedField) -> Option<TransferEncoding> {
    let is_encoding = field.name.eq_ignore_ascii_case(b"content-transfer-encoding");
    let token = is_encoding.then(|| single_token(&field.value))?;
    (!token.is_empty()).then(|| TransferEncoding::of(Some(token)))
}

fn match_text(keys: &mut [(SearchScope, TextMatch)], is_message_header: bool, text: &str) {
    for (scope, key) in keys {
        if !is_message_header || *scope == SearchScope::Text {
            key.push(text);
        }
    }
}

fn match_field(keys: &mut [(SearchScope, TextMatch)], is_message_header: bool, field: &ScannedField) {
    let name = field.name.to_ascii_lowercase();
    let is_mime_field = name.starts_with(b"content-") || name == b"mime-version";
    keys.iter_mut().for_each(|(_, key)| key.restart());
    for text in [
        &*String::from_utf8_lossy(&field.name),
        ": ",
        &*decode_text(&field.value),
    ] {
        match_text(keys, is_message_header || is_mime_field, text);
    }
    if let Some(visible_text) = visible_mime_value(&name, &field.value) {
        keys.iter_mut().for_each(|(_, key)| key.restart());
        match_text(keys, is_message_header, &visible_text);
    }
}

/// The user-visible value of a MIME field: the file name or the description. `name` is in lower case.
fn visible_mime_value(name: &[u8], value: &[u8]) -> Option<String> {
    let mut budget = Budget::new(MIME_TEXT_BYTES_MAX);
    match name {
        b"content-description" => Some(decode_text(value)),
        b"content-type" => param_value(&content_type(value, &mut budget)?.params, "name"),
        b"content-disposition" => param_value(&disposition(value, &mut budget)?.params, "filename"),
        _ => None,
    }
}

fn is_searched(part: &Part) -> bool {
    match part.kind {
        PartKind::Text => true,
        PartKind::Basic => part.mime.media_type.eq_ignore_ascii_case(b"message"),
        PartKind::Message | PartKind::Multipart => false,
    }
}

fn body_content(part: &Part) -> Content {
    let charset = part
        .mime
        .params
        .iter()
        .find(|param| param.name.eq_ignore_ascii_case(b"charset"));
    Content::Body {
        markup: Markup::of(&part.mime),
        charset: charset.map_or_else(Vec::new, |param| param.value.to_vec()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::StructureReader;

    const MESSAGE: &str = "Subject: =?utf-8?q?Gr=C3=BC=C3=9Fe?= one\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n\
        preamble\r\n--b\r\nContent-Type: text/plain; charset=iso-8859-1\r\n\
        Content-Transfer-Encoding: quoted-printable\r\n\r\ntwo Stra=\r\n=DFe=\r\n three\r\n--b\r\n\
        Content-Type: text/html; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n\
        0J/RgNC4\r\n0LLQtdGC\r\n--b\r\nContent-Type: image/png; name=four.png\r\n\
        Content-Disposition: attachment; filename*=UTF-8''B%C3%BCcher.png\r\n\r\nfive\r\n--b\r\n\
        Content-Type: message/rfc822\r\n\r\nSubject: six\r\n\r\nseven\r\n--b--\r\nepilogue\r\n";

    fn search(keys: &[(SearchScope, &str)], prefix: &str, chunk_size: usize) -> Vec<bool> {
        let mut reader = StructureReader::new();
        reader.push(MESSAGE.as_bytes());
        let structure = reader.finish();
        let mut search = TextSearch::new(&structure, prefix.len() as u64, keys);
        let message = [prefix.as_bytes(), MESSAGE.as_bytes()].concat();
        for chunk in message.chunks(chunk_size) {
            if search.push(chunk) {
                break;
            }
        }
        search.finish()
    }

    #[test]
    fn search_decodes_every_encoding_and_respects_scope() {
        use SearchScope::{Body, Text};
        let cases = [
            (Text, "GRÜSSE ONE", true),
            (Body, "GRÜSSE ONE", false),
            (Text, "subject: grüße", true),
            (Body, "two STRASSE three", true),
            (Body, "привет", true),
            (Body, "four.png", true),
            (Body, "b\u{fc}cher", true),
            (Text, "B\u{dc}CHER", true),
            (Body, "attachment", false),
            (Body, "text/plain", false),
            (Text, "image/png", true),
            (Text, "five", false),
            (Body, "subject: six", true),
            (Body, "seven", true),
            (Text, "preamble", false),
            (Text, "epilogue", false),
            (Text, "three--b", false),
            (Text, "trace", true),
            (Body, "trace", false),
        ];
        let keys: Vec<_> = cases.iter().map(|(scope, key, _)| (*scope, *key)).collect();
        let expected: Vec<_> = cases.iter().map(|(.., found)| *found).collect();
        for chunk_size in [1, 2, 3, 7, 64, 10_000] {
            assert_eq!(
                search(&keys, "Received: trace\r\n", chunk_size),
                expected,
                "pieces of {chunk_size}"
            );
        }
    }

    #[test]
    fn search_stops_once_all_keys_are_found() {
        let mut search = TextSearch::new(&StructureReader::new().finish(), 0, &[(SearchScope::Text, "")]);
        assert!(search.push(b"x"));
        assert_eq!(search.finish(), [true]);
    }

    #[test]
    fn search_matches_the_displayed_text() {
        let long = format!("x{}Ende", "ü".repeat(5_000));
        for (kind, body, visible_text, hidden_text) in [
            (
                "html",
                "<table><td>Ihre\r\n  <b>Sen</b>dung</td>",
                "ihre sendung",
                "table",
            ),
            (
                "html",
                "10&nbsp;000 Ver&shy;tr&auml;&zwnj;ge",
                "10 000 Verträge",
                "nbsp",
            ),
            ("html", "<p>I&rsquo;m</p><p>da&szlig", "I'm daß", "mda"),
            ("html", long.as_str(), "üEnde", "Ã"),
            (
                "plain",
                "<b>invoice\r\nnumber &amp;",
                "<b>invoice  number &amp;",
                "invoicenumber",
            ),
            (
                "plain; format=flowed",
                ">> one \r\n>> two\r\n> three ",
                "one two > three ",
                "onetwo",
            ),
            (
                "plain; Format=Flowed; DelSp=Yes",
                "> 請求 \r\n> 書 a  \r\nb\r\nc",
                "請求書 a b c",
                "求 書",
            ),
            (
                "plain\r\nContent-Transfer-Encoding: \"base64\"",
                "d29yZA==",
                "word",
                "d29y",
            ),
        ] {
            let message = format!("Content-Type: text/{kind}\r\n\r\n{body}");
            let mut reader = StructureReader::new();
            reader.push(message.as_bytes());
            let mut structure = reader.finish();
            // Simulate a structure stored by an older parser.
            structure.parts[0].mime.encoding = None;
            for chunk_size in [1, 3, usize::MAX] {
                let mut search = TextSearch::new(
                    &structure,
                    0,
                    &[(SearchScope::Body, visible_text), (SearchScope::Body, hidden_text)],
                );
                for chunk in message.as_bytes().chunks(chunk_size) {
                    search.push(chunk);
                }
                assert_eq!(
                    search.finish(),
                    [true, false],
                    "{visible_text} in pieces of {chunk_size}"
                );
            }
        }
    }
}
