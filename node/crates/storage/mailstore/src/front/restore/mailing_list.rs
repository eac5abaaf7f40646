//! Restores the members and settings of a mailing list that has no members. A list that has some keeps them as they are:
//! whoever has left since the backup must not become a member again.

use super::{RestoreSelection, with_retries};
use crate::command::ListStep;
use crate::front::{Account, Freshness, StoreError};
use crate::record::{
    IMPORTED_RECORDS, MEMBER_RECORDS, OLD_URL_RECORDS, ObjectValue, RESTORING_RECORD, ROLE_CHECK_RECORD,
    ROLES_ORIGIN_RECORD, RolesOrigin, SETTINGS_RECORD,
};

/// Records in one entry.
const STEP_RECORDS: usize = 500;

impl Account {
    /// Restores a list from `backup`, if the selection is the whole account. Returns whether it has. Cancel safe.
    /// `origin` is `None` below level 23.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_list(
        &self,
        backup: &Account,
        selection: &RestoreSelection,
        origin: Option<RolesOrigin>,
    ) -> Result<bool, StoreError> {
        let has_level = |account: &Account| account.store().supports_mailing_lists(account.group());
        if !selection.is_whole_account() || !has_level(self) || !has_level(backup) {
            return Ok(false);
        }
        let (totals, _) = self.list_state(Freshness::Latest).await?;
        let own = self
            .list_records(&[SETTINGS_RECORD, RESTORING_RECORD].map(str::to_owned))
            .await?;
        let is_empty_list = own[0].is_some() && (totals.members == 0 || own[1].is_some());
        if !is_empty_list || backup.list_state(Freshness::Latest).await?.0.members == 0 {
            return Ok(false);
        }
        let mut first = vec![(RESTORING_RECORD.to_owned(), Some(ObjectValue(Vec::new())))];
        let mut last = vec![(RESTORING_RECORD.to_owned(), None)];
        if let Some(origin) = origin {
            let value = ObjectValue(minicbor::to_vec(origin).expect("a vector takes any bytes"));
            first.push((ROLES_ORIGIN_RECORD.to_owned(), Some(value)));
            last.push((ROLE_CHECK_RECORD.to_owned(), None));
        }
        self.put_records(first).await?;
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
        self.put_records(last).await.map(|()| true)
    }

    async fn put_records(&self, records: Vec<(String, Option<ObjectValue>)>) -> Result<(), StoreError> {
        let step = ListStep {
            records,
            ..ListStep::default()
        };
        with_retries(|| self.change_list(step.clone(), None)).await
    }
}
