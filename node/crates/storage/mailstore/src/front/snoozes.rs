//! The snoozed mail of an account. `Operation::UpdateEmail` snoozes it.

use mail_model::{Level, MailboxId, Uid};

use super::{Account, Freshness, StoreError};
use crate::query::ListSnoozed;
use crate::record::Snooze;

impl Account {
    /// Whether its group is known to be at [`Level::SNOOZE`].
    #[must_use]
    pub fn supports_snooze(&self) -> bool {
        self.store().client().level(self.group()) >= Level::SNOOZE
    }

    /// The messages that are waiting, by mailbox and UID.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn snoozed(&self) -> Result<Vec<(MailboxId, Uid, Snooze)>, StoreError> {
        if !self.supports_snooze() {
            return Ok(Vec::new());
        }
        let account = self.id();
        self.query(Freshness::Latest, ListSnoozed { account }).await
    }
}
