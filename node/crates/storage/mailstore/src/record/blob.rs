//! A file that the owner has uploaded, to attach or import it. From level 18 on.
//!
//! Invariant: the row holds one reference to its body, and has one due row at `expires_ms`.

use mail_model::LogIndex;
use minicbor::{Decode, Encode};

/// An uploaded file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BlobRow {
    /// Its bytes.
    #[n(0)]
    pub body: LogIndex,
    /// Its size.
    #[n(1)]
    pub bytes: u64,
    /// When it is deleted, in log time.
    #[n(2)]
    pub expires_ms: u64,
}
