//! ListEntries and GetEntries: the metadata of an account (RFC 5464). Mailbox 0 stands for the server. From level 9 on.

use mail_model::limits::ENTRIES_PER_MAILBOX;
use mail_model::{AccountId, EntryName, Level, MailboxId, ModSeq};
use minicbor::{Decode, Encode};

use crate::limits::DETAILS_BYTES;
use crate::query::GroupQuery;
use crate::record::EntryValue;
use crate::rows::{Failure, Rows};
use crate::state::{account_row, entries, entry_value};

/// Lists entries. Replies with the mailbox, name and last modseq of each, ascending.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListEntries {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox; `None` for all.
    #[n(1)]
    pub mailbox: Option<MailboxId>,
}

/// The values of some entries, in their order. The answer ends early after [`DETAILS_BYTES`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetEntries {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The entry names.
    #[n(2)]
    pub names: Vec<EntryName>,
}

impl GroupQuery for ListEntries {
    type Reply = Vec<(MailboxId, EntryName, ModSeq)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        account_row(rows, self.account)?;
        let found = entries(rows, self.account, self.mailbox)?.into_iter();
        Ok(found.map(|(mailbox, name, row)| (mailbox, name, row.modseq)).collect())
    }
}

impl GroupQuery for GetEntries {
    type Reply = Vec<Option<EntryValue>>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        account_row(rows, self.account)?;
        let (mut values, mut bytes) = (Vec::new(), 0);
        for name in self.names.iter().take(ENTRIES_PER_MAILBOX) {
            let value = entry_value(rows, self.account, self.mailbox, name)?;
            bytes += value.as_ref().map_or(0, |value| value.0.len());
            values.push(value);
            if bytes >= DETAILS_BYTES {
                break;
            }
        }
        Ok(values)
    }
}
