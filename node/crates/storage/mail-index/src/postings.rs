//! A posting list: the ascending numbers of the messages that have one word.
//!
//! It begins with its count (gamma code). A short list then has its numbers, in a fixed width. A long one has the bits of its
//! remainder (gamma code), and its gaps (Rice code). So either is skipped without decoding it.

use crate::bit_stream::{BitReader, BitWriter};

const LONG_LIST_MIN: u32 = 8;

/// The width of a number in a short list.
#[inline]
fn number_bits(messages: u32) -> u32 {
    messages.next_power_of_two().ilog2()
}

/// The Rice parameter for `count` of `messages` numbers.
fn low_bits(count: u32, messages: u32) -> u32 {
    (messages.saturating_sub(count) / count).max(1).ilog2()
}

/// Writes a list that is not empty.
pub(crate) fn write(out: &mut BitWriter, list: &[u16], messages: u32) {
    let (count, numbers) = (list.len() as u32, list.iter().copied().map(u32::from));
    out.gamma(count);
    if count < LONG_LIST_MIN {
        return numbers.for_each(|number| out.bits(number, number_bits(messages)));
    }
    let low_bits = low_bits(count, messages);
    let gaps = numbers.scan(0, |next, number| Some(number - std::mem::replace(next, number + 1)));
    out.gamma(gaps.clone().map(|gap| (gap >> low_bits) + 1 + low_bits).sum());
    for gap in gaps {
        out.unary(gap >> low_bits);
        out.bits(gap, low_bits);
    }
}

/// Reads a list, and calls `visit` with each number. All are below `messages`. Returns `None` if the list is malformed.
#[inline]
pub(crate) fn read(input: &mut BitReader<'_>, messages: u32, mut visit: impl FnMut(usize)) -> Option<()> {
    let mut visit = |number: u64| (number < u64::from(messages)).then(|| visit(number as usize));
    let count = input.gamma()?;
    if count < LONG_LIST_MIN {
        return (0..count).try_for_each(|_| visit(input.bits(number_bits(messages))?.into()));
    }
    input.gamma()?;
    let (low_bits, mut next) = (low_bits(count, messages), 0);
    for _ in 0..count {
        let number = next + (u64::from(input.unary()?) << low_bits | u64::from(input.bits(low_bits)?));
        visit(number)?;
        next = number + 1;
    }
    Some(())
}

#[inline]
pub(crate) fn skip(input: &mut BitReader<'_>, messages: u32) -> Option<()> {
    let count = input.gamma()?;
    let bits = if count < LONG_LIST_MIN {
        count * number_bits(messages)
    } else {
        input.gamma()?
    };
    input.skip(bits);
    Some(())
}
