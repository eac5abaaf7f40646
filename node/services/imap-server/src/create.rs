//! CREATE (RFC 3501, section 6.3.3; USE, RFC 6154, section 3; MAILBOXID, RFC 8474). Missing parent mailboxes are created too.

use std::collections::BTreeSet;

use imap_wire::GivenName;
use imap_wire::response::{Code, MailboxObjectId};
use mail_model::SpecialUse;

use super::error::Failure;
use super::outcome::{CommandResult, Done, DoneCode};
use super::session::Session;

impl Session {
    pub(super) async fn create(
        &mut self,
        GivenName { name: path, spelling }: GivenName,
        uses: BTreeSet<SpecialUse>,
    ) -> CommandResult {
        let (account, name) = self.resolve_new(&path).await?;
        let id = if uses.is_empty() {
            account.create(name).await?
        } else if account.supports_account_rules() {
            account.create_with_uses(name, uses).await?
        } else {
            return Err(Failure::no(Code::UseAttr, "this needs an upgrade of the server"));
        };
        self.context.last_lists.invalidate(&account);
        let id = MailboxObjectId(account.id(), id);
        self.report_normalized_name(&path, spelling.as_deref()).await;
        Ok(Done::with_code(DoneCode::MailboxId(id), "created"))
    }
}
