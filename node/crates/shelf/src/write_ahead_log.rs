//! Parses a write-ahead log for its position among the other logs.
//!
//! Must not know: files, and what a batch changes.

use crate::log_records::Record;

/// The state after some records of a write-ahead log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct WriteAheadLog {
    /// The first log of an opening has none.
    pub(crate) predecessor: Option<Predecessor>,
    /// RocksDB's sequence number of its last change; 0 if it has none.
    pub(crate) last_sequence: u64,
}

/// The log before another one, as it was when that one was begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Predecessor {
    pub(crate) number: u64,
    pub(crate) bytes: u64,
}

impl WriteAheadLog {
    /// Applies the next record. `None` if it is too short. Both kinds begin with little-endian numbers: a predecessor with its number
    /// and length (8 bytes each), a batch with the number of its first change (8) and the count of its changes (4).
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
