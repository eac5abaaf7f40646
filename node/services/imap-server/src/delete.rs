//! DELETE (RFC 3501, section 6.3.4). Deleting the selected mailbox unselects it.

use imap_wire::GivenName;
use mailstore::front::Freshness;

use super::handle::MailboxKey;
use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) async fn delete(&mut self, GivenName { name: path, spelling }: GivenName) -> CommandResult {
        let (account, name) = self.resolve(&path).await?;
        let mut is_selected = false;
        if self.selected.is_some() {
            // Compare by id, because another session may have renamed the mailbox.
            let target = account.find_mailbox(name.clone(), Freshness::Latest).await?;
            is_selected = self.is_selected(MailboxKey::new(&account, target.info.id));
        }
        let access = self.context.access();
        let shares = access.grant_shares(&account).await;
        account.delete(name).await?;
        access.remove_emptied_shares(&account, shares).await;
        if is_selected {
            self.deselect();
        }
        self.report_normalized_name(&path, spelling.as_deref()).await;
        Ok(Done::new("deleted"))
    }
}
