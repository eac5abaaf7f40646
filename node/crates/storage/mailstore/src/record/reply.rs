//! The thread of a message that refers to others, from level 4 on.

use mail_model::ThreadId;
use minicbor::{Decode, Encode};

use crate::id::ThreadKey;

/// The latest reply that hashed to one slot of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReplyRow {
    /// The key of its Message-ID.
    #[n(0)]
    pub key: ThreadKey,
    /// Its thread.
    #[n(1)]
    pub thread: ThreadId,
}
