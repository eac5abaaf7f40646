//! PurgeDeleted: purges the oldest mail and items that a group retains for undelete, across all accounts (DESIGN M15). Its leader
//! proposes it when the retention period ends, and when voters run low on space. It removes a bounded number of rows.

use mail_model::Level;
use minicbor::{Decode, Encode};
use replication::KeyRange;

use crate::command::GroupCommand;
use crate::key;
use crate::limits::SWEEP_ROWS;
use crate::rows::{Failure, WriteBuffer, missing};
use crate::state::{DeletedMailPurger, Deletion, PurgeScope, live_rows, purge_deleted_items};

/// Purges the oldest deleted mail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PurgeDeleted {
    /// Minimum time since deletion, in milliseconds of log time.
    #[n(0)]
    pub retention_ms: u64,
    /// Stops after freeing this many body bytes; `None` for no limit.
    #[n(1)]
    pub target_bytes: Option<u64>,
}

/// The result of a purge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct PurgeOutcome {
    /// The number of purged messages.
    #[n(0)]
    pub messages: u64,
    /// The total size of the purged messages whose bodies nothing else refers to.
    #[n(1)]
    pub freed_bytes: u64,
    /// Another entry may find more to purge.
    #[n(2)]
    pub has_more: bool,
}

impl GroupCommand for PurgeDeleted {
    type Reply = PurgeOutcome;

    fn level(&self) -> Level {
        Level::UNDELETE
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<PurgeOutcome, Failure> {
        let Some(cutoff_ms) = buffer.now_ms().checked_sub(self.retention_ms) else {
            return Ok(PurgeOutcome::default());
        };
        let mut purger = DeletedMailPurger::with_byte_goal(self.target_bytes.unwrap_or(u64::MAX));
        // When space is short, the drafts of all accounts go before any mail.
        if self.target_bytes.is_some() && buffer.level() >= Level::DELETED_DRAFTS {
            purge_by_age(
                buffer,
                &mut purger,
                key::undelete::deleted_drafts_by(cutoff_ms),
                PurgeScope::Drafts,
            )?;
        }
        purge_by_age(
            buffer,
            &mut purger,
            key::undelete::deletions_by(cutoff_ms),
            PurgeScope::All,
        )?;
        // Purging cards and events frees little space, so only their age does it.
        let has_more_items = self.target_bytes.is_none() && purge_deleted_items(buffer, cutoff_ms)?;
        Ok(PurgeOutcome {
            messages: purger.messages,
            freed_bytes: purger.freed_bytes,
            has_more: has_more_items || (!purger.should_continue() && !purger.has_reached_goal()),
        })
    }
}

/// Purges the deletions in a range of an age index, oldest first.
fn purge_by_age(
    buffer: &mut WriteBuffer<'_, '_>,
    purger: &mut DeletedMailPurger,
    ages: KeyRange,
    scope: PurgeScope,
) -> Result<(), Failure> {
    for (key, _) in live_rows(buffer, ages, SWEEP_ROWS)? {
        if !purger.should_continue() {
            break;
        }
        let (_, account, modseq) = key::undelete::deletion_age_of(&key).ok_or_else(|| missing("name in an age row"))?;
        let deletion = Deletion::open(buffer, account, modseq)?.ok_or_else(|| missing("deletion row"))?;
        purger.purge_from(buffer, deletion, scope)?;
    }
    Ok(())
}
