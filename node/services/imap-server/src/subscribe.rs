//! SUBSCRIBE and UNSUBSCRIBE (RFC 3501, sections 6.3.6 and 6.3.7). Subscriptions are names, so the mailbox need not exist (DESIGN
//! M6). In other accounts they belong to a mailbox, and so follow it when its owner renames it.

use imap_wire::MailboxPath;

use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) async fn subscribe(&mut self, path: MailboxPath) -> CommandResult {
        self.check_namespace(&path)?;
        // Clients also subscribe to the levels above a mailbox. LSUB shows those as long as it shows the mailbox.
        if path.name().is_some() {
            let (account, name) = self.resolve(&path).await?;
            account.set_subscription(name, true).await?;
        }
        Ok(Done::new("subscribed"))
    }

    pub(super) async fn unsubscribe(&mut self, path: MailboxPath) -> CommandResult {
        if let (Some(account), Some(name)) = (self.resolve_account(&path).await?, path.name()) {
            account.set_subscription(name.clone(), false).await?;
        }
        Ok(Done::new("no longer subscribed"))
    }
}
