//! RENAME (RFC 3501, section 6.3.5; DESIGN M5). Children are renamed too. Renaming INBOX moves its messages and leaves it in
//! place.

use imap_wire::command::Rename;
use imap_wire::response::Code;

use super::error::Failure;
use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) async fn rename(&mut self, Rename { from, to }: Rename) -> CommandResult {
        let (account, old_name) = self.resolve(&from.name).await?;
        let (target_account, new_name) = self.resolve_new(&to.name).await?;
        if account.id() != target_account.id() {
            let text = "a mailbox stays in its account: create the new one, and move the messages";
            return Err(Failure::no(Code::Cannot, text));
        }
        account.rename(old_name, new_name).await?;
        self.context.last_lists.invalidate(&account);
        if let Some(selected) = &mut self.selected {
            // Renaming INBOX has emptied it.
            selected.mark_changed(selected.key());
        }
        if from.spelling.is_some() || to.spelling.is_some() {
            let old_name = from.spelling.as_deref().unwrap_or(from.name.as_str());
            self.report_normalized_name(&to.name, Some(old_name)).await;
        }
        Ok(Done::new("renamed"))
    }
}
