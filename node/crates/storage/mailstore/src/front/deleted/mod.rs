//! Undelete (DESIGN M15): retains deleted mail, recovers it and purges it.
//!
//! Invariant: each step is one entry, and skips mail that is no longer retained. An interrupted caller can select again and
//! resume.

mod headline;
mod remove;
mod retained;
mod select;

use std::sync::atomic::Ordering;

use mail_model::{GroupId, Level};
use replication::Token;
use tokio::time::Instant;

pub use self::headline::SenderAndSubject;
pub use self::retained::DeletedMail;
pub use self::select::{DeletedFilter, DeletedFolder, DeletedSelection};
use super::{Account, Mailstore, StoreError};
use crate::command::{DeleteCommand, GroupCommand, PurgeDeleted, PurgeMessages, PurgeOutcome, Retaining, Undelete};
use crate::limits::{COMMAND_TIMEOUT, MESSAGES_PER_COMMAND, SWEEPS_PER_YIELD};
use crate::query::GetOldestDeleted;
use crate::record::{Amount, DeletedItemId};

/// The progress of a bulk operation on deleted messages.
#[derive(Debug)]
pub struct StepProgress {
    /// The count and size of the messages that the operation has changed.
    pub processed: Amount,
    /// The number of log entries that took effect.
    pub steps: usize,
    /// `Ok(true)` if the deadline passed before all messages were processed, and `Ok(false)` if the operation finished. `Err`
    /// holds the error of the step that failed.
    pub has_more: Result<bool, StoreError>,
}

impl Mailstore {
    /// Sets whether mail deleted by this node's sessions is retained for undelete. The default is `true`.
    pub fn set_retain_deleted(&self, retains_deleted: bool) {
        self.inner.retains_deleted.store(retains_deleted, Ordering::Relaxed);
    }

    /// Whether a group is known to have reached [`Level::UNDELETE`].
    #[must_use]
    pub fn supports_undelete(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::UNDELETE
    }

    /// Returns the deletion time of the oldest mail that a group retains, in milliseconds since 1970. It may be slightly stale.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn oldest_deleted_ms(&self, group: GroupId) -> Result<Option<u64>, StoreError> {
        if !self.supports_undelete(group) {
            return Ok(None);
        }
        Ok(self.query(group, Token::default(), GetOldestDeleted {}).await?.0)
    }

    /// Purges a group's oldest deleted mail, in a bounded number of log entries. Returns what was purged, and the error that
    /// stopped the purge, if any. Cancel safe.
    pub async fn purge_deleted(&self, group: GroupId, goal: PurgeDeleted) -> (PurgeOutcome, Result<(), StoreError>) {
        let mut total = PurgeOutcome::default();
        for _ in 0..SWEEPS_PER_YIELD {
            let remaining_bytes = goal.target_bytes.map(|bytes| bytes.saturating_sub(total.freed_bytes));
            let step = PurgeDeleted {
                target_bytes: remaining_bytes,
                ..goal
            };
            let outcome = match self.run(group, step, None, COMMAND_TIMEOUT).await {
                Ok((outcome, _)) => outcome,
                Err(error) => return (total, Err(error)),
            };
            total.messages += outcome.messages;
            total.freed_bytes += outcome.freed_bytes;
            total.has_more = outcome.has_more;
            if !total.has_more {
                break;
            }
        }
        (total, Ok(()))
    }
}

impl Account {
    /// Runs a deleting command, and retains the mail if the policy and the level allow it.
    pub(super) async fn run_deleting<C>(&self, command: C) -> Result<C::Reply, StoreError>
    where
        C: DeleteCommand,
        Retaining<C>: GroupCommand<Reply = C::Reply>,
    {
        let store = self.store();
        if store.inner.retains_deleted.load(Ordering::Relaxed) && store.supports_undelete(self.group()) {
            self.run(Retaining(command), None).await
        } else {
            self.run(command, None).await
        }
    }

    /// Recovers what [`Account::select_deleted`] found. Starts no further step after `deadline`. Cancel safe.
    pub async fn undelete(&self, selection: &DeletedSelection, deadline: Instant) -> StepProgress {
        let account = self.id();
        let step = |folder: &DeletedFolder, ids| Undelete {
            account,
            ids,
            to: folder.name.clone(),
        };
        self.run_in_steps(selection, deadline, step).await
    }

    /// Permanently purges what [`Account::select_to_purge`] found, in steps like [`Account::undelete`].
    pub async fn purge_selection(&self, selection: &DeletedSelection, deadline: Instant) -> StepProgress {
        let account = self.id();
        let step = |_: &DeletedFolder, ids| PurgeMessages { account, ids };
        self.run_in_steps(selection, deadline, step).await
    }

    async fn run_in_steps<C: GroupCommand<Reply = Amount>>(
        &self,
        selection: &DeletedSelection,
        deadline: Instant,
        step: impl Fn(&DeletedFolder, Vec<DeletedItemId>) -> C,
    ) -> StepProgress {
        let (mut processed, mut steps) = (Amount::default(), 0);
        let run_steps = async {
            for folder in &selection.folders {
                for ids in folder.item_ids().chunks(MESSAGES_PER_COMMAND) {
                    if steps > 0 && Instant::now() >= deadline {
                        return Ok(true);
                    }
                    processed = processed.plus(self.run(step(folder, ids.to_vec()), None).await?);
                    steps += 1;
                }
            }
            Ok(false)
        };
        let has_more = run_steps.await;
        StepProgress {
            processed,
            steps,
            has_more,
        }
    }
}
