//! The worker for the lists of the groups that this node leads. A list takes turns until it has nothing to do.
//!
//! | step of a turn | file |
//! |---|---|
//! | make the members follow the team | `team` |
//! | compare the roles with the directory | `role_check` |
//! | decide on incoming messages | `incoming`, `commands`, `bounces`, `posting` |
//! | send notices and digests | `notices`, `digests` |
//! | queue copies for the next members | `handout`, `targets` |
//! | add new posts to the archive's index | `indexing` |
//! | drop what has expired | `expiry` |
//!
//! Invariant: each step does a bounded amount of work, and a step that fails does not stop the others. The exception is
//! `team`, since they all depend on the members.

mod bounces;
mod commands;
mod digests;
mod expiry;
mod handout;
mod incoming;
mod indexing;
mod notices;
mod posting;
mod role_check;
mod targets;
mod team;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::{AccountState, Read};
use futures::future::BoxFuture;
use mail_model::{AccountId, GroupId};
use mailstore::Account;
use mailstore::front::{Freshness, GroupVisits};
use mailstore::record::ListSchedule;
use metrics::{counter, describe_counter, describe_gauge, gauge};
use node_base::clock::now_ms;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use replication::Token;
use tokio::sync::Semaphore;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::sleep;

use crate::limits::{DELAYED_AFTER_MS, LIST_CONCURRENCY, POLL_INTERVAL, RETRY_DELAY};
use crate::{ListError, Lists};

/// Runs the lists until it is dropped.
pub struct ListWorker(pub Lists);

/// When a step has to run again, in milliseconds since 1970; `None` for not until the list changes.
type Due = Result<Option<u64>, ListError>;

/// The result of a step that has changed the list.
const AGAIN: Due = Ok(Some(0));

/// The schedules of a group, and the entry that it had applied when they were read.
type Schedules = (Option<Token>, Vec<(AccountId, ListSchedule)>);

impl Worker for ListWorker {
    const NAME: &'static str = "mailing lists";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            describe_metrics();
            let (store, turns) = (&self.0.context.store, Arc::new(Semaphore::new(LIST_CONCURRENCY)));
            let (mut tasks, mut running) = (JoinSet::new(), BTreeMap::<AccountId, AbortHandle>::new());
            let (mut known, mut woken_groups) = (BTreeMap::<GroupId, Schedules>::new(), BTreeSet::new());
            let (mut visits, mut unread) = (GroupVisits::default(), Vec::new());
            let mut waking = BTreeMap::<GroupId, AbortHandle>::new();
            loop {
                next_poll(POLL_INTERVAL).await;
                while let Some(ended) = tasks.try_join_next() {
                    if let Err(error) = ended {
                        tracing::error!(%error, "the task of a mailing list has failed, will retry");
                        sleep(RETRY_DELAY).await;
                    }
                }
                running.retain(|_, task| !task.is_finished());
                let now = now_ms();
                let mut pending = std::mem::take(&mut unread);
                // A task that wakes a group ends early if the group is lost, and the round has to notice that loss.
                pending.extend(waking.keys().copied());
                waking.retain(|_, task| !task.is_finished());
                for (group, (_, schedules)) in &known {
                    if schedules.iter().any(|(_, schedule)| schedule.due_ms <= now) {
                        pending.push(*group);
                    }
                }
                let round = visits.next_round(store, pending);
                for group in round.lost {
                    known.remove(&group);
                    woken_groups.remove(&group);
                }
                for group in round.visit {
                    if !store.supports_mailing_lists(group) {
                        continue;
                    }
                    let Some(schedules) = self.read_schedules(group, known.remove(&group)).await else {
                        unread.push(group);
                        continue;
                    };
                    if !schedules.1.is_empty() {
                        known.insert(group, schedules);
                    }
                    if store.supports_list_roles(group) && woken_groups.insert(group) {
                        waking.insert(group, tasks.spawn(self.0.clone().wake_group(group)));
                    }
                }
                let mut delay_ms = 0;
                for (group, (_, schedules)) in &known {
                    for (id, schedule) in schedules.iter().filter(|(_, schedule)| schedule.due_ms <= now) {
                        delay_ms = delay_ms.max(now_ms().saturating_sub(schedule.due_ms));
                        let run = || tasks.spawn(self.0.clone().run(store.account(*id, *group), turns.clone()));
                        running.entry(*id).or_insert_with(run);
                    }
                }
                gauge!("holdfast_list_delay_seconds").set(u32::try_from(delay_ms / 1_000).unwrap_or(u32::MAX));
            }
        })
    }
}

impl ListWorker {
    /// Reads the schedules of a group, unless it has applied no entry since `known`. Returns `None` if the read fails.
    async fn read_schedules(&self, group: GroupId, known: Option<Schedules>) -> Option<Schedules> {
        let store = &self.0.context.store;
        let applied = store.applied_token(group);
        if let Some(schedules) = known.filter(|(read_at, _)| applied.is_some() && *read_at == applied) {
            return Some(schedules);
        }
        let read = tokio::time::timeout(RETRY_DELAY, store.list_schedules(group)).await;
        Some((applied, read.ok()?.ok()?))
    }
}

impl Lists {
    async fn wake_group(self, group: GroupId) {
        while self.context.store.leads(group)
            && let Err(error) = Box::pin(self.wake_unchecked(group)).await
        {
            tracing::debug!(%group, %error, "failed to wake the mailing lists of a group, will retry");
            sleep(RETRY_DELAY).await;
        }
    }

    async fn run(self, account: Account, turns: Arc<Semaphore>) {
        while self.context.store.leads(account.group()) {
            let turn = turns.acquire().await;
            let outcome = Box::pin(self.take_turn(&account)).await;
            drop(turn);
            match outcome {
                Ok(true) => {}
                Ok(false) => return,
                Err(error) => {
                    if error.is_temporary() {
                        tracing::debug!(list = %account.id(), %error, "a mailing list is delayed, will retry")
                    } else {
                        tracing::warn!(list = %account.id(), %error, "a step of a mailing list has failed, will retry")
                    }
                    return sleep(RETRY_DELAY).await;
                }
            }
        }
    }

    /// Runs each step once. Returns whether there is more to do.
    pub async fn take_turn(&self, account: &Account) -> Result<bool, ListError> {
        let (_, Some(schedule)) = account.list_state(Freshness::Latest).await? else {
            return Ok(false);
        };
        let directory = &self.context.directory;
        let mut record = directory.account(account.id(), Read::Local).await?;
        if record
            .as_ref()
            .is_none_or(|record| record.state != AccountState::Active)
        {
            record = directory.account(account.id(), Read::Fresh).await?;
        }
        let is_active = record
            .as_ref()
            .is_some_and(|record| record.state == AccountState::Active);
        let list = match record {
            Some(record) => Box::pin(self.open(account.id(), record, Freshness::Seen)).await?,
            None => None,
        };
        // The addresses of erased accounts leave a disabled list, too.
        if let Some(list) = list.as_ref().filter(|_| !is_active)
            && Box::pin(list.check_roles()).await? == Some(0)
        {
            return Ok(true);
        }
        let Some(list) = list.filter(|_| is_active) else {
            // It is disabled or removed, and nothing in its group wakes it if it comes back.
            account
                .schedule_list(schedule.changed, Some(now_ms() + DELAYED_AFTER_MS))
                .await?;
            return Ok(false);
        };
        // A post must not be judged by, or sent to, the members of yesterday's team.
        let team_due = Box::pin(list.follow_team()).await?;
        let results = [
            Ok(team_due),
            Box::pin(list.check_roles()).await,
            Box::pin(list.handle_incoming()).await,
            Box::pin(list.notify_moderators()).await,
            Box::pin(list.send_notices()).await,
            Box::pin(list.make_digest()).await,
            Box::pin(list.hand_out()).await,
            Box::pin(list.index_posts()).await,
            Box::pin(list.drop_expired()).await,
        ];
        let due_ms = results.iter().flatten().flatten().min().copied();
        let is_conflict = |result: &Due| result.as_ref().is_err_and(ListError::is_conflict);
        if due_ms.is_some_and(|due_ms| due_ms <= now_ms()) || results.iter().any(is_conflict) {
            return Ok(true);
        }
        results.into_iter().try_for_each(|result| result.map(drop))?;
        account.schedule_list(schedule.changed, due_ms).await?;
        Ok(false)
    }

    /// Does the work of all lists that is due, in place of a [`ListWorker`].
    #[cfg(feature = "testing")]
    pub async fn settle(&self) {
        let store = &self.context.store;
        for group in store.led_groups() {
            if store.supports_list_roles(group) {
                Box::pin(self.wake_unchecked(group)).await.expect("the lists wake");
            }
        }
        for list in self
            .all(Read::Fresh)
            .await
            .expect("the directory answers")
            .into_values()
            .flatten()
        {
            while Box::pin(self.take_turn(&list.account))
                .await
                .expect("the turn succeeds")
            {}
        }
    }
}

fn describe_metrics() {
    describe_counter!(
        "holdfast_list_messages_total",
        "messages to mailing lists, by result: accepted, held, rejected, discarded, command or bounce"
    );
    describe_counter!(
        "holdfast_list_copies_total",
        "copies that mailing lists have queued for their members"
    );
    describe_gauge!(
        "holdfast_list_delay_seconds",
        "the longest time for which a mailing list that this node leads has had work and made no progress"
    );
    counter!("holdfast_list_copies_total").increment(0);
    for result in incoming::RESULTS {
        counter!("holdfast_list_messages_total", "result" => result).increment(0);
    }
}
