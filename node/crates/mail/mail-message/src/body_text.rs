//! Streams the readable text of a text part by decoding transfer encoding, charset and markup, in that order.

use crate::charset::CharsetReader;
use crate::enriched_text::EnrichedText;
use crate::flowed_text::FlowedText;
use crate::html_text::HtmlText;
use crate::params::param_value;
use crate::part::MimeFields;
use crate::transfer::{TransferEncoding, TransferReader};

/// The markup of a text part.
pub(crate) enum Markup {
    Plain,
    Flowed(FlowedText),
    Html(HtmlText),
    Enriched(EnrichedText),
}

impl Markup {
    pub(crate) fn of(mime: &MimeFields) -> Self {
        let has_param =
            |name, value| param_value(&mime.params, name).is_some_and(|actual| actual.eq_ignore_ascii_case(value));
        let has_subtype = |subtype: &[u8]| mime.subtype.eq_ignore_ascii_case(subtype);
        if has_subtype(b"html") || has_subtype(b"x-amp-html") || has_subtype(b"watch-html") {
            Self::Html(HtmlText::default())
        } else if has_param("format", "flowed") {
            Self::Flowed(FlowedText::new(has_param("delsp", "yes")))
        } else {
            Self::Plain
        }
    }

    fn push(&mut self, source: &str, out: &mut String) {
        match self {
            Self::Plain => out.push_str(source),
            Self::Flowed(flowed) => flowed.push(source, out),
            Self::Html(html) => html.push(source, out),
            Self::Enriched(enriched) => enriched.push(source, out),
        }
    }
}

/// A streaming decoder from the raw body of a text part to plain text.
pub struct BodyText {
    transfer: TransferReader,
    charset: CharsetReader,
    markup: Markup,
    decoded: Vec<u8>,
    source: String,
}

impl BodyText {
    /// Decodes a part to the text that a reader sees.
    #[must_use]
    pub fn readable(mime: &MimeFields) -> Self {
        Self::of(mime, Markup::of(mime))
    }

    /// Like [`Self::readable`], and also decodes enriched text, which searches and Sieve read with its commands.
    #[must_use]
    pub fn displayed(mime: &MimeFields) -> Self {
        if !mime.is_enriched_text() {
            return Self::readable(mime);
        }
        let is_richtext = mime.subtype.eq_ignore_ascii_case(b"richtext");
        Self::of(mime, Markup::Enriched(EnrichedText::new(is_richtext)))
    }

    /// Decodes only the transfer encoding and the charset of a part.
    #[must_use]
    pub fn with_markup(mime: &MimeFields) -> Self {
        Self::of(mime, Markup::Plain)
    }

    fn of(mime: &MimeFields, markup: Markup) -> Self {
        let charset = param_value(&mime.params, "charset").unwrap_or_default();
        Self::new(
            TransferEncoding::of(mime.encoding.as_deref()),
            charset.as_bytes(),
            markup,
        )
    }

    pub(crate) fn new(encoding: TransferEncoding, charset: &[u8], markup: Markup) -> Self {
        Self {
            transfer: TransferReader::new(encoding),
            charset: CharsetReader::new(charset),
            markup,
            decoded: Vec::new(),
            source: String::new(),
        }
    }

    /// Decodes `bytes` and appends the completed text to `out`.
    pub fn push(&mut self, bytes: &[u8], out: &mut String) {
        self.transfer.push(bytes, &mut self.decoded);
        self.charset.push(&self.decoded, &mut self.source);
        self.markup.push(&self.source, out);
        self.decoded.clear();
        self.source.clear();
    }

    /// Whether the charset is unknown, or the text decoded so far was malformed in it.
    #[must_use]
    pub fn has_charset_problem(&self) -> bool {
        self.charset.has_problem()
    }

    /// Flushes the remaining text.
    pub fn finish(self, out: &mut String) {
        self.finish_checked(out);
    }

    /// Flushes the remaining text. Returns [`Self::has_charset_problem`] for the whole text.
    pub fn finish_checked(mut self, out: &mut String) -> bool {
        self.transfer.finish(&mut self.decoded);
        self.charset.push(&self.decoded, &mut self.source);
        let has_problem = self.charset.finish_checked(&mut self.source);
        self.markup.push(&self.source, out);
        match &mut self.markup {
            Markup::Plain => {}
            Markup::Flowed(flowed) => flowed.finish(out),
            Markup::Html(html) => html.finish(out),
            Markup::Enriched(enriched) => enriched.finish(out),
        }
        has_problem
    }
}
