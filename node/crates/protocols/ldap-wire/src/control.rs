//! The controls of requests and responses: paging (RFC 2696), sorting (RFC 2891) and the virtual list view.

use bytes::BytesMut;

use crate::ber::{BOOLEAN, ENUMERATED, INTEGER, Malformed, OCTETS, Reader, SEQUENCE};
use crate::ber::{put_bytes, put_nested, put_number, text};
use crate::limits::SORT_KEYS_MAX;
use crate::{Code, Operation, Outcome, oid};

/// The controls of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchControls {
    /// Asks for one page.
    pub paging: Option<Paging>,
    /// Asks for an order.
    pub sort: Option<Sort>,
    /// Asks for a window of the sorted result.
    pub list_view: Option<ListView>,
}

/// A request for one page of a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Paging {
    /// The most entries of the page; 0 ends the search.
    pub size: u32,
    /// The cookie of the previous page; empty for the first.
    pub cookie: Vec<u8>,
}

/// A request to sort a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sort {
    /// At least one key, the most significant first.
    pub keys: Vec<SortKey>,
    /// Whether the search fails if the result cannot be sorted.
    pub is_critical: bool,
}

/// One key of a sort.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SortKey {
    /// The attribute description.
    pub attribute: String,
    /// The ordering rule, if the client names one.
    pub rule: Option<String>,
    /// Whether the order is descending.
    pub is_reversed: bool,
}

/// A request for the entries around a target in a sorted result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListView {
    /// The number of entries before the target.
    pub before: u32,
    /// The number of entries after the target.
    pub after: u32,
    /// The target.
    pub target: ListTarget,
}

/// The target of a [`ListView`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ListTarget {
    /// An entry by its position.
    Offset {
        /// The position, from 1.
        offset: u32,
        /// The client's estimate of the length of the list; 0 if it has none.
        count: u32,
    },
    /// The first entry whose first sort key is not before this value.
    Value(Vec<u8>),
}

/// A control of the response that ends a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ResponseControl {
    /// The cookie for the next page; empty after the last.
    Paging(Vec<u8>),
    /// Whether the result is sorted.
    Sort(Code),
    /// Where the window is.
    ListView {
        /// The position of the target, from 1.
        position: u32,
        /// The length of the list.
        count: u32,
        /// Whether the window could be determined.
        code: Code,
    },
}

impl SearchControls {
    /// Decodes the controls of `operation`. Those that are unknown or do not apply are ignored unless they are critical.
    pub(crate) fn read(mut reader: Reader<'_>, operation: Operation) -> Result<Self, Outcome> {
        let mut controls = Self::default();
        while !reader.is_empty() {
            let mut control = reader.sequence()?;
            let (name, is_critical) = (control.text()?, control.flag(BOOLEAN)?);
            let value = Reader(control.optional(OCTETS)?.unwrap_or_default());
            match (name.as_str(), operation) {
                (oid::PAGING, Operation::Search) => controls.paging = Some(read_paging(value)?),
                (oid::SORT, Operation::Search) => controls.sort = Some(read_sort(value, is_critical)?),
                (oid::LIST_VIEW, Operation::Search) => controls.list_view = Some(read_list_view(value)?),
                (oid::MANAGE_DSA_IT, _) => {}
                _ if is_critical => {
                    return Err(Code::UnavailableCriticalExtension.because("a critical control is not supported"));
                }
                _ => {}
            }
        }
        Ok(controls)
    }
}

fn read_paging(mut value: Reader<'_>) -> Result<Paging, Malformed> {
    let mut fields = value.sequence()?;
    Ok(Paging {
        size: fields.number(INTEGER)?,
        cookie: fields.required(OCTETS)?.to_vec(),
    })
}

fn read_sort(mut value: Reader<'_>, is_critical: bool) -> Result<Sort, Outcome> {
    let (mut list, mut keys) = (value.sequence()?, Vec::new());
    while keys.is_empty() || !list.is_empty() {
        if keys.len() == SORT_KEYS_MAX {
            return Err(Code::AdminLimitExceeded.because("the search has too many sort keys"));
        }
        let mut key = list.sequence()?;
        keys.push(SortKey {
            attribute: key.text()?,
            rule: key.optional(0x80)?.map(text),
            is_reversed: key.flag(0x81)?,
        });
    }
    Ok(Sort { keys, is_critical })
}

fn read_list_view(mut value: Reader<'_>) -> Result<ListView, Malformed> {
    let mut fields = value.sequence()?;
    let (before, after) = (fields.number(INTEGER)?, fields.number(INTEGER)?);
    let target = match fields.optional(0xa0)?.map(Reader) {
        Some(mut position) => ListTarget::Offset {
            offset: position.number(INTEGER)?,
            count: position.number(INTEGER)?,
        },
        None => ListTarget::Value(fields.required(0x81)?.to_vec()),
    };
    Ok(ListView { before, after, target })
}

impl ResponseControl {
    pub(crate) fn put(&self, out: &mut BytesMut) {
        let name = match self {
            Self::Paging(_) => oid::PAGING,
            Self::Sort(_) => oid::SORT_RESPONSE,
            Self::ListView { .. } => oid::LIST_VIEW_RESPONSE,
        };
        put_nested(out, SEQUENCE, |out| {
            put_bytes(out, OCTETS, name);
            put_nested(out, OCTETS, |out| put_nested(out, SEQUENCE, |out| self.put_fields(out)));
        });
    }

    fn put_fields(&self, out: &mut BytesMut) {
        match self {
            Self::Paging(cookie) => {
                // The size of the whole result is unknown.
                put_number(out, INTEGER, 0);
                put_bytes(out, OCTETS, cookie);
            }
            Self::Sort(code) => put_number(out, ENUMERATED, *code as u32),
            Self::ListView { position, count, code } => {
                put_number(out, INTEGER, *position);
                put_number(out, INTEGER, *count);
                put_number(out, ENUMERATED, *code as u32);
            }
        }
    }
}
