//! Change feeds for local subscribers: from a local replica, or else by long polling other nodes.

use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use mail_model::GroupId;
use openraft::type_config::TypeConfigExt;
use tokio::sync::mpsc::Sender;

use super::Requests;
use crate::api::{Feed, FeedEvent, GROUP_TOPIC, Token};
use crate::limits::{ATTEMPT_TIMEOUT_MS, LONG_POLL_BUSY_TIMEOUT_MS, LONG_POLL_TIMEOUT_MS, RETRY_MS_MAX};
use crate::rpc::{self, ReplyRow, RequestRow, refused};
use crate::transport::Class;
use crate::types::GroupTypes;

impl<C: GroupTypes> Requests<C> {
    /// Subscribes to what `apply` emits under `topic`, on any replica.
    pub(crate) fn subscribe(self: &Arc<Self>, group: GroupId, topic: u64) -> Feed {
        let (sender, feed) = Feed::new();
        if let Err(sender) = self.replicas.subscribe(group, topic, sender) {
            self.forward_remote_events(group, topic, sender);
        }
        feed
    }

    /// Forwards other nodes' events to a subscriber, until it closes or a local replica is healthy again.
    pub(super) fn forward_remote_events(self: &Arc<Self>, group: GroupId, topic: u64, sender: Sender<FeedEvent>) {
        let requests = Arc::downgrade(self);
        let forwarding = async move {
            let mut sender = sender;
            for poll_number in 0.. {
                let Some(requests) = requests.upgrade() else { return };
                if poll_number > 0 {
                    let subscriber = sender.clone();
                    match requests.replicas.subscribe(group, topic, sender) {
                        // The subscriber may have missed events during the switch.
                        Ok(()) => return drop(subscriber.send(FeedEvent::Lagged).await),
                        Err(returned) => sender = returned,
                    }
                }
                let events = tokio::select! {
                    biased;
                    () = sender.closed() => return,
                    events = requests.next_events(group, topic, poll_number) => events,
                };
                drop(requests);
                let is_answered = events.is_ok();
                for event in events.unwrap_or_default().into_iter().chain([FeedEvent::Lagged]) {
                    if sender.send(event).await.is_err() {
                        return;
                    }
                }
                if !is_answered {
                    C::sleep(Duration::from_millis(RETRY_MS_MAX)).await;
                }
            }
        };
        drop(C::spawn(forwarding));
    }

    /// Long-polls another node for a topic's events. Events between two polls may be lost.
    async fn next_events(&self, group: GroupId, topic: u64, poll_number: usize) -> Result<Vec<FeedEvent>, String> {
        let permits = match topic {
            GROUP_TOPIC => &self.group_poll_permits,
            _ => &self.long_poll_permits,
        };
        let _permit = permits.acquire().await.map_err(|error| error.to_string())?;
        let wait_ms = match poll_number {
            // The first poll only locates a node and returns immediately, so that earlier changes are noticed without waiting for
            // the next event.
            0 => 0,
            _ if permits.available_permits() == 0 => LONG_POLL_BUSY_TIMEOUT_MS,
            _ => LONG_POLL_TIMEOUT_MS,
        };
        let row = RequestRow::Follow {
            group,
            topic,
            timeout_ms: wait_ms,
        };
        let place = self
            .likely_leader(group, poll_number)
            .ok_or_else(|| "no healthy replica".to_owned())?;
        let timeout = Duration::from_millis(wait_ms + ATTEMPT_TIMEOUT_MS);
        let frame = rpc::write_request(&row, &[]);
        let reply = self.peers.call_place(place, Class::Log, frame, timeout).await;
        let reply = reply.map_err(|error| error.to_string())?;
        match rpc::read_reply(&reply).map_err(|error| error.to_string())? {
            (ReplyRow::Events { events }, mut body) => events
                .into_iter()
                .map(|(index, len)| {
                    let event = rpc::take(&mut body, len).map_err(|error| error.to_string())?;
                    let token = Token(index);
                    Ok(FeedEvent::Event { token, event })
                })
                .collect(),
            (ReplyRow::Refused { reason }, _) => Err(reason),
            _ => Err("the reply does not match the request".to_owned()),
        }
    }

    /// Answers a long poll for events from a local replica.
    pub(crate) async fn answer_follow(&self, group: GroupId, topic: u64, wait_ms: u64) -> Bytes {
        let (sender, mut feed) = Feed::new();
        if self.replicas.subscribe(group, topic, sender).is_err() {
            return refused(format!("no replica of group {group} here"));
        }
        let timeout = Duration::from_millis(wait_ms.min(LONG_POLL_TIMEOUT_MS));
        let mut events = Vec::new();
        let mut body = BytesMut::new();
        let mut next = C::timeout(timeout, feed.next()).await.ok().flatten();
        while let Some(event) = next {
            if let FeedEvent::Event { token, event } = event {
                events.push((token.0, rpc::len_u32(&event)));
                body.extend_from_slice(&event);
            }
            next = feed.try_next();
        }
        rpc::write_reply(&ReplyRow::Events { events }, &body)
    }
}
