//! The maildrop lock (RFC 1939, section 8; DESIGN M9): a lease that its session renews, measured in log time (the replicated
//! clock of the group's log). The lease expires within 15 s after the session's node fails.

use mail_model::AccountId;
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::id::LockId;
use crate::key;
use crate::limits::MAILDROP_LEASE_MS;
use crate::record::MaildropRow;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::account_row;

/// Acquires or renews the lock. Replies with its expiry, in milliseconds of log time.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct LockMaildrop {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The session.
    #[n(1)]
    pub holder: LockId,
    /// The session expects to hold the lock already. A lost lock is never silently reacquired.
    #[n(2)]
    pub renew: bool,
}

impl GroupCommand for LockMaildrop {
    type Reply = u64;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<u64, Failure> {
        account_row(buffer, self.account)?;
        let key = key::maildrop(self.account);
        let current_lock: Option<MaildropRow> = buffer.row("maildrop lock", &key)?;
        let is_holder = current_lock.is_some_and(|row| row.holder == self.holder);
        if self.renew && !is_holder {
            return Err(Rejection::MaildropLockLost.into());
        }
        if current_lock.is_some_and(|row| !is_holder && row.until_ms > buffer.now_ms()) {
            return Err(Rejection::MaildropInUse.into());
        }
        let until_ms = buffer.now_ms().saturating_add(MAILDROP_LEASE_MS);
        let holder = self.holder;
        buffer.put(key, &MaildropRow { holder, until_ms });
        Ok(until_ms)
    }
}

/// Releases the lock if the session still holds it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct UnlockMaildrop {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The session.
    #[n(1)]
    pub holder: LockId,
}

impl GroupCommand for UnlockMaildrop {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        unlock(buffer, self.account, self.holder)
    }
}

pub(super) fn unlock(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, holder: LockId) -> Result<(), Failure> {
    let key = key::maildrop(account);
    let current_lock: Option<MaildropRow> = buffer.row("maildrop lock", &key)?;
    if current_lock.is_some_and(|row| row.holder == holder) {
        buffer.delete(key);
    }
    Ok(())
}
