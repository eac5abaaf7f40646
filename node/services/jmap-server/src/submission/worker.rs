//! Sends the submissions that are due in the groups that this node leads: scheduled ones, and those whose lease has ended.

use std::collections::BTreeMap;
use std::sync::Arc;

use async_trait::async_trait;
use delivery::DeliveryContext;
use futures::StreamExt;
use futures::future::join_all;
use mail_model::{AccountId, GroupId, SubmissionId};
use mailstore::StoreError;
use mailstore::command::{Operation, Outcome, SubmissionStep};
use node_base::clock::now_ms;
use node_base::worker::Worker;
use tokio::time::sleep;

use super::send::Sender;
use crate::limits::{JMAP_SUBMISSION_CONCURRENCY, JMAP_SUBMISSION_POLL_INTERVAL};

/// The worker.
pub struct SubmissionWorker(pub Arc<DeliveryContext>);

/// A group has nothing to do before this time, as long as its last entry has this index.
type IdleUntil = (u64, Option<u64>);

#[async_trait]
impl Worker for SubmissionWorker {
    const NAME: &'static str = "scheduled mail";

    async fn work(&self) {
        let mut idle = BTreeMap::<GroupId, IdleUntil>::new();
        loop {
            sleep(JMAP_SUBMISSION_POLL_INTERVAL).await;
            let groups = self.0.store.led_groups().into_iter();
            let groups = Vec::from_iter(groups.filter(|group| self.0.store.supports_change_log(*group)));
            let polled = join_all(groups.iter().map(|group| self.poll(*group, idle.get(group).copied()))).await;
            idle = groups
                .into_iter()
                .zip(polled)
                .filter_map(|(group, until)| Some((group, until?)))
                .collect();
        }
    }
}

impl SubmissionWorker {
    async fn poll(&self, group: GroupId, idle: Option<IdleUntil>) -> Option<IdleUntil> {
        let index = self.0.store.applied_token(group).map(|token| token.0);
        if idle.is_some_and(|(until_ms, known_index)| now_ms() < until_ms && known_index == index) {
            return idle;
        }
        let next_ms = self.send_due(group, now_ms()).await;
        let next_ms =
            next_ms.inspect_err(|error| tracing::debug!(%group, %error, "failed to read the due submissions"));
        Some((next_ms.ok()?, index))
    }

    /// Sends what is due by `now_ms`. Returns the earliest time that it has found, which may have passed.
    ///
    /// # Errors
    /// When the group does not answer.
    pub async fn send_due(&self, group: GroupId, now_ms: u64) -> Result<u64, StoreError> {
        let mut submissions = self.0.store.due_submissions(group).await?;
        let earliest_ms = submissions.first().map_or(u64::MAX, |(due_ms, ..)| *due_ms);
        submissions.retain(|(due_ms, ..)| *due_ms <= now_ms);
        let send = |(_, account, id)| async move {
            if let Err(error) = self.send(group, account, id).await {
                tracing::debug!(%group, %id, %error, "failed to send a submission, will retry");
            }
        };
        futures::stream::iter(submissions)
            .for_each_concurrent(JMAP_SUBMISSION_CONCURRENCY, send)
            .await;
        Ok(earliest_ms)
    }

    async fn send(&self, group: GroupId, account: AccountId, id: SubmissionId) -> Result<(), StoreError> {
        let (context, account) = (self.0.clone(), self.0.store.account(account, group));
        let advance = |step| account.change_objects(None, vec![Operation::AdvanceSubmission(id, step)]);
        let Outcome::Submission(_, row) = advance(SubmissionStep::Claim).await?.into_outcome()? else {
            return Ok(());
        };
        let sender = Sender {
            context,
            account: account.clone(),
        };
        let attempt = sender.clone().attempt(id, (*row).clone()).await;
        if let Some(step) = sender.conclude(id, &row, attempt).await {
            advance(step).await?.into_outcome()?;
        }
        Ok(())
    }
}
