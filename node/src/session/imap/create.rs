//! CREATE (RFC 3501, section 6.3.3; USE, RFC 6154, section 3; MAILBOXID, RFC 8474): levels above that are missing are made too.

use std::collections::BTreeSet;

use imap_wire::response::{Code, MailboxObjectId};
use mail_model::{MailboxName, SpecialUse};

use super::error::Failure;
use super::outcome::{CommandResult, Done, DoneCode};
use super::session::Session;

impl Session {
    pub(super) async fn create(&mut self, name: MailboxName, uses: BTreeSet<SpecialUse>) -> CommandResult {
        let account = self.account()?;
        let id = if uses.is_empty() {
            account.create(name).await?
        } else if account.has_account_rules() {
            account.create_with_uses(name, uses).await?
        } else {
            return Err(Failure::no(Code::UseAttr, "this needs an upgrade of the server"));
        };
        Ok(Done::with(
            DoneCode::MailboxId(MailboxObjectId(account.id(), id)),
            "created",
        ))
    }
}
