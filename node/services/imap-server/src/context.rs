//! What the IMAP sessions of a node share.

use std::sync::Arc;

use cluster_directory::Directory;
use mail_session::SessionContext;
use mailstore::Mailstore;
use net::budget::Budgets;
use node_base::time_zone::ClusterZone;
use screening::Screening;
/// The configuration and services that IMAP sessions use.
pub struct ImapContext {
    /// What the sessions of all protocols share.
    pub session: Arc<SessionContext>,
    /// Mailboxes and messages.
    pub store: Mailstore,
    /// Domains, addresses and accounts.
    pub directory: Directory,
    /// The time zone for dates.
    pub zone: ClusterZone,
    /// Checks and filters incoming mail.
    pub screening: Screening,
    /// What one network or account may use.
    pub budgets: Arc<Budgets>,
}
