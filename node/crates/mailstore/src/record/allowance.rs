//! What an originator has sent to other sites lately. Times are log time, in milliseconds since 1970.
//!
//! Invariant: exactly one due row names it, at the end of its day; both go together.

use minicbor::{Decode, Encode};

/// See the module.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct AllowanceRow {
    /// The present hour.
    #[n(0)]
    pub hour: Period,
    /// The present day.
    #[n(1)]
    pub day: Period,
    /// The cost of what was held in that day.
    #[n(2)]
    pub held: u32,
}

/// An hour or a day. It begins with the first message after the end of the one before.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Period {
    /// When it ends.
    #[n(0)]
    pub until_ms: u64,
    /// The cost of what was let out.
    #[n(1)]
    pub sent: u32,
}
