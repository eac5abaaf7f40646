//! Resolves a sequence set to ascending positions in a view (RFC 3501, sections 2.3.1.2, 6.4.8 and 9).
//!
//! A sequence number that the client cannot have seen is an error. A missing UID is not.

use std::num::NonZeroU32;
use std::ops::RangeInclusive;

use imap_wire::Numbering;
use mail_model::{NumberRanges, SeqNum};
use mailstore::front::{MailboxView, MessageList};

/// Converts single numbers to ranges.
pub(super) fn ranges_of(numbers: impl IntoIterator<Item = u32>) -> NumberRanges {
    numbers.into_iter().map(|number| number..=number).collect()
}

/// The sequence numbers or UIDs of the messages at `positions`.
pub(super) fn numbers(view: &MailboxView, numbering: Numbering, positions: &[usize]) -> Vec<u32> {
    let numbers = positions
        .iter()
        .filter_map(|position| number_at(view, numbering, *position));
    numbers.collect()
}

/// The sequence number or UID of one message.
pub(super) fn number_at(view: &MailboxView, numbering: Numbering, position: usize) -> Option<u32> {
    match numbering {
        Numbering::Sequence => Some(seq_at(position).get()),
        Numbering::Uid => view.entries().get(position).map(|entry| entry.uid.get()),
    }
}

/// The positions of the messages that have these numbers.
pub(super) fn positions_in(entries: &MessageList, numbering: Numbering, ranges: &NumberRanges) -> Vec<usize> {
    let positions_of_range = |range: RangeInclusive<u32>| match numbering {
        Numbering::Sequence => {
            let first = (*range.start() as usize).saturating_sub(1);
            first..(*range.end() as usize).min(entries.len())
        }
        Numbering::Uid => {
            let first = entries.count_below(u64::from(*range.start()));
            first..entries.count_below(u64::from(*range.end()) + 1)
        }
    };
    ranges.iter().flat_map(positions_of_range).collect()
}

/// The sequence number of the message at a position.
pub(super) fn seq_at(position: usize) -> SeqNum {
    let number = u32::try_from(position).ok().and_then(|at| at.checked_add(1));
    SeqNum(number.and_then(NonZeroU32::new).unwrap_or(NonZeroU32::MAX))
}
