//! Whether an account is suspected of being stolen. From [`mail_model::Level::THEFT_DETECTION`] on. `docs/developer/outbound.md`
//! has the states. Times are log time, in milliseconds since 1970.
//!
//! Invariant: the row exists only while its account exists, and [`SuspicionState::reset_ms`] only grows.

use minicbor::{Decode, Encode};

/// The suspicion against one account, and what administrators have decided.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SuspicionState {
    /// The current suspicion, if any.
    #[n(0)]
    pub suspicion: Option<Suspicion>,
    /// When an administrator last trusted or secured the account; zero for never.
    #[n(1)]
    pub reset_ms: u64,
    /// Until when the account is trusted; zero if it was secured since.
    #[n(2)]
    pub trusted_until_ms: u64,
    /// When it was last secured; zero for never. Mail from before may be a thief's.
    #[n(3)]
    pub secured_ms: u64,
}

/// A suspicion that an account is stolen.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Suspicion {
    /// When it began.
    #[n(0)]
    pub since_ms: u64,
    /// What the account has done, as a clause.
    #[n(1)]
    pub reason: String,
    /// Whether the owner has got a notice, and the journal an event.
    #[n(2)]
    pub is_announced: bool,
}
