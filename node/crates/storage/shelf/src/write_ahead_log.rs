//! Parses a write-ahead log for its position among the other logs.
//!
//! Must not know: files, and what a batch changes.

use crate::log_records::Record;

/// The state after some records of a write-ahead log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct WriteAheadLog {
    /// `None` for the first log of an opening.
    pub(crate) predecessor: Option<Predecessor>,
    /// RocksDB's sequence number of the log's last change; 0 if the log has no changes.
    pub(crate) last_sequence: u64,
}

/// The number and length of the previous log, at the time when the current log was started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Predecessor {
    pub(crate) number: u64,
    pub(crate) bytes: u64,
}

impl WriteAheadLog {
    /// Applies the next record. Returns `None` if the record is too short. Both kinds of record begin with little-endian numbers:
    /// a predecessor with its number and length (8 bytes each), a batch with the number of its first change (8) and the count of
    /// its changes (4).
    pub(crate) fn apply(&mut self, record: Record<'_>) -> Option<()> {
        let (Record::Predecessor(bytes) | Record::Data(bytes)) = record;
        let (number, rest) = bytes.split_first_chunk()?;
        let number = u64::from_le_bytes(*number);
        match record {
            Record::Predecessor(_) => {
                let bytes = u64::from_le_bytes(*rest.first_chunk()?);
                self.predecessor = Some(Predecessor { number, bytes });
            }
            Record::Data(_) => {
                let count = u32::from_le_bytes(*rest.first_chunk()?);
                self.last_sequence = number.checked_add(count.into())?.saturating_sub(1);
            }
        }
        Some(())
    }
}
