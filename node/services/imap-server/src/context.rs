//! What the IMAP sessions of a node share.

use std::sync::Arc;

use cluster_directory::Directory;
use mail_session::SessionContext;
use mailbox::MailLayer;
use mailstore::Mailstore;

/// The configuration and services that IMAP sessions use.
pub struct ImapContext {
    /// What the sessions of all protocols share.
    pub session: Arc<SessionContext>,
    /// Mailboxes and messages.
    pub store: Mailstore,
    /// Domains, addresses and accounts.
    pub directory: Directory,
    /// Searches, sorts, copies and moves messages.
    pub mail: MailLayer,
}
