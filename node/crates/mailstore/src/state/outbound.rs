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
use crate::state::{reference, release};

/// One command's changes to the outbound queue. They are incomplete until [`OutboundTxn::finish`].
pub(crate) struct OutboundTxn<'w, 't, 'v> {
    pub(crate) work: &'w mut WriteBuffer<'t, 'v>,
    before: OutboundSummary,
    summary: OutboundSummary,
    has_lost_oldest: bool,
}

pub(crate) fn outbound_summary(rows: &impl Rows) -> Result<OutboundSummary, Failure> {
    let summary = rows.row("outbound summary", &key::outbound_summary())?;
    Ok(summary.unwrap_or_default())
}

/// Reads the message of an existing row.
pub(crate) fn outbound_message(rows: &impl Rows, name: OutboundRowId) -> Result<OutboundMessage, Failure> {
    let message = rows.row("outbound message", &key::outbound_message(name))?;
    message.ok_or_else(|| missing("outbound message"))
}

pub(crate) fn outbound_row(rows: &impl Rows, name: OutboundRowId) -> Result<Option<OutboundRow>, Failure> {
    rows.row("outbound row", &key::outbound_row(name))
}

impl<'w, 't, 'v> OutboundTxn<'w, 't, 'v> {
    pub(crate) fn begin(work: &'w mut WriteBuffer<'t, 'v>) -> Result<Self, Failure> {
        let summary = outbound_summary(work)?;
        Ok(Self {
            work,
            before: summary.clone(),
            summary,
            has_lost_oldest: false,
        })
    }

    /// Adds a message with all its rows. `first` is the id of row 0.
    pub(crate) fn add(
        &mut self,
        first: OutboundRowId,
        message: &OutboundMessage,
        rows: &[OutboundRow],
    ) -> Result<(), Failure> {
        reference(self.work, message.body)?;
        if let Some(bounced) = &message.bounced {
            reference(self.work, bounced.body)?;
        }
        self.work.put(key::outbound_message(first), message);
        self.summary.oldest_ms.get_or_insert(first.queued_ms);
        for (number, row) in (0..).zip(rows) {
            self.put(OutboundRowId { number, ..first }, row);
        }
        Ok(())
    }

    /// Changes a row, and removes it if it is finished. Returns `None` if the row no longer exists.
    pub(crate) fn change<T>(
        &mut self,
        name: OutboundRowId,
        change: impl FnOnce(&mut OutboundRow) -> T,
    ) -> Result<Option<T>, Failure> {
        let Some(before) = outbound_row(self.work, name)? else {
            return Ok(None);
        };
        let mut row = before.clone();
        let outcome = change(&mut row);
        if row != before {
            self.remove(name, &before);
            match row.is_done() {
                true => self.release_message(name)?,
                false => self.put(name, &row),
            }
        }
        Ok(Some(outcome))
    }

    /// Applies `step` to a sub-queue's rows in order, until it returns `false` or no row is due by `by_ms`. Returns the ids of
    /// the rows that it accepted.
    pub(crate) fn process_sub_queue(
        &mut self,
        lane: SubQueue,
        by_ms: u64,
        rows_max: usize,
        mut step: impl FnMut(&mut OutboundRow) -> bool,
    ) -> Result<Vec<OutboundRowId>, Failure> {
        let Some(summary) = self.summary.sub_queue(lane).copied() else {
            return Ok(Vec::new());
        };
        // End the scan at the last row, so that it does not have to skip the deleted keys after it.
        let wanted = usize::try_from(summary.rows).map_or(rows_max + 1, |rows| rows.min(rows_max + 1));
        let entries = self.work.rows(&key::sub_queue_from(lane, summary.first_ms), wanted)?;
        // Recompute `first_ms`: rows that `step` puts back lower it, and so does the first row that stays.
        let mut first_ms = u64::MAX;
        if let Some(summary) = self.summary.sub_queue_mut(lane) {
            summary.first_ms = first_ms;
        }
        let mut accepted = Vec::new();
        for (entry, _) in entries {
            let (due_ms, name) = key::sub_queue_entry_of(&entry).ok_or_else(|| missing("row id in a sub-queue"))?;
            let may_take = due_ms <= by_ms && accepted.len() < rows_max;
            if !(may_take && self.change(name, &mut step)?.ok_or_else(|| missing("outbound row"))?) {
                first_ms = due_ms;
                break;
            }
            accepted.push(name);
        }
        if let Some(summary) = self.summary.sub_queue_mut(lane) {
            summary.first_ms = summary.first_ms.min(first_ms);
        }
        Ok(accepted)
    }

    /// Records that one of the sub-queue's assigned nodes is serving the sub-queue.
    pub(crate) fn mark_served(&mut self, lane: SubQueue) {
        let now_ms = self.work.now_ms();
        if let Some(known) = self.summary.sub_queue_mut(lane) {
            known.served_ms = now_ms;
        }
    }

    /// Writes the summary, and returns it.
    pub(crate) fn finish(mut self) -> Result<OutboundSummary, Failure> {
        if self.has_lost_oldest {
            self.summary.oldest_ms = self.find_oldest()?;
        }
        if self.summary != self.before {
            self.summary.changed_ms = self.work.now_ms();
            match self.summary.rows {
                0 => self.work.delete(key::outbound_summary()),
                _ => self.work.put(key::outbound_summary(), &self.summary),
            }
            self.work.emit(OUTBOUND_TOPIC, codec::encode(&self.summary));
        }
        Ok(self.summary)
    }

    fn find_oldest(&self) -> Result<Option<u64>, Failure> {
        let Some(from_ms) = self.summary.oldest_ms.filter(|_| self.summary.rows > 0) else {
            return Ok(None);
        };
        let first = self.work.rows(&key::outbound_rows_from(from_ms), 1)?;
        let name = first.first().and_then(|(key, _)| key::outbound_id_of(key));
        Ok(Some(name.ok_or_else(|| missing("oldest outbound row"))?.queued_ms))
    }

    fn put(&mut self, name: OutboundRowId, row: &OutboundRow) {
        self.work.put(key::outbound_row(name), row);
        self.summary.rows += 1;
        self.summary.held += u64::from(row.hold.is_some());
        if let Some((lane, due_ms)) = row.queue_position() {
            self.work
                .put_bytes(key::sub_queue_entry(lane, due_ms, name), Vec::new());
            self.summary.add_row(lane, due_ms);
        }
    }

    /// Undoes [`Self::put`].
    fn remove(&mut self, name: OutboundRowId, row: &OutboundRow) {
        self.work.delete(key::outbound_row(name));
        self.summary.rows = self.summary.rows.saturating_sub(1);
        self.summary.held = self.summary.held.saturating_sub(row.hold.is_some().into());
        if let Some((lane, due_ms)) = row.queue_position() {
            self.work.delete(key::sub_queue_entry(lane, due_ms, name));
            self.summary.remove_row(lane);
        }
    }

    /// Decrements a message's row count, and removes the message at zero.
    fn release_message(&mut self, name: OutboundRowId) -> Result<(), Failure> {
        let mut message = outbound_message(self.work, name)?;
        message.rows = message.rows.saturating_sub(1);
        if message.rows > 0 {
            self.work.put(key::outbound_message(name), &message);
            return Ok(());
        }
        self.work.delete(key::outbound_message(name));
        self.has_lost_oldest |= self.summary.oldest_ms == Some(name.queued_ms);
        if let Some(bounced) = message.bounced {
            release(self.work, bounced.body)?;
        }
        release(self.work, message.body).map(drop)
    }
}
