//! BeginErasure and EndErasure: permanently erase the mail of a removed account.
//!
//! Invariant: a group erases nothing before BeginErasure is committed. From then on the account cannot be restored, unless the
//! directory is recovered from a replica that lacks that entry. The eraser therefore repeats BeginErasure first.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, lists, restorable};
use crate::key;
use crate::rejection::{Refused, Rejection};
use crate::rows;

/// The value of a [`key::ERASED`] row is only a version; the key holds all the data.
const VALUE: &[u8] = &[1];

/// Allows the mail of a removed account to be erased.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BeginErasure {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The minimum time since its removal, in milliseconds of log time; 0 if an administrator requested the erasure.
    #[n(1)]
    pub kept_ms: u64,
}

impl BeginErasure {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, Refused> {
        let account = self.account;
        let mut removed = match restorable(txn, account) {
            Err(Refused::Rejection(Rejection::MailErased { .. })) => return Ok(ChangeReply::Done),
            removed => removed?,
        };
        if at.log_time_ms < removed.removed_ms.saturating_add(self.kept_ms) {
            return Err(Rejection::MailKept { account }.into());
        }
        removed.is_erased = true;
        rows::write(txn, key::removed(account), &removed);
        Ok(ChangeReply::Done)
    }
}

/// Records that the account's group has erased it. Only the id remains, and it is never reused.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EndErasure {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl EndErasure {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, Refused> {
        let account = self.account;
        match restorable(txn, account) {
            Ok(_) => Err(Rejection::MailKept { account }.into()),
            Err(Refused::Rejection(Rejection::MailErased { .. })) => {
                lists::forget(txn, account)?;
                txn.delete(key::removed(account));
                txn.put(key::erased(account), VALUE);
                Ok(ChangeReply::Done)
            }
            Err(refused) => Err(refused),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{GoOnFrom, RemoveAccount, RestoreAccount};
    use crate::testing::Replica;

    /// Log time per entry in the test replica.
    const ENTRY_MS: u64 = 1_000;

    fn begin(account: AccountId, entries: u64) -> BeginErasure {
        let kept_ms = entries * ENTRY_MS;
        BeginErasure { account, kept_ms }
    }

    #[test]
    fn mail_is_kept_for_its_time_and_nothing_comes_back_after_that() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.active("ann@a.org");
        assert_eq!(replica.refusal(begin(account, 0)), Rejection::NotRemoved { account });
        replica.done(RemoveAccount { account });
        assert_eq!(replica.refusal(begin(account, 3)), Rejection::MailKept { account });
        assert_eq!(replica.refusal(EndErasure { account }), Rejection::MailKept { account });
        replica.done(begin(account, 3));
        let credentials = Vec::new();
        let restore = RestoreAccount { account, credentials };
        assert_eq!(replica.refusal(restore.clone()), Rejection::MailErased { account });
        for _ in 0..2 {
            replica.done(EndErasure { account });
            replica.done(begin(account, 9));
        }
        assert_eq!(replica.refusal(restore), Rejection::MailErased { account });
        let removed = Rejection::AccountRemoved { account };
        assert_eq!(replica.refusal(RemoveAccount { account }), removed);
        assert!(replica.active("ann@a.org") > account);
    }

    #[test]
    fn the_time_begins_anew_when_a_restoration_may_be_forgotten() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.active("ann@a.org");
        replica.done(RemoveAccount { account });
        replica.done(GoOnFrom {
            replica: mail_model::ReplicaId(3),
        });
        assert_eq!(replica.refusal(begin(account, 2)), Rejection::MailKept { account });
        replica.done(begin(account, 2));
    }
}
