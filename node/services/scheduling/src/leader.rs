//! Runs a job for the accounts or calendars that the feeds of the led groups name.
//!
//! Invariants
//! - A subject that is named during its turn gets another turn, so no wake-up is lost.
//! - A subject has one turn at a time on this node. A former leader may still be in a turn, so each turn must be safe to repeat.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::resume_unwind;
use std::time::Duration;

use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::BoxStream;
use mail_model::GroupId;
use mailstore::front::GroupVisits;
use mailstore::{Mailstore, Rejection, StoreError};
use node_base::poll::next_poll_at;
use tokio::sync::mpsc;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, MissedTickBehavior, interval_at, sleep, sleep_until};

use crate::error::Result;
use crate::limits::{SCHEDULING_POLL_INTERVAL, SCHEDULING_RETRY_DELAY_MAX, SCHEDULING_RETRY_DELAY_MIN};

/// Batches of subjects whose work has to be read.
pub(crate) type Feed<S> = BoxStream<'static, std::result::Result<Vec<S>, StoreError>>;

pub(crate) trait Job: Clone + Send + Sync + 'static {
    type Subject: Copy + Ord + Send + Sync + 'static;

    /// The turns that run at once.
    fn concurrency(&self) -> usize;

    fn feed(&self, group: GroupId) -> Feed<Self::Subject>;

    /// Does a bounded amount of work. Returns the delay until the next turn, or `None` to wait for the feed.
    fn turn(&self, group: GroupId, subject: Self::Subject) -> BoxFuture<'_, Result<Option<Duration>>>;
}

/// While an account moves, both of its groups may name it.
type Key<J> = (GroupId, <J as Job>::Subject);
type Named<J> = (GroupId, Vec<<J as Job>::Subject>);
type Turn<J> = (Key<J>, Result<Option<Duration>>);

/// Dropping it ends all its tasks.
struct Runner<J: Job> {
    job: J,
    visits: GroupVisits,
    /// The led groups, each with the task that follows its feed.
    groups: BTreeMap<GroupId, AbortHandle>,
    feeds: JoinSet<()>,
    turns: JoinSet<Turn<J>>,
    /// Whether each was named again since its turn began.
    running: BTreeMap<Key<J>, bool>,
    waiting: BTreeMap<Key<J>, Instant>,
    /// The same as `waiting`, by time.
    due: BTreeSet<(Instant, Key<J>)>,
    /// The last delay of those whose last turn has failed.
    retry_delays: BTreeMap<Key<J>, Duration>,
}

/// Never returns. Cancel safe.
pub(crate) async fn run<J: Job>(job: J, store: &Mailstore) {
    let mut runner = Runner {
        job,
        visits: GroupVisits::default(),
        groups: BTreeMap::new(),
        feeds: JoinSet::new(),
        turns: JoinSet::new(),
        running: BTreeMap::new(),
        waiting: BTreeMap::new(),
        due: BTreeSet::new(),
        retry_delays: BTreeMap::new(),
    };
    // While it is full, a feed waits. If that feed then lags, it lists its group again.
    let (sender, mut named) = mpsc::channel::<Named<J>>(1);
    let mut polls = interval_at(next_poll_at(SCHEDULING_POLL_INTERVAL), SCHEDULING_POLL_INTERVAL);
    polls.set_missed_tick_behavior(MissedTickBehavior::Skip);
    runner.follow_leadership(store, &sender);
    loop {
        let next = runner.start_due_turns();
        tokio::select! {
            _ = polls.tick() => runner.follow_leadership(store, &sender),
            () = sleep_until(next.unwrap_or_else(Instant::now)), if next.is_some() => {}
            Some((group, subjects)) = named.recv() => {
                for subject in subjects {
                    runner.wake((group, subject));
                }
            }
            Some(ended) = runner.turns.join_next() => match ended {
                Ok((key, outcome)) => runner.end_turn(key, outcome),
                Err(error) if error.is_panic() => resume_unwind(error.into_panic()),
                Err(_) => {}
            },
        }
    }
}

impl<J: Job> Runner<J> {
    fn follow_leadership(&mut self, store: &Mailstore, sender: &mpsc::Sender<Named<J>>) {
        while let Some(ended) = self.feeds.try_join_next() {
            if let Err(error) = ended
                && error.is_panic()
            {
                resume_unwind(error.into_panic());
            }
        }
        let round = self.visits.next_round(store, self.running.keys().map(|key| key.0));
        for group in round.lost {
            self.forget(group);
        }
        for group in round.visit.into_iter().filter(|group| store.supports_calendars(*group)) {
            let start = || self.feeds.spawn(follow(group, self.job.feed(group), sender.clone()));
            self.groups.entry(group).or_insert_with(start);
        }
    }

    fn forget(&mut self, group: GroupId) {
        if let Some(feed) = self.groups.remove(&group) {
            feed.abort();
        }
        self.waiting.retain(|key, _| key.0 != group);
        self.due.retain(|(_, key)| key.0 != group);
        self.retry_delays.retain(|key, _| key.0 != group);
    }

    fn wake(&mut self, key: Key<J>) {
        match self.running.get_mut(&key) {
            Some(is_named_again) => *is_named_again = true,
            None => self.plan(key, Duration::ZERO),
        }
    }

    /// A subject that waits already keeps its place, unless this is earlier.
    fn plan(&mut self, key: Key<J>, delay: Duration) {
        let time = Instant::now() + delay;
        if !self.groups.contains_key(&key.0) || self.waiting.get(&key).is_some_and(|planned| *planned <= time) {
            return;
        }
        if let Some(planned) = self.waiting.insert(key, time) {
            self.due.remove(&(planned, key));
        }
        self.due.insert((time, key));
    }

    /// Returns when the next turn is due, if there is room for it.
    fn start_due_turns(&mut self) -> Option<Instant> {
        while self.running.len() < self.job.concurrency() {
            let (time, key) = *self.due.first()?;
            if time > Instant::now() {
                return Some(time);
            }
            self.due.pop_first();
            self.waiting.remove(&key);
            self.running.insert(key, false);
            let job = self.job.clone();
            self.turns.spawn(async move { (key, job.turn(key.0, key.1).await) });
        }
        None
    }

    fn end_turn(&mut self, key: Key<J>, outcome: Result<Option<Duration>>) {
        let last_delay = self.retry_delays.remove(&key);
        let delay = match outcome {
            Ok(delay) => delay,
            // The account is being erased.
            Err(error) if error.is_store(Rejection::NoSuchAccount) => None,
            Err(error) => {
                if error.is_temporary() {
                    tracing::debug!(group = %key.0, %error, "the work on a calendar is delayed, will retry");
                } else {
                    tracing::warn!(group = %key.0, %error, "the work on a calendar has failed, will retry");
                }
                let delay = last_delay.map_or(SCHEDULING_RETRY_DELAY_MIN, |last| last * 2);
                let delay = delay.min(SCHEDULING_RETRY_DELAY_MAX);
                self.retry_delays.insert(key, delay);
                Some(delay)
            }
        };
        if self.running.remove(&key) == Some(true) {
            self.plan(key, Duration::ZERO);
        } else if let Some(delay) = delay {
            self.plan(key, delay);
        }
    }
}

/// Passes on the feed of a group until the node stops.
async fn follow<S: Send>(group: GroupId, mut feed: Feed<S>, named: mpsc::Sender<(GroupId, Vec<S>)>) {
    while let Some(batch) = feed.next().await {
        match batch {
            Ok(subjects) => {
                if named.send((group, subjects)).await.is_err() {
                    return;
                }
            }
            Err(error) => {
                tracing::debug!(%group, %error, "failed to list the work on calendars, will retry");
                sleep(SCHEDULING_POLL_INTERVAL).await;
            }
        }
    }
}
