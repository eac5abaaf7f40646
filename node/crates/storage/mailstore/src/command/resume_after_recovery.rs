//! ResumeAfterRecovery: forced recovery after permanent loss of quorum. The group continues from one replica, which may lack the last
//! acknowledged entries. This is the first command that it then applies, before any message arrives.
//!
//! Clients may have cached UIDs, modseqs and mailboxes that are now lost. All counters jump far ahead, so that none of these
//! numbers is reused (DESIGN P2, M4). A client that asks for changes learns which messages no longer exist.

use mail_model::{AccountId, MailboxId, ModSeq};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::RECOVERY_COUNTER_SKIP;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{AccountTxn, interrupt_moves, is_partial};

/// Advances the counters of every account after a forced recovery.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ResumeAfterRecovery;

impl GroupCommand for ResumeAfterRecovery {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        interrupt_moves(buffer)?;
        advance_counters(buffer, RECOVERY_COUNTER_SKIP, SkipVisibility::Now)
    }
}

/// When the skipped UIDs become visible in UIDNEXT.
#[derive(Clone, Copy)]
pub(super) enum SkipVisibility {
    Now,
    WithNextMessage,
}

/// Advances every counter of every account by `count`.
pub(super) fn advance_counters(
    buffer: &mut WriteBuffer<'_, '_>,
    count: u32,
    visibility: SkipVisibility,
) -> Result<(), Failure> {
    let accounts = buffer.rows(&key::accounts(), usize::MAX)?;
    for account in accounts.iter().filter_map(|(key, _)| key::account_of(key)) {
        if !is_partial(buffer, account)? {
            advance_account_counters(buffer, account, count, visibility)?;
        }
    }
    Ok(())
}

pub(super) fn advance_account_counters(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    count: u32,
    visibility: SkipVisibility,
) -> Result<(), Failure> {
    let mailboxes = buffer.rows(&key::mailboxes(account), usize::MAX)?;
    let mut account = AccountTxn::begin(buffer, account)?;
    let skipped = u64::from(count);
    account.modseq = ModSeq(account.modseq.0 + skipped);
    account.row.mailbox_id = MailboxId(account.row.mailbox_id.0 + skipped);
    account.row.uid_validity = account.row.uid_validity.saturating_add(count);
    let mail_log = account.row.change_log.as_mut().map(|log| &mut log.last);
    let contact_log = account.row.contacts.as_mut().map(|log| &mut log.last);
    let calendar_log = account.row.calendars.as_mut().map(|log| &mut log.last);
    for last in mail_log.into_iter().chain(contact_log).chain(calendar_log) {
        last.epoch = account.buffer.now_ms().max(last.epoch + 1);
    }
    for mailbox in mailboxes.iter().filter_map(|(key, _)| key::mailbox_of(key)) {
        let modseq = account.modseq;
        let row = account.touch_messages(mailbox)?;
        // Beyond the highest UID the mailbox accepts no more messages, as usual.
        let next_uid = (row.next_uid() + skipped).min(u64::from(u32::MAX) + 1);
        match visibility {
            SkipVisibility::Now => (row.uid_next, row.uid_floor) = (next_uid, None),
            SkipVisibility::WithNextMessage => row.uid_floor = Some(next_uid),
        }
        row.tombstone_floor = modseq;
        row.leave_source_uids();
    }
    account.finish();
    Ok(())
}
