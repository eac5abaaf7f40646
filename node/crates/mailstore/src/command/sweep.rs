//! Sweep: cleans up what is due by log time: idle uploads, retained bodies, tombstones, open deliveries, rate limit counters,
//! stored senders, rows of deleted mailboxes, deleted mail over its limit, and restored mailboxes. The group's leader proposes
//! it. Each entry handles a bounded number of rows.

use std::collections::BTreeMap;

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::GroupCommand;
use crate::command::restore::expire;
use crate::id::UploadId;
use crate::key;
use crate::limits::{SWEEP_ROWS, UPLOAD_IDLE_MS};
use crate::record::{Due, UploadRow};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{
    AccountTxn, credit_retention, discard_upload, drop_tombstone, due_row, release_retained_body, reset_allowance,
    sweep_mailbox, trim_deleted,
};

/// Runs one batch of cleanup.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Sweep;

/// What a sweep did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Swept {
    /// The number of items handled.
    #[n(0)]
    pub done: u32,
    /// Whether more items may be due by now.
    #[n(1)]
    pub more: bool,
}

impl GroupCommand for Sweep {
    type Reply = Swept;

    fn apply(&self, work: &mut WriteBuffer<'_, '_>) -> Result<Swept, Failure> {
        let due = work.rows(&key::due_by(work.now_ms()), SWEEP_ROWS)?;
        let mut done = 0;
        let mut more = due.len() == SWEEP_ROWS;
        let is_bounded = work.level() >= Level::BOUNDED_DELETION_RECORDS;
        let mut bodies_released = BTreeMap::new();
        for (key, value) in due {
            let what: Due = codec::decode("due row", key::due_of(&key))?;
            done += 1;
            if let Due::DeletedMailbox(account, mailbox) = what {
                // One mailbox removes up to a thousand rows, which is enough for one entry.
                if !sweep_mailbox(work, account, mailbox, key, &value)? || is_bounded {
                    more = true;
                    break;
                }
                continue;
            }
            work.delete(key);
            match what {
                Due::RetainedBody(account, mailbox, uid) => {
                    let bytes = release_retained_body(work, account, mailbox, uid)?;
                    credit_retention(work, account, bytes)?;
                    *bodies_released.entry(account).or_default() += 1;
                }
                Due::Tombstone(account, mailbox, uid) => drop_tombstone(work, account, mailbox, uid)?,
                Due::Upload(upload) => sweep_upload(work, upload)?,
                Due::Delivery(account, delivery) => work.delete(key::delivery(account, delivery)),
                Due::OutboundDedup(delivery) => work.delete(key::outbound_dedup(delivery)),
                Due::Allowance(originator) => reset_allowance(work, &originator)?,
                Due::StoredSender(token) => work.delete(key::stored_sender(token)),
                Due::DeletedMailbox(..) => {}
                Due::Restored(account, top) => {
                    expire(work, account, top)?;
                    more = true;
                    break;
                }
                Due::DeletedSurplus(account) => {
                    // An account that is being erased has no row.
                    if let Some(row) = work.row("account row", &key::account(account))? {
                        trim_deleted(work, account, &row, SWEEP_ROWS)?;
                    }
                    more = true;
                    break;
                }
            }
        }
        if is_bounded {
            trim_tombstones(work, bodies_released)?;
        }
        Ok(Swept { done, more })
    }
}

/// Removes up to two old tombstones for each tombstone that lost its body, so that an account also converges to a lowered limit.
fn trim_tombstones(work: &mut WriteBuffer<'_, '_>, bodies_released: BTreeMap<AccountId, usize>) -> Result<(), Failure> {
    for (account, count) in bodies_released {
        // An account that is being erased has no row.
        if let Some(row) = work.row("account row", &key::account(account))? {
            let mut account = AccountTxn::with_row(work, account, row);
            account.trim_tombstones(2 * count)?;
            account.finish_quietly();
        }
    }
    Ok(())
}

/// Aborts an idle upload, or schedules the next check.
fn sweep_upload(work: &mut WriteBuffer<'_, '_>, upload: UploadId) -> Result<(), Failure> {
    let key = key::upload(upload);
    let Some(mut row) = work.row::<UploadRow>("upload row", &key)? else {
        return Ok(());
    };
    let idle_at = row.active_ms.saturating_add(UPLOAD_IDLE_MS);
    if idle_at <= work.now_ms() {
        return discard_upload(work, upload);
    }
    row.due_ms = idle_at;
    work.put(key, &row);
    work.put_bytes(due_row(idle_at, &Due::Upload(upload)), Vec::new());
    Ok(())
}
