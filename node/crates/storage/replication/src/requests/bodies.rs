//! Reads body pieces from an intact local replica, or else from any other replica of the group. Damaged copies found on the way
//! are repaired.
//!
//! Invariant: a piece in a later release's format does not count as damaged and is never replaced.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use mail_model::{BlobId, GroupId, Level, LogIndex};
use openraft::type_config::TypeConfigExt;
use shelf::limits::KEYS_PER_READ_MAX;
use shelf::piece::{self, PieceError};
use shelf::{ErrorClass, IoQueue, ReplicaStore, ShelfError};

use super::Requests;
use crate::api::{CheckedPiece, ReadError};
use crate::limits::BODY_READ_SLICE_MS;
use crate::peers::{Backoff, Deadline};
use crate::replicas::Replica;
use crate::rpc::{self, ReplyRow, RequestRow, refused};
use crate::transport::Class;
use crate::types::{GroupTypes, ReplicaPlace};

/// The state of a blob at one location.
enum BlobCopy {
    Intact(Bytes),
    Unusable {
        /// False if the blob is absent.
        is_damaged: bool,
        /// What an intact copy would have.
        checksum: Option<[u8; 32]>,
    },
}

impl<C: GroupTypes> Requests<C> {
    /// Fetches and verifies a blob record from any replica with an intact copy. Retries until every member has reported a missing
    /// or damaged copy, because a node that seems dead may answer again. A learner at the standby is asked last, and is not
    /// waited for. Retired replicas are asked after the members.
    pub(crate) async fn fetch_blob(
        &self,
        group: GroupId,
        index: LogIndex,
        timeout: Duration,
    ) -> Result<Bytes, ReadError> {
        let deadline = Deadline::<C>::after(timeout);
        let mut backoff = Backoff::new(index.0);
        let blob = BlobId { group, index };
        let (mut known_checksum, mut has_asked_retired) = (None, false);
        // These are not asked again, because a read of a damaged piece is slow and counts against its disk.
        let mut damaged_places = Vec::<ReplicaPlace>::new();
        loop {
            let (mut members, sites) = (self.replicas.members(group), self.peers.sites());
            // Local replicas were already tried and may be stalled.
            members.sort_by_key(|(_, place, votes)| {
                let is_local = place.node == self.peers.node();
                (
                    sites.is_standby_learner(*place, *votes),
                    is_local,
                    sites.is_remote(place.node),
                )
            });
            let mut have_all_answered = !members.is_empty();
            members.retain(|(_, place, _)| !damaged_places.contains(place));
            for (_, place, votes) in members {
                match self.request_blob(group, index, place, deadline).await {
                    Some(BlobCopy::Intact(record)) => return Ok(record),
                    Some(BlobCopy::Unusable { is_damaged, checksum }) => {
                        damaged_places.extend(is_damaged.then_some(place));
                        known_checksum = known_checksum.or(checksum);
                    }
                    None => have_all_answered &= sites.is_standby_learner(place, votes),
                }
            }
            if !has_asked_retired && let Some(checksum) = known_checksum {
                let kept = self
                    .replicas
                    .fetch_kept_blob(blob, checksum, deadline.attempt_timeout());
                match Box::pin(kept).await {
                    Ok(Some(record)) => return Ok(record),
                    Ok(None) => has_asked_retired = true,
                    Err(_) => have_all_answered = false,
                }
            }
            if have_all_answered {
                return Err(match damaged_places.len() {
                    0 => ReadError::NoSuchBlob(blob),
                    _ => ReadError::Damaged(blob),
                });
            }
            if deadline.is_expired() {
                let reason = format!("no reachable replica has blob {index}");
                return Err(ReadError::Unavailable { group, reason });
            }
            C::sleep(backoff.next().min(deadline.remaining())).await;
        }
    }

    /// Returns `None` if that location gives no usable answer.
    async fn request_blob(
        &self,
        group: GroupId,
        index: LogIndex,
        place: ReplicaPlace,
        deadline: Deadline<C>,
    ) -> Option<BlobCopy> {
        if self.peers.health().is_bad(place) {
            return None;
        }
        let blob = BlobId { group, index };
        let frame = rpc::write_request(&RequestRow::Blob { blob }, &[]);
        let reply = self
            .peers
            .call_place(place, Class::Bulk, frame, deadline.remaining())
            .await;
        match rpc::read_reply(&reply.ok()?) {
            Ok((ReplyRow::Blob { found: true, .. }, record)) => {
                piece::verify(&record).is_ok().then_some(BlobCopy::Intact(record))
            }
            Ok((ReplyRow::Blob { is_damaged, .. }, checksum)) => {
                let checksum = checksum[..].try_into().ok();
                Some(BlobCopy::Unusable { is_damaged, checksum })
            }
            _ => None,
        }
    }

    /// Reads a blob's plain bytes from a local replica, or else from another node. Repairs local copies found to be damaged.
    pub(crate) async fn read_blob(&self, id: BlobId, deadline: Deadline<C>) -> Result<CheckedPiece, ReadError> {
        let mut damaged_replicas = Vec::new();
        let piece = match self.find_local_blob(id, &mut damaged_replicas).await {
            Some(found) => found,
            None => {
                let record = self.fetch_blob(id.group, id.index, deadline.remaining()).await?;
                CheckedPiece::decode(record).map_err(|error| ReadError::Unavailable {
                    group: id.group,
                    reason: format!("blob {id}: {error}"),
                })?
            }
        };
        for replica in damaged_replicas {
            replica.repair_blob(id.index, piece.record.clone());
        }
        self.known_damage.lock().forget_lost(id);
        Ok(piece)
    }

    /// The first intact local copy of a blob. Adds replicas with a damaged copy to `damaged`.
    async fn find_local_blob(&self, id: BlobId, damaged: &mut Vec<Arc<Replica<C>>>) -> Option<CheckedPiece> {
        for replica in self.replicas.of_group(id.group) {
            let task_replica = replica.clone();
            let shelf = replica.machine().store().shelf();
            let read = shelf.run_in(IoQueue::Bodies, move || task_replica.blob(id.index));
            let Some(read) = self.with_local_timeout(replica.place(), read).await else {
                continue;
            };
            match read {
                Ok(Some(record)) => match CheckedPiece::decode(record) {
                    Ok(piece) => return Some(piece),
                    Err(error @ PieceError::Unknown { .. }) => {
                        tracing::error!(blob = %id, replica = %replica.id(), %error, "blob was written by a later version");
                    }
                    Err(error) => {
                        tracing::error!(blob = %id, replica = %replica.id(), %error, "blob is damaged here");
                        damaged.push(replica);
                    }
                },
                Ok(None) => {}
                Err(error) => {
                    tracing::error!(blob = %id, replica = %replica.id(), %error, "failed to read the local blob");
                    if error.class() == ErrorClass::Medium {
                        damaged.push(replica);
                    }
                }
            }
        }
        None
    }

    /// See [`crate::GroupClient::read_blobs`]. Damage is reported and repaired only when the caller reads the blob individually.
    pub(crate) async fn read_blobs(&self, group: GroupId, indexes: Vec<LogIndex>) -> Vec<Option<CheckedPiece>> {
        let last = indexes.iter().max().copied().unwrap_or_default();
        let mut local_replicas = self.replicas.of_group(group).into_iter();
        let Some(replica) = local_replicas.find(|replica| replica.has_applied(last)) else {
            return vec![None; indexes.len()];
        };
        let shelf = replica.machine().store().shelf();
        shelf.bulk().record_user_activity();
        let (mut pieces, slice) = (Vec::new(), Duration::from_millis(BODY_READ_SLICE_MS));
        while pieces.len() < indexes.len() {
            let (store, remaining) = (replica.machine().store().clone(), indexes[pieces.len()..].to_vec());
            let read = shelf.run_in(IoQueue::Bodies, move || read_first_pieces(&store, &remaining, slice));
            match self.with_local_timeout(replica.place(), read).await {
                Some(Ok(first_pieces)) => pieces.extend(first_pieces),
                Some(Err(_)) | None => pieces.resize(indexes.len(), None),
            }
        }
        pieces
    }

    /// Answers a request for a blob record from the local replicas.
    pub(crate) async fn answer_blob(&self, group: GroupId, index: LogIndex) -> Bytes {
        let local_replicas = self.replicas.of_group(group);
        let is_behind = local_replicas.iter().any(|replica| !replica.has_applied(index));
        if local_replicas.is_empty() {
            // The shelf of the group's local replica may be about to be opened.
            return refused(format!("no replica of group {group} here"));
        }
        let (mut is_damaged, mut is_newer) = (false, false);
        for replica in local_replicas {
            let task_replica = replica.clone();
            let shelf = replica.machine().store().shelf();
            let record = match shelf.run_in(IoQueue::Bodies, move || task_replica.blob(index)).await {
                Ok(Some(record)) => record,
                Ok(None) => continue,
                Err(error) if error.class() == ErrorClass::Medium => {
                    is_damaged = true;
                    continue;
                }
                Err(error) => return refused(error),
            };
            match piece::verify(&record) {
                Ok(_) => {
                    let (found, is_damaged) = (true, false);
                    return rpc::write_reply(&ReplyRow::Blob { found, is_damaged }, &record);
                }
                Err(PieceError::Unknown { .. }) => is_newer = true,
                Err(_) => is_damaged = true,
            }
        }
        if is_newer {
            return self.replicas.levels.too_new_reply();
        }
        if is_behind {
            return refused(format!("entry {index} is not applied here yet"));
        }
        if is_damaged {
            self.known_damage.lock().record(BlobId { group, index });
        }
        let found = false;
        let checksum = self.local_checksum(group, index).await.map(Vec::from);
        rpc::write_reply(&ReplyRow::Blob { found, is_damaged }, &checksum.unwrap_or_default())
    }

    /// The checksum of a blob in the state of a local replica. `None` below the level at which retired replicas may be asked.
    async fn local_checksum(&self, group: GroupId, index: LogIndex) -> Option<[u8; 32]> {
        let machine = self.replicas.most_applied_first(group).first()?.machine().clone();
        if machine.level() < Level::ONE_ZERO {
            return None;
        }
        let shelf = machine.store().shelf().clone();
        let read = move || machine.app().blob_checksum(&machine.store().state_view()?, index);
        shelf.run_io(read).await.ok().flatten()
    }
}

/// Reads the first of `indexes`, at least one, until `slice` has passed. On a spinning disk a whole batch would exceed the timeout
/// of a local read, and would keep other readers waiting for the thread. Blocks.
fn read_first_pieces(
    store: &ReplicaStore,
    indexes: &[LogIndex],
    slice: Duration,
) -> Result<Vec<Option<CheckedPiece>>, ShelfError> {
    let (began, mut pieces) = (Instant::now(), Vec::with_capacity(indexes.len()));
    for chunk in indexes.chunks(KEYS_PER_READ_MAX) {
        let records = store.blobs(chunk)?.into_iter();
        pieces.extend(records.map(|record| CheckedPiece::decode(record?).ok()));
        if began.elapsed() >= slice {
            break;
        }
    }
    Ok(pieces)
}

#[cfg(test)]
mod tests {
    use mail_model::ReplicaId;
    use shelf::{MemDisk, Shelf};

    use super::*;

    #[test]
    fn batch_of_bodies_ends_when_its_time_is_up() {
        let shelf = Shelf::simulated(MemDisk::new("mem").open()).unwrap();
        let store = shelf.create_replica(ReplicaId(1), GroupId(1)).unwrap();
        let indexes = Vec::from_iter((0..64).map(LogIndex));
        let count = |slice| read_first_pieces(&store, &indexes, slice).unwrap().len();
        assert_eq!([Duration::ZERO, Duration::MAX].map(count), [KEYS_PER_READ_MAX, 64]);
    }
}
