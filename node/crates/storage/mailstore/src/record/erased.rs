//! The marker of an erased account. Once erasure has begun, nothing is created under that id again.
//!
//! Invariant: the marker is permanent, because late deliveries and retried commands may still name the account.

use minicbor::{Decode, Encode};

/// The marker and progress of an account's erasure.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ErasedRow {
    /// The key of the last removed row, while there may be more; `None` once nothing is left.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub last_removed_key: Option<Vec<u8>>,
}
