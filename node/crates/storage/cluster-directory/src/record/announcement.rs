//! Announcements from administrators to users, shown on the service page.
//!
//! Invariants: numbers only grow, so a withdrawal never removes a later announcement. The list is sorted by number.

use minicbor::{Decode, Encode};

/// All announcements of the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Announcements {
    /// The last assigned number; 0 before the first.
    #[n(0)]
    pub(crate) last_number: u64,
    #[n(1)]
    pub(crate) list: Vec<Announcement>,
}

/// One announcement.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Announcement {
    /// The announcement's number, counted from 1.
    #[n(0)]
    pub number: u64,
    /// The log timestamp of the announcement, in milliseconds.
    #[n(1)]
    pub time_ms: u64,
    /// Plain text, as the administrator typed it.
    #[n(2)]
    pub text: String,
}
