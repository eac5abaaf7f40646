//! The rate limit counters of an originator of outbound mail. Times are log time, in milliseconds since 1970.
//!
//! Invariant: exactly one due row refers to each [`AllowanceRow`], and is due at the end of its day. Both are removed together.

use minicbor::{Decode, Encode};

/// An originator's rate limit counters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct AllowanceRow {
    /// The current hour.
    #[n(0)]
    pub hour: Period,
    /// The current day.
    #[n(1)]
    pub day: Period,
    /// The cost of the mail held in that day.
    #[n(2)]
    pub held: u32,
}

/// An hour or a day. A period begins with the first message after the previous period has ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Period {
    /// When it ends.
    #[n(0)]
    pub until_ms: u64,
    /// The cost of the mail that passed the limit check.
    #[n(1)]
    pub sent: u32,
}
