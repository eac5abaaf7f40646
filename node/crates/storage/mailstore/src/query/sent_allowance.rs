//! FitsSentAllowance: whether a mailbox accepts an APPEND that exceeds the quota. Nodes send this query from level 4 on.

use mail_model::{AccountId, Level, MailboxId};
use minicbor::{Decode, Encode};

use crate::query::GroupQuery;
use crate::record::Amount;
use crate::rows::{Failure, Rows};
use crate::state::{account_row, sent_allowance};

/// Checks the over-quota allowance for Sent and Drafts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct FitsSentAllowance {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The amount that the client has announced.
    #[n(2)]
    pub additional: Amount,
}

impl GroupQuery for FitsSentAllowance {
    type Reply = bool;

    fn run(&self, rows: &impl Rows, level: Level) -> Result<bool, Failure> {
        let row = account_row(rows, self.account)?;
        let already_over_quota = row
            .sent_over_quota
            .filter(|_| !row.has_free_quota_after(level, Amount::default()));
        let required_bytes = already_over_quota
            .unwrap_or_default()
            .plus(self.additional)
            .charged_bytes(level);
        Ok(required_bytes <= sent_allowance(rows, self.account, &row, self.mailbox)?)
    }
}
