//! DELETE (RFC 3501, section 6.3.4). Deleting the selected mailbox unselects it.

use imap_wire::GivenName;
use mailstore::front::Freshness;

use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) async fn delete(&mut self, GivenName { name, spelling }: GivenName) -> CommandResult {
        let account = self.account()?;
        let is_selected = match &self.selected {
            // Compare by id, because another session may have renamed the mailbox.
            Some(selected) => {
                let target = account.mailbox(name.clone(), Freshness::Latest).await?;
                target.info.id == selected.view.mailbox()
            }
            None => false,
        };
        account.delete(name.clone()).await?;
        if is_selected {
            self.deselect();
        }
        self.report_normalized_name(&name, spelling.as_deref()).await;
        Ok(Done::new("deleted"))
    }
}
