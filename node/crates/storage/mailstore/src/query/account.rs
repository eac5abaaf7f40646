//! GetAccount: checks that an account exists in this group, and reads its usage.

use mail_model::{AccountId, Level, ModSeq};
use minicbor::{Decode, Encode};

use crate::limits::CHARGED_BYTES_MIN;
use crate::query::GroupQuery;
use crate::record::Amount;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::{INBOX, account_row, check_counts, mailbox_row};

/// Reads an account's usage and quota.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

/// An account's usage and quota.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Quota {
    /// The quota in bytes; `None` for no limit.
    #[n(0)]
    pub quota_bytes: Option<u64>,
    /// Bytes that it holds, as the quota counts them.
    #[n(1)]
    pub used_bytes: u64,
    /// Messages that it holds.
    #[n(2)]
    pub messages: u64,
    /// The last change.
    #[n(3)]
    pub modseq: ModSeq,
    /// Deliveries that were suppressed as duplicates.
    #[n(4)]
    pub suppressed: u64,
    /// Whether INBOX or the account has reached its message count limit. `None` below level 3, which has no such limits.
    #[n(5)]
    pub is_at_message_limit: Option<bool>,
    /// The version of its scripts, if it has ever had one. A delivery needs it, and reads the quota anyway.
    #[n(6)]
    pub scripts_version: Option<u64>,
}

impl Quota {
    /// Whether a delivery of `bytes` still fits (SIZE at RCPT; DESIGN M13).
    #[must_use]
    pub fn fits(&self, bytes: u64) -> bool {
        self.is_at_message_limit != Some(true) && self.fits_bytes(bytes)
    }

    /// Returns the bytes that the quota would charge for `additional`, if they exceed the free quota.
    #[must_use]
    pub fn bytes_over_quota(&self, additional: Amount) -> Option<u64> {
        let min_charged_bytes = (self.messages + additional.messages) * CHARGED_BYTES_MIN;
        let min_charge_increase = min_charged_bytes.saturating_sub(self.used_bytes);
        let charged_bytes = additional
            .bytes
            .max(min_charge_increase.min(additional.messages * CHARGED_BYTES_MIN));
        (charged_bytes > self.quota_bytes?.saturating_sub(self.used_bytes)).then_some(charged_bytes)
    }

    /// Checks that `additional` may be appended to a mailbox that has `in_mailbox` messages.
    ///
    /// # Errors
    /// The limit that would be exceeded.
    pub fn check_append(&self, in_mailbox: u32, additional: Amount) -> Result<(), Rejection> {
        if !self.fits_bytes(additional.bytes) {
            return Err(Rejection::OverQuota);
        }
        let level = self.is_at_message_limit.map_or(Level::FIRST, |_| Level::ACCOUNT_RULES);
        check_counts(
            level,
            self.messages + additional.messages,
            u64::from(in_mailbox) + additional.messages,
        )
    }

    fn fits_bytes(&self, bytes: u64) -> bool {
        self.quota_bytes
            .is_none_or(|quota| self.used_bytes.saturating_add(bytes) <= quota)
    }
}

impl GroupQuery for GetAccount {
    type Reply = Quota;

    fn run(&self, rows: &impl Rows, level: Level) -> Result<Quota, Failure> {
        let row = account_row(rows, self.account)?;
        let is_full = |in_inbox: u64| check_counts(level, row.messages + 1, in_inbox + 1).is_err();
        // Every RCPT runs this query, so the INBOX row is read only if the account has enough messages to fill its INBOX. Few
        // accounts do.
        let is_at_limit = is_full(row.messages) && is_full(mailbox_row(rows, self.account, INBOX)?.messages.into());
        Ok(Quota {
            quota_bytes: row.quota_bytes,
            used_bytes: row.charged_bytes(level, Amount::default()),
            messages: row.messages,
            modseq: row.modseq,
            suppressed: row.suppressed,
            scripts_version: row.scripts_version,
            is_at_message_limit: (level >= Level::ACCOUNT_RULES).then_some(is_at_limit),
        })
    }
}
