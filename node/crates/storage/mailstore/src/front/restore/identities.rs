//! Restores the identities that an account lacks. One that it has stays as the owner has left it.

use super::{RestoreSelection, with_retries};
use crate::command::{Operation, Outcome};
use crate::front::{Account, Freshness, StoreError};
use crate::record::ObjectValue;

impl RestoreSelection {
    /// The number of identities to restore.
    #[must_use]
    pub fn identities(&self) -> u64 {
        self.identities.len() as u64
    }
}

impl Account {
    pub(super) async fn missing_identities(&self, backup: &Account) -> Result<Vec<(String, ObjectValue)>, StoreError> {
        let has_level = |account: &Account| account.store().supports_change_log(account.group());
        if !has_level(self) || !has_level(backup) {
            return Ok(Vec::new());
        }
        let (mut past, live) = (backup.identities().await?, self.identities().await?);
        past.retain(|(id, _)| live.iter().all(|(other, _)| other != id));
        Ok(past)
    }

    /// Restores the identities of a selection, and returns their number. Skips those that the owner has set since, or that the
    /// account has no room for. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_identities(&self, selection: &RestoreSelection) -> Result<u64, StoreError> {
        if !selection.identities.is_empty() {
            // This starts the change log, which an account that was created for the restore lacks.
            with_retries(|| self.states(Freshness::Latest)).await?;
        }
        let mut restored = 0;
        for (id, value) in &selection.identities {
            let add = Operation::SetIdentity(id.clone(), Some(value.clone()), None);
            let changed = with_retries(|| self.change_objects(None, vec![add.clone()])).await?;
            restored += u64::from(changed.outcomes == [Outcome::Done]);
        }
        Ok(restored)
    }
}
