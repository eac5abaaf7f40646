//! The first words of a message, as shown in message lists (RFC 8970 3.3).

use std::ops::Range;

use crate::body_text::BodyText;
use crate::limits::{PREVIEW_CHARACTERS_MAX, PREVIEW_SOURCE_BYTES_MAX, SEARCH_CHUNK_BYTES};
use crate::part::{MimeFields, Part, PartKind, Structure};
use crate::text_match::is_invisible;

/// Builds the preview from a streamed text part.
pub struct Preview {
    body: BodyText,
    line: PreviewLine,
}

/// The preview text, collapsed to a single line.
#[derive(Default)]
struct PreviewLine {
    text: String,
    characters: usize,
    space_pending: bool,
}

impl Preview {
    /// Returns a reader and the byte range (in prefix and body) to feed it. Returns `None` if the message has no text part
    /// outside attachments and enclosed messages.
    #[must_use]
    pub fn new(structure: &Structure, prefix_len: u64) -> Option<(Self, Range<u64>)> {
        Self::of_first(structure, prefix_len, is_plain_or_html)
    }

    /// Like [`Self::new`], and takes enriched text if there is no other. IMAP shows no preview of that.
    #[must_use]
    pub fn with_enriched(structure: &Structure, prefix_len: u64) -> Option<(Self, Range<u64>)> {
        Self::new(structure, prefix_len).or_else(|| Self::of_first(structure, prefix_len, MimeFields::is_enriched_text))
    }

    fn of_first(
        structure: &Structure,
        prefix_len: u64,
        has_type: fn(&MimeFields) -> bool,
    ) -> Option<(Self, Range<u64>)> {
        let mut parts = structure.parts.iter().enumerate();
        let (index, Part { mime, .. }) =
            parts.find(|(_, part)| has_type(&part.mime) && is_inline_text(structure, part))?;
        let Range { start, end } = structure.body_range(index, prefix_len)?;
        let preview = Self {
            body: BodyText::displayed(mime),
            line: PreviewLine::default(),
        };
        Some((preview, start..end.min(start + PREVIEW_SOURCE_BYTES_MAX)))
    }

    /// Consumes the next bytes. Returns whether the preview is complete.
    pub fn push(&mut self, bytes: &[u8]) -> bool {
        bytes.chunks(SEARCH_CHUNK_BYTES).any(|piece| {
            let mut text = String::new();
            self.body.push(piece, &mut text);
            self.line.push(&text)
        })
    }

    /// Returns the preview: at most [`PREVIEW_CHARACTERS_MAX`] characters, with one space between words.
    #[must_use]
    pub fn finish(mut self) -> String {
        let mut text = String::new();
        self.body.finish(&mut text);
        self.line.push(&text);
        self.line.text
    }
}

impl PreviewLine {
    /// Appends `text`. Returns whether the preview is full.
    fn push(&mut self, text: &str) -> bool {
        for letter in text.chars().filter(|letter| !is_invisible(*letter)) {
            if letter.is_whitespace() || letter.is_control() {
                self.space_pending = !self.text.is_empty();
                continue;
            }
            self.characters += 1 + usize::from(self.space_pending);
            if self.characters > PREVIEW_CHARACTERS_MAX {
                return true;
            }
            self.text.extend(std::mem::take(&mut self.space_pending).then_some(' '));
            self.text.push(letter);
        }
        false
    }
}

fn is_plain_or_html(mime: &MimeFields) -> bool {
    mime.subtype.eq_ignore_ascii_case(b"plain") || mime.subtype.eq_ignore_ascii_case(b"html")
}

/// Whether a part is text that is neither attached nor inside another message.
fn is_inline_text(structure: &Structure, part: &Part) -> bool {
    let is_text = part.kind == PartKind::Text;
    let mut ancestors = std::iter::successors(Some(part), |part| structure.parts.get(part.parent? as usize));
    is_text
        && !ancestors.any(|part| {
            let disposition = part.mime.disposition.as_ref();
            part.kind == PartKind::Message
                || disposition.is_some_and(|value| value.kind.eq_ignore_ascii_case(b"attachment"))
        })
}
