//! Decides which byte ranges of a message a projection needs, and collects what they hold.
//!
//! Invariants: ranges are not empty, ascend and do not overlap. No byte is read twice.

use std::ops::Range;

use mail_message::limits::VALUE_OVERHEAD;
use mail_message::{Field, FieldReader, Part, PartKind, Preview, Structure, TransferEncoding};
use serde_json::{Map, Value};

use crate::body_lists::BodyLists;
use crate::body_part::{is_child_of, is_visible, transfer_encoding};
use crate::body_value::ValueReader;
use crate::email_json::{EmailJson, Findings};
use crate::limits::{BODY_VALUES_BYTES_MAX, KEPT_HEADER_BYTES_MAX};
use crate::part_reader::{PartReader, PreviewReader, SizeReader};
use crate::projection::Projection;

/// Reads the properties of an Email. The caller feeds it each range that [`Self::next_range`] names.
pub struct EmailReader<'a> {
    projection: &'a Projection,
    structure: &'a Structure,
    prefix_len: u64,
    blob_id: String,
    lists: BodyLists,
    /// The headers and bodies that have not been looked at yet, in the order of the message.
    steps: std::vec::IntoIter<Step>,
    current: Option<(usize, Current<'a>)>,
    /// The preview, until the body that it reads is reached.
    preview: Option<(Preview, Range<u64>)>,
    findings: Findings,
    header_bytes_left: usize,
    value_bytes_left: usize,
}

#[derive(Clone, Copy)]
enum Step {
    Header(usize),
    Body(usize),
}

enum Current<'a> {
    Header(FieldReader<'a>),
    Body(Box<PartReader>),
}

impl<'a> EmailReader<'a> {
    /// Creates a reader for a message with `prefix_len` bytes of delivery prefix. The `blobId` of a part is `blob_id`, a hyphen and
    /// its `partId`, which is its index in `structure` plus one.
    #[must_use]
    pub fn new(projection: &'a Projection, structure: &'a Structure, prefix_len: u64, blob_id: &str) -> Self {
        let parts = structure.parts.iter().enumerate();
        let visible_parts = parts.filter(|(_, part)| is_visible(structure, part));
        let steps: Vec<Step> = visible_parts
            .flat_map(|(index, _)| [Step::Header(index), Step::Body(index)])
            .collect();
        Self {
            projection,
            structure,
            prefix_len,
            blob_id: blob_id.to_owned(),
            lists: BodyLists::of(structure, projection.is_for_display),
            steps: steps.into_iter(),
            current: None,
            preview: projection
                .has("preview")
                .then(|| Preview::with_enriched(structure, prefix_len))
                .flatten(),
            findings: Findings::default(),
            header_bytes_left: KEPT_HEADER_BYTES_MAX,
            value_bytes_left: BODY_VALUES_BYTES_MAX,
        }
    }

    /// Ends the current range and returns the next one to read, or `None` if no more is needed. Offsets count the prefix.
    pub fn next_range(&mut self) -> Option<Range<u64>> {
        loop {
            self.end_range();
            let range = match self.steps.next()? {
                Step::Header(index) => self.begin_header(index),
                Step::Body(index) => self.begin_body(index),
            };
            if let Some(range) = range.filter(|range| !range.is_empty()) {
                return Some(range);
            }
        }
    }

    /// Consumes the next bytes of the current range. Returns false if the rest of the range is not needed.
    pub fn push(&mut self, bytes: &[u8]) -> bool {
        match &mut self.current {
            Some((_, Current::Header(reader))) => !reader.push(bytes),
            Some((_, Current::Body(reader))) => reader.push(bytes),
            None => false,
        }
    }

    /// Returns all requested properties except metadata, under the names that the client wrote.
    #[must_use]
    pub fn finish(mut self) -> Map<String, Value> {
        self.end_range();
        EmailJson::new(
            self.projection,
            self.structure,
            &self.blob_id,
            &self.lists,
            self.findings,
        )
        .finish()
    }

    fn begin_header(&mut self, index: usize) -> Option<Range<u64>> {
        let part = self.structure.parts.get(index)?;
        // The structure does not say whether a message in a digest has a Content-Type, and its `charset` depends on that.
        let is_in_digest = part.kind == PartKind::Message && is_child_of(self.structure, part, "digest");
        let needs_fields =
            self.projection.needs_part_headers() || (is_in_digest && self.projection.has_of_part("charset"));
        let names = if needs_fields && self.is_returned(index) {
            None
        } else if index == 0 {
            self.projection.field_names.as_deref()
        } else {
            return None;
        };
        if names.is_some_and(<[String]>::is_empty) {
            return None;
        }
        self.current = Some((index, Current::Header(FieldReader::raw(names, self.header_bytes_left))));
        self.structure.header_range(index, self.prefix_len)
    }

    fn begin_body(&mut self, index: usize) -> Option<Range<u64>> {
        let part = self
            .structure
            .parts
            .get(index)
            .filter(|part| part.kind != PartKind::Multipart)?;
        let Range { start, end } = self.structure.body_range(index, self.prefix_len)?;
        let encoding = transfer_encoding(&part.mime);
        let needs_size =
            encoding != TransferEncoding::Identity && self.projection.has_of_part("size") && self.is_returned(index);
        let value_bytes_max = self.projection.value_bytes_max.min(self.value_bytes_left);
        let preview = self.preview.take_if(|(_, range)| range.start == start);
        let reader = PartReader {
            size: needs_size.then(|| SizeReader::new(encoding)),
            value: self
                .needs_value(index, part)
                .then(|| ValueReader::new(&part.mime, value_bytes_max, self.projection.is_for_display)),
            preview: preview.map(|(preview, range)| PreviewReader {
                preview,
                bytes_left: range.end.saturating_sub(start),
            }),
        };
        let range = start..start + reader.bytes_needed(end.saturating_sub(start));
        self.current = Some((index, Current::Body(Box::new(reader))));
        Some(range)
    }

    fn end_range(&mut self) {
        match self.current.take() {
            Some((index, Current::Header(reader))) => {
                let mut fields = reader.finish();
                // The scanner takes any line with a colon for a field, such as the `From ` line of an mbox file.
                fields.retain(|field| field.name.iter().all(u8::is_ascii_graphic));
                let cost = |field: &Field| field.name.len() + field.value.len() + 2 * VALUE_OVERHEAD;
                self.header_bytes_left = self.header_bytes_left.saturating_sub(fields.iter().map(cost).sum());
                self.findings.headers.insert(index, fields);
            }
            Some((index, Current::Body(reader))) => {
                self.findings
                    .sizes
                    .extend(reader.size.map(|size| (index, size.finish())));
                if let Some(value) = reader.value.map(ValueReader::finish) {
                    self.value_bytes_left = self.value_bytes_left.saturating_sub(value.text.len());
                    self.findings.values.push((index, value));
                }
                if let Some(reader) = reader.preview {
                    self.findings.preview = reader.preview.finish();
                }
            }
            None => {}
        }
    }

    /// Whether a requested property has the EmailBodyPart of the part at `index`.
    fn is_returned(&self, index: usize) -> bool {
        let BodyLists {
            text,
            html,
            attachments,
        } = &self.lists;
        let lists = [("textBody", text), ("htmlBody", html), ("attachments", attachments)];
        self.projection.has("bodyStructure")
            || lists
                .iter()
                .any(|(name, list)| self.projection.has(name) && list.binary_search(&index).is_ok())
    }

    fn needs_value(&self, index: usize, part: &Part) -> bool {
        let is_selected = self.projection.fetches_all_values
            || (self.projection.fetches_text_values && self.lists.text.binary_search(&index).is_ok())
            || (self.projection.fetches_html_values && self.lists.html.binary_search(&index).is_ok());
        is_selected && part.kind == PartKind::Text && self.projection.has("bodyValues")
    }
}
