//! Changes to the outbound queue within one command. All row changes go through here, so that sub-queues, summary and references
//! stay consistent.
//!
//! Invariants
//! - A row is in the sub-queue that [`OutboundRow::queue_position`] returns, and in no other.
//! - The summary counts all rows. No row is due earlier than the time that the summary records for its sub-queue.
//! - A command that changes the summary publishes it as an event.

use crate::codec;
use crate::event::OUTBOUND_TOPIC;
use crate::key;
use crate::record::{OutboundMessage, OutboundRow, OutboundRowId, OutboundSummary, SubQueue};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{add_body_reference, release};

/// One command's changes to the outbound queue. They are incomplete until [`OutboundTxn::finish`].
pub(crate) struct OutboundTxn<'w, 't, 'v> {
    pub(crate) buffer: &'w mut WriteBuffer<'t, 'v>,
    initial_summary: OutboundSummary,
    summary: OutboundSummary,
    has_removed_oldest: bool,
}

pub(crate) fn outbound_summary(rows: &impl Rows) -> Result<OutboundSummary, Failure> {
    let summary = rows.row("outbound summary", &key::outbound_summary())?;
    Ok(summary.unwrap_or_default())
}

/// Reads the message of an existing row.
pub(crate) fn outbound_message(rows: &impl Rows, row_id: OutboundRowId) -> Result<OutboundMessage, Failure> {
    let message = rows.row("outbound message", &key::outbound_message(row_id))?;
    message.ok_or_else(|| missing("outbound message"))
}

pub(crate) fn outbound_row(rows: &impl Rows, row_id: OutboundRowId) -> Result<Option<OutboundRow>, Failure> {
    rows.row("outbound row", &key::outbound_row(row_id))
}

impl<'w, 't, 'v> OutboundTxn<'w, 't, 'v> {
    pub(crate) fn begin(buffer: &'w mut WriteBuffer<'t, 'v>) -> Result<Self, Failure> {
        let summary = outbound_summary(buffer)?;
        Ok(Self {
            buffer,
            initial_summary: summary.clone(),
            summary,
            has_removed_oldest: false,
        })
    }

    /// Adds a message with all its rows. `first` is the id of row 0.
    pub(crate) fn add(
        &mut self,
        first: OutboundRowId,
        message: &OutboundMessage,
        rows: &[OutboundRow],
    ) -> Result<(), Failure> {
        add_body_reference(self.buffer, message.body)?;
        if let Some(bounced) = &message.bounced {
            add_body_reference(self.buffer, bounced.body)?;
        }
        self.buffer.put(key::outbound_message(first), message);
        // A redirect may be dated a little before the message that was queued last.
        self.summary.oldest_ms = self.summary.oldest_ms.into_iter().chain([first.queued_ms]).min();
        for (number, row) in (0..).zip(rows) {
            self.put(OutboundRowId { number, ..first }, row);
        }
        Ok(())
    }

    /// Changes a row, and removes it if it is finished. Returns `None` if the row no longer exists.
    pub(crate) fn change<T>(
        &mut self,
        row_id: OutboundRowId,
        change: impl FnOnce(&mut OutboundRow) -> T,
    ) -> Result<Option<T>, Failure> {
        let Some(previous_row) = outbound_row(self.buffer, row_id)? else {
            return Ok(None);
        };
        let mut row = previous_row.clone();
        let outcome = change(&mut row);
        if row != previous_row {
            self.remove(row_id, &previous_row);
            if row.is_done() {
                self.release_message(row_id)?
            } else {
                self.put(row_id, &row)
            }
        }
        Ok(Some(outcome))
    }

    /// Applies `step` to a sub-queue's rows in order, until it returns `false` or no row is due by `by_ms`. Returns the ids of
    /// the rows that it accepted.
    pub(crate) fn process_sub_queue(
        &mut self,
        sub_queue: SubQueue,
        by_ms: u64,
        rows_max: usize,
        mut step: impl FnMut(&mut OutboundRow) -> bool,
    ) -> Result<Vec<OutboundRowId>, Failure> {
        let Some(summary) = self.summary.sub_queue(sub_queue).copied() else {
            return Ok(Vec::new());
        };
        // End the scan at the last row, so that it does not have to skip the deleted keys after it.
        let scan_limit = usize::try_from(summary.rows).map_or(rows_max + 1, |rows| rows.min(rows_max + 1));
        let entries = self
            .buffer
            .rows(&key::sub_queue_from(sub_queue, summary.earliest_due_ms), scan_limit)?;
        // Recompute `first_ms`: rows that `step` puts back lower it, and so does the first row that stays.
        let mut first_ms = u64::MAX;
        if let Some(summary) = self.summary.sub_queue_mut(sub_queue) {
            summary.earliest_due_ms = first_ms;
        }
        let mut accepted = Vec::new();
        for (entry, _) in entries {
            let (due_ms, row_id) = key::sub_queue_entry_of(&entry).ok_or_else(|| missing("row id in a sub-queue"))?;
            let may_take = due_ms <= by_ms && accepted.len() < rows_max;
            if !(may_take && self.change(row_id, &mut step)?.ok_or_else(|| missing("outbound row"))?) {
                first_ms = due_ms;
                break;
            }
            accepted.push(row_id);
        }
        if let Some(summary) = self.summary.sub_queue_mut(sub_queue) {
            summary.earliest_due_ms = summary.earliest_due_ms.min(first_ms);
        }
        Ok(accepted)
    }

    /// Records that one of the sub-queue's assigned nodes is serving the sub-queue.
    pub(crate) fn mark_served(&mut self, sub_queue: SubQueue) {
        let now_ms = self.buffer.now_ms();
        if let Some(queue_summary) = self.summary.sub_queue_mut(sub_queue) {
            queue_summary.served_ms = now_ms;
        }
    }

    /// Writes the summary, and returns it.
    pub(crate) fn finish(mut self) -> Result<OutboundSummary, Failure> {
        if self.has_removed_oldest {
            self.summary.oldest_ms = self.find_oldest()?;
        }
        if self.summary != self.initial_summary {
            self.summary.changed_ms = self.buffer.now_ms();
            match self.summary.rows {
                0 => self.buffer.delete(key::outbound_summary()),
                _ => self.buffer.put(key::outbound_summary(), &self.summary),
            }
            self.buffer.emit(OUTBOUND_TOPIC, codec::encode(&self.summary));
        }
        Ok(self.summary)
    }

    fn find_oldest(&self) -> Result<Option<u64>, Failure> {
        let Some(from_ms) = self.summary.oldest_ms.filter(|_| self.summary.rows > 0) else {
            return Ok(None);
        };
        let first = self.buffer.rows(&key::outbound_rows_from(from_ms), 1)?;
        let row_id = first.first().and_then(|(key, _)| key::outbound_id_of(key));
        Ok(Some(row_id.ok_or_else(|| missing("oldest outbound row"))?.queued_ms))
    }

    fn put(&mut self, row_id: OutboundRowId, row: &OutboundRow) {
        self.buffer.put(key::outbound_row(row_id), row);
        self.summary.rows += 1;
        self.summary.held += u64::from(row.hold.is_some());
        if let Some((sub_queue, due_ms)) = row.queue_position() {
            self.buffer
                .put_bytes(key::sub_queue_entry(sub_queue, due_ms, row_id), Vec::new());
            self.summary.add_row(sub_queue, due_ms);
        }
    }

    /// Undoes [`Self::put`].
    fn remove(&mut self, row_id: OutboundRowId, row: &OutboundRow) {
        self.buffer.delete(key::outbound_row(row_id));
        self.summary.rows = self.summary.rows.saturating_sub(1);
        self.summary.held = self.summary.held.saturating_sub(row.hold.is_some().into());
        if let Some((sub_queue, due_ms)) = row.queue_position() {
            self.buffer.delete(key::sub_queue_entry(sub_queue, due_ms, row_id));
            self.summary.remove_row(sub_queue);
        }
    }

    /// Decrements a message's row count, and removes the message at zero.
    fn release_message(&mut self, row_id: OutboundRowId) -> Result<(), Failure> {
        let mut message = outbound_message(self.buffer, row_id)?;
        message.rows = message.rows.saturating_sub(1);
        if message.rows > 0 {
            self.buffer.put(key::outbound_message(row_id), &message);
            return Ok(());
        }
        self.buffer.delete(key::outbound_message(row_id));
        self.has_removed_oldest |= self.summary.oldest_ms == Some(row_id.queued_ms);
        if let Some(bounced) = message.bounced {
            release(self.buffer, bounced.body)?;
        }
        release(self.buffer, message.body).map(drop)
    }
}
