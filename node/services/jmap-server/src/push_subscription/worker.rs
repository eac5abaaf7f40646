//! Runs a [`Sender`] for each push subscription of the groups that this node leads, and wakes it when its row or its login changes.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::resume_unwind;
use std::sync::Arc;

use cluster_directory::AccessUpdate;
use delivery::DeliveryContext;
use futures::future::BoxFuture;
use mail_model::{AccountId, GroupId};
use mailbox::Access;
use mailstore::front::{GroupVisits, PushFeed};
use mailstore::record::PushId;
use node_base::poll::next_poll_at;
use node_base::worker::Worker;
use tokio::sync::{Semaphore, mpsc, watch};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{MissedTickBehavior, interval_at, sleep};

use super::PushService;
use super::sender::{LedGroup, Sender};
use crate::limits::{JMAP_PUSH_CHECK_INTERVAL, JMAP_PUSH_READ_CONCURRENCY};

/// The worker.
pub struct PushWorker {
    /// Has the groups and the directory.
    pub delivery: Arc<DeliveryContext>,
    /// `None` if push is off. The worker then only removes the subscriptions that have ended.
    pub service: Option<Arc<PushService>>,
}

/// While an account moves, both groups may have a sender for a subscription.
type SenderKey = (AccountId, PushId, GroupId);

/// Subscriptions of a group that have to be read.
type Changes = (GroupId, Vec<(AccountId, PushId)>);

/// The tasks of the worker. Dropping it ends them.
#[derive(Default)]
struct Tasks {
    visits: GroupVisits,
    /// Each with the task that follows its feed.
    groups: BTreeMap<GroupId, (Arc<LedGroup>, AbortHandle)>,
    senders: BTreeMap<SenderKey, watch::Sender<()>>,
    /// A sender returns its key.
    running: JoinSet<Option<SenderKey>>,
}

impl Worker for PushWorker {
    const NAME: &'static str = "push";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let (mut tasks, mut access) = (Tasks::default(), self.delivery.directory.subscribe_access());
            // While it is full, a feed waits. If that feed then lags, it lists its group again.
            let (changes_sender, mut changes) = mpsc::channel::<Changes>(1);
            let mut checks = interval_at(next_poll_at(JMAP_PUSH_CHECK_INTERVAL), JMAP_PUSH_CHECK_INTERVAL);
            checks.set_missed_tick_behavior(MissedTickBehavior::Skip);
            tasks.follow_leadership(self, &changes_sender);
            loop {
                tokio::select! {
                    _ = checks.tick() => tasks.follow_leadership(self, &changes_sender),
                    Some((group, ids)) = changes.recv() => tasks.wake_or_start(group, ids),
                    update = access.next() => match update {
                        Some(update) => tasks.wake_logins(update),
                        None => return,
                    },
                    Some(ended) = tasks.running.join_next() => match ended {
                        Ok(Some(key)) => tasks.forget(key),
                        Err(error) if error.is_panic() => resume_unwind(error.into_panic()),
                        Ok(None) | Err(_) => {}
                    },
                }
            }
        })
    }
}

impl Tasks {
    fn follow_leadership(&mut self, worker: &PushWorker, changes: &mpsc::Sender<Changes>) {
        let store = &worker.delivery.store;
        // A group with senders is pending, so that they stop as soon as this node has lost it.
        let round = self
            .visits
            .next_round(store, self.senders.keys().map(|(.., group)| *group));
        let lost = BTreeSet::from_iter(round.lost);
        if !lost.is_empty() {
            // A sender finishes and records its current request, so that the next leader does not repeat it.
            self.senders.retain(|(.., group), _| !lost.contains(group));
            for (_, feed) in lost.iter().filter_map(|group| self.groups.remove(group)) {
                feed.abort();
            }
        }
        for id in round.visit.into_iter().filter(|group| store.supports_push(*group)) {
            self.groups.entry(id).or_insert_with(|| {
                let group = LedGroup {
                    id,
                    delivery: worker.delivery.clone(),
                    service: worker.service.clone(),
                    read_permits: Semaphore::new(JMAP_PUSH_READ_CONCURRENCY),
                };
                (
                    Arc::new(group),
                    self.running.spawn(follow(id, store.push_feed(id), changes.clone())),
                )
            });
        }
        metrics::gauge!("holdfast_jmap_push_subscriptions").set(self.senders.len() as f64);
    }

    fn wake_or_start(&mut self, group: GroupId, ids: Vec<(AccountId, PushId)>) {
        let Some((group, _)) = self.groups.get(&group) else {
            return;
        };
        for (account, id) in ids {
            let key = (account, id, group.id);
            if self.senders.get(&key).is_some_and(|wakes| wakes.send(()).is_ok()) {
                continue;
            }
            let (wakes, receiver) = watch::channel(());
            let sender = Sender::new(
                group.clone(),
                Access::new(group.delivery.store.clone(), group.delivery.directory.clone()).own(account, group.id),
                id,
                receiver,
            );
            self.senders.insert(key, wakes);
            self.running.spawn(async move {
                sender.run().await;
                Some(key)
            });
        }
    }

    fn wake_logins(&self, update: AccessUpdate) {
        match update {
            AccessUpdate::RecheckAll => self.senders.values().for_each(|wakes| wakes.send_replace(())),
            AccessUpdate::Account(account) => {
                let following = self.senders.range((account, PushId([0; 16]), GroupId(0))..);
                let own = following.take_while(|((owner, ..), _)| *owner == account);
                own.for_each(|(_, wakes)| wakes.send_replace(()));
            }
        }
    }

    /// Forgets a sender that has ended, unless another one has taken its place.
    fn forget(&mut self, key: SenderKey) {
        if self.senders.get(&key).is_some_and(watch::Sender::is_closed) {
            self.senders.remove(&key);
        }
    }
}

/// Passes on the feed of a group until the node stops.
async fn follow(group: GroupId, mut feed: PushFeed, changes: mpsc::Sender<Changes>) -> Option<SenderKey> {
    loop {
        match feed.next().await {
            Ok(ids) => changes.send((group, ids?)).await.ok()?,
            Err(error) => {
                tracing::debug!(%group, %error, "failed to list the push subscriptions, will retry");
                sleep(JMAP_PUSH_CHECK_INTERVAL).await;
            }
        }
    }
}
