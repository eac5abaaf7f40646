//! A mailbox together with its account. Every INBOX has the id 1, and two accounts may use one UIDVALIDITY, so neither number
//! identifies a mailbox by itself.

use mail_model::{AccountId, MailboxId};
use mailstore::Account;
use mailstore::front::MailboxView;
use mailstore::query::MailboxInfo;

/// Identifies a mailbox among those of all accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MailboxKey {
    account: AccountId,
    mailbox: MailboxId,
}

impl MailboxKey {
    pub(super) fn new(account: &Account, mailbox: MailboxId) -> Self {
        let account = account.id();
        Self { account, mailbox }
    }

    pub(super) fn of_view(view: &MailboxView) -> Self {
        Self::new(view.account(), view.mailbox())
    }
}

/// A mailbox that a command has named, and the handle through which the client reaches it.
pub(super) struct MailboxHandle {
    pub(super) account: Account,
    pub(super) info: MailboxInfo,
}

impl MailboxHandle {
    pub(super) fn key(&self) -> MailboxKey {
        MailboxKey::new(&self.account, self.info.id)
    }
}
