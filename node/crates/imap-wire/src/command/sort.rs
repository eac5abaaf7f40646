//! SORT (RFC 5256 3), with the keys of SORT=DISPLAY (RFC 5957) and the options of ESORT (RFC 5267 3).

use super::Numbering;
use super::search::{Search, read_criteria, read_returns};
use crate::refusal::Parse;
use crate::syntax::Cursor;

/// The arguments of SORT.
#[derive(Clone, Debug, PartialEq)]
pub struct Sort {
    /// At least one criterion, most significant first, without duplicate keys.
    pub order: Vec<SortCriterion>,
    /// The search criteria and return options.
    pub search: Search,
}

/// A key with its direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SortCriterion {
    /// The value to compare.
    pub key: SortKey,
    /// Sort in descending order.
    pub reverse: bool,
}

/// What messages are sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SortKey {
    /// INTERNALDATE.
    Arrival,
    /// The local part of the first address in Cc.
    Cc,
    /// The Date field, or else INTERNALDATE.
    Date,
    /// The name of the first address in From, or else that address.
    DisplayFrom,
    /// The name of the first address in To, or else that address.
    DisplayTo,
    /// The local part of the first address in From.
    From,
    /// RFC822.SIZE.
    Size,
    /// The base subject.
    Subject,
    /// The local part of the first address in To.
    To,
}

const KEYS: [(&str, SortKey); 9] = [
    ("ARRIVAL", SortKey::Arrival),
    ("CC", SortKey::Cc),
    ("DATE", SortKey::Date),
    ("DISPLAYFROM", SortKey::DisplayFrom),
    ("DISPLAYTO", SortKey::DisplayTo),
    ("FROM", SortKey::From),
    ("SIZE", SortKey::Size),
    ("SUBJECT", SortKey::Subject),
    ("TO", SortKey::To),
];

pub(super) fn read(cursor: &mut Cursor<'_>, numbering: Numbering) -> Parse<Sort> {
    let returns = read_returns(cursor)?;
    let mut order: Vec<SortCriterion> = Vec::new();
    cursor.nonempty_list(|cursor| {
        let reverse = cursor.eat_word("REVERSE ");
        cursor.skip_blanks();
        let key = cursor.one_of(&KEYS)?;
        // A repeated key cannot affect the order.
        if order.iter().all(|earlier| earlier.key != key) {
            order.push(SortCriterion { key, reverse });
        }
        Ok(())
    })?;
    cursor.space()?;
    let search = read_criteria(cursor, numbering, returns)?;
    Ok(Sort { order, search })
}
