//! The order of a result (RFC 2891), and positions in it: paging cookies and the windows of a virtual list view.
//!
//! Entries are ordered by their sort keys, then by section, then by name. None of these depends on entry ids, which differ
//! between trees.

use std::cmp::Ordering;
use std::ops::Range;

use bytes::{Buf, BufMut};
use ldap_wire::{Code, ListTarget, Sort, SortKey};

use crate::Tree;
use crate::budget::{Budget, Exhausted, Work};
use crate::fold::Place;
use crate::matching::operand;
use crate::schema::{Attribute, Rule, RuleKind, Source};

/// Active Directory names a locale by an ordering rule with this prefix, and Outlook sends one.
const LOCALE_RULE_PREFIX: &str = "1.2.840.113556.1.4.";

/// The order of a result.
pub(crate) struct Order<'a> {
    tree: &'a Tree,
    /// Each attribute with whether it descends. Empty for the order of the tree.
    keys: Vec<(&'static Attribute, bool)>,
}

/// An entry with its first sort key, which decides nearly all comparisons.
pub(crate) type Row<'a> = (Option<&'a [u8]>, u32);

/// The end of a page.
pub(crate) struct Cookie<'c> {
    /// The number of entries in all pages so far.
    pub(crate) sent: usize,
    /// The first id that follows the last entry in the order of the tree.
    pub(crate) next_id: u32,
    keys: Vec<Option<&'c [u8]>>,
}

impl<'a> Order<'a> {
    pub(crate) fn unsorted(tree: &'a Tree) -> Self {
        Self { tree, keys: Vec::new() }
    }

    /// The error is the code for the sort response.
    pub(crate) fn sorted(tree: &'a Tree, sort: &Sort) -> Result<Self, Code> {
        let keys = sort.keys.iter().map(|key| Ok((sort_attribute(key)?, key.is_reversed)));
        Ok(Self {
            tree,
            keys: keys.collect::<Result<_, Code>>()?,
        })
    }

    pub(crate) fn is_sorted(&self) -> bool {
        !self.keys.is_empty()
    }

    /// The least value of the attribute of key `index`.
    fn key(&self, index: usize, id: u32) -> Option<&'a [u8]> {
        let (tree, attribute) = (self.tree, self.keys[index].0);
        let own = match attribute.source {
            Source::Column(field) => tree.column(field).folded(id).min(),
            _ => None,
        };
        own.or_else(|| {
            tree.section_of(id)
                .values_of(attribute)
                .map(|value| value.folded.as_bytes())
                .min()
        })
    }

    /// An absent value is greater than all others.
    fn compare_key(&self, index: usize, a: Option<&[u8]>, b: Option<&[u8]>) -> Ordering {
        let ordering = (a.is_none(), a).cmp(&(b.is_none(), b));
        if self.keys[index].1 {
            ordering.reverse()
        } else {
            ordering
        }
    }

    /// Compares a row with the keys that `other` returns.
    fn compare_keys<'k>(&self, row: Row<'a>, other: impl Fn(usize) -> Option<&'k [u8]>) -> Ordering {
        let own = |index| if index == 0 { row.0 } else { self.key(index, row.1) };
        let mut orderings = (0..self.keys.len()).map(|index| self.compare_key(index, own(index), other(index)));
        orderings.find(|ordering| ordering.is_ne()).unwrap_or(Ordering::Equal)
    }

    pub(crate) fn rows(&self, ids: &[u32], budget: &mut Budget) -> Result<Vec<Row<'a>>, Exhausted> {
        budget.spend(Work::SortKey, ids.len() * self.keys.len())?;
        Ok(ids.iter().map(|&id| (self.key(0, id), id)).collect())
    }

    /// The entries at these positions of the sorted rows. Only they are sorted, so a page takes linear time.
    pub(crate) fn window(
        &self,
        mut rows: Vec<Row<'a>>,
        positions: Range<usize>,
        budget: &mut Budget,
    ) -> Result<Vec<u32>, Exhausted> {
        let compare = |a: &Row<'a>, b: &Row<'a>| {
            let keys = self.compare_keys(*a, |index| if index == 0 { b.0 } else { self.key(index, b.1) });
            keys.then(a.1.cmp(&b.1))
        };
        if positions.end < rows.len() {
            rows.select_nth_unstable_by(positions.end, compare);
            rows.truncate(positions.end);
        }
        let start = positions.start.min(rows.len());
        if (1..rows.len()).contains(&start) {
            rows.select_nth_unstable_by(start, compare);
        }
        budget.spend(Work::SortKey, 2 * (rows.len() - start) * self.keys.len())?;
        rows[start..].sort_unstable_by(compare);
        Ok(rows[start..].iter().map(|row| row.1).collect())
    }

    pub(crate) fn follows(&self, row: Row<'a>, cookie: &Cookie<'_>) -> bool {
        match self.compare_keys(row, |index| cookie.keys[index]) {
            Ordering::Equal => row.1 >= cookie.next_id,
            ordering => ordering.is_gt(),
        }
    }

    /// The position of the target of a list view, from 0. It is the number of rows if the target follows them all.
    pub(crate) fn position(&self, rows: &[Row<'a>], target: &ListTarget) -> Result<usize, Code> {
        let last = rows.len().saturating_sub(1);
        match *target {
            ListTarget::Value(ref value) => {
                let value =
                    operand(self.keys[0].0.syntax, value, Place::Whole).or_else(|| value.is_empty().then(Vec::new));
                let value = value.ok_or(Code::InappropriateMatching)?;
                Ok(rows
                    .iter()
                    .filter(|row| self.compare_key(0, row.0, Some(&value)).is_lt())
                    .count())
            }
            ListTarget::Offset { offset: 1, .. } => Ok(0),
            ListTarget::Offset { offset, count } if offset == count => Ok(last),
            ListTarget::Offset { offset: 0, .. } => Err(Code::OffsetRangeError),
            ListTarget::Offset { offset, count: 0 } => Ok(rows.len().min(offset as usize - 1)),
            ListTarget::Offset { offset, count } if offset > count => Err(Code::OffsetRangeError),
            ListTarget::Offset { offset, count } => {
                let scaled = rows.len() as u64 * u64::from(offset) / u64::from(count);
                Ok((scaled as usize).saturating_sub(1))
            }
        }
    }

    /// Encodes the cookie of a page that ends with entry `last`: `sent`, the section, the name and the keys.
    pub(crate) fn cookie(&self, sent: usize, last: u32) -> Vec<u8> {
        let mut cookie = Vec::new();
        cookie.put_u32(u32::try_from(sent).unwrap_or(u32::MAX));
        cookie.put_u8(self.tree.section_of(last).kind as u8);
        let keys = (0..self.keys.len()).map(|index| self.key(index, last));
        for field in [Some(self.tree.folded_name(last))].into_iter().chain(keys) {
            cookie.put_u32(field.map_or(0, |field| field.len() as u32 + 1));
            cookie.put_slice(field.unwrap_or_default());
        }
        cookie
    }

    pub(crate) fn parse_cookie<'c>(&self, mut bytes: &'c [u8]) -> Option<Cookie<'c>> {
        let sent = bytes.try_get_u32().ok()? as usize;
        let section = self.tree.sections.get(usize::from(bytes.try_get_u8().ok()?))?;
        let mut field = || match bytes.try_get_u32().ok()?.checked_sub(1) {
            Some(length) => bytes.split_off(..length as usize).map(Some),
            None => Some(None),
        };
        let next_id = self.tree.first_after(section, field()??);
        let keys = self.keys.iter().map(|_| field()).collect::<Option<_>>()?;
        bytes.is_empty().then_some(Cookie { sent, next_id, keys })
    }
}

/// Unlike slapd, this sorts text although the client names no ordering rule: address books name none.
fn sort_attribute(key: &SortKey) -> Result<&'static Attribute, Code> {
    let attribute = Attribute::named(&key.attribute).ok_or(Code::NoSuchAttribute)?;
    let is_ordering = |name: &str| {
        name.starts_with(LOCALE_RULE_PREFIX)
            || Rule::named(name, None).is_some_and(|rule| rule.kind == RuleKind::Ordering)
    };
    if matches!(
        attribute.source,
        Source::Column(_) | Source::Fixed | Source::AuxiliaryClass
    ) && key.rule.as_deref().is_none_or(is_ordering)
    {
        Ok(attribute)
    } else {
        Err(Code::InappropriateMatching)
    }
}
