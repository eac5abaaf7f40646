//! SORT (RFC 5256 3), with the keys of SORT=DISPLAY (RFC 5957) and the options of ESORT (RFC 5267 3).

use mail_model::{SortCriterion, SortKey};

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
