//! Local change feeds of one group. Delivers events from `apply` to the subscribers of their topic.
//!
//! Invariants
//! - Events reach a subscriber in log order. A slow subscriber loses events, and its last queued event is then `Lagged`, whether
//!   or not more events follow.
//! - Delivery never blocks.
//! - When the source replica stops or its disk hangs, its subscribers move to another replica.

use std::collections::BTreeMap;

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};
use shelf::StateEvent;
use tokio::sync::mpsc::Sender;
use tokio::sync::mpsc::error::TrySendError;

use crate::api::{FeedEvent, Token};

#[derive(Default)]
struct Subscriptions {
    topics: BTreeMap<u64, Vec<Sender<FeedEvent>>>,
    is_closed: bool,
    activity: Activity,
}

/// A summary of the events of a replica, for background work that follows all topics.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Activity {
    /// The topics that had an event, each with its last one.
    pub topics: BTreeMap<u64, Bytes>,
    /// The number of events.
    pub events: u64,
    /// The stored bytes of the blobs that the applied entries carried.
    pub blob_bytes: u64,
}

/// The subscribers of one group, by topic.
#[derive(Default)]
pub(crate) struct FeedHub {
    subscriptions: Mutex<Subscriptions>,
}

impl FeedHub {
    fn lock(&self) -> MutexGuard<'_, Subscriptions> {
        self.subscriptions.lock()
    }

    /// Subscribes to `topic` until the feed is dropped. Returns the subscriber as an error if the hub is closed.
    pub(crate) fn subscribe(&self, topic: u64, subscriber: Sender<FeedEvent>) -> Result<(), Sender<FeedEvent>> {
        let mut subscriptions = self.lock();
        if subscriptions.is_closed {
            return Err(subscriber);
        }
        let subscribers = subscriptions.topics.entry(topic).or_default();
        // On an idle topic, this is the only place that removes closed subscribers. All sessions may follow one topic, so a
        // long list is scanned only when it is full, and then gets room for as many again.
        if subscribers.len() <= 1 || subscribers.len() == subscribers.capacity() {
            subscribers.retain(|subscriber| !subscriber.is_closed());
            subscribers.reserve(subscribers.len());
        }
        subscribers.push(subscriber);
        Ok(())
    }

    /// Closes the hub. Returns its subscribers with their topics.
    pub(crate) fn close(&self) -> Vec<(u64, Sender<FeedEvent>)> {
        self.lock().is_closed = true;
        self.take_subscribers()
    }

    /// Removes all subscribers and returns them with their topics.
    pub(crate) fn take_subscribers(&self) -> Vec<(u64, Sender<FeedEvent>)> {
        let topics = std::mem::take(&mut self.lock().topics);
        let with_topic = |(topic, subscribers): (u64, Vec<Sender<FeedEvent>>)| {
            let senders = subscribers.into_iter().filter(|sender| !sender.is_closed());
            senders.map(move |sender| (topic, sender))
        };
        topics.into_iter().flat_map(with_topic).collect()
    }

    pub(crate) fn deliver(&self, events: Vec<StateEvent>) {
        if events.is_empty() {
            return;
        }
        let Subscriptions { topics, activity, .. } = &mut *self.lock();
        activity.events += events.len() as u64;
        for event in events {
            let last = activity.topics.entry(event.topic).or_default();
            *last = Bytes::from(event.event);
            let Some(subscribers) = topics.get_mut(&event.topic) else {
                continue;
            };
            let feed_event = FeedEvent::Event {
                token: Token(event.index.0),
                event: last.clone(),
            };
            subscribers.retain(|subscriber| send_event(subscriber, &feed_event));
            if subscribers.is_empty() {
                topics.remove(&event.topic);
            }
        }
    }

    /// Counts the blobs of applied entries as activity.
    pub(crate) fn record_blobs(&self, bytes: u64) {
        self.lock().activity.blob_bytes += bytes;
    }

    /// Returns the activity since the last call.
    pub(crate) fn take_activity(&self) -> Activity {
        std::mem::take(&mut self.lock().activity)
    }

    /// Sends `Lagged` to all subscribers, after a snapshot has replaced the state.
    pub(crate) fn notify_lagged(&self) {
        let topics = &mut self.lock().topics;
        for subscribers in topics.values_mut() {
            subscribers.retain(|subscriber| send_event(subscriber, &FeedEvent::Lagged));
        }
        topics.retain(|_, subscribers| !subscribers.is_empty());
    }
}

/// Queues an event. Returns whether the subscriber is still open.
fn send_event(subscriber: &Sender<FeedEvent>, event: &FeedEvent) -> bool {
    let send_result = match subscriber.capacity() {
        // The last queued event is already `Lagged`.
        0 => return !subscriber.is_closed(),
        1 => subscriber.try_send(FeedEvent::Lagged),
        _ => subscriber.try_send(event.clone()),
    };
    !matches!(send_result, Err(TrySendError::Closed(_)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Feed;
    use crate::limits::FEED_EVENTS_MAX;
    use mail_model::LogIndex;

    fn subscribe(hub: &FeedHub, topic: u64) -> Feed {
        let (sender, feed) = Feed::new();
        hub.subscribe(topic, sender).expect("it is open");
        feed
    }

    fn event(index: u64, topic: u64) -> StateEvent {
        StateEvent {
            index: LogIndex(index),
            topic,
            event: vec![u8::try_from(index % 256).expect("a byte")],
        }
    }

    #[test]
    fn events_reach_their_topic_in_order() {
        let hub = FeedHub::default();
        let [mut one, mut two] = [1, 2].map(|topic| subscribe(&hub, topic));
        hub.deliver(vec![event(5, 1), event(6, 2), event(7, 1)]);
        let tokens: Vec<_> = std::iter::from_fn(|| one.try_next()).collect();
        assert!(matches!(
            tokens[..],
            [
                FeedEvent::Event { token: Token(5), .. },
                FeedEvent::Event { token: Token(7), .. }
            ]
        ));
        assert!(matches!(two.try_next(), Some(FeedEvent::Event { token: Token(6), .. })));
    }

    #[test]
    fn slow_subscriber_gets_lagged_even_without_further_events() {
        let hub = FeedHub::default();
        let mut slow_feed = subscribe(&hub, 1);
        let count = u64::try_from(FEED_EVENTS_MAX).expect("fits") + 3;
        hub.deliver((1..=count).map(|index| event(index, 1)).collect());
        let received: Vec<_> = std::iter::from_fn(|| slow_feed.try_next()).collect();
        assert_eq!(
            (received.len(), received.last()),
            (FEED_EVENTS_MAX, Some(&FeedEvent::Lagged))
        );
        hub.deliver(vec![event(count + 1, 1)]);
        assert!(matches!(slow_feed.try_next(), Some(FeedEvent::Event { token, .. }) if token == Token(count + 1)));
    }

    #[test]
    fn dropped_feed_is_removed_from_the_hub() {
        let hub = FeedHub::default();
        for _ in 0..9 {
            drop(subscribe(&hub, 1));
        }
        assert_eq!(hub.lock().topics[&1].len(), 1);
        hub.deliver(vec![event(1, 1)]);
        assert!(hub.lock().topics.is_empty());
    }

    #[test]
    fn close_returns_open_subscribers_and_rejects_new_ones() {
        let hub = FeedHub::default();
        let mut open_feed = subscribe(&hub, 7);
        drop(subscribe(&hub, 8));
        let subscribers = hub.close();
        let [(7, sender)] = &subscribers[..] else {
            panic!("{} are handed on", subscribers.len());
        };
        sender.try_send(FeedEvent::Lagged).expect("there is room");
        assert_eq!(open_feed.try_next(), Some(FeedEvent::Lagged));
        assert!(hub.subscribe(7, Feed::new().0).is_err());
    }
}
