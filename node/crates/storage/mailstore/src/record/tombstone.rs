//! An expunged message (DESIGN M3, M11). The tombstone records the expunge, and for a while retains everything needed to show the
//! message.
//!
//! Invariant: while `retained` is set, the tombstone holds one reference to the body.

use mail_model::{EmailId, LogIndex, ModSeq};
use minicbor::{Decode, Encode};

use crate::record::ColdRow;

/// The tombstone of an expunged message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct TombstoneRow {
    /// The change that expunged it.
    #[n(0)]
    pub modseq: ModSeq,
    /// Log time of that change.
    #[n(1)]
    pub expunged_ms: u64,
    /// EMAILID, which identifies it for merge and JMAP.
    #[n(2)]
    pub email: EmailId,
    /// Its body. The value has a meaning only while `retained` is set.
    #[n(3)]
    pub body: LogIndex,
    /// The message's former rows, until the body is released.
    #[n(4)]
    pub retained: Option<RetainedMessage>,
    /// The number of its [`crate::record::BareTombstoneRow`], if it released the body at level 4 or later.
    #[n(5)]
    pub bare_tombstone_number: Option<u64>,
}

/// The rows of an expunged message: in [`TombstoneRow::retained`], or in their own row while it is retained for undelete.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RetainedMessage {
    /// The hot row.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub hot: Vec<u8>,
    /// The cold row.
    #[n(1)]
    pub cold: ColdRow,
}
