//! The state that the POP3 sessions of a node share.

use std::sync::Arc;

use mail_session::SessionContext;
use mailstore::Mailstore;
/// The services that POP3 sessions use.
pub struct Pop3Context {
    /// The context that the sessions of all protocols share.
    pub session: Arc<SessionContext>,
    /// Mailboxes and messages.
    pub store: Mailstore,
}
