//! What the IMAP sessions of a node share.

use std::sync::Arc;

use cluster_directory::Directory;
use imap_wire::SharedRoot;
use mail_session::SessionContext;
use mailbox::{Access, MailLayer};
use mailstore::Mailstore;
use node_base::share_reporter::ShareReporter;

use crate::last_lists::LastLists;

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
    /// Tells owners what their delegates share. `None` where no mail is delivered.
    pub share_reporter: Option<Arc<dyn ShareReporter>>,
    /// The top folder of other people's mail.
    pub shared_root: SharedRoot,
    /// Lets LIST show other accounts while their groups are down.
    pub last_lists: LastLists,
}

impl ImapContext {
    /// Opens accounts for the person who has logged in.
    pub(crate) fn access(&self) -> Access {
        Access::new(self.store.clone(), self.directory.clone()).with_reporter(self.share_reporter.clone())
    }
}
