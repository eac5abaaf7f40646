//! Estimates how many bytes of its own blobs a receiver will copy into a snapshot, and how many blobs it lacks. No row has the stored
//! size of a blob, and reading all blobs would take hours, so this counts blobs in the staged rows and reads a sample.

use std::ops::Range;

use mail_model::LogIndex;
use shelf::{ShelfError, StateView};

use super::SnapshotError;
use crate::limits::{SPACE_SAMPLE_BLOBS_MAX, SPACE_SAMPLE_RANGES};
use crate::raft::machine::Machine;
use crate::types::LogId;

impl Machine {
    /// The bytes of the blobs that the staged rows refer to, that this replica has, and that are not staged yet. Blocks on the disk.
    pub(crate) fn estimate_local_copy_bytes(&self, last: LogId) -> Result<u64, SnapshotError> {
        let staged = self.staging_for(last)?.view()?;
        let (end, mut bytes) = (self.applied().borrow().0 + 1, 0);
        for range in sample_ranges(0..end) {
            let (count, indexes) = self.count_blobs(&staged, range)?;
            let sample = |quarter: usize| indexes.get(indexes.len() * quarter / 4);
            let samples = [1, 3].into_iter().filter_map(sample);
            bytes += count * samples.map(|index| self.bytes_to_copy(&staged, *index)).sum::<u64>() / 2;
        }
        Ok(bytes)
    }

    /// The number of blobs in the staged rows whose entries this replica has not applied, by range. Blocks on the disk.
    pub(crate) fn count_unapplied_blobs(&self, last: LogId) -> Result<Vec<(Range<u64>, u64)>, SnapshotError> {
        let staged = self.staging_for(last)?.view()?;
        let count = |range: Range<u64>| Ok((range.clone(), self.count_blobs(&staged, range)?.0));
        let first = self.applied().borrow().0 + 1;
        sample_ranges(first..last.index + 1).map(count).collect()
    }

    /// The estimated number of blobs in a range that is not empty, and the first of them.
    fn count_blobs(&self, staged: &StateView, range: Range<u64>) -> Result<(u64, Vec<LogIndex>), ShelfError> {
        let limit = SPACE_SAMPLE_BLOBS_MAX.min(usize::try_from(range.end - range.start).unwrap_or(usize::MAX));
        let mut indexes = self.app().live_blobs(staged, LogIndex(range.start), limit)?;
        indexes.retain(|index| range.contains(&index.0));
        let count = match indexes.last() {
            Some(last) if indexes.len() == limit => {
                limit as u64 * (range.end - range.start) / (last.0 + 1 - range.start)
            }
            _ => indexes.len() as u64,
        };
        Ok((count, indexes))
    }

    /// A blob in a pack is not copied. An unreadable blob counts as absent: the transfer deals with it.
    fn bytes_to_copy(&self, staged: &StateView, index: LogIndex) -> u64 {
        if matches!(self.store().packed_checksum(index), Ok(Some(_))) || matches!(staged.blob(index), Ok(Some(_))) {
            return 0;
        }
        let record = self.store().blob(index).ok().flatten();
        record.map_or(0, |record| record.len() as u64)
    }
}

/// Divides log indexes into at most [`SPACE_SAMPLE_RANGES`] ranges, none of them empty.
fn sample_ranges(all: Range<u64>) -> impl Iterator<Item = Range<u64>> {
    let len = all.end.saturating_sub(all.start).div_ceil(SPACE_SAMPLE_RANGES);
    let ranges = (0..SPACE_SAMPLE_RANGES)
        .map(move |number| all.start + number * len..all.end.min(all.start + (number + 1) * len));
    ranges.filter(|range| !range.is_empty())
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use mail_model::{GroupId, ReplicaId};
    use shelf::{LogEntry, MemDisk, ReplicaStore, Shelf};

    use super::*;
    use crate::api::Token;
    use crate::raft::snapshot::tests::{log_id_at, machine};
    use crate::record::Record;

    /// Sizes between 1 and 200 bytes, in no order.
    fn blob(index: u64) -> Bytes {
        let hash = blake3::hash(&index.to_be_bytes());
        vec![0; usize::from(hash.as_bytes()[0] % 200) + 1].into()
    }

    fn store_with(indexes: &[u64]) -> ReplicaStore {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let blob_at = |index| indexes.binary_search(&index).is_ok().then(|| blob(index));
        let entry = |index| LogEntry::new(LogIndex(index), Bytes::new(), blob_at(index));
        let entries = (0..=indexes[indexes.len() - 1]).map(entry);
        store.append(entries.collect(), Box::new(|done| done.unwrap()));
        shelf.pump();
        store
    }

    fn estimate(store: ReplicaStore, applied: u64, live: &'static [u64], staged: &[u64]) -> u64 {
        let (machine, last) = (machine(store, live), log_id_at(applied + 9));
        machine.applied().replace(Token(applied));
        let blobs = staged.iter().map(|index| (LogIndex(*index), blob(*index)));
        let staging = machine.store().stage(&last.to_record()).unwrap();
        staging.put_blobs(blobs).unwrap();
        drop(staging);
        machine.estimate_local_copy_bytes(last).unwrap()
    }

    fn bytes_of(indexes: &[u64]) -> u64 {
        indexes.iter().map(|index| blob(*index).len() as u64).sum()
    }

    #[test]
    fn deleted_staged_and_unapplied_blobs_need_no_copy() {
        let bytes = estimate(store_with(&[1, 2, 3, 4, 8]), 5, &[2, 3, 4, 5, 8], &[3]);
        assert_eq!(bytes, bytes_of(&[2, 4]));
    }

    #[test]
    fn estimate_of_a_large_group_is_within_the_margin() {
        // An import that fills its parts of the log, and then a body in every tenth entry.
        let indexes = Vec::from_iter((0..150_000).filter(|index| *index < 70_000 || index % 10 == 0)).leak();
        let (bytes, exact) = (estimate(store_with(indexes), 150_000, indexes, &[]), bytes_of(indexes));
        assert!(
            bytes.abs_diff(exact) * 100 < exact * crate::limits::SPACE_MARGIN_PERCENT,
            "{bytes} for {exact}"
        );
    }
}
