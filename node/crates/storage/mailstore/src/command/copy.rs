//! CopyMessages and CopyStep: COPY (RFC 3501, section 6.4.7), of all messages or none. A copy has the same flags, INTERNALDATE,
//! EMAILID, THREADID and prefix, and shares the body. UIDs that no longer exist are skipped.

use mail_model::{AccountId, Level, MailboxId, Uid, UidValidity};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::limits::MESSAGES_PER_COPY;
use crate::record::{Amount, HotRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, hot_rows};
use crate::uid_set::{UidRange, UidSet};

/// Copies messages atomically.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CopyMessages {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The source mailbox.
    #[n(1)]
    pub from: MailboxId,
    /// Which messages, at most [`MESSAGES_PER_COPY`].
    #[n(2)]
    pub uids: UidSet,
    /// The target mailbox.
    #[n(3)]
    pub to: MailboxId,
}

/// A COPY, or one step of a large COPY. From level 3 on, the node that serves the client's session sends this command.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CopyStep {
    /// What this entry copies.
    #[n(0)]
    pub copy: CopyMessages,
    /// The amount that later steps will copy. The entry is rejected unless that amount also fits the quota, but no quota is
    /// reserved for it.
    #[n(1)]
    pub later_steps: Amount,
    /// Treats the account as over quota, so only Trash accepts the copies. Such an entry is accepted even when the shelves are
    /// full.
    #[n(2)]
    pub only_to_delete: bool,
}

/// The UIDs of the copies: COPYUID (RFC 4315, section 3).
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Copied {
    /// UIDVALIDITY of the target.
    #[n(0)]
    pub uid_validity: UidValidity,
    /// The messages that were copied.
    #[n(1)]
    pub source: UidSet,
    /// Their UIDs in the target, in the same order and without gaps; `None` when there was no message.
    #[n(2)]
    pub target: Option<UidRange>,
}

impl GroupCommand for CopyMessages {
    type Reply = Copied;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Copied, Failure> {
        self.copy(buffer, Amount::default(), false)
    }
}

impl GroupCommand for CopyStep {
    type Reply = Copied;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Copied, Failure> {
        self.copy.copy(buffer, self.later_steps, self.only_to_delete)
    }

    fn level(&self) -> Level {
        Level::ACCOUNT_RULES
    }
}

impl CopyMessages {
    fn copy(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        later_steps: Amount,
        only_to_delete: bool,
    ) -> Result<Copied, Failure> {
        let messages = hot_rows(buffer, self.account, self.from, &self.uids, MESSAGES_PER_COPY)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        let mut amounts = messages.iter().map(|(_, hot)| Amount::of(hot));
        let last = amounts.next_back().unwrap_or_default();
        let all_but_last = amounts.fold(Amount::default(), Amount::plus);
        let rejection_reason = if only_to_delete {
            Some(Rejection::OverQuota)
        } else {
            account.rejection_reason(self.to, all_but_last.plus(later_steps))?
        };
        if let Some(rejection) = rejection_reason
            && (self.from == self.to || !account.overdraw(self.to, all_but_last.plus(last), later_steps)?)
        {
            return Err(rejection.into());
        }
        account.selectable_mailbox(self.from)?;
        let copied = copy_all(&mut account, self.from, &messages, self.to)?;
        if copied.target.is_some() {
            account.finish();
        }
        Ok(copied)
    }
}

/// Copies messages in their order.
pub(super) fn copy_all(
    account: &mut AccountTxn<'_, '_, '_>,
    from: MailboxId,
    messages: &[(Uid, HotRow)],
    to: MailboxId,
) -> Result<Copied, Failure> {
    let uid_validity = account.selectable_mailbox(to)?.uid_validity;
    let mut target: Option<UidRange> = None;
    for (uid, hot) in messages {
        let last = account.copy(from, *uid, hot, to)?;
        target = Some(UidRange {
            first: target.map_or(last, |range| range.first),
            last,
        });
    }
    let source = messages.iter().map(|(uid, _)| *uid).collect();
    Ok(Copied {
        uid_validity,
        source,
        target,
    })
}
