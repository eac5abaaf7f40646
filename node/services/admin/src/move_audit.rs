//! Checks the moved accounts after the recovery of a group, which may have lost its part of a move. Otherwise such an account
//! would be unavailable until the periodic audit.

use account_move::Mover;
use node_base::lock;
use parking_lot::Mutex;
use tokio::task::AbortHandle;
use tokio::time::sleep;

use crate::limits::{MOVE_AUDIT_ATTEMPTS_MAX, MOVE_AUDIT_RETRY_DELAY};

/// Runs [`Mover::audit`] in the background, one at a time.
pub struct MoveAudit {
    mover: Mover,
    task: Mutex<Option<AbortHandle>>,
}

impl MoveAudit {
    /// No audit runs yet.
    #[must_use]
    pub fn new(mover: Mover) -> Self {
        Self {
            mover,
            task: Mutex::new(None),
        }
    }

    /// Runs one audit in the calling task. It repairs what the groups that answer allow.
    pub(crate) async fn run_once(&self) {
        if let Err(error) = Box::pin(self.mover.audit()).await {
            tracing::debug!(%error, "failed to check some of the moved accounts");
        }
    }

    /// Starts an audit in place of a running one. One command may recover hundreds of groups, and each audit reads them all.
    pub(crate) fn restart(&self) {
        let task = tokio::spawn(audit_with_retries(self.mover.clone()));
        let previous = lock(&self.task).replace(task.abort_handle());
        if let Some(previous) = previous {
            previous.abort();
        }
    }
}

async fn audit_with_retries(mover: Mover) {
    for attempt in 1..=MOVE_AUDIT_ATTEMPTS_MAX {
        let Err(error) = Box::pin(mover.audit()).await else {
            return;
        };
        tracing::debug!(%error, attempt, "failed to check the moved accounts after a recovery");
        sleep(MOVE_AUDIT_RETRY_DELAY).await;
    }
}
