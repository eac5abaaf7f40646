//! An index of the expunged messages whose bodies an account still retains, across its mailboxes, oldest first.
//!
//! Invariants
//! - Each [`RetainedRow`] belongs to a tombstone that retains its body. A tombstone from below level 3 has none.
//! - [`RetainedTotal::bytes`] is the sum over these rows.

use mail_model::ModSeq;
use minicbor::{Decode, Encode};

/// One retained message. Its tombstone has flags, dates and body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RetainedRow {
    /// Its charge against the retention allowance.
    #[n(0)]
    pub bytes: u64,
    /// Why it left its mailbox.
    #[n(1)]
    pub reason: ExpungeReason,
}

/// Why a message leaves a mailbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum ExpungeReason {
    /// It was deleted from the account.
    #[n(0)]
    Deleted,
    /// It is in another mailbox now.
    #[n(1)]
    Moved,
}

/// The total of an account's retained expunged messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RetainedTotal {
    /// Their charge against the retention allowance.
    #[n(0)]
    pub bytes: u64,
    /// No retained message is older than this change. A scan from the start would have to skip all deleted rows.
    #[n(1)]
    pub since: ModSeq,
}
