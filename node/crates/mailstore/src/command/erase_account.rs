//! EraseAccount: permanently removes an account and all its mail, a bounded number of rows per entry. The caller repeats it until
//! nothing is left. Each entry resumes where the last one stopped, whichever node sent it.
//!
//! The account row is removed first, so lookups fail while the other rows still exist.

use mail_model::AccountId;
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::ERASED_ROWS;
use crate::record::ErasedRow;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::erase_batch;

/// Erases one batch of an account's rows. Replies whether the erasure is complete.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EraseAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The batch size in rows, at most [`ERASED_ROWS`].
    #[n(1)]
    pub rows: u32,
}

impl GroupCommand for EraseAccount {
    type Reply = bool;

    fn apply(&self, work: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let mark = key::erased(self.account);
        let reached = match work.row("mark of an erased account", &mark)? {
            Some(ErasedRow { last_removed_key: None }) => return Ok(true),
            Some(ErasedRow {
                last_removed_key: Some(reached),
            }) => reached,
            None => Vec::new(),
        };
        let rows = self.rows.clamp(1, ERASED_ROWS);
        let reached = erase_batch(work, self.account, reached, rows as usize)?;
        let is_done = reached.is_none();
        work.put(
            mark,
            &ErasedRow {
                last_removed_key: reached,
            },
        );
        Ok(is_done)
    }
}
