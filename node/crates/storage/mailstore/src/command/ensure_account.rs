//! EnsureAccount: creates an account with its initial mailboxes, unless it exists. Idempotent. An erased account is never created
//! again.

use mail_model::{AccountId, MailboxName, SpecialUse};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::record::AccountRow;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{AccountTxn, INBOX, TOP};

/// Creates an account if it is missing. Replies whether it is new.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EnsureAccount {
    /// Its id, given by the directory.
    #[n(0)]
    pub account: AccountId,
    /// The quota of a new account, in bytes; `None` for no limit.
    #[n(1)]
    pub quota_bytes: Option<u64>,
}

impl GroupCommand for EnsureAccount {
    type Reply = bool;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        if buffer.bytes(&key::account(self.account))?.is_some() {
            return Ok(false);
        }
        if buffer.bytes(&key::erased(self.account))?.is_some() {
            return Err(Rejection::NoSuchAccount.into());
        }
        let row = AccountRow {
            quota_bytes: self.quota_bytes,
            // The address may have belonged to another account. Mail clients must not reuse what they cached for it.
            uid_validity: u32::try_from(buffer.now_ms() / 1_000).unwrap_or_default(),
            created_ms: buffer.now_ms(),
            ..AccountRow::default()
        };
        let mut account = AccountTxn::with_row(buffer, self.account, row);
        let inbox = account.create(TOP, MailboxName::inbox().as_str(), None)?;
        assert_eq!(inbox, INBOX, "the first id of an account");
        // Some mail clients show only subscribed mailboxes.
        account.subscribe(MailboxName::inbox().as_str());
        for special_use in SpecialUse::DEFAULTS {
            let name = special_use.mailbox();
            account.create(TOP, name, Some(special_use))?;
            account.subscribe(name);
        }
        account.finish();
        Ok(true)
    }
}
