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
    pub earliest_due_ms: u64,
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
    pub fn sub_queue(&self, sub_queue: SubQueue) -> Option<&SubQueueSummary> {
        self.sub_queues.iter().find(|summary| summary.sub_queue == sub_queue)
    }

    pub(crate) fn sub_queue_mut(&mut self, sub_queue: SubQueue) -> Option<&mut SubQueueSummary> {
        self.sub_queues
            .iter_mut()
            .find(|summary| summary.sub_queue == sub_queue)
    }

    /// Whether this summary is consistent with `recomputed`, which was computed from the rows.
    pub(crate) fn is_consistent_with(&self, recomputed: &Self) -> bool {
        let counts = |summary: &Self| (summary.rows, summary.held, summary.oldest_ms, summary.sub_queues.len());
        let fits = |(stored, recomputed): (&SubQueueSummary, &SubQueueSummary)| {
            (stored.sub_queue, stored.rows) == (recomputed.sub_queue, recomputed.rows)
                && stored.earliest_due_ms <= recomputed.earliest_due_ms
        };
        counts(self) == counts(recomputed) && self.sub_queues.iter().zip(&recomputed.sub_queues).all(fits)
    }

    /// Counts a row that joins a sub-queue.
    pub(crate) fn add_row(&mut self, sub_queue: SubQueue, due_ms: u64) {
        match self
            .sub_queues
            .binary_search_by_key(&sub_queue, |summary| summary.sub_queue)
        {
            Ok(index) => {
                let summary = &mut self.sub_queues[index];
                summary.rows += 1;
                summary.earliest_due_ms = summary.earliest_due_ms.min(due_ms);
            }
            Err(index) => {
                let new = SubQueueSummary {
                    sub_queue,
                    rows: 1,
                    earliest_due_ms: due_ms,
                    served_ms: 0,
                };
                self.sub_queues.insert(index, new);
            }
        }
    }

    /// Accounts for a row that leaves a sub-queue.
    pub(crate) fn remove_row(&mut self, sub_queue: SubQueue) {
        if let Some(summary) = self.sub_queue_mut(sub_queue) {
            summary.rows = summary.rows.saturating_sub(1);
        }
        self.sub_queues.retain(|summary| summary.rows > 0);
    }
}
