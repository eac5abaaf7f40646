//! Maps sections of BODY[...] (RFC 3501 6.4.5) to byte ranges, using only the stored offsets.

use std::ops::Range;

use crate::header_filter::HeaderFilter;
use crate::part::{PartKind, Structure};

/// The requested portion of a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SectionText {
    /// The body of the part; with an empty path, the message.
    Whole,
    /// HEADER: of the message, or of the message inside a message/rfc822 part.
    Header,
    /// HEADER.FIELDS with its names.
    HeaderFields(Vec<Vec<u8>>),
    /// HEADER.FIELDS.NOT with its names.
    HeaderFieldsNot(Vec<Vec<u8>>),
    /// TEXT: body of the message, or of the message inside a message/rfc822 part.
    Text,
    /// MIME: the header of the part.
    Mime,
}

/// A section specification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// Part numbers, from 1; empty for the message itself.
    pub path: Vec<u32>,
    /// The portion of that part.
    pub text: SectionText,
}

/// The bytes of a section.
#[derive(Debug)]
pub enum SectionBytes {
    /// A plain byte range of the message.
    Range(Range<u64>),
    /// The bytes of a header that pass `filter`.
    Filtered {
        /// The header.
        header: Range<u64>,
        /// The filter to feed the header to.
        filter: HeaderFilter,
    },
}

impl SectionBytes {
    fn filtered(header: Range<u64>, names: &[Vec<u8>], negated: bool) -> Self {
        Self::Filtered {
            header,
            filter: HeaderFilter::new(names, negated),
        }
    }
}

impl Structure {
    /// Locates the bytes of `section` in prefix and body. Returns `None` if the message has no such part.
    #[must_use]
    pub fn section(&self, section: &Section, prefix_len: u64) -> Option<SectionBytes> {
        let part_index = self.part_at(&section.path)?;
        if section.text == SectionText::Mime {
            // RFC 3501: MIME needs a part number.
            let part = part_index.filter(|_| !section.path.is_empty())?;
            return self.header_range(part, prefix_len).map(SectionBytes::Range);
        }
        if section.text == SectionText::Whole {
            return match part_index {
                None => Some(SectionBytes::Range(0..self.total_size(prefix_len))),
                Some(part) => self.body_range(part, prefix_len).map(SectionBytes::Range),
            };
        }
        let root = match part_index {
            None => 0,
            Some(part) => self.nested_message(part)?,
        };
        let header = self.header_range(root, prefix_len)?;
        match &section.text {
            SectionText::HeaderFields(names) => Some(SectionBytes::filtered(header, names, false)),
            SectionText::HeaderFieldsNot(names) => Some(SectionBytes::filtered(header, names, true)),
            SectionText::Text => {
                // The rest of the message, including anything after its last part.
                let end = match part_index {
                    None => self.total_size(prefix_len),
                    Some(_) => self.body_range(root, prefix_len)?.end,
                };
                Some(SectionBytes::Range(header.end..end))
            }
            SectionText::Header | SectionText::Whole | SectionText::Mime => Some(SectionBytes::Range(header)),
        }
    }

    /// The part that `path` names: `Some(None)` for the message itself, `None` where there is no such part.
    #[must_use]
    pub fn part_at(&self, path: &[u32]) -> Option<Option<usize>> {
        let Some((first, rest)) = path.split_first() else {
            return Some(None);
        };
        let mut part_index = self.part_of_message(0, *first)?;
        for number in rest {
            part_index = match self.parts.get(part_index)?.kind {
                PartKind::Multipart => self.nth_child(part_index, *number)?,
                PartKind::Message => self.part_of_message(self.nested_message(part_index)?, *number)?,
                PartKind::Text | PartKind::Basic => return None,
            };
        }
        Some(Some(part_index))
    }

    /// Returns part `number` of the message whose root is `root`. For a non-multipart message, part 1 is the message itself.
    fn part_of_message(&self, root: usize, number: u32) -> Option<usize> {
        match self.parts.get(root)?.kind {
            PartKind::Multipart => self.nth_child(root, number),
            _ => (number == 1).then_some(root),
        }
    }

    fn nth_child(&self, index: usize, number: u32) -> Option<usize> {
        let nth = usize::try_from(number.checked_sub(1)?).ok()?;
        self.children(index).nth(nth)
    }

    /// The root of the message that a message/rfc822 part holds.
    fn nested_message(&self, index: usize) -> Option<usize> {
        let is_message = self.parts.get(index)?.kind == PartKind::Message;
        is_message.then(|| self.children(index).next()).flatten()
    }
}
