//! PurgeDeleted: purges the oldest mail that a group retains for undelete, across all accounts (DESIGN M15). The group's leader
//! proposes it when the retention period ends, and when voters run low on space. It removes a bounded number of rows.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::SWEEP_ROWS;
use crate::rows::{Failure, Rows, Work, missing};
use crate::state::{DeletedMailPurger, Deletion};

/// Purges the oldest deleted mail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DropDeleted {
    /// Minimum time since deletion, in milliseconds of log time.
    #[n(0)]
    pub kept_ms: u64,
    /// Stops after freeing this many body bytes; `None` for no limit.
    #[n(1)]
    pub enough_bytes: Option<u64>,
}

/// The result of a purge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Dropped {
    /// The number of purged messages.
    #[n(0)]
    pub messages: u64,
    /// Bytes of those whose bodies nothing else refers to.
    #[n(1)]
    pub freed_bytes: u64,
    /// Another entry may find more to purge.
    #[n(2)]
    pub more: bool,
}

impl GroupCommand for DropDeleted {
    type Reply = Dropped;

    fn level(&self) -> Level {
        Level::UNDELETE
    }

    fn apply(&self, work: &mut Work<'_, '_>) -> Result<Dropped, Failure> {
        let Some(by_ms) = work.now_ms().checked_sub(self.kept_ms) else {
            return Ok(Dropped::default());
        };
        let mut dropper = DeletedMailPurger::freeing(self.enough_bytes.unwrap_or(u64::MAX));
        for (key, _) in work.rows(&key::deletions_by(by_ms), SWEEP_ROWS)? {
            if !dropper.goes_on() {
                break;
            }
            let (_, account, modseq) = key::deletion_age_of(&key).ok_or_else(|| missing("name in an age row"))?;
            let deletion = Deletion::open(work, account, modseq)?.ok_or_else(|| missing("deletion row"))?;
            dropper.drop_from(work, deletion)?;
        }
        Ok(Dropped {
            messages: dropper.messages,
            freed_bytes: dropper.freed_bytes,
            more: !dropper.goes_on() && !dropper.has_reached_its_goal(),
        })
    }
}
