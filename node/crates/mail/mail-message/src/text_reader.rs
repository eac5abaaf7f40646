//! Extracts the searchable text of a streamed message, guided by its structure. Both the scan and the search index read it here.
//!
//! The text consists of:
//! - The headers of the message and of enclosed messages, field by field, with encoded words decoded.
//! - The file name and description from a part's MIME fields. The whole fields count as header, since users do not search a body
//!   for "text/plain".
//! - The readable text (`body_text.rs`) of text parts, and of message/* parts without children (delivery reports).
//!
//! Nothing else is searched, including the text between parts.
//!
//! Invariant: only a chunk of a few kilobytes and one field are buffered.

use std::ops::Range;

use crate::body_text::{BodyText, Markup};
use crate::budget::Budget;
use crate::encoded_word::decode_text;
use crate::field_scan::ScannedField;
use crate::header_text::HeaderLines;
use crate::limits::{MIME_TEXT_BYTES_MAX, SEARCH_CHUNK_BYTES};
use crate::params::{content_type, disposition, param_value, single_token};
use crate::part::{Part, PartKind, Structure};
use crate::record::PARSER_VERSION;
use crate::transfer::TransferEncoding;

/// Incremented whenever the same message gives another text, preview or collation key, or [`crate::fold`] changes.
const TEXT_VERSION: u32 = 2;

/// Names the rules by which text is extracted and folded. Stored data that has another version is outdated.
#[must_use]
pub fn text_version() -> String {
    let unicode = (char::UNICODE_VERSION, unicode_normalization::UNICODE_VERSION);
    format!("text {TEXT_VERSION}, parser {PARSER_VERSION}, Unicode {unicode:?}")
}

/// Where in a message a text is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextPlace {
    /// SEARCH TEXT finds it, and SEARCH BODY does not.
    Header,
    /// Both find it.
    Body,
}

/// Receives the texts of a message.
pub trait TextSink {
    /// Begins the next text. No match spans two texts.
    fn begin(&mut self, place: TextPlace);

    /// Continues the current text.
    fn push(&mut self, text: &str);

    /// Whether it uses the current text. If not, the reader need not decode it.
    fn wants_text(&self) -> bool {
        true
    }
}

/// Turns the bytes of a message into its texts.
pub struct TextReader {
    /// The segments still to be read, in reverse order.
    segments: Vec<Segment>,
    current: Option<ActiveSegment>,
    offset: u64,
    /// The encoding from the last header. Structures from older parsers lack an encoding that was quoted.
    encoding: Option<TransferEncoding>,
    text: String,
}

/// A range of the message that has text.
struct Segment {
    range: Range<u64>,
    content: Content,
}

enum Content {
    Header(TextPlace),
    Body { markup: Markup, charset: Vec<u8> },
}

/// The segment that is being read.
struct ActiveSegment {
    end: u64,
    decoder: Decoder,
}

enum Decoder {
    Header(TextPlace, HeaderLines),
    Body(BodyText),
}

impl TextReader {
    /// Creates a reader for a message with the given structure and a prefix of `prefix_len` bytes before its body.
    #[must_use]
    pub fn new(structure: &Structure, prefix_len: u64) -> Self {
        let mut segments = Vec::new();
        for (index, part) in structure.parts.iter().enumerate() {
            segments.push(Segment {
                range: structure.header_range(index, prefix_len).unwrap_or_default(),
                content: Content::Header(if index == 0 { TextPlace::Header } else { TextPlace::Body }),
            });
            if is_searched(part) {
                segments.push(Segment {
                    range: structure.body_range(index, prefix_len).unwrap_or_default(),
                    content: body_content(part),
                });
            }
        }
        segments.retain(|segment| !segment.range.is_empty());
        segments.reverse();
        Self {
            segments,
            current: None,
            offset: 0,
            encoding: None,
            text: String::new(),
        }
    }

    /// The range of the message that has all of its text. Attachments at the end need not be read.
    #[must_use]
    pub fn range(&self) -> Range<u64> {
        0..self.segments.iter().map(|segment| segment.range.end).max().unwrap_or(0)
    }

    /// Consumes the next bytes of the message, prefix first.
    pub fn push(&mut self, mut bytes: &[u8], sink: &mut impl TextSink) {
        while !bytes.is_empty() {
            if self.current.as_ref().is_some_and(|current| current.end <= self.offset) {
                self.end_current(sink);
            }
            if self.current.is_none() {
                self.begin_next(sink);
            }
            let end = match &self.current {
                Some(current) => current.end,
                None => self.segments.last().map_or(u64::MAX, |next| next.range.start),
            };
            let len = end.saturating_sub(self.offset).min(SEARCH_CHUNK_BYTES as u64) as usize;
            let (head, tail) = bytes.split_at(len.min(bytes.len()));
            self.offset += head.len() as u64;
            self.decode(head, sink);
            bytes = tail;
        }
    }

    /// Ends the message.
    pub fn finish(mut self, sink: &mut impl TextSink) {
        self.end_current(sink);
    }

    /// Begins the next segment if the offset has reached it.
    fn begin_next(&mut self, sink: &mut impl TextSink) {
        let Some(Segment { range, content }) = self.segments.pop_if(|next| next.range.start <= self.offset) else {
            return;
        };
        let encoding = self.encoding.take().unwrap_or(TransferEncoding::Identity);
        let decoder = match content {
            Content::Header(place) => Decoder::Header(place, HeaderLines::default()),
            Content::Body { markup, charset } => {
                sink.begin(TextPlace::Body);
                Decoder::Body(BodyText::new(encoding, &charset, markup))
            }
        };
        self.current = Some(ActiveSegment {
            end: range.end,
            decoder,
        });
    }

    fn decode(&mut self, bytes: &[u8], sink: &mut impl TextSink) {
        match self.current.as_mut().map(|current| &mut current.decoder) {
            None => {}
            Some(Decoder::Header(place, lines)) => {
                let on_field = |field: ScannedField| {
                    self.encoding = self.encoding.or_else(|| encoding_in(&field));
                    send_field(&field, *place, sink);
                };
                lines.push(bytes, |_| true, on_field);
            }
            Some(Decoder::Body(body)) => {
                self.text.clear();
                body.push(bytes, &mut self.text);
                sink.push(&self.text);
            }
        }
    }

    fn end_current(&mut self, sink: &mut impl TextSink) {
        match self.current.take().map(|current| current.decoder) {
            None => {}
            Some(Decoder::Header(place, mut lines)) => {
                if let Some(field) = lines.scan.end() {
                    self.encoding = self.encoding.or_else(|| encoding_in(&field));
                    send_field(&field, place, sink);
                }
            }
            Some(Decoder::Body(body)) => {
                self.text.clear();
                body.finish(&mut self.text);
                sink.push(&self.text);
            }
        }
    }
}

fn encoding_in(field: &ScannedField) -> Option<TransferEncoding> {
    let is_encoding = field.name.eq_ignore_ascii_case(b"content-transfer-encoding");
    let token = is_encoding.then(|| single_token(&field.value))?;
    (!token.is_empty()).then(|| TransferEncoding::of(Some(token)))
}

fn send_field(field: &ScannedField, place: TextPlace, sink: &mut impl TextSink) {
    let name = field.name.to_ascii_lowercase();
    let is_mime_field = name.starts_with(b"content-") || name == b"mime-version";
    sink.begin(if is_mime_field { TextPlace::Header } else { place });
    if sink.wants_text() {
        sink.push(&String::from_utf8_lossy(&field.name));
        sink.push(": ");
        sink.push(&decode_text(&field.value));
    }
    if let Some(visible_text) = visible_mime_value(&name, &field.value) {
        sink.begin(place);
        sink.push(&visible_text);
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
