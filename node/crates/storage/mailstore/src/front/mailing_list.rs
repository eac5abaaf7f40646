//! The records and steps of a mailing list. Each call needs [`Mailstore::supports_mailing_lists`].

use mail_model::{AccountId, GroupId, Level, LogIndex};
use replication::Token;

use super::{Account, Body, Freshness, Mailstore, StoreError, now_ms};
use crate::command::{ChangeList, ListStep, ScheduleList};
use crate::id::IdSeed;
use crate::limits::{COMMAND_TIMEOUT, LIST_RECORDS_PER_COMMAND, READ_TIMEOUT};
use crate::query::{CountBacklog, GetListRecords, GetListSchedules, GetListState, ScanListRecords};
use crate::record::{ListSchedule, ListTotals, ObjectValue};

impl Account {
    /// Carries out one step. `new_body` must be written for the account's group.
    ///
    /// # Errors
    /// See [`StoreError`]; `ListChanged` if a condition does not hold.
    pub async fn change_list(&self, step: ListStep, new_body: Option<Body>) -> Result<(), StoreError> {
        let (source, blob) = new_body.as_ref().map(Body::source_for_account).transpose()?.unzip();
        let command = ChangeList {
            account: self.id(),
            seed: IdSeed::random(),
            new_body: source,
            step,
        };
        let bodies = Vec::from_iter(&new_body);
        let outcome = self.run_with(command, blob.flatten(), &bodies, COMMAND_TIMEOUT).await;
        if let (Err(StoreError::Rejected(_)), Some(body)) = (&outcome, new_body) {
            body.discard().await;
        }
        outcome
    }

    /// See [`ScheduleList`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn schedule_list(&self, seen: LogIndex, due_ms: Option<u64>) -> Result<(), StoreError> {
        let account = self.id();
        self.run(ScheduleList { account, seen, due_ms }, None).await
    }

    /// The totals and the schedule.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn list_state(&self, freshness: Freshness) -> Result<(ListTotals, Option<ListSchedule>), StoreError> {
        let account = self.id();
        self.query(freshness, GetListState { account }).await
    }

    /// The records with these names, in order.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn list_records(&self, names: &[String]) -> Result<Vec<Option<ObjectValue>>, StoreError> {
        let (account, mut values) = (self.id(), Vec::with_capacity(names.len()));
        while values.len() < names.len() {
            let names = Vec::from_iter(names[values.len()..].iter().take(LIST_RECORDS_PER_COMMAND).cloned());
            values.extend(self.query(Freshness::Seen, GetListRecords { account, names }).await?);
        }
        Ok(values)
    }

    /// The first `limit` records whose names begin with `prefix` and sort after `after`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn scan_list_records(
        &self,
        prefix: &str,
        after: Option<&str>,
        limit: usize,
    ) -> Result<Vec<(String, ObjectValue)>, StoreError> {
        let mut records: Vec<(String, ObjectValue)> = Vec::new();
        while records.len() < limit {
            let query = ScanListRecords {
                account: self.id(),
                prefix: prefix.to_owned(),
                after: records
                    .last()
                    .map(|(name, _)| name.as_str())
                    .or(after)
                    .map(str::to_owned),
                limit: limit - records.len(),
            };
            let page = self.query(Freshness::Seen, query).await?;
            if page.is_empty() {
                break;
            }
            records.extend(page);
        }
        Ok(records)
    }
}

impl Mailstore {
    /// Whether a group is known to have the level of mailing lists.
    #[must_use]
    pub fn supports_mailing_lists(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::MAILING_LISTS
    }

    /// Whether a group is known to have the level at which the roles in its lists belong to account ids.
    #[must_use]
    pub fn supports_list_roles(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::LIST_ROLES_BY_ACCOUNT
    }

    /// Whether a group is known to have [`Level::LIST_RELAY_POSTS`].
    #[must_use]
    pub fn supports_list_relay_posts(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::LIST_RELAY_POSTS
    }

    /// Handles for accounts of one group, whose reads see all that was acknowledged before this call. It asks the leader once.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn latest_accounts(&self, group: GroupId, ids: &[AccountId]) -> Result<Vec<Account>, StoreError> {
        let latest = self.client().read_index(group, READ_TIMEOUT).await?;
        let accounts = Vec::from_iter(ids.iter().map(|id| self.account(*id, group)));
        for account in &accounts {
            account.shared().observe_token(group, latest);
        }
        Ok(accounts)
    }

    /// The lists of a group that need their worker, now or later. The answer is at least as new as [`Self::applied_token`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn list_schedules(&self, group: GroupId) -> Result<Vec<(AccountId, ListSchedule)>, StoreError> {
        let token = self.applied_token(group).unwrap_or_default();
        Ok(self.query(group, token, GetListSchedules).await?.0)
    }

    /// See [`CountBacklog`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn backlog(&self, group: GroupId, limit: usize) -> Result<u64, StoreError> {
        let now_ms = now_ms();
        Ok(self
            .query(group, Token::default(), CountBacklog { now_ms, limit })
            .await?
            .0)
    }
}
