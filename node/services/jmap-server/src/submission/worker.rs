//! Sends the submissions that are due in the groups that this node leads: scheduled ones, and those whose lease has ended.
//!
//! Invariant: the entry that claims a submission first compares its password version with the directory's latest one. So no mail
//! leaves that was scheduled under an earlier password, whatever has changed that password.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::Read;
use delivery::DeliveryContext;
use futures::StreamExt;
use futures::future::{BoxFuture, join_all};
use mail_model::{AccountId, GroupId, SubmissionId};
use mailbox::Access;
use mailstore::StoreError;
use mailstore::command::{Operation, Outcome, SubmissionStep};
use mailstore::front::{GroupVisits, QueueKind};
use node_base::clock::now_ms;
use node_base::lock;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use parking_lot::Mutex;
use tokio::time::sleep;

use super::hold::WorkError;
use super::send::Sender;
use crate::limits::{JMAP_PASSWORD_CHECK_INTERVAL, JMAP_SUBMISSION_CONCURRENCY, JMAP_SUBMISSION_POLL_INTERVAL};

/// The worker.
pub struct SubmissionWorker(pub Arc<DeliveryContext>);

/// What a node has claimed a submission for.
enum Claimed {
    ForSending,
    /// It is held, and its owner does not know yet.
    ForNotice,
}

impl Worker for SubmissionWorker {
    const NAME: &'static str = "scheduled mail";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            tokio::join!(Box::pin(self.keep_sending()), Box::pin(self.keep_checking_passwords()));
        })
    }
}

impl SubmissionWorker {
    async fn keep_checking_passwords(&self) {
        let mut checked = BTreeMap::new();
        loop {
            sleep(JMAP_PASSWORD_CHECK_INTERVAL).await;
            self.check_passwords(&mut checked).await;
        }
    }

    async fn keep_sending(&self) {
        let (store, mut visits) = (&self.0.store, GroupVisits::default());
        // The groups that have submissions, with the time of their next visit.
        let mut waiting = BTreeMap::<GroupId, u64>::new();
        loop {
            next_poll(JMAP_SUBMISSION_POLL_INTERVAL).await;
            let now = now_ms();
            let due = Vec::from_iter(
                waiting
                    .iter()
                    .filter(|(_, due_ms)| **due_ms <= now)
                    .map(|(group, _)| *group),
            );
            let mut round = visits.next_round(store, due);
            for group in round.lost.iter().chain(&round.visit) {
                waiting.remove(group);
            }
            round.visit.retain(|group| store.supports_change_log(*group));
            let polled = join_all(round.visit.iter().map(|group| self.poll(*group))).await;
            waiting.extend(
                round
                    .visit
                    .into_iter()
                    .zip(polled)
                    .filter(|(_, due_ms)| *due_ms != u64::MAX),
            );
        }
    }

    /// Returns when to visit the group again, if it does not change.
    async fn poll(&self, group: GroupId) -> u64 {
        let next_ms = self.send_due(group, now_ms()).await;
        next_ms
            .inspect_err(|error| tracing::debug!(%group, %error, "failed to read the due submissions"))
            .unwrap_or(0)
    }

    /// Sends what is due by `now_ms`. Returns the earliest time that it has found, which may have passed.
    ///
    /// # Errors
    /// When the group does not answer.
    pub async fn send_due(&self, group: GroupId, now_ms: u64) -> Result<u64, StoreError> {
        let mut submissions = self.0.store.due_submissions(group).await?;
        let earliest_ms = submissions.first().map_or(u64::MAX, |(due_ms, ..)| *due_ms);
        submissions.retain(|(due_ms, ..)| *due_ms <= now_ms);
        // One notice covers all held submissions of an account, so its other submissions wait for the next round.
        let has_held_mail = &Mutex::new(BTreeSet::new());
        let send = |(_, account, id): (u64, AccountId, SubmissionId)| async move {
            if lock(has_held_mail).contains(&account) {
                return;
            }
            match self.send(group, account, id).await {
                Ok(Claimed::ForNotice) => {
                    lock(has_held_mail).insert(account);
                }
                Ok(Claimed::ForSending) => {}
                Err(error) => tracing::debug!(%group, %id, %error, "failed to send a submission, will retry"),
            }
        };
        futures::stream::iter(submissions)
            .for_each_concurrent(JMAP_SUBMISSION_CONCURRENCY, send)
            .await;
        let accounts = std::mem::take(&mut *lock(has_held_mail));
        for account in accounts {
            if let Err(error) = self.sender(group, account).report_holds().await {
                tracing::debug!(%group, %account, %error, "failed to store a notice of held mail, will retry");
            }
        }
        Ok(earliest_ms)
    }

    async fn send(&self, group: GroupId, account: AccountId, id: SubmissionId) -> Result<Claimed, WorkError> {
        let sender = self.sender(group, account);
        let operation = move |step| Operation::AdvanceSubmission(id, step);
        // Without an answer from the directory nothing is claimed, so the submission can still be held.
        let version = sender.password_version(Read::Fresh).await?;
        let mut operations = Vec::from_iter(version.map(SubmissionStep::CheckPassword).map(operation));
        operations.push(operation(SubmissionStep::Claim));
        let claimed = sender.account.change_objects(None, operations).await?.into_outcome()?;
        let Outcome::Submission(_, row) = claimed else {
            return Err(StoreError::Inconsistent(format!("a claim has the outcome {claimed:?}")).into());
        };
        if row.hold().is_some() {
            return Ok(Claimed::ForNotice);
        }
        let attempt = sender.clone().attempt(id, (*row).clone()).await;
        if let Some(step) = sender.conclude(id, &row, attempt).await {
            let operations = vec![operation(step)];
            sender.account.change_objects(None, operations).await?.into_outcome()?;
        }
        Ok(Claimed::ForSending)
    }

    /// Holds the mail that was scheduled under an earlier password before it is due, so that its owner has time to send it again.
    /// `checked` has the password version that the previous call has seen for each account, and those accounts are skipped.
    pub async fn check_passwords(&self, checked: &mut BTreeMap<AccountId, u64>) {
        let previous = std::mem::take(checked);
        let mut groups = self.0.store.led_groups_with(QueueKind::Scheduled).await;
        groups.retain(|group| self.0.store.supports_submission_holds(*group));
        for group in groups {
            // After an error, the next call tries again.
            let due = self.0.store.due_submissions(group).await.unwrap_or_default();
            let accounts = BTreeSet::from_iter(due.into_iter().map(|(_, account, _)| account));
            for account in accounts {
                let sender = self.sender(group, account);
                let Ok(Some(version)) = sender.password_version(Read::Local).await else {
                    continue;
                };
                if previous.get(&account) != Some(&version)
                    && let Err(error) = sender.hold_outdated().await
                {
                    tracing::debug!(%group, %account, %error, "failed to hold scheduled mail, will retry");
                    break;
                }
                checked.insert(account, version);
            }
        }
    }

    fn sender(&self, group: GroupId, account: AccountId) -> Sender {
        Sender {
            context: self.0.clone(),
            account: Access::new(self.0.store.clone(), self.0.directory.clone()).own(account, group),
        }
    }
}
