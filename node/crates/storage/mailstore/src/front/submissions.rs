//! Lists and changes [submissions](crate::record::SubmissionRow), of one account or of a whole group.

use mail_model::{AccountId, GroupId, Level, SubmissionId};

use super::{Account, Freshness, Mailstore, OutboundQueue, StoreError};
use crate::command::{Operation, Outcome, SubmissionStep};
use crate::limits::OPERATIONS_PER_COMMAND;
use crate::query::{GetDueSubmissions, ListSubmissions, ListUnfinishedSubmissions};
use crate::record::SubmissionRow;

impl Account {
    /// The submissions that the owner has not removed, by id.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn submissions(&self) -> Result<Vec<(SubmissionId, SubmissionRow)>, StoreError> {
        self.submissions_where(Freshness::Seen, |row| !row.is_hidden).await
    }

    /// The submissions that are scheduled, held or being sent, by id. Includes those that the owner has removed from the list.
    /// Asks the leader.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn unfinished_submissions(&self) -> Result<Vec<(SubmissionId, SubmissionRow)>, StoreError> {
        if !self.store().supports_change_log(self.group()) {
            return Ok(Vec::new());
        }
        self.submissions_where(Freshness::Latest, |row| row.body().is_some())
            .await
    }

    /// All submissions, by id, with those that the owner has removed from the list. Asks the leader.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn all_submissions(&self) -> Result<Vec<(SubmissionId, SubmissionRow)>, StoreError> {
        if !self.store().supports_change_log(self.group()) {
            return Ok(Vec::new());
        }
        self.submissions_where(Freshness::Latest, |_| true).await
    }

    async fn submissions_where(
        &self,
        mut freshness: Freshness,
        is_wanted: fn(&SubmissionRow) -> bool,
    ) -> Result<Vec<(SubmissionId, SubmissionRow)>, StoreError> {
        let (account, mut all, mut after) = (self.id(), Vec::new(), None);
        loop {
            let page = self.query(freshness, ListSubmissions { account, after }).await?;
            let Some((last, _)) = page.last() else { return Ok(all) };
            (after, freshness) = (Some(*last), Freshness::Seen);
            all.extend(page.into_iter().filter(|(_, row)| is_wanted(row)));
        }
    }

    /// Applies one step to many submissions. Returns for each whether its stage allowed the step.
    ///
    /// # Errors
    /// See [`StoreError`]. Earlier submissions may be changed.
    pub async fn advance_submissions(
        &self,
        ids: &[SubmissionId],
        step: &SubmissionStep,
    ) -> Result<Vec<bool>, StoreError> {
        let mut applied = Vec::with_capacity(ids.len());
        for ids in ids.chunks(OPERATIONS_PER_COMMAND) {
            let operations = Vec::from_iter(ids.iter().map(|id| Operation::AdvanceSubmission(*id, step.clone())));
            let outcomes = self.change_objects(None, operations).await?.outcomes;
            applied.extend(outcomes.iter().map(|outcome| !matches!(outcome, Outcome::Rejected(_))));
        }
        Ok(applied)
    }
}

impl Mailstore {
    /// Whether a group is known to have the level at which submissions can be held, and listed for the whole group.
    #[must_use]
    pub fn supports_submission_holds(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::SCHEDULED_MAIL_HOLDS
    }

    /// Whether a group is known to have the level at which a submission records which recipients it has reached.
    #[must_use]
    pub fn supports_submission_progress(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::SUBMISSION_PROGRESS
    }

    /// Whether a group is known to have the level at which submissions are restored, and held instead of cancelled.
    #[must_use]
    pub fn supports_restored_submissions(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::ONE_ZERO
    }

    /// The unfinished submissions of a group that are due first, each with that time.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn due_submissions(&self, group: GroupId) -> Result<Vec<(u64, AccountId, SubmissionId)>, StoreError> {
        let token = self.applied_token(group).unwrap_or_default();
        Ok(self.query(group, token, GetDueSubmissions {}).await?.0)
    }
}

impl OutboundQueue {
    /// Returns a page of the group's unfinished submissions, which are not in the queue yet. They are sorted by account. The last
    /// page is empty. Needs [`Mailstore::supports_submission_holds`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn unfinished_submissions(
        &self,
        after: Option<(AccountId, SubmissionId)>,
    ) -> Result<Vec<(AccountId, SubmissionId, SubmissionRow)>, StoreError> {
        Ok(self.query(ListUnfinishedSubmissions { after }).await?.0)
    }
}
