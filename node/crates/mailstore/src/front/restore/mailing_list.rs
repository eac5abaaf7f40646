//! Restores the members and settings of a mailing list that has no members. A list that has some keeps them as they are:
//! whoever has left since the backup must not become a member again.

use super::{RestoreSelection, with_retries};
use crate::command::ListStep;
use crate::front::{Account, Freshness, StoreError};
use crate::record::{IMPORTED_RECORDS, MEMBER_RECORDS, OLD_URL_RECORDS, ObjectValue, SETTINGS_RECORD};

/// The name of a record that exists while members are being restored, so that an interrupted restore can be repeated.
const UNFINISHED: &str = "restoring";
/// Records in one entry.
const STEP_RECORDS: usize = 500;

impl Account {
    /// Restores a list from `backup`, if the selection is the whole account. Returns whether it has. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_list(&self, backup: &Account, selection: &RestoreSelection) -> Result<bool, StoreError> {
        let has_level = |account: &Account| account.store().supports_mailing_lists(account.group());
        if !selection.is_whole_account() || !has_level(self) || !has_level(backup) {
            return Ok(false);
        }
        let (totals, _) = self.list_state(Freshness::Latest).await?;
        let own = self
            .list_records(&[SETTINGS_RECORD, UNFINISHED].map(str::to_owned))
            .await?;
        let is_empty_list = own[0].is_some() && (totals.members == 0 || own[1].is_some());
        if !is_empty_list || backup.list_state(Freshness::Latest).await?.0.members == 0 {
            return Ok(false);
        }
        self.put_records(vec![(UNFINISHED.to_owned(), Some(ObjectValue(Vec::new())))])
            .await?;
        for prefix in [SETTINGS_RECORD, OLD_URL_RECORDS, IMPORTED_RECORDS, MEMBER_RECORDS] {
            let mut after = None;
            loop {
                let page = backup.scan_list_records(prefix, after.as_deref(), STEP_RECORDS).await?;
                let Some((last, _)) = page.last() else { break };
                after = Some(last.clone());
                self.put_records(page.into_iter().map(|(name, value)| (name, Some(value))).collect())
                    .await?;
            }
        }
        self.put_records(vec![(UNFINISHED.to_owned(), None)])
            .await
            .map(|()| true)
    }

    async fn put_records(&self, records: Vec<(String, Option<ObjectValue>)>) -> Result<(), StoreError> {
        let step = ListStep {
            records,
            ..ListStep::default()
        };
        with_retries(|| self.change_list(step.clone(), None)).await
    }
}
