//! Search filters and their decoding (RFC 4511 section 4.5.1.7).

use crate::ber::{Malformed, OCTETS, Reader, text};
use crate::limits::{FILTER_DEPTH_MAX, FILTER_ITEMS_MAX};
use crate::{Code, Outcome};

/// A search filter. Values are bytes, because only an attribute's syntax says what is valid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Filter {
    /// All filters match. It is true if there are none (RFC 4526).
    And(Vec<Filter>),
    /// Some filter matches. It is false if there are none.
    Or(Vec<Filter>),
    /// The filter is false.
    Not(Box<Filter>),
    /// `=`, `>=`, `<=` or `~=`.
    Compare(Comparison, Assertion),
    /// `attribute=initial*any*last`.
    Substrings(Substrings),
    /// `attribute=*`.
    Present(String),
    /// `attribute:dn:rule:=value`.
    Extensible(ExtensibleMatch),
    /// A kind of filter that a later standard may add. It is Undefined.
    Unknown,
}

/// How the values of an entry relate to an asserted value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// `=`
    Equal,
    /// `>=`
    AtLeast,
    /// `<=`
    AtMost,
    /// `~=`
    Approximate,
}

/// An attribute and a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assertion {
    /// The attribute description.
    pub attribute: String,
    /// The asserted value.
    pub value: Vec<u8>,
}

/// A substring filter. It has at least one part.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Substrings {
    /// The attribute description.
    pub attribute: String,
    /// The start of the value.
    pub initial: Option<Vec<u8>>,
    /// Parts in between, in order.
    pub any: Vec<Vec<u8>>,
    /// The end of the value.
    pub last: Option<Vec<u8>>,
}

/// An extensible match.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExtensibleMatch {
    /// The matching rule; `None` for the attribute's equality rule.
    pub rule: Option<String>,
    /// The attribute description; `None` for all attributes that the rule applies to.
    pub attribute: Option<String>,
    /// The asserted value.
    pub value: Vec<u8>,
    /// Whether the values in the entry's DN count too.
    pub includes_dn: bool,
}

impl Assertion {
    pub(crate) fn read(mut reader: Reader<'_>) -> Result<Self, Malformed> {
        Ok(Self {
            attribute: reader.text()?,
            value: reader.required(OCTETS)?.to_vec(),
        })
    }
}

/// Decodes one filter, and counts its items.
#[derive(Default)]
pub(crate) struct FilterReader {
    items: usize,
}

impl FilterReader {
    pub(crate) fn read(&mut self, reader: &mut Reader<'_>, depth: usize) -> Result<Filter, Outcome> {
        if depth >= FILTER_DEPTH_MAX {
            return Err(Code::AdminLimitExceeded.because("the filter is nested too deeply"));
        }
        self.count_item()?;
        let (tag, content) = reader.any()?;
        let mut inner = Reader(content);
        let compare = |comparison| Assertion::read(Reader(content)).map(|value| Filter::Compare(comparison, value));
        Ok(match tag {
            0xa0 => Filter::And(self.read_all(inner, depth + 1)?),
            0xa1 => Filter::Or(self.read_all(inner, depth + 1)?),
            0xa2 => Filter::Not(Box::new(self.read(&mut inner, depth + 1)?)),
            0xa3 => compare(Comparison::Equal)?,
            0xa4 => Filter::Substrings(self.read_substrings(inner)?),
            0xa5 => compare(Comparison::AtLeast)?,
            0xa6 => compare(Comparison::AtMost)?,
            0x87 => Filter::Present(text(content)),
            0xa8 => compare(Comparison::Approximate)?,
            0xa9 => Filter::Extensible(read_extensible(inner)?),
            _ => Filter::Unknown,
        })
    }

    fn read_all(&mut self, mut reader: Reader<'_>, depth: usize) -> Result<Vec<Filter>, Outcome> {
        let mut filters = Vec::new();
        while !reader.is_empty() {
            filters.push(self.read(&mut reader, depth)?);
        }
        Ok(filters)
    }

    fn read_substrings(&mut self, mut reader: Reader<'_>) -> Result<Substrings, Outcome> {
        let attribute = reader.text()?;
        let mut parts = reader.sequence()?;
        let has_parts = !parts.is_empty();
        let initial = parts.optional(0x80)?.map(<[u8]>::to_vec);
        let mut any = Vec::new();
        while let Some(part) = parts.optional(0x81)? {
            self.count_item()?;
            any.push(part.to_vec());
        }
        let last = parts.optional(0x82)?.map(<[u8]>::to_vec);
        if !has_parts || !parts.is_empty() {
            return Err(Malformed.into());
        }
        Ok(Substrings {
            attribute,
            initial,
            any,
            last,
        })
    }

    fn count_item(&mut self) -> Result<(), Outcome> {
        self.items += 1;
        if self.items <= FILTER_ITEMS_MAX {
            Ok(())
        } else {
            Err(Code::AdminLimitExceeded.because("the filter has too many items"))
        }
    }
}

fn read_extensible(mut reader: Reader<'_>) -> Result<ExtensibleMatch, Malformed> {
    Ok(ExtensibleMatch {
        rule: reader.optional(0x81)?.map(text),
        attribute: reader.optional(0x82)?.map(text),
        value: reader.required(0x83)?.to_vec(),
        includes_dn: reader.flag(0x84)?,
    })
}
