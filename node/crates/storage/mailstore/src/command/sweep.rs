//! Sweep: cleans up what is due by log time: idle uploads, retained bodies, tombstones, open deliveries, rate limit counters,
//! stored senders, blobs, submissions, rows of deleted mailboxes, deleted mail over its limit, restored mailboxes, and held data.
//! It also wakes snoozed mail. The group's leader proposes it. Each entry handles a bounded number of rows.

use std::collections::BTreeMap;

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::GroupCommand;
use crate::command::restore::expire;
use crate::id::UploadId;
use crate::key;
use crate::limits::{SWEEP_ROWS, UPLOAD_IDLE_TIMEOUT_MS};
use crate::record::{Due, UploadRow};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{
    AccountTxn, credit_retention, discard_upload, drop_tombstone, due_row, expire_submission, forget, live_rows,
    release_retained_body, remove_blob, reset_allowance, sweep_held, sweep_mailbox, trim_deleted, wake_due,
};

/// Runs one batch of cleanup.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Sweep;

/// What a sweep did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Swept {
    /// The number of items handled.
    #[n(0)]
    pub items_handled: u32,
    /// Whether more items may be due by now.
    #[n(1)]
    pub has_more: bool,
    /// The number of snoozed messages that have woken, if any. From level 26 on.
    #[n(2)]
    pub woken: Option<u32>,
}

impl GroupCommand for Sweep {
    type Reply = Swept;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Swept, Failure> {
        let due = live_rows(buffer, key::due_by(buffer.now_ms()), SWEEP_ROWS)?;
        let mut done = 0;
        let mut more = due.len() == SWEEP_ROWS;
        let is_bounded = buffer.level() >= Level::BOUNDED_DELETION_RECORDS;
        let mut bodies_released = BTreeMap::new();
        let mut snoozed = BTreeMap::<AccountId, Vec<_>>::new();
        let mut held_row_budget = SWEEP_ROWS;
        for (key, value) in due {
            let item: Due = codec::decode("due row", key::due_of(&key))?;
            done += 1;
            if let Due::DeletedMailbox(account, mailbox) = item {
                // One mailbox removes up to a thousand rows, which is enough for one entry.
                if !sweep_mailbox(buffer, account, mailbox, key, &value)? || is_bounded {
                    more = true;
                    break;
                }
                continue;
            }
            buffer.delete(key);
            match item {
                Due::RetainedBody(account, mailbox, uid) => {
                    let bytes = release_retained_body(buffer, account, mailbox, uid)?;
                    credit_retention(buffer, account, bytes)?;
                    *bodies_released.entry(account).or_default() += 1;
                }
                Due::Tombstone(account, mailbox, uid) => drop_tombstone(buffer, account, mailbox, uid)?,
                Due::Upload(upload) => sweep_upload(buffer, upload)?,
                Due::Delivery(account, delivery) => buffer.delete(key::delivery(account, delivery)),
                Due::OutboundDedup(delivery) => buffer.delete(key::outbound_dedup(delivery)),
                Due::Allowance(originator) => reset_allowance(buffer, &originator)?,
                Due::StoredSender(token) => buffer.delete(key::stored_sender(token)),
                Due::Remembered(account, id) => forget(buffer, account, id)?,
                Due::Blob(account, blob) => remove_blob(buffer, account, blob)?,
                Due::Submission(account, id) => expire_submission(buffer, account, id)?,
                Due::Snoozed(account, mailbox, uid) => snoozed.entry(account).or_default().push((mailbox, uid)),
                Due::DeletedMailbox(..) => {}
                Due::Held(account) => {
                    sweep_held(buffer, account, &mut held_row_budget)?;
                    if held_row_budget == 0 {
                        more = true;
                        break;
                    }
                }
                Due::Restored(account, top) => {
                    expire(buffer, account, top)?;
                    more = true;
                    break;
                }
                Due::DeletedSurplus(account) => {
                    // An account that is being erased has no row.
                    if let Some(row) = buffer.row("account row", &key::account(account))? {
                        trim_deleted(buffer, account, &row, SWEEP_ROWS)?;
                    }
                    more = true;
                    break;
                }
            }
        }
        if is_bounded {
            trim_tombstones(buffer, bodies_released)?;
        }
        let mut woken = 0;
        for (account, places) in snoozed {
            woken += wake_due(buffer, account, &places)?;
        }
        Ok(Swept {
            items_handled: done,
            has_more: more,
            woken: (woken > 0).then_some(woken),
        })
    }
}

/// Removes up to two old tombstones for each tombstone that lost its body, so that an account also converges to a lowered limit.
fn trim_tombstones(
    buffer: &mut WriteBuffer<'_, '_>,
    bodies_released: BTreeMap<AccountId, usize>,
) -> Result<(), Failure> {
    for (account, count) in bodies_released {
        // An account that is being erased has no row.
        if let Some(row) = buffer.row("account row", &key::account(account))? {
            let mut account = AccountTxn::with_row(buffer, account, row);
            account.trim_tombstones(2 * count)?;
            account.finish_quietly();
        }
    }
    Ok(())
}

/// Aborts an idle upload, or schedules the next check.
fn sweep_upload(buffer: &mut WriteBuffer<'_, '_>, upload: UploadId) -> Result<(), Failure> {
    let key = key::upload(upload);
    let Some(mut row) = buffer.row::<UploadRow>("upload row", &key)? else {
        return Ok(());
    };
    let idle_at = row.active_ms.saturating_add(UPLOAD_IDLE_TIMEOUT_MS);
    if idle_at <= buffer.now_ms() {
        return discard_upload(buffer, upload);
    }
    row.due_ms = idle_at;
    buffer.put(key, &row);
    buffer.put_bytes(due_row(idle_at, &Due::Upload(upload)), Vec::new());
    Ok(())
}
