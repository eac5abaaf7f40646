//! A summary of a group's outbound queue in one small row: how many rows wait, for which node, and when they are due. Workers
//! subscribe to it instead of polling. Times are log time, in milliseconds since 1970.
//!
//! Every scan of the queue starts at a time stored here. A scan from the start of a table would have to skip all recently deleted
//! keys, and a queue deletes every key that it writes.

use mail_model::NodeId;
use minicbor::{Decode, Encode};

/// A sub-queue: the rows that wait for the same worker, ordered by due time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum SubQueue {
    /// For whichever node can send to any host.
    #[n(0)]
    AnySender,
    /// For this node.
    #[n(1)]
    For(#[n(0)] NodeId),
    /// Claimed by this node. The due time of these rows is the expiry of the claim.
    #[n(2)]
    ClaimedBy(#[n(0)] NodeId),
}

/// The summary of a non-empty sub-queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SubQueueSummary {
    /// The sub-queue.
    #[n(0)]
    pub sub_queue: SubQueue,
    /// Its rows.
    #[n(1)]
    pub rows: u64,
    /// A lower bound on their due times. A claim makes it exact.
    #[n(2)]
    pub first_ms: u64,
    /// When a node that the sub-queue is assigned to last claimed from it; zero if never.
    #[n(3)]
    pub served_ms: u64,
}

/// The summary of an outbound queue. An empty queue has no such row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct OutboundSummary {
    /// All rows.
    #[n(0)]
    pub rows: u64,
    /// Those that are held.
    #[n(1)]
    pub held: u64,
    /// When the oldest message was queued.
    #[n(2)]
    pub oldest_ms: Option<u64>,
    /// The non-empty sub-queues, sorted.
    #[n(3)]
    pub sub_queues: Vec<SubQueueSummary>,
    /// When the queue last changed.
    #[n(4)]
    pub changed_ms: u64,
}

impl OutboundSummary {
    /// Returns the summary of a sub-queue; `None` if it is empty.
    #[must_use]
    pub fn sub_queue(&self, lane: SubQueue) -> Option<&SubQueueSummary> {
        self.sub_queues.iter().find(|known| known.sub_queue == lane)
    }

    pub(crate) fn sub_queue_mut(&mut self, lane: SubQueue) -> Option<&mut SubQueueSummary> {
        self.sub_queues.iter_mut().find(|known| known.sub_queue == lane)
    }

    /// Whether this summary is consistent with `recomputed`, which was computed from the rows.
    pub(crate) fn describes(&self, found: &Self) -> bool {
        let counts = |of: &Self| (of.rows, of.held, of.oldest_ms, of.sub_queues.len());
        let fits = |(own, found): (&SubQueueSummary, &SubQueueSummary)| {
            (own.sub_queue, own.rows) == (found.sub_queue, found.rows) && own.first_ms <= found.first_ms
        };
        counts(self) == counts(found) && self.sub_queues.iter().zip(&found.sub_queues).all(fits)
    }

    /// Counts a row that joins a sub-queue.
    pub(crate) fn add_row(&mut self, lane: SubQueue, due_ms: u64) {
        match self.sub_queues.binary_search_by_key(&lane, |known| known.sub_queue) {
            Ok(at) => {
                let known = &mut self.sub_queues[at];
                known.rows += 1;
                known.first_ms = known.first_ms.min(due_ms);
            }
            Err(at) => {
                let new = SubQueueSummary {
                    sub_queue: lane,
                    rows: 1,
                    first_ms: due_ms,
                    served_ms: 0,
                };
                self.sub_queues.insert(at, new);
            }
        }
    }

    /// Accounts for a row that leaves a sub-queue.
    pub(crate) fn remove_row(&mut self, lane: SubQueue) {
        if let Some(known) = self.sub_queue_mut(lane) {
            known.rows = known.rows.saturating_sub(1);
        }
        self.sub_queues.retain(|known| known.rows > 0);
    }
}
