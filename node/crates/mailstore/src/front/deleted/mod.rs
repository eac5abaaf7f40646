//! Undelete (DESIGN M15): retains deleted mail, recovers it and purges it.
//!
//! Invariant: each step is one entry, and skips mail that is no longer retained. An interrupted caller can select again and
//! resume.

mod headline;
mod retained;
mod select;

use std::sync::atomic::Ordering;

use mail_model::{GroupId, Level};
use replication::Token;
use tokio::time::Instant;

pub use self::headline::Headline;
pub use self::retained::DeletedMail;
pub use self::select::{DeletedFilter, DeletedFolder, DeletedSelection};
use super::{Account, Mailstore, StoreError};
use crate::command::{DeleteCommand, ForgetDeleted, GroupCommand, PurgeDeleted, PurgeOutcome, Retaining, Undelete};
use crate::limits::{COMMAND_WITHIN, MESSAGES_PER_COMMAND, SWEEPS_PER_TURN};
use crate::query::GetOldestDeleted;
use crate::record::{Amount, DeletedItemId};

/// The progress of a bulk operation on deleted messages.
#[derive(Debug)]
pub struct StepProgress {
    /// The count and size of the messages that the operation has changed.
    pub done: Amount,
    /// The number of log entries that took effect.
    pub steps: usize,
    /// `Ok(true)` if the deadline passed before all messages were processed, and `Ok(false)` if the operation finished. `Err`
    /// holds the error of the step that failed.
    pub has_more: Result<bool, StoreError>,
}

impl Mailstore {
    /// Sets whether mail deleted by this node's sessions is retained for undelete. The default is `true`.
    pub fn set_retain_deleted(&self, keeps: bool) {
        self.inner.retains_deleted.store(keeps, Ordering::Relaxed);
    }

    /// Whether a group is known to have reached [`Level::UNDELETE`].
    #[must_use]
    pub fn has_undelete(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::UNDELETE
    }

    /// Returns the deletion time of the oldest mail that a group retains, in milliseconds since 1970. It may be slightly stale.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn oldest_deleted_ms(&self, group: GroupId) -> Result<Option<u64>, StoreError> {
        if !self.has_undelete(group) {
            return Ok(None);
        }
        Ok(self.query(group, Token::default(), GetOldestDeleted {}).await?.0)
    }

    /// Purges a group's oldest deleted mail, in a bounded number of log entries. Returns what was purged, and the error that
    /// stopped the purge, if any. Cancel safe.
    pub async fn purge_deleted(&self, group: GroupId, goal: PurgeDeleted) -> (PurgeOutcome, Result<(), StoreError>) {
        let mut all = PurgeOutcome::default();
        for _ in 0..SWEEPS_PER_TURN {
            let enough_bytes = goal.target_bytes.map(|bytes| bytes.saturating_sub(all.freed_bytes));
            let step = PurgeDeleted {
                target_bytes: enough_bytes,
                ..goal
            };
            let dropped = match self.run(group, step, None, COMMAND_WITHIN).await {
                Ok((dropped, _)) => dropped,
                Err(error) => return (all, Err(error)),
            };
            all.messages += dropped.messages;
            all.freed_bytes += dropped.freed_bytes;
            all.more = dropped.more;
            if !all.more {
                break;
            }
        }
        (all, Ok(()))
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
        match store.inner.retains_deleted.load(Ordering::Relaxed) && store.has_undelete(self.group()) {
            true => self.run(Retaining(command), None).await,
            false => self.run(command, None).await,
        }
    }

    /// Recovers what [`Account::select_deleted`] found. Starts no further step after `deadline`. Cancel safe.
    pub async fn undelete(&self, selection: &DeletedSelection, until: Instant) -> StepProgress {
        let account = self.id();
        let step = |folder: &DeletedFolder, names| Undelete {
            account,
            names,
            to: folder.name.clone(),
        };
        self.in_steps(selection, until, step).await
    }

    /// Permanently purges what [`Account::select_to_purge`] found, in steps like [`Account::undelete`].
    pub async fn forget_deleted(&self, selection: &DeletedSelection, until: Instant) -> StepProgress {
        let account = self.id();
        let step = |_: &DeletedFolder, names| ForgetDeleted { account, names };
        self.in_steps(selection, until, step).await
    }

    async fn in_steps<C: GroupCommand<Reply = Amount>>(
        &self,
        selection: &DeletedSelection,
        until: Instant,
        step: impl Fn(&DeletedFolder, Vec<DeletedItemId>) -> C,
    ) -> StepProgress {
        let (mut done, mut steps) = (Amount::default(), 0);
        let all = async {
            for folder in &selection.folders {
                for names in folder.names().chunks(MESSAGES_PER_COMMAND) {
                    if steps > 0 && Instant::now() >= until {
                        return Ok(true);
                    }
                    done = done.plus(self.run(step(folder, names.to_vec()), None).await?);
                    steps += 1;
                }
            }
            Ok(false)
        };
        let has_more = all.await;
        StepProgress { done, steps, has_more }
    }
}
