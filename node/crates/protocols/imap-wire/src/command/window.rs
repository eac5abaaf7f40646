//! PARTIAL (RFC 9394 3.1): a range of the results of a command.

use std::fmt;
use std::num::NonZeroU32;

use crate::refusal::Parse;
use crate::syntax::Cursor;

/// `partial-range`: an inclusive range of 1-based positions, with its ends in either order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    ends: [NonZeroU32; 2],
    /// Whether positions count from the end, so that position 1 is the last result.
    from_end: bool,
}

impl Window {
    /// Returns the part of `results` that is within the range.
    #[must_use]
    pub fn slice<T>(self, results: &[T]) -> &[T] {
        let [first_end, second_end] = self.ends.map(|end| end.get() as usize);
        let len = results.len();
        let (start, stop) = (
            (first_end.min(second_end) - 1).min(len),
            first_end.max(second_end).min(len),
        );
        if self.from_end {
            &results[len - stop..len - start]
        } else {
            &results[start..stop]
        }
    }

    /// Parses `SP partial-range`.
    pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<Self> {
        cursor.space()?;
        let from_end = cursor.eat(b'-');
        let first_end = cursor.nz_number("the place of a result")?;
        cursor.expect(b':')?;
        if from_end {
            cursor.expect(b'-')?;
        }
        let ends = [first_end, cursor.nz_number("the place of a result")?];
        Ok(Self { ends, from_end })
    }
}

impl fmt::Display for Window {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (sign, [one, other]) = (if self.from_end { "-" } else { "" }, self.ends);
        write!(f, "{sign}{one}:{sign}{other}")
    }
}
