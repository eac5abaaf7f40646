//! DELETE. An account that deletes mailboxes faster than its group sweeps them must run sweeps itself and wait for them.

use mail_model::MailboxName;
use tokio::time::Instant;

use super::{Account, StoreError};
use crate::command::{DeleteMailbox, Sweep};
use crate::limits::{DELETE_SWEEP_TIMEOUT, SWEEPS_PER_YIELD};
use crate::rejection::{LimitKind, Rejection};

impl Account {
    /// DELETE.
    ///
    /// # Errors
    /// See [`StoreError`]; `Limit(Unswept)` if the sweeps have not caught up within [`DELETE_SWEEP_TIMEOUT`].
    pub async fn delete(&self, name: MailboxName) -> Result<(), StoreError> {
        let account = self.id();
        let command = DeleteMailbox { account, name };
        let deadline = Instant::now() + DELETE_SWEEP_TIMEOUT;
        loop {
            let outcome = self.run_deleting(command.clone()).await;
            if !matches!(outcome, Err(StoreError::Rejected(Rejection::Limit(LimitKind::Unswept)))) {
                return outcome;
            }
            for _ in 0..SWEEPS_PER_YIELD {
                // Whatever the sweep's outcome, the mailbox has not been deleted.
                match tokio::time::timeout_at(deadline, self.run(Sweep, None)).await {
                    Ok(Ok(swept)) if !swept.has_more => return self.run_deleting(command).await,
                    Ok(Ok(_)) => {}
                    Ok(Err(_)) | Err(_) => return outcome,
                }
            }
        }
    }
}
