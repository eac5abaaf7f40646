//! EraseAccount: permanently removes an account and all its mail, a bounded number of rows per entry. The caller repeats it until
//! nothing is left. Each entry resumes where the last one stopped, whichever node sent it.
//!
//! The account row is removed first, so lookups fail while the other rows still exist. An account whose data a hold covers is
//! not erased (DESIGN D49).

use mail_model::AccountId;
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::ERASE_BATCH_ROWS;
use crate::record::ErasedRow;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{erase_batch, has_covered_data, move_row};

/// Erases one batch of an account's rows. Replies whether the erasure is complete.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EraseAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The batch size in rows, at most [`ERASE_BATCH_ROWS`].
    #[n(1)]
    pub rows: u32,
}

impl GroupCommand for EraseAccount {
    type Reply = bool;

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let marker_key = key::erased(self.account);
        let resume_key = match buffer.row("mark of an erased account", &marker_key)? {
            Some(ErasedRow { last_removed_key: None }) => return Ok(true),
            Some(ErasedRow {
                last_removed_key: Some(resume_key),
            }) => resume_key,
            None if has_covered_data(buffer, self.account)? => return Err(Rejection::OnHold.into()),
            None => Vec::new(),
        };
        if move_row(buffer, self.account)?.is_some() {
            buffer.delete(key::moves::marker(self.account));
        }
        let rows = self.rows.clamp(1, ERASE_BATCH_ROWS);
        let resume_key = erase_batch(buffer, self.account, resume_key, rows as usize)?;
        let is_done = resume_key.is_none();
        buffer.put(
            marker_key,
            &ErasedRow {
                last_removed_key: resume_key,
            },
        );
        Ok(is_done)
    }
}
