//! What the POP3 sessions of a node share.

use std::sync::Arc;

use mail_session::SessionContext;
use mailstore::Mailstore;
/// What the POP3 sessions of a node share.
pub struct Pop3Context {
    /// What the sessions of all protocols share.
    pub session: Arc<SessionContext>,
    /// Mailboxes and messages.
    pub store: Mailstore,
}
