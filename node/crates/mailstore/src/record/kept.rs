//! The expunged messages whose bodies an account still keeps, across its mailboxes and the oldest first.
//!
//! Invariants
//! - Each [`KeptRow`] belongs to a tombstone that keeps its body. A tombstone from below level 3 has none.
//! - [`KeptTotal::bytes`] is the sum over these rows.

use mail_model::ModSeq;
use minicbor::{Decode, Encode};

/// One kept message. Its tombstone has flags, dates and body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct KeptRow {
    /// What it takes of the allowance.
    #[n(0)]
    pub bytes: u64,
    /// Why it left its mailbox.
    #[n(1)]
    pub leaving: Leaving,
}

/// Why a message leaves a mailbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Leaving {
    /// The account has one message less.
    #[n(0)]
    Deleted,
    /// It is in another mailbox now.
    #[n(1)]
    Moved,
}

/// All kept messages of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct KeptTotal {
    /// What they take of the allowance.
    #[n(0)]
    pub bytes: u64,
    /// None is older than this change. A scan from the beginning would step over all deleted rows.
    #[n(1)]
    pub since: ModSeq,
}
