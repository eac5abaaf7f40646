//! Sets of sequence numbers and UIDs (RFC 3501 `sequence-set`), and what they mean in a mailbox.
//!
//! Invariant: a [`SequenceSet`] is `$` or has 1 to [`SEQUENCE_MEMBERS_MAX`] members.

use std::num::NonZeroU32;

use mail_model::NumberRanges;

use super::cursor::Cursor;
use crate::limits::SEQUENCE_MEMBERS_MAX;
use crate::refusal::{Parse, Refusal};

/// `seq-number`; `None` is `*`.
type Bound = Option<NonZeroU32>;

/// A set as the client wrote it, with `*` unresolved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SequenceSet(Vec<(Bound, Bound)>);

impl SequenceSet {
    /// Whether the set is `$`, the saved search result (RFC 5182). The session resolves `$`; in this type it has no members.
    #[must_use]
    pub fn is_saved(&self) -> bool {
        self.0.is_empty()
    }

    /// Resolves the set against `largest`, the largest number in use: EXISTS for sequence numbers, the highest UID for UIDs, or
    /// zero for an empty mailbox. The ends of a range may be in either order. `*` is `largest`, so `559:*` always includes the
    /// last message (RFC 3501 6.4.8).
    #[must_use]
    pub fn resolve(&self, largest: u32) -> NumberRanges {
        let number = |bound: Bound| bound.map_or(largest, NonZeroU32::get);
        self.0
            .iter()
            .map(|(one, other)| (number(*one), number(*other)))
            .map(|(one, other)| (one.min(other), one.max(other)))
            .filter(|(_, last)| *last != 0)
            .map(|(first, last)| first.max(1)..=last)
            .collect()
    }

    /// Whether no member exceeds `largest`. Exceeding it is a client error for sequence numbers, but not for UIDs.
    #[must_use]
    pub fn is_within(&self, largest: u32) -> bool {
        let fits = |bound: Bound| bound.map_or(largest != 0, |number| number.get() <= largest);
        self.0.iter().all(|(one, other)| fits(*one) && fits(*other))
    }

    /// Whether the set consists only of `*` and `1:*`, which do not depend on the client knowing the message count.
    #[must_use]
    pub fn needs_no_count(&self) -> bool {
        self.is_within(1) && self.0.iter().all(|(one, other)| one.is_none() || other.is_none())
    }
}

/// `sequence-set`, or `$`.
pub(crate) fn read_sequence_set(cursor: &mut Cursor<'_>) -> Parse<SequenceSet> {
    if cursor.eat(b'$') {
        return Ok(SequenceSet(Vec::new()));
    }
    read_numbers(cursor)
}

/// `sequence-set` without `$`.
pub(crate) fn read_numbers(cursor: &mut Cursor<'_>) -> Parse<SequenceSet> {
    let mut members = Vec::new();
    loop {
        let first = read_bound(cursor)?;
        let last = if cursor.eat(b':') { read_bound(cursor)? } else { first };
        if members.len() == SEQUENCE_MEMBERS_MAX {
            return Err(Refusal::bad(format!(
                "a set has at most {SEQUENCE_MEMBERS_MAX} members"
            )));
        }
        members.push((first, last));
        if !cursor.eat(b',') {
            return Ok(SequenceSet(members));
        }
    }
}

fn read_bound(cursor: &mut Cursor<'_>) -> Parse<Bound> {
    if cursor.eat(b'*') {
        return Ok(None);
    }
    cursor.nz_number("a message number or *").map(Some)
}

#[cfg(test)]
mod tests {
    use std::ops::RangeInclusive;

    use super::*;

    fn read(text: &str) -> Parse<SequenceSet> {
        let mut cursor = Cursor::new(text.as_bytes());
        let set = read_sequence_set(&mut cursor)?;
        cursor.end()?;
        Ok(set)
    }

    fn resolved(text: &str, largest: u32) -> Vec<RangeInclusive<u32>> {
        read(text).unwrap().resolve(largest).iter().collect()
    }

    #[test]
    fn ranges_come_in_any_order_and_are_merged() {
        assert_eq!(resolved("2,4:7,9,12:*", 15), [2..=2, 4..=7, 9..=9, 12..=15]);
        assert_eq!(resolved("*:4,5:7", 10), [4..=10]);
        assert_eq!(resolved("7:4,5,8", 10), [4..=8]);
        assert_eq!(resolved("1:4294967295,4294967295", 10), [1..=u32::MAX]);
    }

    #[test]
    fn range_to_star_always_includes_the_last_message() {
        assert_eq!(resolved("559:*", 100), [100..=559]);
        assert_eq!(resolved("*", 100), [100..=100]);
    }

    #[test]
    fn star_matches_nothing_in_an_empty_mailbox() {
        assert!(read("*").unwrap().resolve(0).is_empty());
        assert!(!read("*").unwrap().is_within(0));
    }

    #[test]
    fn out_of_range_numbers_are_detected() {
        assert!(read("1:3,*").unwrap().is_within(3));
        assert!(!read("1:4").unwrap().is_within(3));
    }

    #[test]
    fn membership_follows_the_ranges() {
        let ranges = read("2:3,7,9:*").unwrap().resolve(9);
        let members: Vec<u32> = (0..12).filter(|n| ranges.contains(*n)).collect();
        assert_eq!(members, [2, 3, 7, 9]);
    }

    #[test]
    fn malformed_sets_are_rejected() {
        for text in [
            "",
            "0",
            "1:",
            ":1",
            "1,,2",
            "1,",
            "a",
            "1:2:3",
            "4294967296",
            "-1",
            "01",
        ] {
            assert!(read(text).is_err(), "{text}");
        }
        assert!(read(&vec!["1"; SEQUENCE_MEMBERS_MAX].join(",")).is_ok());
        assert!(read(&vec!["1"; SEQUENCE_MEMBERS_MAX + 1].join(",")).is_err());
    }
}
