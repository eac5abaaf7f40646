//! Reopen: the first command of a group that a new cluster has restored from a backup. See `docs/developer/backup.md`.
//!
//! The former cluster may have kept running after the backup. So the counters jump ahead, as with [`super::ResumeAfterRecovery`]. Outbound mail,
//! overdue submissions and the posts of mailing lists are held for an administrator, because they may already have been sent.

use bytes::Bytes;
use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use super::resume_after_recovery::{SkipVisibility, advance_counters};
use crate::command::{Answer, AnyCommand, EnsureAccount, GroupCommand};
use crate::record::{Hold, OutboundRow, QueuedRow};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{
    AccountTxn, OutboundTxn, all_outbox_rows, interrupt_moves, move_row, move_rows, remove_from_outbox,
    stop_overdue_submissions,
};
use crate::{codec, key};

/// Prepares a group for service after a restore from backup.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Reopen {
    /// How many UIDs, modseqs, mailbox ids and UIDVALIDITYs to skip.
    #[n(0)]
    pub skip_count: u32,
    /// The accounts that the directory assigns to this group. The directory's backup may be newer than the group's.
    #[n(1)]
    pub accounts: Vec<EnsureAccount>,
}

/// Where the group and the directory differed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Reopened {
    /// Accounts that the group lacked and has now created, without mail.
    #[n(0)]
    pub created: Vec<AccountId>,
    /// Accounts that the group has permanently erased.
    #[n(1)]
    pub erased: Vec<AccountId>,
}

impl Reopen {
    /// Encodes the command as a log payload.
    #[must_use]
    pub fn into_payload(self) -> Bytes {
        codec::encode(&AnyCommand::from(self)).into()
    }
}

impl Reopened {
    /// Decodes the reply to [`Reopen`]; `None` if the command did not succeed.
    #[must_use]
    pub fn from_reply(reply: &[u8]) -> Option<Self> {
        match codec::decode("reply", reply).ok()? {
            Answer::Done(reopened) => Some(reopened),
            Answer::Rejected(_) => None,
        }
    }
}

impl GroupCommand for Reopen {
    type Reply = Reopened;

    fn level(&self) -> Level {
        Level::BACKUP
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Reopened, Failure> {
        let mut reopened = Reopened::default();
        interrupt_moves(buffer)?;
        for (account, marker) in move_rows(buffer, None, usize::MAX)? {
            if !marker.is_partial() {
                hold_list_tasks(buffer, account)?;
            }
        }
        for ensure in &self.accounts {
            // If the account is not live here, another group has its mail. An empty one would hide that.
            if move_row(buffer, ensure.account)?.is_some() {
                continue;
            }
            match ensure.apply(buffer) {
                Ok(is_new) => reopened.created.extend(is_new.then_some(ensure.account)),
                Err(Failure::Rejected(_)) => {
                    reopened.erased.push(ensure.account);
                    continue;
                }
                Err(failure) => return Err(failure),
            }
            hold_list_tasks(buffer, ensure.account)?;
        }
        advance_counters(buffer, self.skip_count, SkipVisibility::WithNextMessage)?;
        stop_overdue_submissions(buffer)?;
        for (row_key, bytes) in buffer.rows(&key::all_queued(), usize::MAX)? {
            let mut row: QueuedRow = codec::decode("queued row", &bytes)?;
            // Time spent in the backup does not count toward the queue lifetime.
            (row.is_restored, row.queued_ms) = (true, buffer.now_ms());
            buffer.put(row_key, &row);
        }
        reopen_automatic_mail(buffer)?;
        let rows = buffer.rows(&key::outbound_rows_from(0), usize::MAX)?;
        let mut queue = OutboundTxn::begin(buffer)?;
        for (row, _) in rows {
            let row_key = key::outbound_id_of(&row).ok_or_else(|| missing("name of an outbound row"))?;
            queue.change(row_key, hold_restored_row)?;
        }
        queue.finish()?;
        Ok(reopened)
    }
}

/// From level 30 on, waiting invitations and the replies of filters are sent, because a second copy of them does no harm.
fn reopen_automatic_mail(buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
    if buffer.level() >= Level::ONE_ZERO {
        for (account, mut row) in all_outbox_rows(buffer)? {
            // A long outage must not let the row expire before its first attempt.
            row.changed_ms = buffer.now_ms();
            buffer.put(key::calendars::outbox_row(account, row.number), &row);
        }
        return Ok(());
    }
    for (row_key, _) in buffer.rows(&key::pending_replies(None), usize::MAX)? {
        buffer.delete(row_key);
    }
    for (account, row) in all_outbox_rows(buffer)? {
        remove_from_outbox(buffer, account, &row)?;
    }
    Ok(())
}

fn hold_list_tasks(buffer: &mut WriteBuffer<'_, '_>, account: AccountId) -> Result<(), Failure> {
    let mut account = AccountTxn::begin(buffer, account)?;
    if account.row.list.is_some() {
        account.hold_restored_tasks()?;
        account.wake_list();
    }
    Ok(())
}

fn hold_restored_row(row: &mut OutboundRow) {
    (row.claim, row.node) = (None, None);
    // Keep a rate limit hold, so that spam is not released together with the other restored rows. However, only `Hold::Restored`
    // stops a pending DSN.
    if row.hold.is_none() || row.has_pending_dsn() {
        row.hold = Some(Hold::Restored);
    }
}
