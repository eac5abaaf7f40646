//! What a sequence set means in a view (RFC 3501, sections 2.3.1.2, 6.4.8 and 9): positions, ascending.
//!
//! A sequence number that the client cannot have seen is an error. A missing UID is not.

use std::num::NonZeroU32;
use std::ops::RangeInclusive;

use imap_wire::{NumberRanges, Numbering, SequenceSet};
use mail_model::{SeqNum, Uid};
use mailstore::front::{MailboxView, MessageList};

use super::error::Failure;
use super::selected::Selected;

/// The positions in `view.entries()` of the messages that `set` names. In an empty mailbox `1:*`, which many clients
/// send without looking, names nothing.
pub(super) fn positions(selected: &Selected, numbering: Numbering, set: &SequenceSet) -> Result<Vec<usize>, Failure> {
    let view = &selected.view;
    if numbering == Numbering::Sequence && !set.is_within(view.exists()) && !set.needs_no_count() {
        return Err(Failure::Bad("there is no message of such a number"));
    }
    Ok(positions_in(
        view.entries(),
        numbering,
        &ranges(selected, numbering, set),
    ))
}

/// The numbers that `set` names, with `*` put in. `$` names the same messages in either numbering (RFC 5182, section 2.1).
pub(super) fn ranges(Selected { view, saved, .. }: &Selected, numbering: Numbering, set: &SequenceSet) -> NumberRanges {
    match numbering {
        Numbering::Uid if set.is_saved() => saved.clone(),
        Numbering::Sequence if set.is_saved() => {
            let positions = positions_in(view.entries(), Numbering::Uid, saved);
            ranges_of(numbers(view, numbering, &positions))
        }
        Numbering::Sequence => set.resolve(view.exists()),
        Numbering::Uid => set.resolve(view.entries().last().map_or(0, |last| last.uid.get())),
    }
}

/// Single numbers as ranges.
pub(super) fn ranges_of(numbers: impl IntoIterator<Item = u32>) -> NumberRanges {
    numbers.into_iter().map(|number| number..=number).collect()
}

/// The sequence numbers or UIDs of the messages at `positions`.
pub(super) fn numbers(view: &MailboxView, numbering: Numbering, positions: &[usize]) -> Vec<u32> {
    let numbers = positions.iter().filter_map(|at| number_at(view, numbering, *at));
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
    let of_range = |range: RangeInclusive<u32>| match numbering {
        Numbering::Sequence => {
            let first = (*range.start() as usize).saturating_sub(1);
            first..(*range.end() as usize).min(entries.len())
        }
        Numbering::Uid => {
            let first = entries.count_below(u64::from(*range.start()));
            first..entries.count_below(u64::from(*range.end()) + 1)
        }
    };
    ranges.iter().flat_map(of_range).collect()
}

/// The UIDs at some positions.
pub(super) fn uids(view: &MailboxView, positions: &[usize]) -> Vec<Uid> {
    let entries = view.entries();
    let found = positions.iter().filter_map(|at| entries.get(*at));
    found.map(|entry| entry.uid).collect()
}

/// The number of the message at a position.
pub(super) fn seq_at(position: usize) -> SeqNum {
    let number = u32::try_from(position).ok().and_then(|at| at.checked_add(1));
    SeqNum(number.and_then(NonZeroU32::new).unwrap_or(NonZeroU32::MAX))
}
