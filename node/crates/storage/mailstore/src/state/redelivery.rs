//! Duplicate detection: decides which delivery attempts are retries of one message (DESIGN M14). Attempts may also come from
//! other groups' queues, late and in any order (DESIGN D17). `docs/developer/delivery.md` has the rules.
//!
//! Invariant: this module reads only the row for one recipient and one delivery key.

use mail_model::AccountId;

use crate::id::{DeliveryId, DeliveryKey};
use crate::key;
use crate::limits::{DEDUP_HISTORY_MAX, DEDUP_WINDOW_MS, QUEUED_DEDUP_RETENTION_MS};
use crate::record::{DeliveryRow, Due, Placement};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::due_row;

/// One delivery attempt. Times are milliseconds since 1970, by the clock of the node that serves the client.
#[derive(Clone, Copy, Debug)]
pub struct Attempt {
    /// When the attempt began.
    pub received_ms: u64,
    /// Start of the attempt whose reply the client is reported to have received; `None` if there is no such report.
    pub acknowledged_ms: Option<u64>,
}

/// One command's working copy of a delivery row.
pub struct DeliveryDedup {
    row_key: (AccountId, DeliveryKey),
    stored_row: Option<DeliveryRow>,
    row: DeliveryRow,
}

impl DeliveryDedup {
    /// Reads the row of a recipient and a delivery key. A missing row counts as empty.
    pub fn read(rows: &impl Rows, account: AccountId, key: DeliveryKey) -> Result<Self, Failure> {
        let stored: Option<DeliveryRow> = rows.row("delivery row", &key::delivery(account, key))?;
        let row = stored.clone().unwrap_or_default();
        let name = (account, key);
        Ok(Self {
            row_key: name,
            stored_row: stored,
            row,
        })
    }

    /// Start of the earliest acknowledged attempt that covers `attempt`, taken from `attempt` itself or from the acknowledgements
    /// in the row.
    fn acknowledged_ms(&self, attempt: Attempt) -> Option<u64> {
        let closed = self
            .row
            .acknowledged_attempts
            .iter()
            .find(|ack_ms| attempt.received_ms <= **ack_ms);
        closed.copied().into_iter().chain(attempt.acknowledged_ms).min()
    }

    /// Returns the stored delivery that this attempt duplicates, if any.
    pub fn duplicate_of(&self, attempt: Attempt) -> Option<Placement> {
        let row = &self.row;
        let is_duplicate = match self.acknowledged_ms(attempt) {
            // This may be a retry, which must get the result of the first delivery.
            None => row.is_open,
            // An attempt after the acknowledged one is a new message. An earlier, unacknowledged attempt is the same message.
            Some(ack_ms) => {
                let overlaps = |(first, last): &(u64, u64)| *first <= ack_ms && attempt.received_ms <= *last;
                row.acknowledged_spans.iter().any(overlaps) || self.is_open_up_to(ack_ms)
            }
        };
        row.placement.filter(|_| is_duplicate)
    }

    fn is_open_up_to(&self, acknowledged_ms: u64) -> bool {
        self.row.is_open
            && self
                .row
                .placement
                .is_some_and(|placed| placed.received_ms <= acknowledged_ms)
    }

    /// Records a duplicate attempt. Extends the window, because more retries may follow.
    pub fn record_duplicate(&mut self, now_ms: u64, attempt: Attempt) {
        if self.row.is_open {
            self.row.due_ms = self.row.due_ms.max(now_ms.saturating_add(DEDUP_WINDOW_MS));
        }
        if let Some(ack_ms) = self.acknowledged_ms(attempt)
            && self.is_open_up_to(ack_ms)
        {
            self.close(now_ms, ack_ms);
        }
    }

    /// Records that the attempt stored the message.
    pub fn record_stored(&mut self, now_ms: u64, attempt: Attempt, placed: Placement) {
        match self.acknowledged_ms(attempt) {
            None => {
                self.row.placement = Some(placed);
                self.row.is_open = true;
                self.row.due_ms = now_ms.saturating_add(DEDUP_WINDOW_MS);
            }
            Some(ack_ms) => {
                // A later message whose reply the client may have missed stays open.
                if !self.row.is_open {
                    self.row.placement = Some(placed);
                }
                self.record_acknowledged_span(now_ms, placed.received_ms, ack_ms);
            }
        }
    }

    /// Closes a delivery whose reply the client received, and of which no queue holds an attempt.
    pub fn close_unqueued(&mut self, delivery: DeliveryId) {
        if self.row.placement.is_some_and(|placed| placed.delivery == delivery) {
            self.row.is_open = false;
        }
    }

    /// Closes all attempts that began up to `acknowledged_ms`. A queue may still hold more such attempts.
    pub fn close(&mut self, now_ms: u64, acknowledged_ms: u64) {
        if let Some(placed) = self.row.placement
            && self.is_open_up_to(acknowledged_ms)
        {
            self.row.is_open = false;
            self.record_acknowledged_span(now_ms, placed.received_ms, acknowledged_ms);
        }
        let attempts = &mut self.row.acknowledged_attempts;
        if let Err(at) = attempts.binary_search(&acknowledged_ms) {
            attempts.insert(at, acknowledged_ms);
            let excess = attempts.len().saturating_sub(DEDUP_HISTORY_MAX);
            attempts.drain(..excess);
        }
        self.row.keep_until_ms = now_ms.saturating_add(QUEUED_DEDUP_RETENTION_MS);
    }

    fn record_acknowledged_span(&mut self, now_ms: u64, first_ms: u64, last_ms: u64) {
        let spans = &mut self.row.acknowledged_spans;
        spans.push((first_ms, last_ms));
        let excess = spans.len().saturating_sub(DEDUP_HISTORY_MAX);
        spans.drain(..excess);
        self.row.keep_until_ms = now_ms.saturating_add(QUEUED_DEDUP_RETENTION_MS);
    }

    /// Writes the changes. Removes a row that is no longer needed.
    pub(crate) fn write(mut self, buffer: &mut WriteBuffer<'_, '_>) {
        let (account, key) = self.row_key;
        let due = Due::Delivery(account, key);
        let is_retained = self.row.keep_until_ms > buffer.now_ms();
        if is_retained {
            self.row.due_ms = self.row.due_ms.max(self.row.keep_until_ms);
        }
        let row = Some(self.row).filter(|row| row.is_open || is_retained);
        if row == self.stored_row {
            return;
        }
        if let Some(stored) = self.stored_row {
            buffer.delete(due_row(stored.due_ms, &due));
        }
        match row {
            Some(row) => {
                buffer.put(key::delivery(account, key), &row);
                buffer.put_bytes(due_row(row.due_ms, &due), Vec::new());
            }
            None => buffer.delete(key::delivery(account, key)),
        }
    }
}
