//! ListSnoozed: the snoozed messages of an account that are waiting. From level 26 on.

use mail_model::{AccountId, Level, MailboxId, Uid};
use minicbor::{Decode, Encode};

use crate::query::GroupQuery;
use crate::record::Snooze;
use crate::rows::{Failure, Rows};
use crate::state::{account_row, waiting_messages};

/// Reads them all.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListSnoozed {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl GroupQuery for ListSnoozed {
    /// By mailbox and UID.
    type Reply = Vec<(MailboxId, Uid, Snooze)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        account_row(rows, self.account)?;
        let waiting = waiting_messages(rows, self.account)?.into_iter();
        let mut messages = Vec::from_iter(waiting.map(|it| (it.place.0, it.place.1, it.row.snooze)));
        messages.sort_unstable_by_key(|(mailbox, uid, _)| (*mailbox, *uid));
        Ok(messages)
    }
}
