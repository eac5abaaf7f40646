//! The snapshot receiver. It stages rows and blobs alongside its current state.

use bytes::Bytes;
use mail_model::LogIndex;
use shelf::piece::PieceError;
use shelf::{ShelfError, Staging, piece};

use crate::limits::{COPY_BLOBS_MAX, COPY_MISSING_BLOBS_MAX};
use crate::raft::machine::{GroupSnapshot, GroupSnapshotMeta, Machine, RaftSnapshot};
use crate::raft::pieces::intact_record;
use crate::record::Record;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::types::{LogId, StoredMembership};

/// The length of a BLAKE3 hash.
const HASH_BYTES: u32 = 32;

/// One step at the receiver. Blocks on the disk.
impl Machine {
    /// Handles one staging step, but not the install. Also returns the bytes moved.
    pub(crate) fn handle_snapshot_step(
        &self,
        row: RequestRow,
        body: Bytes,
    ) -> Result<(ReplyRow, usize), SnapshotError> {
        let bytes = body.len();
        match row {
            RequestRow::SnapshotRows {
                last,
                lengths,
                is_continuation: continues,
                ..
            } => self.receive_rows(last.into(), continues, &lengths, body)?,
            RequestRow::SnapshotBlob { last, index, .. } => {
                let length = rpc::len_u32(&body);
                self.receive_blobs(last.into(), &[(index, length)], body)?;
            }
            RequestRow::SnapshotBlobs { last, blobs, .. } => self.receive_blobs(last.into(), &blobs, body)?,
            RequestRow::SnapshotMissingBlobs { last, from, .. } => {
                return Ok(self.missing_blobs(last.into(), from)?.reply());
            }
            RequestRow::SnapshotReuse { last, blobs, .. } => {
                return Ok(self.reuse_blobs(last.into(), blobs, body)?.reply());
            }
            _ => return Err(SnapshotError::NotAStep),
        }
        Ok((ReplyRow::Done, bytes))
    }

    fn receive_rows(
        &self,
        last: LogId,
        is_continuation: bool,
        lengths: &[(u32, u32)],
        mut body: Bytes,
    ) -> Result<(), SnapshotError> {
        let staging = if is_continuation {
            self.staging_for(last)?
        } else if self.store().shelf().is_adopting(self.store().group())? {
            return Err(SnapshotError::Adopting);
        } else {
            self.store().stage(&last.to_record())?
        };
        let mut rows = Vec::with_capacity(lengths.len());
        for (key_len, value_len) in lengths {
            let key = rpc::take(&mut body, *key_len)?;
            rows.push((key, rpc::take(&mut body, *value_len)?));
        }
        Ok(staging.put_state(rows)?)
    }

    pub(super) fn staging_for(&self, last: LogId) -> Result<Staging<'_>, SnapshotError> {
        let staged = self.store().staged(&last.to_record());
        staged.ok_or(SnapshotError::Superseded(LogIndex(last.index)))
    }

    /// One page of the missing blobs that the staged state refers to. It is longer if the shelf has nothing to read for it.
    fn missing_blobs(&self, last: LogId, from: LogIndex) -> Result<MissingBlobs, SnapshotError> {
        let (staging, applied) = (self.staging_for(last)?, self.applied().borrow().0);
        let mut page = self.check_blobs(&staging, from)?;
        while let Some(next) = page.next
            && next.0 > applied
            && page.read_bytes == 0
            && !page.may_reuse
            && page.blobs.len() < COPY_MISSING_BLOBS_MAX
        {
            let more = self.check_blobs(&staging, next)?;
            let blobs = [page.blobs, more.blobs].concat();
            page = MissingBlobs { blobs, ..more };
        }
        Ok(page)
    }

    /// Checks for [`COPY_BLOBS_MAX`] blobs, and stages those that the replica has.
    fn check_blobs(&self, staging: &Staging<'_>, from: LogIndex) -> Result<MissingBlobs, SnapshotError> {
        let live_indexes = self.app().live_blobs(&staging.view()?, from, COPY_BLOBS_MAX)?;
        let next = live_indexes
            .last()
            .filter(|_| live_indexes.len() >= COPY_BLOBS_MAX)
            .map(|last| LogIndex(last.0 + 1));
        let is_live = |index: LogIndex| live_indexes.binary_search(&index).is_ok();
        let is_intact = |record: &[u8]| piece::verify(&Bytes::copy_from_slice(record)).is_ok();
        let range = from..next.unwrap_or(LogIndex(u64::MAX));
        let mut read_bytes = 0;
        let staged = staging.retain_blobs(range, |index, record| {
            read_bytes += record.map_or(0, <[u8]>::len);
            is_live(index) && record.is_none_or(is_intact)
        })?;
        let (applied, shelf) = (self.applied().borrow().0, self.store().shelf().label());
        let unstaged = Vec::from_iter(live_indexes.into_iter().filter(|index| !staged.contains(index)));
        // A local body need not be sent. An unapplied entry may be uncommitted, though, and may then be another leader's entry
        // with a different body.
        let linked = staging.link_own_blobs(&unstaged[..unstaged.partition_point(|index| index.0 <= applied)])?;
        let mut blobs = Vec::new();
        for index in unstaged.into_iter().filter(|index| !linked.contains(index)) {
            let local_record = if index.0 <= applied {
                intact_record(shelf, self.store().blob(index))?
            } else {
                None
            };
            match local_record {
                Some(record) => read_bytes += self.stage_blobs(staging, vec![(index, record)], Source::Shelf)?,
                None => blobs.push(index),
            }
        }
        let may_reuse = !blobs.is_empty() && staging.may_reuse_blobs()?;
        Ok(MissingBlobs {
            blobs,
            next,
            may_reuse,
            read_bytes,
        })
    }

    /// Reuses the `blobs` that the group's retired replicas left on this shelf, if they match `checksums`. Returns the blobs that
    /// are still missing.
    fn reuse_blobs(
        &self,
        last: LogId,
        blobs: Vec<LogIndex>,
        mut checksums: Bytes,
    ) -> Result<MissingBlobs, SnapshotError> {
        let staging = self.staging_for(last)?;
        let retired_views = self.store().shelf().inactive_replica_views(self.store().group())?;
        let shelf = self.store().shelf().label();
        let mut missing = MissingBlobs::default();
        for index in blobs {
            let checksum = rpc::take(&mut checksums, HASH_BYTES)?;
            let matches_hash =
                |record: &Bytes| piece::summary(record).is_ok_and(|candidate| candidate.value[..] == checksum[..]);
            let mut candidate = None;
            for view in &retired_views {
                if candidate.is_none() {
                    let record = intact_record(shelf, view.blob(index))?.filter(matches_hash);
                    candidate = record.map(|record| (view, record));
                }
            }
            match candidate {
                Some((view, record)) if staging.link_blob(view, index, &record)? => {
                    missing.read_bytes += self.count_rebuilt(record.len(), Source::Shelf)
                }
                Some((_, record)) => {
                    missing.read_bytes += self.stage_blobs(&staging, vec![(index, record)], Source::Shelf)?
                }
                None => missing.blobs.push(index),
            }
        }
        Ok(missing)
    }

    fn receive_blobs(&self, last: LogId, blobs: &[(LogIndex, u32)], mut body: Bytes) -> Result<(), SnapshotError> {
        let mut records = Vec::with_capacity(blobs.len());
        for (index, length) in blobs {
            let record = rpc::take(&mut body, *length)?;
            match piece::verify(&record) {
                Ok(_) | Err(PieceError::Lost) => records.push((*index, record)),
                Err(error @ PieceError::Unknown { .. }) => return Err(SnapshotError::Newer(*index, error)),
                Err(error) => return Err(SnapshotError::Damaged(*index, error)),
            }
        }
        self.stage_blobs(&self.staging_for(last)?, records, Source::Network)?;
        Ok(())
    }

    /// Stages blobs and returns their size in bytes.
    fn stage_blobs(
        &self,
        staging: &Staging<'_>,
        blobs: Vec<(LogIndex, Bytes)>,
        source: Source,
    ) -> Result<usize, ShelfError> {
        let bytes: usize = blobs.iter().map(|(_, record)| record.len()).sum();
        staging.put_blobs(blobs)?;
        Ok(self.count_rebuilt(bytes, source))
    }

    /// Adds to the metric, and returns `bytes`.
    fn count_rebuilt(&self, bytes: usize, source: Source) -> usize {
        let shelf = self.store().shelf().label().name.to_string();
        metrics::counter!("holdfast_rebuilt_bytes_total", "shelf" => shelf, "from" => source.as_str())
            .increment(bytes as u64);
        bytes
    }

    /// The staged snapshot, ready to install.
    pub(crate) fn staged_snapshot(
        &self,
        last: LogId,
        membership: StoredMembership,
    ) -> Result<RaftSnapshot, SnapshotError> {
        Ok(RaftSnapshot {
            meta: GroupSnapshotMeta {
                last_log_id: Some(last),
                last_membership: membership,
            },
            snapshot: GroupSnapshot::Staged(self.staging_for(last)?.complete()?),
        })
    }
}

/// The blobs that a receiver lacks.
#[derive(Debug, Default)]
struct MissingBlobs {
    blobs: Vec<LogIndex>,
    /// The start of the next page.
    next: Option<LogIndex>,
    /// Retired replicas of the group have left blobs on the receiver's shelf.
    may_reuse: bool,
    /// Bytes read from the blobs that the receiver already has.
    read_bytes: usize,
}

impl MissingBlobs {
    fn reply(self) -> (ReplyRow, usize) {
        let (blobs, next, may_reuse) = (self.blobs, self.next, self.may_reuse);
        (ReplyRow::MissingBlobs { blobs, next, may_reuse }, self.read_bytes)
    }
}

/// Where a blob came from.
#[derive(Clone, Copy)]
enum Source {
    Network,
    Shelf,
}

impl Source {
    fn as_str(self) -> &'static str {
        match self {
            Self::Network => "network",
            Self::Shelf => "shelf",
        }
    }
}

/// Why a transfer step failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SnapshotError {
    #[error(transparent)]
    Shelf(#[from] ShelfError),
    #[error(transparent)]
    Record(#[from] crate::record::RecordError),
    #[error("blob {0} arrived damaged: {1}")]
    Damaged(LogIndex, PieceError),
    /// The blob may be valid, but only a later release can accept it.
    #[error("blob {0} was written by a later version: {1}")]
    Newer(LogIndex, PieceError),
    #[error("the snapshot up to {0} is not the one being staged")]
    Superseded(LogIndex),
    #[error("the shelf is still listing the bodies that its earlier database has left")]
    Adopting,
    #[error("the request is not a snapshot staging step")]
    NotAStep,
}

#[cfg(test)]
mod tests {
    use mail_model::{GroupId, Level, LevelMark, ReplicaId};
    use shelf::{Crash, ErrorClass, LogEntry, MemDisk, ReplicaStore, SharedPool, Shelf};

    use super::*;
    use crate::api::Token;
    use crate::raft::conformance::{CloseOnDrop, shelf_in};
    use crate::raft::pieces::newer_format_record;
    use crate::raft::snapshot::tests::{body, log_id_at, machine, record};

    /// A replica whose log has blobs at 1 and 3.
    fn replica(shelf: &Shelf, id: u64) -> ReplicaStore {
        let store = shelf.create_replica(ReplicaId(id), GroupId(1)).unwrap();
        let blob = |index| (index % 2 == 1).then(|| record(&format!("body {index}")));
        let entries = (0..=3).map(|index| LogEntry::new(LogIndex(index), Bytes::from_static(b"head"), blob(index)));
        store.append(entries.collect(), Box::new(|done| done.unwrap()));
        shelf.pump();
        store
    }

    fn missing_blobs(machine: &Machine, last: LogId) -> Vec<u64> {
        let missing = machine.missing_blobs(last, LogIndex(0)).unwrap();
        missing.blobs.into_iter().map(|index| index.0).collect()
    }

    #[test]
    fn blob_of_an_unapplied_entry_is_not_reused_for_a_snapshot() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let (machine, last) = (machine(replica(&shelf, 1), &[3]), log_id_at(9));
        machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
        assert_eq!(missing_blobs(&machine, last), [3]);
        machine.applied().replace(Token(3));
        assert!(missing_blobs(&machine, last).is_empty());
    }

    #[test]
    fn own_blobs_in_packs_are_staged_without_a_read_up_to_the_applied_index() {
        let (root, pool) = (tempfile::tempdir().unwrap(), SharedPool::new(1, 1 << 20).unwrap());
        let shelf = CloseOnDrop(shelf_in(root.path(), &pool));
        shelf.0.raise_level(&LevelMark::of(Level::ONE_ZERO)).unwrap();
        let store = shelf.0.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let entries = (0..=5).map(|index| LogEntry::new(LogIndex(index), Bytes::new(), Some(body(index))));
        store.append(entries.collect(), Box::new(|done| done.unwrap()));
        store.wait_written(LogIndex(5)).unwrap();
        shelf.0.collector(u64::MAX, 1_000).step().unwrap();
        let (machine, last) = (machine(store, &[1, 2, 4, 5]), log_id_at(9));
        machine.applied().replace(Token(4));
        for _ in 0..2 {
            machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
            let missing = machine.missing_blobs(last, LogIndex(0)).unwrap();
            assert_eq!((missing.blobs, missing.read_bytes), (vec![LogIndex(5)], 0));
        }
        let staged_view = machine.staging_for(last).unwrap().view().unwrap();
        assert!(staged_view.blob(LogIndex(4)).unwrap() == Some(body(4)));
    }

    #[test]
    fn restarted_transfer_reuses_staged_blobs_except_freed_ones() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let first = machine(store.clone(), &[5, 6, 7]);
        first.receive_rows(log_id_at(8), false, &[], Bytes::new()).unwrap();
        assert_eq!(missing_blobs(&first, log_id_at(8)), [5, 6, 7]);
        let blob_record = record("x");
        let sent = [5, 6].map(|index| (LogIndex(index), rpc::len_u32(&blob_record)));
        let records = Bytes::from([&blob_record[..], &blob_record[..]].concat());
        first.receive_blobs(log_id_at(8), &sent, records).unwrap();
        // Another leader with a later snapshot, in which the body of entry 5 is deleted.
        let second = machine(store.clone(), &[6, 7, 9]);
        second.receive_rows(log_id_at(10), false, &[], Bytes::new()).unwrap();
        assert_eq!(missing_blobs(&second, log_id_at(10)), [7, 9]);
        let staged_view = store.stage(&log_id_at(10).to_record()).unwrap().view().unwrap();
        assert!(staged_view.blob(LogIndex(5)).unwrap().is_none() && staged_view.blob(LogIndex(6)).unwrap().is_some());
    }

    #[test]
    fn late_step_of_another_transfer_is_refused_without_damage() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let machine = machine(shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap(), &[]);
        let row = |key: &'static [u8]| ([(1, 0)], Bytes::from_static(key));
        let (lengths, a) = row(b"a");
        machine.receive_rows(log_id_at(8), false, &lengths, a.clone()).unwrap();
        machine.receive_rows(log_id_at(9), false, &lengths, a.clone()).unwrap();
        let late_result = machine.receive_rows(log_id_at(8), true, &lengths, a);
        assert!(
            matches!(late_result, Err(SnapshotError::Superseded(_))),
            "{late_result:?}"
        );
        assert!(
            machine
                .staged_snapshot(log_id_at(8), StoredMembership::default())
                .is_err()
        );
        let (lengths, b) = row(b"b");
        machine.receive_rows(log_id_at(9), true, &lengths, b).unwrap();
        let staged_view = machine.staging_for(log_id_at(9)).unwrap().view().unwrap();
        assert!(staged_view.get(b"a").unwrap().is_some() && staged_view.get(b"b").unwrap().is_some());
    }

    #[test]
    fn transfer_restarts_if_a_power_cut_may_have_lost_steps() {
        let disk = MemDisk::new("mem");
        let shelf = Shelf::simulated(disk.open()).unwrap();
        let machine_before = machine(shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap(), &[]);
        let row = |key: &'static [u8]| ([(1, 0)], Bytes::from_static(key));
        let ((lengths, a), (_, b)) = (row(b"a"), row(b"b"));
        machine_before
            .receive_rows(log_id_at(8), false, &lengths, a.clone())
            .unwrap();
        disk.crash(Crash::LoseUnsynced);
        let shelf = Shelf::simulated(disk.open()).unwrap();
        let machine_after = machine(shelf.replica(ReplicaId(1)).unwrap(), &[]);
        let next = machine_after.receive_rows(log_id_at(8), true, &lengths, b.clone());
        assert!(matches!(next, Err(SnapshotError::Superseded(_))), "{next:?}");
        machine_after.receive_rows(log_id_at(8), false, &lengths, a).unwrap();
        machine_after.receive_rows(log_id_at(8), true, &lengths, b).unwrap();
        let staged_view = machine_after.staging_for(log_id_at(8)).unwrap().view().unwrap();
        assert!(staged_view.get(b"a").unwrap().is_some() && staged_view.get(b"b").unwrap().is_some());
    }

    #[test]
    fn retired_replicas_blobs_are_reused_only_if_checksums_match() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let lost = replica(&shelf, 1);
        shelf.retire_replica(lost.id()).unwrap();
        let store = shelf.create_replica(ReplicaId(2), GroupId(1)).unwrap();
        let (machine, last) = (machine(store, &[1, 3, 4]), log_id_at(9));
        machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
        let missing = machine.missing_blobs(last, LogIndex(0)).unwrap();
        assert!(missing.may_reuse);
        // The group was recovered from a replica with a different entry at index 3, and has an entry at index 4 that was never on
        // this shelf.
        let checksums = ["body 1", "another body", "body 4"].map(|text| *blake3::hash(text.as_bytes()).as_bytes());
        let checksums = Bytes::from(checksums.concat());
        assert_eq!(
            machine.reuse_blobs(last, missing.blobs, checksums).unwrap().blobs,
            [3, 4].map(LogIndex)
        );
        assert_eq!(missing_blobs(&machine, last), [3, 4]);
    }

    #[test]
    fn shelf_without_retired_replicas_is_searched_once_for_each_transfer() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let other = replica(&shelf, 1);
        let store = shelf.create_replica(ReplicaId(2), GroupId(1)).unwrap();
        let (machine, last) = (machine(store, &[1, 3]), log_id_at(9));
        let may_reuse = || machine.missing_blobs(last, LogIndex(0)).unwrap().may_reuse;
        machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
        assert!(!may_reuse());
        shelf.retire_replica(other.id()).unwrap();
        assert!(!may_reuse());
        machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
        assert!(may_reuse());
    }

    #[test]
    fn page_of_missing_blobs_is_long_only_while_the_shelf_reads_nothing() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let other = replica(&shelf, 1);
        let store = shelf.create_replica(ReplicaId(2), GroupId(1)).unwrap();
        let (machine, last) = (machine(store, Vec::from_iter(1..=300).leak()), log_id_at(300));
        let page = |from| {
            let page = machine.missing_blobs(last, LogIndex(from)).unwrap();
            let blobs = Vec::from_iter(page.blobs.iter().map(|index| index.0));
            (blobs, page.next.map(|next| next.0))
        };
        machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
        assert_eq!(page(0), (Vec::from_iter(1..=256), Some(257)));
        assert_eq!(page(257), (Vec::from_iter(257..=300), None));

        let sent = [(LogIndex(128), rpc::len_u32(&record("x")))];
        machine.receive_blobs(last, &sent, record("x")).unwrap();
        assert_eq!(page(0), (Vec::from_iter(1..=127), Some(129)));

        shelf.retire_replica(other.id()).unwrap();
        machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
        assert_eq!(page(0), (Vec::from_iter(1..=64), Some(65)));
    }

    #[test]
    fn blob_from_a_newer_version_is_not_replaced_or_reported_damaged() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let (index, newer) = (LogIndex(1), newer_format_record());
        let entry = |index, blob| LogEntry::new(index, Bytes::from_static(b"head"), blob);
        let entries = vec![entry(LogIndex(0), None), entry(index, Some(newer.clone()))];
        store.append(entries, Box::new(|done| done.unwrap()));
        shelf.pump();
        let (machine, last) = (machine(store.clone(), &[1]), log_id_at(9));
        machine.applied().replace(Token(1));
        machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
        let error = machine.missing_blobs(last, index).unwrap_err();
        assert!(
            matches!(&error, SnapshotError::Shelf(error) if error.class() == ErrorClass::Newer),
            "{error}"
        );
        assert_eq!(store.blob(index).unwrap(), Some(newer.clone()));
        let receive_result = machine.receive_blobs(last, &[(index, rpc::len_u32(&newer))], newer);
        assert!(
            matches!(receive_result, Err(SnapshotError::Newer(..))),
            "{receive_result:?}"
        );
    }

    #[test]
    fn blob_that_arrives_damaged_stays_missing() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let (machine, last) = (machine(store, &[5]), log_id_at(8));
        machine.receive_rows(last, false, &[], Bytes::new()).unwrap();
        let mut damaged = record("x").to_vec();
        *damaged.last_mut().unwrap() ^= 1;
        let sent = [(LogIndex(5), rpc::len_u32(&damaged))];
        let receive_result = machine.receive_blobs(last, &sent, Bytes::from(damaged));
        assert!(
            matches!(receive_result, Err(SnapshotError::Damaged(..))),
            "{receive_result:?}"
        );
        assert_eq!(missing_blobs(&machine, last), [5]);
    }
}
