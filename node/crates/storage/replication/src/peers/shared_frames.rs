//! Batches outgoing AppendEntries. Requests of many groups share one frame, and so one sync on the receiver.
//!
//! | queue | carries | frames in flight |
//! |---|---|---|
//! | to a node | heartbeats | [`HEARTBEAT_FRAMES_MAX`] |
//! | to a shelf of a node with low latency | small requests with entries | [`ENTRY_FRAMES_MAX`] |
//!
//! Invariants
//! - A request that is unanswered when the rest of its batch is answered is resent separately, so a stuck replica cannot block
//!   the other replicas' replies. Entries never wait for another shelf (P4).
//! - The task that completes a frame sends the requests queued meanwhile, so no request waits while no frame is in flight.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{NodeId, ShelfId};
use openraft::type_config::TypeConfigExt;
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::{Outgoing, Peers};
use crate::api::BoxFuture;
use crate::limits::{
    ENTRY_FRAMES_MAX, HEARTBEAT_FRAMES_MAX, HEARTBEATS_PER_FRAME_MAX, SHARED_FRAME_BYTES_MAX, SHARED_REQUEST_BYTES_MAX,
};
use crate::rpc::{self, ReplyRow};
use crate::transport::{Class, ReplicaTransport, TransportError};
use crate::types::{GroupTypes, ReplicaPlace};

/// A queued request and the channel for its reply.
type Request = (Bytes, oneshot::Sender<Result<Bytes, TransportError>>);

/// The requests of one frame. The frame counts as in flight until the `Arc` is dropped.
type Frame = (Arc<()>, Vec<Request>);

/// The destination of a queue. It includes a shelf if the queue carries entries.
type Target = (NodeId, Option<ShelfId>);

#[derive(Default)]
struct AppendQueue {
    /// Cloned into every frame in flight, so the reference count gives the number of frames in flight.
    in_flight: Arc<()>,
    waiting: Vec<Request>,
}

/// The AppendEntries queues, one per destination.
#[derive(Default)]
pub(super) struct AppendQueues(Mutex<BTreeMap<Target, AppendQueue>>);

impl AppendQueues {
    /// Queues `request` and returns the next frame to send. Returns `None` if the queue is empty or the in-flight limit is
    /// reached. At the limit, the task whose frame completes first sends the next frame.
    fn next(&self, to: Target, request: Option<Request>) -> Option<Frame> {
        let mut queues = self.0.lock();
        let queue = queues.entry(to).or_default();
        queue.waiting.extend(request);
        if Arc::strong_count(&queue.in_flight) > to.1.map_or(HEARTBEAT_FRAMES_MAX, |_| ENTRY_FRAMES_MAX) {
            return None;
        }
        // Drop abandoned requests. They would pile up while a node is unreachable, and delay new requests afterwards.
        queue.waiting.retain(|(_, waiter)| !waiter.is_closed());
        if queue.waiting.is_empty() {
            return None;
        }
        let mut bytes = 0;
        let batch = queue
            .waiting
            .iter()
            .take(HEARTBEATS_PER_FRAME_MAX)
            .take_while(|(request, _)| {
                bytes += request.len();
                bytes <= SHARED_FRAME_BYTES_MAX
            });
        let count = batch.count();
        Some((queue.in_flight.clone(), queue.waiting.drain(..count).collect()))
    }
}

impl<C: GroupTypes> ReplicaTransport for Outgoing<C> {
    fn append(
        &self,
        to: ReplicaPlace,
        class: Class,
        request: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        Box::pin(async move {
            let peers = self.0.upgrade().ok_or(TransportError::Unreachable(to.node))?;
            let may_wait = class == Class::Vote || peers.has_low_latency(to.node);
            if to.node != peers.node && may_wait && request.len() <= SHARED_REQUEST_BYTES_MAX {
                let target = (to.node, (class == Class::Log).then_some(to.shelf));
                let (waiter, answer) = oneshot::channel();
                if let Some(frame) = peers.append_queues.next(target, Some((request.clone(), waiter))) {
                    drop(C::spawn(send(peers.clone(), target, class, frame, timeout)));
                }
                let timed_out = |_| TransportError::NoReply(to.node, "no answer in time".to_owned());
                if let Ok(answer) = C::timeout(timeout, answer).await.map_err(timed_out)? {
                    return answer;
                }
            }
            peers.call(to.node, class, request, timeout).await
        })
    }

    fn is_remote(&self, node: NodeId) -> bool {
        self.0.upgrade().is_some_and(|peers| peers.sites().is_remote(node))
    }

    fn are_together(&self, one: NodeId, other: NodeId) -> bool {
        self.0
            .upgrade()
            .is_some_and(|peers| peers.sites().are_together(one, other))
    }

    fn append_timeout(&self, to: NodeId, bytes: usize, usual: Duration) -> Duration {
        self.0
            .upgrade()
            .map_or(usual, |peers| peers.append_timeout(to, bytes, usual))
    }

    fn reserve_copy(&self, to: NodeId, bytes: usize) -> Duration {
        self.0
            .upgrade()
            .map_or(Duration::ZERO, |peers| peers.reserve_copy(to, bytes))
    }
}

/// Sends a frame, then the requests queued meanwhile.
async fn send<C: GroupTypes>(peers: Arc<Peers<C>>, to: Target, class: Class, frame: Frame, timeout: Duration) {
    let mut next = Some(frame);
    while let Some((in_flight, requests)) = next {
        let (requests, waiters): (Vec<_>, Vec<_>) = requests.into_iter().unzip();
        let answers = match peers.call(to.0, class, rpc::shared_request(&requests), timeout).await {
            Ok(reply) => split_replies(&reply),
            Err(error) => vec![Some(Err(error)); waiters.len()],
        };
        for (waiter, answer) in waiters.into_iter().zip(answers) {
            if let Some(answer) = answer {
                // The caller may have stopped waiting.
                let _ = waiter.send(answer);
            }
        }
        drop(in_flight);
        next = peers.append_queues.next(to, None);
    }
}

/// The replies to one frame's requests, in order. `None` marks a missing reply.
fn split_replies(reply: &Bytes) -> Vec<Option<Result<Bytes, TransportError>>> {
    let answers = match rpc::read_reply(reply) {
        Ok((ReplyRow::Shared { lengths }, body)) => rpc::shared_parts(&lengths, body).unwrap_or_default(),
        _ => Vec::new(),
    };
    let non_empty = |answer: Bytes| (!answer.is_empty()).then_some(Ok(answer));
    answers.into_iter().map(non_empty).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn heartbeats_are_batched_only_at_the_in_flight_limit() {
        let (queues, to) = (AppendQueues::default(), (NodeId([1; 16]), None));
        let mut answers = Vec::new();
        let mut beat = || {
            let (waiter, answer) = oneshot::channel();
            answers.push(answer);
            Some((Bytes::new(), waiter))
        };
        let frames = (0..HEARTBEAT_FRAMES_MAX).map(|_| queues.next(to, beat()).expect("there is room for a frame"));
        let mut frames: Vec<Frame> = frames.collect();
        assert!(frames.iter().all(|(_, batch)| batch.len() == 1));
        for _ in 0..=HEARTBEATS_PER_FRAME_MAX {
            assert!(queues.next(to, beat()).is_none());
        }
        drop(frames.pop());
        let (in_flight_guard, batch) = queues.next(to, None).expect("others wait");
        assert_eq!(batch.len(), HEARTBEATS_PER_FRAME_MAX);
        assert!(queues.next(to, None).is_none(), "as many are under way as may be");
        drop(in_flight_guard);
        assert_eq!(queues.next(to, None).map(|(_, batch)| batch.len()), Some(1));
        assert!(queues.next(to, None).is_none(), "nothing waits");
        assert!(
            queues.next((NodeId([2; 16]), None), beat()).is_some(),
            "to another node"
        );
        drop(answers);
    }

    #[test]
    fn entries_wait_only_for_their_own_shelf_and_fill_frames_of_a_bounded_size() {
        let (queues, to) = (AppendQueues::default(), |shelf| {
            (NodeId([1; 16]), Some(ShelfId([shelf; 16])))
        });
        let mut answers = Vec::new();
        let mut send = |shelf| {
            let (waiter, answer) = oneshot::channel();
            answers.push(answer);
            queues.next(to(shelf), Some((vec![0; SHARED_REQUEST_BYTES_MAX].into(), waiter)))
        };
        let frames_in_flight: Vec<Frame> = (0..20).filter_map(|_| send(1)).collect();
        assert_eq!(frames_in_flight.len(), ENTRY_FRAMES_MAX);
        assert!(send(2).is_some());
        drop(frames_in_flight);
        let (_, batch) = queues.next(to(1), None).expect("others wait");
        assert_eq!(batch.len() * SHARED_REQUEST_BYTES_MAX, SHARED_FRAME_BYTES_MAX);
    }

    #[test]
    fn abandoned_heartbeats_are_not_sent() {
        let (queues, to) = (AppendQueues::default(), (NodeId([1; 16]), None));
        let beat = |_| {
            let (waiter, answer) = oneshot::channel();
            (queues.next(to, Some((Bytes::new(), waiter))), answer)
        };
        let (frames, answers): (Vec<Option<Frame>>, Vec<_>) = (0..=HEARTBEAT_FRAMES_MAX).map(beat).unzip();
        assert!(frames.last().is_some_and(Option::is_none), "the last one waits");
        drop((frames, answers));
        assert!(queues.next(to, None).is_none());
    }

    #[test]
    fn missing_reply_in_a_shared_frame_is_reported() {
        let answers = [Bytes::from_static(b"one"), Bytes::new(), Bytes::from_static(b"three")];
        let replies = split_replies(&rpc::shared_reply(&answers));
        let is_present: Vec<bool> = replies.iter().map(Option::is_some).collect();
        assert_eq!(is_present, [true, false, true]);
        assert!(split_replies(&rpc::refused("an older node")).is_empty());
    }
}
