//! Records the recent misreads of a shelf in memory, with the evidence, and notifies subscribers.
//!
//! One incident is not a verdict. Deciding whether the link or the disk is at fault takes several incidents, and an examination
//! of the shelf (DESIGN D9, `verdict.rs`).
//!
//! Invariants
//! - Incident numbers increase by one, and are unique within an opening.
//! - At most [`INCIDENTS_MAX`] incidents and `REPAIR_TIMES_MAX` repair times are retained.

use std::collections::VecDeque;
use std::time::{Duration, SystemTime};

use parking_lot::Mutex;
use tokio::sync::watch;

use crate::engine::Column;
use crate::error::ShelfError;
use crate::limits::{INCIDENTS_MAX, REPAIR_TIMES_MAX};
use crate::scrub::DamagedPiece;

/// The window over which repaired pieces are counted.
const REPAIR_COUNT_WINDOW: Duration = Duration::from_secs(24 * 60 * 60);

/// A read that failed.
#[derive(Clone, Debug)]
pub struct Incident {
    /// Counts the incidents of this opening, from 1.
    pub number: u64,
    /// When the last attempt ended.
    pub time: SystemTime,
    /// The column that was read.
    pub column: Column,
    /// The error, with the operation and, if known, the file ([`ShelfError::file`]).
    pub error: ShelfError,
    /// The result of the retries.
    pub outcome: Reread,
}

/// The result of retrying a read, bypassing the page cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reread {
    /// The read succeeded at this attempt. The first read counts as attempt 1.
    RightAt(u32),
    /// Every attempt failed.
    WrongEachTime,
}

#[derive(Default)]
struct IncidentLog {
    incidents: VecDeque<Incident>,
    repair_times: VecDeque<SystemTime>,
    /// Damaged pieces in the current page of a scrub, which reports them itself.
    scrub_damaged_pieces: Vec<DamagedPiece>,
}

/// The incidents of one opening.
#[derive(Default)]
pub(crate) struct Incidents {
    log: Mutex<IncidentLog>,
    /// The number of the last incident.
    last_number: watch::Sender<u64>,
    /// Number of repaired pieces that no scrub had found.
    repaired_in_use: watch::Sender<u64>,
}

impl Incidents {
    pub(crate) fn record(&self, column: Column, error: ShelfError, outcome: Reread) {
        let mut log = self.log.lock();
        let number = *self.last_number.borrow() + 1;
        if log.incidents.len() == INCIDENTS_MAX {
            log.incidents.pop_front();
        }
        log.incidents.push_back(Incident {
            number,
            time: SystemTime::now(),
            column,
            error,
            outcome,
        });
        self.last_number.send_replace(number);
    }

    /// Returns the incidents with a number above `last_seen`.
    pub(crate) fn after(&self, last_seen: u64) -> Vec<Incident> {
        let log = self.log.lock();
        let later = log.incidents.iter().filter(|incident| incident.number > last_seen);
        later.cloned().collect()
    }

    /// Like [`Incidents::after`], but waits until there is such an incident. Cancel safe.
    pub(crate) async fn wait_after(&self, last_seen: u64) -> Vec<Incident> {
        // The sender lives as long as `self`.
        let _ = self.last_number.subscribe().wait_for(|last| *last > last_seen).await;
        self.after(last_seen)
    }

    /// Records the damaged pieces in the page that a scrub has just read.
    pub(crate) fn record_scrubbed(&self, damaged: &[DamagedPiece]) {
        self.log.lock().scrub_damaged_pieces = damaged.to_vec();
    }

    /// See [`crate::Shelf::repaired_in_use`].
    pub(crate) fn repaired_in_use(&self) -> watch::Receiver<u64> {
        self.repaired_in_use.subscribe()
    }

    /// Records that a damaged piece was repaired.
    pub(crate) fn record_repair(&self, piece: DamagedPiece) {
        let mut log = self.log.lock();
        if !log.scrub_damaged_pieces.contains(&piece) {
            self.repaired_in_use.send_modify(|count| *count += 1);
        }
        if log.repair_times.len() == REPAIR_TIMES_MAX {
            log.repair_times.pop_front();
        }
        log.repair_times.push_back(SystemTime::now());
    }

    /// See [`crate::Shelf::reset_repaired`].
    pub(crate) fn reset_repaired(&self) {
        self.log.lock().repair_times.clear();
    }

    /// Number of pieces repaired within the last day.
    pub(crate) fn repaired_recently(&self) -> usize {
        let log = self.log.lock();
        let is_recent = |time: &&SystemTime| time.elapsed().is_ok_and(|age| age < REPAIR_COUNT_WINDOW);
        log.repair_times.iter().filter(is_recent).count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::error::ShelfLabel;

    fn record_incident(incidents: &Incidents) {
        let error = ShelfError::damage(&ShelfLabel::new("s", 1), "read", "checksum mismatch");
        incidents.record(Column::State, error, Reread::RightAt(2));
    }

    #[test]
    fn only_recent_incidents_are_retained_and_numbering_continues() {
        let incidents = Incidents::default();
        (0..INCIDENTS_MAX + 5).for_each(|_| record_incident(&incidents));
        let retained = incidents.after(0);
        assert_eq!(retained.len(), INCIDENTS_MAX);
        assert_eq!(retained.first().map(|incident| incident.number), Some(6));
        assert_eq!(incidents.after(INCIDENTS_MAX as u64 + 4).len(), 1);
    }

    #[tokio::test]
    async fn subscriber_misses_no_incident() {
        let incidents = Incidents::default();
        record_incident(&incidents);
        assert_eq!(incidents.wait_after(0).await.len(), 1);
        let later = incidents.wait_after(1);
        record_incident(&incidents);
        record_incident(&incidents);
        assert_eq!(later.await.last().map(|incident| incident.number), Some(3));
    }
}
