//! The registry of key layouts and their tags. Tags are never reused or renumbered.
//!
//! `R` is the replica id (u64), `G` the generation (u32), and `I` and `J` are log indexes (u64). The values of the columns `log`
//! (except freed blobs), `vote`, `shelf` and `default` are sealed. `record.rs` defines them, and `packs` those of `default`.
//!
//! | column | key | value | lifetime |
//! |---|---|---|---|
//! | `log` | `R 0 00` | `MarkerRecord` | replaced by each purge |
//! | `log` | `R 0 01 I` | `EntryRecord` | from append to truncation or purge |
//! | `log` | `R G 02 I J` | the version byte: entry `I` freed the blob of entry `J` | from apply of `I` to the purge past `I` |
//! | `vote` | `R 0 01` | the vote, as replication encodes it | replaced |
//! | `state` | `R G` key | applied state, defined by the layers above | from apply to apply |
//! | `blob` | `R G I` | the piece record of entry `I`, unwrapped | until truncation, or the purge past the entry that freed it |
//! | `default` | `R G I` | `Reference` to that record in a pack (level 30) | like the blob, which it replaces |
//! | `default` | `0`, group (u32), pack (u64) | `ClearedRow`: the freed blocks of a pack (level 30). No replica has the id 0 | until the pack is removed |
//! | `shelf` | `01 R` | `ReplicaRecord` | forever, so that an id stays used |
//! | `shelf` | `02` | the number of the last batch (u64, big-endian) | replaced by each batch and each other synced write |
//! | `shelf` | `03 R` | a second copy of the vote, written in the same batch | replaced |
//! | `shelf` | `04` | `ScrubRow` of the running scrub | replaced by each page, until the scrub ends |
//! | `shelf` | `05` | `ScrubRow` of the last complete scrub | replaced |
//! | `shelf` | `06`, group (u32) | empty: the group's packs are being adopted (level 30) | until that ends |
//!
//! Invariants
//! - Keys of a replica start with its id and a generation, big-endian, so that all rows of one generation of one
//!   replica are one range in every column.
//! - Generation 0 holds the data that survives snapshot installs: log and vote. Applied state, blobs and the records of freed
//!   blobs are stored under the install generation, which starts at 1. The highest generation has only adopted references.

use mail_model::{GroupId, LogIndex, ReplicaId};

use crate::engine::{KeyRange, prefix_end};

/// Counts the snapshots installed into a replica. 0 is reserved for the log and the vote.
pub(crate) type Generation = u32;

/// The generation of rows that survive snapshot installs.
pub(crate) const PERMANENT_GENERATION: Generation = 0;
/// The generation of a replica that has never installed a snapshot.
pub(crate) const FIRST_GENERATION: Generation = 1;

/// The generation of adopted references (`packs/adopt.rs`). No install reaches it.
pub(crate) const ADOPTED_GENERATION: Generation = Generation::MAX;

/// Bytes of replica id and generation before each key of a replica.
pub(crate) const PREFIX_BYTES: usize = 12;

/// The key of a blob: replica, generation and log index.
pub(crate) type BlobKey = [u8; PREFIX_BYTES + 8];

/// Value of a freed-blob record: only a version, since the key holds all data.
pub(crate) const FREED_VERSION: u8 = 1;

// Tags after the prefix in the log column.
const LOG_MARKER: u8 = 0x00;
const LOG_ENTRY: u8 = 0x01;
const LOG_FREED: u8 = 0x02;

// Tags after the prefix in the vote column. 0x02 is reserved: it once held committed positions.
const VOTE_VOTE: u8 = 0x01;

// Tags at the start of keys in the shelf column.
const SHELF_REPLICA: u8 = 0x01;
const SHELF_SEQUENCE: u8 = 0x02;
const SHELF_VOTE_COPY: u8 = 0x03;
const SHELF_SCRUB: u8 = 0x04;
const SHELF_LAST_SCRUB: u8 = 0x05;
const SHELF_ADOPTION: u8 = 0x06;

/// The key prefix of one replica and generation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Prefix([u8; PREFIX_BYTES]);

impl Prefix {
    pub(crate) fn new(replica: ReplicaId, generation: Generation) -> Self {
        let mut bytes = [0; PREFIX_BYTES];
        bytes[..8].copy_from_slice(&replica.0.to_be_bytes());
        bytes[8..].copy_from_slice(&generation.to_be_bytes());
        Self(bytes)
    }

    /// A key of the state column.
    pub(crate) fn join(self, key: &[u8]) -> Vec<u8> {
        let mut joined = Vec::with_capacity(PREFIX_BYTES + key.len());
        joined.extend_from_slice(&self.0);
        joined.extend_from_slice(key);
        joined
    }

    fn tagged(self, tag: u8, indexes: &[LogIndex]) -> Vec<u8> {
        let mut key = Vec::with_capacity(PREFIX_BYTES + 1 + 8 * indexes.len());
        key.extend_from_slice(&self.0);
        key.push(tag);
        for index in indexes {
            key.extend_from_slice(&index.0.to_be_bytes());
        }
        key
    }

    /// Prepends the prefix to both ends of a range of state keys.
    pub(crate) fn range(self, range: &KeyRange) -> KeyRange {
        let to = range.to.as_ref().map_or_else(|| self.end(), |to| self.join(to));
        KeyRange::new(self.join(&range.from), to)
    }

    pub(crate) fn all(self) -> KeyRange {
        KeyRange::new(self.start(), self.end())
    }

    /// First key of the prefix.
    pub(crate) fn start(self) -> Vec<u8> {
        self.0.to_vec()
    }

    /// First key past the prefix.
    pub(crate) fn end(self) -> Vec<u8> {
        // Only the last generation of the last replica id has no successor, and ids are assigned from 1 upwards.
        prefix_end(&self.0).unwrap_or_else(|| vec![0xFF; PREFIX_BYTES + 1])
    }

    pub(crate) fn entry(self, index: LogIndex) -> Vec<u8> {
        self.tagged(LOG_ENTRY, &[index])
    }

    /// First key past all entries.
    pub(crate) fn entries_end(self) -> Vec<u8> {
        self.tagged(LOG_ENTRY + 1, &[])
    }

    pub(crate) fn marker(self) -> Vec<u8> {
        self.tagged(LOG_MARKER, &[])
    }

    /// The key that records that the entry at `freeing` freed the blob of the entry at `blob`.
    pub(crate) fn freed(self, freeing: LogIndex, blob: LogIndex) -> Vec<u8> {
        self.tagged(LOG_FREED, &[freeing, blob])
    }

    /// All records of blobs freed by entries up to and including `upto`.
    pub(crate) fn freed_through(self, upto: LogIndex) -> KeyRange {
        let to = upto.0.checked_add(1).map_or_else(
            || self.tagged(LOG_FREED + 1, &[]),
            |past| self.tagged(LOG_FREED, &[LogIndex(past)]),
        );
        KeyRange::new(self.tagged(LOG_FREED, &[]), to)
    }

    pub(crate) fn blob(self, index: LogIndex) -> Vec<u8> {
        self.join(&index.0.to_be_bytes())
    }

    pub(crate) fn vote(self) -> Vec<u8> {
        self.tagged(VOTE_VOTE, &[])
    }
}

/// The replica at the start of a key.
pub(crate) fn replica_of(key: &[u8]) -> Option<ReplicaId> {
    key.first_chunk().map(|id| ReplicaId(u64::from_be_bytes(*id)))
}

/// The index at the end of a key of an entry, a blob or a freed-blob record.
pub(crate) fn last_index(key: &[u8]) -> Option<LogIndex> {
    let (_, index) = key.split_last_chunk::<8>()?;
    Some(LogIndex(u64::from_be_bytes(*index)))
}

pub(crate) fn blob_parts(key: &BlobKey) -> (ReplicaId, LogIndex) {
    (
        replica_of(key).unwrap_or(ReplicaId(0)),
        last_index(key).unwrap_or(LogIndex(0)),
    )
}

/// All keys of a replica, in any generation.
pub(crate) fn of_replica(replica: ReplicaId) -> KeyRange {
    KeyRange::prefix(&replica.0.to_be_bytes())
}

/// The key of the row that lists the freed blocks of a pack.
pub(crate) fn cleared_blocks(group: GroupId, pack: u64) -> Vec<u8> {
    [&0_u64.to_be_bytes()[..], &group.0.to_be_bytes(), &pack.to_be_bytes()].concat()
}

/// The key of the row that marks an unfinished adoption.
pub(crate) fn adoption(group: GroupId) -> Vec<u8> {
    [&[SHELF_ADOPTION][..], &group.0.to_be_bytes()].concat()
}

/// The key range of those rows.
pub(crate) fn adoptions() -> KeyRange {
    KeyRange::prefix(&[SHELF_ADOPTION])
}

/// The first index whose blob key is at or after `key`, within the prefix of `key`.
pub(crate) fn index_at(key: &[u8]) -> LogIndex {
    match key.get(PREFIX_BYTES..).and_then(<[u8]>::split_first_chunk::<8>) {
        None => LogIndex(0),
        Some((index, rest)) => LogIndex(u64::from_be_bytes(*index).saturating_add(u64::from(!rest.is_empty()))),
    }
}

/// The key of a replica's record.
pub(crate) fn replica_record(replica: ReplicaId) -> Vec<u8> {
    shelf_key(SHELF_REPLICA, replica)
}

/// The key range of all replica records.
pub(crate) fn replica_records() -> KeyRange {
    KeyRange::prefix(&[SHELF_REPLICA])
}

/// The key of the last batch number.
pub(crate) fn sequence() -> Vec<u8> {
    vec![SHELF_SEQUENCE]
}

/// The key of the second copy of a replica's vote. The copy is in a different column, so that one bad block cannot destroy both.
pub(crate) fn vote_copy(replica: ReplicaId) -> Vec<u8> {
    shelf_key(SHELF_VOTE_COPY, replica)
}

/// The key of the running scrub's progress.
pub(crate) fn scrub() -> Vec<u8> {
    vec![SHELF_SCRUB]
}

/// The key of the last complete scrub's result.
pub(crate) fn last_scrub() -> Vec<u8> {
    vec![SHELF_LAST_SCRUB]
}

fn shelf_key(tag: u8, replica: ReplicaId) -> Vec<u8> {
    let mut key = vec![tag];
    key.extend_from_slice(&replica.0.to_be_bytes());
    key
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_sort_by_index_between_marker_and_freed_records() {
        let prefix = Prefix::new(ReplicaId(7), PERMANENT_GENERATION);
        let keys = [
            prefix.start(),
            prefix.marker(),
            prefix.entry(LogIndex(0)),
            prefix.entry(LogIndex(255)),
            prefix.entry(LogIndex(256)),
            prefix.entry(LogIndex(u64::MAX)),
            prefix.entries_end(),
            prefix.freed(LogIndex(1), LogIndex(0)),
            prefix.end(),
        ];
        assert!(keys.is_sorted());
        assert_eq!(last_index(&prefix.entry(LogIndex(256))), Some(LogIndex(256)));
    }

    #[test]
    fn freed_range_ends_with_its_last_freeing_entry() {
        let prefix = Prefix::new(ReplicaId(7), FIRST_GENERATION);
        let range = prefix.freed_through(LogIndex(5));
        let inside = |freeing| {
            let key = prefix.freed(LogIndex(freeing), LogIndex(1));
            key >= range.from && key < *range.to.as_ref().expect("bounded")
        };
        assert!(inside(0) && inside(5) && !inside(6));
    }
}
