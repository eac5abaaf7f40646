//! BeginErasure and EndErasure: permanently erase the mail of a removed account.
//!
//! Invariant: a group erases nothing before BeginErasure is committed. From then on the account cannot be restored, unless the
//! directory is recovered from a replica that lacks that entry. The eraser therefore repeats BeginErasure first.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, holds, lists, persons, restorable_account};
use crate::key;
use crate::rejection::{CommandError, Rejection};
use crate::rows;

/// The value of a [`key::ERASED`] row is only a version; the key holds all the data.
const ERASED_ROW_VALUE: &[u8] = &[1];

/// Allows the mail of a removed account to be erased, unless a hold covers it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BeginErasure {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The minimum time since the account's removal, in milliseconds by the log's clock; 0 if an administrator requested the
    /// erasure.
    #[n(1)]
    pub retention_ms: u64,
}

impl BeginErasure {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let account = self.account;
        let mut removed = match restorable_account(txn, account) {
            Err(CommandError::Rejection(Rejection::MailErased { .. })) => return Ok(ChangeReply::Done),
            removed => removed?,
        };
        if applied.log_time_ms < removed.removed_ms.saturating_add(self.retention_ms) {
            return Err(Rejection::MailStillRetained { account }.into());
        }
        holds::prepare_erasure(txn, applied, account, &removed)?;
        removed.is_erased = true;
        rows::write(txn, key::removed(account), &removed);
        Ok(ChangeReply::Done)
    }
}

/// Records that the account's group has erased the account's mail. Only the id remains, and it is never reused.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EndErasure {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl EndErasure {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let account = self.account;
        match restorable_account(txn, account) {
            Ok(_) => Err(Rejection::MailStillRetained { account }.into()),
            Err(CommandError::Rejection(Rejection::MailErased { .. })) => {
                super::openid::delete_bindings(txn, account)?;
                super::audit::erase_arguments(txn, account)?;
                lists::delete_account_rules(txn, account)?;
                persons::delete_person(txn, account)?;
                super::modifications::delete_row(txn, account)?;
                holds::delete_row(txn, account)?;
                super::cases::delete_mark(txn, account)?;
                txn.delete(key::removed(account));
                txn.put(key::erased(account), ERASED_ROW_VALUE);
                Ok(ChangeReply::Done)
            }
            Err(error) => Err(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{RecoverFromReplica, RemoveAccount, RestoreAccount};
    use crate::testing::Replica;

    /// The amount by which each entry advances the log's clock in the test replica.
    const ENTRY_MS: u64 = 1_000;

    fn begin(account: AccountId, entries: u64) -> BeginErasure {
        let duration_ms = entries * ENTRY_MS;
        BeginErasure {
            account,
            retention_ms: duration_ms,
        }
    }

    #[test]
    fn erasure_waits_for_retention_and_is_irreversible() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        assert_eq!(
            replica.apply_rejected(begin(account, 0)),
            Rejection::NotRemoved { account }
        );
        replica.apply_ok(RemoveAccount { account });
        assert_eq!(
            replica.apply_rejected(begin(account, 3)),
            Rejection::MailStillRetained { account }
        );
        assert_eq!(
            replica.apply_rejected(EndErasure { account }),
            Rejection::MailStillRetained { account }
        );
        replica.apply_ok(begin(account, 3));
        let credentials = Vec::new();
        let restore = RestoreAccount { account, credentials };
        assert_eq!(
            replica.apply_rejected(restore.clone()),
            Rejection::MailErased { account }
        );
        for _ in 0..2 {
            replica.apply_ok(EndErasure { account });
            replica.apply_ok(begin(account, 9));
        }
        assert_eq!(replica.apply_rejected(restore), Rejection::MailErased { account });
        let removed = Rejection::AccountRemoved { account };
        assert_eq!(replica.apply_rejected(RemoveAccount { account }), removed);
        assert!(replica.add_active_account("ann@a.org") > account);
    }

    #[test]
    fn retention_restarts_after_directory_recovery() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_active_account("ann@a.org");
        replica.apply_ok(RemoveAccount { account });
        replica.apply_ok(RecoverFromReplica::of(mail_model::ReplicaId(3)));
        assert_eq!(
            replica.apply_rejected(begin(account, 2)),
            Rejection::MailStillRetained { account }
        );
        replica.apply_ok(begin(account, 2));
    }
}
