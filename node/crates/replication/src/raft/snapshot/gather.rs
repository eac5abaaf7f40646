//! The snapshot receiver. It stages rows and blobs beside its current state.

use bytes::Bytes;
use mail_model::LogIndex;
use shelf::piece::PieceError;
use shelf::{ShelfError, Staging, piece};

use crate::limits::COPY_BLOBS_MAX;
use crate::raft::machine::{GroupSnapshot, GroupSnapshotMeta, Machine, RaftSnapshot};
use crate::raft::pieces::whole;
use crate::record::Record;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::types::{LogId, StoredMembership};

/// The length of a BLAKE3 hash.
const VALUE_BYTES: u32 = 32;

/// One step at the receiver. Blocks on the disk.
impl Machine {
    /// Handles one staging step, but not the install. Also returns the bytes moved.
    pub(crate) fn take_step(&self, row: RequestRow, rest: Bytes) -> Result<(ReplyRow, usize), SnapshotError> {
        let bytes = rest.len();
        match row {
            RequestRow::SnapshotRows {
                last,
                lengths,
                continues,
                ..
            } => self.take_rows(last.into(), continues, &lengths, rest)?,
            RequestRow::SnapshotBlob { last, index, .. } => {
                let length = rpc::len_u32(&rest);
                self.take_blobs(last.into(), &[(index, length)], rest)?;
            }
            RequestRow::SnapshotBlobs { last, blobs, .. } => self.take_blobs(last.into(), &blobs, rest)?,
            RequestRow::SnapshotLacks { last, from, .. } => return Ok(self.lacking(last.into(), from)?.reply()),
            RequestRow::SnapshotReuse { last, blobs, .. } => return Ok(self.reuse(last.into(), blobs, rest)?.reply()),
            _ => return Err(SnapshotError::NoStep),
        }
        Ok((ReplyRow::Done, bytes))
    }

    fn take_rows(
        &self,
        last: LogId,
        continues: bool,
        lengths: &[(u32, u32)],
        mut rest: Bytes,
    ) -> Result<(), SnapshotError> {
        let staging = match continues {
            true => self.staged(last)?,
            false => self.store().stage(&last.to_record())?,
        };
        let mut rows = Vec::with_capacity(lengths.len());
        for (key_len, value_len) in lengths {
            let key = rpc::take(&mut rest, *key_len)?;
            rows.push((key, rpc::take(&mut rest, *value_len)?));
        }
        Ok(staging.put_state(rows)?)
    }

    fn staged(&self, last: LogId) -> Result<Staging<'_>, SnapshotError> {
        let staged = self.store().staged(&last.to_record());
        staged.ok_or(SnapshotError::Overtaken(LogIndex(last.index)))
    }

    /// One page of the missing blobs that the staged state refers to.
    fn lacking(&self, last: LogId, from: LogIndex) -> Result<Lacking, SnapshotError> {
        let staging = self.staged(last)?;
        let live = self.app().live_blobs(&staging.view()?, from, COPY_BLOBS_MAX)?;
        let next = live
            .last()
            .filter(|_| live.len() >= COPY_BLOBS_MAX)
            .map(|last| LogIndex(last.0 + 1));
        let is_live = |index: LogIndex| live.binary_search(&index).is_ok();
        let is_whole = |record: &[u8]| piece::verify(&Bytes::copy_from_slice(record)).is_ok();
        let range = from..next.unwrap_or(LogIndex(u64::MAX));
        let mut read_bytes = 0;
        let gathered = staging.sort_blobs(range, |index, record| {
            read_bytes += record.len();
            is_live(index) && is_whole(record)
        })?;
        let (applied, shelf) = (self.applied().borrow().0, self.store().shelf().label());
        let mut blobs = Vec::new();
        for index in live.into_iter().filter(|index| !gathered.contains(index)) {
            // An intact local body need not be sent. An unapplied entry may be uncommitted, though: it may then be another
            // leader's entry with a different body.
            let own = match index.0 <= applied {
                true => whole(shelf, self.store().blob(index))?,
                false => None,
            };
            match own {
                Some(record) => read_bytes += self.gather_blobs(&staging, vec![(index, record)], Source::Shelf)?,
                None => blobs.push(index),
            }
        }
        let may_reuse = !blobs.is_empty() && !self.store().left_behind()?.is_empty();
        Ok(Lacking {
            blobs,
            next,
            may_reuse,
            read_bytes,
        })
    }

    /// Reuses those of these blobs that the group's retired replicas left on this shelf, if they match the checksums in `values`.
    /// Returns the others.
    fn reuse(&self, last: LogId, blobs: Vec<LogIndex>, mut values: Bytes) -> Result<Lacking, SnapshotError> {
        let (staging, left) = (self.staged(last)?, self.store().left_behind()?);
        let shelf = self.store().shelf().label();
        let mut lacking = Lacking::default();
        for index in blobs {
            let value = rpc::take(&mut values, VALUE_BYTES)?;
            let is_it = |record: &Bytes| piece::summary(record).is_ok_and(|found| found.value[..] == value[..]);
            let mut found = None;
            for view in &left {
                found = found.or(whole(shelf, view.blob(index))?.filter(is_it));
            }
            match found {
                Some(record) => {
                    lacking.read_bytes += self.gather_blobs(&staging, vec![(index, record)], Source::Shelf)?
                }
                None => lacking.blobs.push(index),
            }
        }
        Ok(lacking)
    }

    fn take_blobs(&self, last: LogId, blobs: &[(LogIndex, u32)], mut rest: Bytes) -> Result<(), SnapshotError> {
        let mut records = Vec::with_capacity(blobs.len());
        for (index, length) in blobs {
            let record = rpc::take(&mut rest, *length)?;
            match piece::verify(&record) {
                Ok(_) | Err(PieceError::Lost) => records.push((*index, record)),
                Err(error @ PieceError::Unknown { .. }) => return Err(SnapshotError::Newer(*index, error)),
                Err(error) => return Err(SnapshotError::Damaged(*index, error)),
            }
        }
        self.gather_blobs(&self.staged(last)?, records, Source::Network)?;
        Ok(())
    }

    /// Stages blobs and returns their size in bytes.
    fn gather_blobs(&self, to: &Staging<'_>, blobs: Vec<(LogIndex, Bytes)>, from: Source) -> Result<usize, ShelfError> {
        let shelf = self.store().shelf().label().name.to_string();
        let bytes: usize = blobs.iter().map(|(_, record)| record.len()).sum();
        to.put_blobs(blobs)?;
        metrics::counter!("holdfast_rebuilt_bytes_total", "shelf" => shelf, "from" => from.as_str())
            .increment(bytes as u64);
        Ok(bytes)
    }

    /// The staged snapshot, ready to install.
    pub(crate) fn gathered(&self, last: LogId, membership: StoredMembership) -> Result<RaftSnapshot, SnapshotError> {
        Ok(RaftSnapshot {
            meta: GroupSnapshotMeta {
                last_log_id: Some(last),
                last_membership: membership,
            },
            snapshot: GroupSnapshot::Staged(self.staged(last)?.complete()?),
        })
    }
}

/// The blobs that a receiver lacks.
#[derive(Debug, Default)]
struct Lacking {
    blobs: Vec<LogIndex>,
    /// The start of the next page.
    next: Option<LogIndex>,
    /// Retired replicas of the group have left blobs on its shelf.
    may_reuse: bool,
    /// Bytes read of the blobs that it already has.
    read_bytes: usize,
}

impl Lacking {
    fn reply(self) -> (ReplyRow, usize) {
        let (blobs, next, may_reuse) = (self.blobs, self.next, self.may_reuse);
        (ReplyRow::Lacks { blobs, next, may_reuse }, self.read_bytes)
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
    /// The blob may be valid, but only a later version can accept it.
    #[error("blob {0} was written by a later version: {1}")]
    Newer(LogIndex, PieceError),
    #[error("the snapshot up to {0} is not the one being staged")]
    Overtaken(LogIndex),
    #[error("the request is not a snapshot staging step")]
    NoStep,
}

#[cfg(test)]
mod tests {
    use mail_model::{GroupId, ReplicaId};
    use shelf::{Crash, ErrorClass, LogEntry, MemDisk, ReplicaStore, Shelf};

    use super::*;
    use crate::api::Token;
    use crate::raft::pieces::of_later_program;
    use crate::raft::snapshot::tests::{machine, record, upto};

    /// A replica whose log has blobs at 1 and 3.
    fn replica(shelf: &Shelf, id: u64) -> ReplicaStore {
        let store = shelf.create_replica(ReplicaId(id), GroupId(1)).unwrap();
        let blob = |index| (index % 2 == 1).then(|| record(&format!("body {index}")));
        let entries = (0..=3).map(|index| LogEntry::new(LogIndex(index), Bytes::from_static(b"head"), blob(index)));
        store.append(entries.collect(), Box::new(|done| done.unwrap()));
        shelf.pump();
        store
    }

    fn lacking(machine: &Machine, last: LogId) -> Vec<u64> {
        let lacking = machine.lacking(last, LogIndex(0)).unwrap();
        lacking.blobs.into_iter().map(|index| index.0).collect()
    }

    #[test]
    fn the_body_of_an_entry_that_may_be_cut_off_is_not_taken_for_that_of_the_snapshot() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let (machine, last) = (machine(replica(&shelf, 1), &[3]), upto(9));
        machine.take_rows(last, false, &[], Bytes::new()).unwrap();
        assert_eq!(lacking(&machine, last), [3]);
        machine.applied().replace(Token(3));
        assert_eq!(lacking(&machine, last), []);
    }

    #[test]
    fn a_transfer_that_begins_anew_goes_on_with_the_bodies_and_keeps_none_that_is_freed() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let first = machine(store.clone(), &[5, 6, 7]);
        first.take_rows(upto(8), false, &[], Bytes::new()).unwrap();
        assert_eq!(lacking(&first, upto(8)), [5, 6, 7]);
        let one = record("x");
        let sent = [5, 6].map(|index| (LogIndex(index), rpc::len_u32(&one)));
        let records = Bytes::from([&one[..], &one[..]].concat());
        first.take_blobs(upto(8), &sent, records).unwrap();
        // Another leader with a later snapshot, in which the body of entry 5 is deleted.
        let second = machine(store.clone(), &[6, 7, 9]);
        second.take_rows(upto(10), false, &[], Bytes::new()).unwrap();
        assert_eq!(lacking(&second, upto(10)), [7, 9]);
        let gathered = store.stage(&upto(10).to_record()).unwrap().view().unwrap();
        assert!(gathered.blob(LogIndex(5)).unwrap().is_none() && gathered.blob(LogIndex(6)).unwrap().is_some());
    }

    #[test]
    fn a_late_step_of_another_transfer_is_refused_and_tears_no_hole() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let machine = machine(shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap(), &[]);
        let row = |key: &'static [u8]| ([(1, 0)], Bytes::from_static(key));
        let (lengths, a) = row(b"a");
        machine.take_rows(upto(8), false, &lengths, a.clone()).unwrap();
        machine.take_rows(upto(9), false, &lengths, a.clone()).unwrap();
        let late = machine.take_rows(upto(8), true, &lengths, a);
        assert!(matches!(late, Err(SnapshotError::Overtaken(_))), "{late:?}");
        assert!(machine.gathered(upto(8), StoredMembership::default()).is_err());
        let (lengths, b) = row(b"b");
        machine.take_rows(upto(9), true, &lengths, b).unwrap();
        let gathered = machine.staged(upto(9)).unwrap().view().unwrap();
        assert!(gathered.get(b"a").unwrap().is_some() && gathered.get(b"b").unwrap().is_some());
    }

    #[test]
    fn a_transfer_begins_anew_when_a_power_cut_may_have_torn_a_hole() {
        let disk = MemDisk::new("mem");
        let shelf = Shelf::simulated(disk.open()).unwrap();
        let before = machine(shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap(), &[]);
        let row = |key: &'static [u8]| ([(1, 0)], Bytes::from_static(key));
        let ((lengths, a), (_, b)) = (row(b"a"), row(b"b"));
        before.take_rows(upto(8), false, &lengths, a.clone()).unwrap();
        disk.crash(Crash::LoseUnsynced);
        let shelf = Shelf::simulated(disk.open()).unwrap();
        let after = machine(shelf.replica(ReplicaId(1)).unwrap(), &[]);
        let next = after.take_rows(upto(8), true, &lengths, b.clone());
        assert!(matches!(next, Err(SnapshotError::Overtaken(_))), "{next:?}");
        after.take_rows(upto(8), false, &lengths, a).unwrap();
        after.take_rows(upto(8), true, &lengths, b).unwrap();
        let gathered = after.staged(upto(8)).unwrap().view().unwrap();
        assert!(gathered.get(b"a").unwrap().is_some() && gathered.get(b"b").unwrap().is_some());
    }

    #[test]
    fn of_what_a_retired_replica_has_left_only_the_very_bytes_of_the_group_are_taken_over() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let lost = replica(&shelf, 1);
        shelf.retire_replica(lost.id()).unwrap();
        let store = shelf.create_replica(ReplicaId(2), GroupId(1)).unwrap();
        let (machine, last) = (machine(store, &[1, 3, 4]), upto(9));
        machine.take_rows(last, false, &[], Bytes::new()).unwrap();
        let wanted = machine.lacking(last, LogIndex(0)).unwrap();
        assert!(wanted.may_reuse);
        // The group was recovered from a replica with a different entry at 3, and has one at 4 that was never here.
        let values = ["body 1", "another body", "body 4"].map(|text| *blake3::hash(text.as_bytes()).as_bytes());
        let values = Bytes::from(values.concat());
        assert_eq!(
            machine.reuse(last, wanted.blobs, values).unwrap().blobs,
            [3, 4].map(LogIndex)
        );
        assert_eq!(lacking(&machine, last), [3, 4]);
    }

    #[test]
    fn a_body_of_a_later_program_is_neither_replaced_nor_called_damaged() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let (index, newer) = (LogIndex(1), of_later_program());
        let entry = |index, blob| LogEntry::new(index, Bytes::from_static(b"head"), blob);
        let entries = vec![entry(LogIndex(0), None), entry(index, Some(newer.clone()))];
        store.append(entries, Box::new(|done| done.unwrap()));
        shelf.pump();
        let (machine, last) = (machine(store.clone(), &[1]), upto(9));
        machine.applied().replace(Token(1));
        machine.take_rows(last, false, &[], Bytes::new()).unwrap();
        let error = machine.lacking(last, index).unwrap_err();
        assert!(
            matches!(&error, SnapshotError::Shelf(error) if error.class() == ErrorClass::Newer),
            "{error}"
        );
        assert_eq!(store.blob(index).unwrap(), Some(newer.clone()));
        let taken = machine.take_blobs(last, &[(index, rpc::len_u32(&newer))], newer);
        assert!(matches!(taken, Err(SnapshotError::Newer(..))), "{taken:?}");
    }

    #[test]
    fn a_body_that_arrives_damaged_is_still_lacking() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let (machine, last) = (machine(store, &[5]), upto(8));
        machine.take_rows(last, false, &[], Bytes::new()).unwrap();
        let mut damaged = record("x").to_vec();
        *damaged.last_mut().unwrap() ^= 1;
        let sent = [(LogIndex(5), rpc::len_u32(&damaged))];
        let taken = machine.take_blobs(last, &sent, Bytes::from(damaged));
        assert!(matches!(taken, Err(SnapshotError::Damaged(..))), "{taken:?}");
        assert_eq!(lacking(&machine, last), [5]);
    }
}
