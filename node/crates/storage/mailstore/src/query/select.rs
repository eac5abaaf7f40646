//! GetMailbox: one mailbox by name or id, as SELECT, EXAMINE and STATUS show it, with its keywords.

use mail_model::{AccountId, Keyword, Level, MailboxId, MailboxName, ModSeq};
use minicbor::{Decode, Encode};

use crate::actor::Grants;
use crate::query::{GroupQuery, MailboxInfo};
use crate::rows::{Failure, Rows};
use crate::state::{account_row, find, keywords_row, mailbox_row, name_of};

/// A mailbox as a request names it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum MailboxRef {
    /// By name.
    #[n(0)]
    Name(#[n(0)] MailboxName),
    /// By id.
    #[n(1)]
    Id(#[n(0)] MailboxId),
}

impl From<MailboxName> for MailboxRef {
    fn from(name: MailboxName) -> Self {
        Self::Name(name)
    }
}

impl From<MailboxId> for MailboxRef {
    fn from(id: MailboxId) -> Self {
        Self::Id(id)
    }
}

/// Reads one mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetMailbox {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxRef,
}

/// A mailbox with its keywords.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Selected {
    /// Names, numbers and counts.
    #[n(0)]
    pub info: MailboxInfo,
    /// Keywords in the order of their numbers.
    #[n(1)]
    pub keywords: Vec<Keyword>,
    /// The tombstones of expunges up to this modseq may be gone.
    #[n(2)]
    pub tombstone_floor: ModSeq,
}

impl GetMailbox {
    /// Also returns the grants, so that the check of a reader's rights does not read the row again.
    pub(super) fn read_with_grants(&self, rows: &impl Rows) -> Result<(Selected, Option<Grants>), Failure> {
        account_row(rows, self.account)?;
        let id = match &self.mailbox {
            MailboxRef::Name(name) => find(rows, self.account, name)?,
            MailboxRef::Id(id) => *id,
        };
        let row = mailbox_row(rows, self.account, id)?;
        let name = name_of(rows, self.account, id)?;
        let selected = Selected {
            info: MailboxInfo::new(&row, name),
            keywords: keywords_row(rows, self.account, id)?.keywords,
            tombstone_floor: row.tombstone_floor,
        };
        Ok((selected, row.grants))
    }
}

impl GroupQuery for GetMailbox {
    type Reply = Selected;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Selected, Failure> {
        Ok(self.read_with_grants(rows)?.0)
    }
}
