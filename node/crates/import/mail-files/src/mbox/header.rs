//! Collects the header fields of an mbox message that a dialect may interpret, and derives flags and numbers from them.

use std::ops::Range;

use mail_model::{SystemFlags, UidValidity};

use super::dialect::{Dialect, Field};
use super::labels::Labels;
use super::language::Vocabulary;
use crate::flags::{self, StoredFlags};
use crate::limits::{FILE_LINE_BYTES_MAX, HIDDEN_FIELDS_MAX};
use crate::reader::Numbers;
use crate::scanner::Line;
use crate::text::{self, decimal, header_field, hex, is_continuation, words};

/// The bits of `X-Mozilla-Status` and `X-Mozilla-Status2`, which do not overlap.
const MOZILLA_BITS: [(u32, SystemFlags); 4] = [
    (0x1, SystemFlags::SEEN),
    (0x2, SystemFlags::ANSWERED),
    (0x4, SystemFlags::FLAGGED),
    (0x20_0000, SystemFlags::DELETED),
];
const MOZILLA_KEYWORDS: [(u32, &str); 2] = [(0x1000, "$Forwarded"), (0x80_0000, "$MDNSent")];
const MOZILLA_EXPUNGED: u32 = 0x8;

struct Occurrence {
    field: Field,
    range: Range<u64>,
    /// Unfolded. Only the first occurrence of a field has one.
    value: Option<Vec<u8>>,
}

pub(super) struct Header {
    start: u64,
    occurrences: Vec<Occurrence>,
}

impl Header {
    pub(super) fn new(start: u64) -> Self {
        Self {
            start,
            occurrences: Vec::new(),
        }
    }

    pub(super) fn push(&mut self, line: &Line<'_>) {
        if is_continuation(line.text) {
            if let Some(last) = self.occurrences.last_mut().filter(|last| last.range.end == line.start) {
                last.range.end = line.end;
                if let Some(value) = last.value.as_mut().filter(|value| value.len() < FILE_LINE_BYTES_MAX) {
                    value.extend_from_slice(line.text);
                }
            }
        } else if let Some((name, value)) = header_field(line.text)
            && let Some(field) = Field::by_name(name)
            && self.occurrences.len() < HIDDEN_FIELDS_MAX
        {
            let value = self.get(field).is_none().then(|| value.to_vec());
            let range = line.start..line.end;
            self.occurrences.push(Occurrence { field, range, value });
        }
    }

    fn first(&self, field: Field) -> Option<&Occurrence> {
        self.occurrences.iter().find(|occurrence| occurrence.field == field)
    }

    pub(super) fn get(&self, field: Field) -> Option<&[u8]> {
        self.first(field)?.value.as_deref().map(<[u8]>::trim_ascii)
    }

    pub(super) fn starts_with(&self, field: Field) -> bool {
        self.first(field).is_some_and(|first| first.range.start == self.start)
    }

    /// The parts of a message that ends at `end` that clients saw.
    pub(super) fn visible_ranges(&self, dialect: Dialect, end: u64) -> Vec<Range<u64>> {
        let (mut ranges, mut start) = (Vec::new(), self.start);
        for occurrence in &self.occurrences {
            if dialect.hides(occurrence.field) || dialect == Dialect::Export && self.is_exported_uidl(occurrence) {
                ranges.push(start..occurrence.range.start.min(end));
                start = occurrence.range.end;
            }
        }
        ranges.push(start..end);
        ranges.retain(|range| !range.is_empty());
        ranges
    }

    fn is_exported_uidl(&self, occurrence: &Occurrence) -> bool {
        let is_directly_before = |uid: &Occurrence| uid.range.end == occurrence.range.start;
        occurrence.field == Field::Uidl && self.first(Field::Uid).is_some_and(is_directly_before)
    }

    /// The stored UIDL. UW ignores `X-UIDL`, and so does Dovecot by default. POP3 servers without UIDs, such as Qpopper, rely on
    /// it.
    pub(super) fn uidl(&self, dialect: Dialect) -> Option<String> {
        let is_used = match dialect {
            Dialect::Plain => true,
            Dialect::Export => self.is_exported_uidl(self.first(Field::Uidl)?),
            _ => false,
        };
        text::uidl(self.get(Field::Uidl).filter(|_| is_used)?)
    }

    /// The numbers of the folder, if this is the header of its first message.
    pub(super) fn numbers(&self, dialect: Dialect) -> Option<Numbers> {
        let mut words = words(self.get(Field::Imap).or_else(|| self.get(Field::ImapBase))?);
        Some(Numbers {
            validity: UidValidity::new(decimal(words.next()?)?),
            last_uid: decimal(words.next()?)?,
            uidl_format: Some(dialect.uidl_format()?),
        })
    }

    /// `None` for a message that is expunged, but still in the file.
    pub(super) fn flags(&self, dialect: Dialect, vocabulary: &Vocabulary) -> Option<StoredFlags> {
        let value = |field| self.get(field).unwrap_or_default();
        let keywords = |field| words(value(field)).map(<[u8]>::to_vec);
        match dialect {
            Dialect::Takeout => Some(Labels::parse(value(Field::GmailLabels), vocabulary).flags),
            Dialect::Thunderbird => {
                let bits = |field| hex(value(field)).unwrap_or(0);
                let bits = bits(Field::MozillaStatus) | bits(Field::MozillaStatus2);
                let implied = MOZILLA_KEYWORDS.iter().filter(|(bit, _)| bits & bit != 0);
                let implied = implied.map(|(_, name)| name.as_bytes().to_vec());
                (bits & MOZILLA_EXPUNGED == 0).then(|| StoredFlags {
                    system: flags::from_bits(&MOZILLA_BITS, bits),
                    keywords: implied.chain(keywords(Field::MozillaKeys)).collect(),
                })
            }
            _ => Some(StoredFlags {
                system: flags::from_letters(flags::STATUS, value(Field::Status))
                    | flags::from_letters(flags::X_STATUS, value(Field::XStatus)),
                keywords: keywords(Field::Keywords).collect(),
            }),
        }
    }
}
