//! The queue that decides the order in which the committer writes operations.
//!
//! Invariants
//! - Operations of one replica keep their order: raft breaks if a vote and an append are reordered.
//! - A replica with a queued vote goes first, so that bulk writes of other replicas never delay an election.
//! - Otherwise replicas are served round-robin, one operation each.

use std::collections::{BTreeMap, VecDeque};

use mail_model::ReplicaId;

/// One waiting operation.
pub(crate) struct QueueItem<T> {
    pub(crate) bytes: usize,
    /// Whether this is a vote.
    pub(crate) is_urgent: bool,
    pub(crate) op: T,
}

struct ReplicaQueue<T> {
    waiting: VecDeque<QueueItem<T>>,
    urgent_count: usize,
}

pub(crate) struct Queue<T> {
    /// Only non-empty sub-queues.
    sub_queues: BTreeMap<ReplicaId, ReplicaQueue<T>>,
    /// The same replicas, in round-robin order.
    round_robin: VecDeque<ReplicaId>,
    bytes: usize,
}

impl<T> Default for Queue<T> {
    fn default() -> Self {
        Self {
            sub_queues: BTreeMap::new(),
            round_robin: VecDeque::new(),
            bytes: 0,
        }
    }
}

impl<T> Queue<T> {
    pub(crate) fn is_empty(&self) -> bool {
        self.sub_queues.is_empty()
    }

    /// Total bytes queued.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) fn push(&mut self, replica: ReplicaId, item: QueueItem<T>) {
        let sub_queue = self.sub_queues.entry(replica).or_insert_with(|| {
            self.round_robin.push_back(replica);
            ReplicaQueue {
                waiting: VecDeque::new(),
                urgent_count: 0,
            }
        });
        self.bytes += item.bytes;
        sub_queue.urgent_count += usize::from(item.is_urgent);
        sub_queue.waiting.push_back(item);
    }

    /// Takes operations of at most `bytes_max` in total, but at least one unless the queue is empty.
    pub(crate) fn take(&mut self, bytes_max: usize) -> Vec<T> {
        let mut selection = Selection {
            ops: Vec::new(),
            bytes_left: bytes_max,
        };
        for replica in self.round_robin.clone() {
            while self
                .sub_queues
                .get(&replica)
                .is_some_and(|sub_queue| sub_queue.urgent_count > 0)
            {
                if !self.take_one(replica, &mut selection) {
                    return selection.ops;
                }
            }
        }
        while let Some(replica) = self.round_robin.front().copied() {
            if !self.take_one(replica, &mut selection) {
                break;
            }
            if self.round_robin.front() == Some(&replica) {
                self.round_robin.rotate_left(1);
            }
        }
        selection.ops
    }

    /// Takes the oldest operation of one replica, unless it does not fit any more.
    fn take_one(&mut self, replica: ReplicaId, selection: &mut Selection<T>) -> bool {
        let Some(sub_queue) = self.sub_queues.get_mut(&replica) else {
            return false;
        };
        let fits = sub_queue
            .waiting
            .front()
            .is_some_and(|next| selection.ops.is_empty() || next.bytes <= selection.bytes_left);
        if !fits {
            return false;
        }
        if let Some(next) = sub_queue.waiting.pop_front() {
            sub_queue.urgent_count -= usize::from(next.is_urgent);
            self.bytes -= next.bytes;
            selection.bytes_left = selection.bytes_left.saturating_sub(next.bytes);
            selection.ops.push(next.op);
        }
        if sub_queue.waiting.is_empty() {
            self.sub_queues.remove(&replica);
            self.round_robin.retain(|other| *other != replica);
        }
        true
    }
}

struct Selection<T> {
    ops: Vec<T>,
    bytes_left: usize,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn push(queue: &mut Queue<&'static str>, replica: u64, op: &'static str, bytes: usize) {
        let urgent = op.starts_with("vote");
        queue.push(
            ReplicaId(replica),
            QueueItem {
                bytes,
                is_urgent: urgent,
                op,
            },
        );
    }

    #[test]
    fn replicas_are_served_round_robin() {
        let mut queue = Queue::default();
        for op in ["a1", "a2", "a3"] {
            push(&mut queue, 1, op, 10);
        }
        push(&mut queue, 2, "b1", 10);
        assert_eq!(queue.take(25), ["a1", "b1"]);
        assert_eq!(queue.take(100), ["a2", "a3"]);
        assert!(queue.is_empty());
        assert_eq!(queue.bytes(), 0);
    }

    #[test]
    fn a_vote_overtakes_other_replicas_but_not_its_own_appends() {
        let mut queue = Queue::default();
        push(&mut queue, 1, "a1", 10);
        push(&mut queue, 2, "b1", 10);
        push(&mut queue, 2, "vote", 1);
        push(&mut queue, 2, "b2", 10);
        assert_eq!(queue.take(11), ["b1", "vote"]);
        assert_eq!(queue.take(100), ["a1", "b2"]);
    }

    #[test]
    fn oversized_operation_gets_its_own_batch() {
        let mut queue = Queue::default();
        push(&mut queue, 1, "big", 1000);
        push(&mut queue, 2, "b1", 1);
        assert_eq!(queue.take(10), ["big"]);
        assert_eq!(queue.take(10), ["b1"]);
    }

    #[test]
    fn busy_replica_does_not_starve_others() {
        let mut queue = Queue::default();
        for _ in 0..10 {
            push(&mut queue, 1, "a", 10);
        }
        push(&mut queue, 2, "b", 10);
        assert_eq!(queue.take(10), ["a"]);
        assert_eq!(queue.take(10), ["b"]);
    }
}
