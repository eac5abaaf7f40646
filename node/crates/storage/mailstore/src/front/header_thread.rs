//! The thread of a message for a reader of single mailboxes.
//!
//! A stored thread depends on the replies that the account had when the message arrived, also on hidden ones. No row says which
//! reply has decided. So such a reader gets a thread that depends on no other message, and that therefore never changes.

use mail_model::{EmailId, ThreadId};

use super::Account;
use crate::id::{IdSeed, ThreadKey};
use crate::record::StructureRow;

impl Account {
    /// The thread of the oldest message that the header refers to, or else of the message itself. Mostly that is the stored
    /// thread. An email without a `structure`, or without message ids in it, is a thread by itself.
    #[must_use]
    pub fn header_thread(&self, email: EmailId, structure: Option<&StructureRow>) -> ThreadId {
        let keys = structure.and_then(|row| mail_message::StructureRow::thread_keys(&row.bytes).ok());
        let keys = keys.unwrap_or_default();
        let oldest = keys.references.first().or(keys.in_reply_to.last());
        let seed = match oldest.or(keys.message_id.as_ref()) {
            Some(message_id) => ThreadKey::of_message_id(message_id).0,
            None => email.0,
        };
        IdSeed(seed).thread(self.id(), 0)
    }
}
