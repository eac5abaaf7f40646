//! Lets the receiver of a snapshot from another site take the blobs from a replica at its own site. The sender names that replica.
//!
//! Invariants
//! - The source is a member of the sender's group, and gives only blobs of entries that it has applied. Those are the same on all
//!   members.
//! - Whatever the source does not give is reported as missing, so the sender sends it.

use std::time::Duration;

use bytes::Bytes;
use mail_model::{LogIndex, ReplicaId};
use shelf::piece;

use super::Replicas;
use crate::limits::{COPY_BYTES_MAX, NEARBY_COPY_STEP_MS, NEARBY_COPY_TIMEOUT_MS};
use crate::peers::Deadline;
use crate::raft::pace::run_at_pace;
use crate::record::LogIdRow;
use crate::rpc::{self, ReplyRow, RequestRow, not_here, refused};
use crate::transport::Class;
use crate::types::{GroupTypes, ReplicaPlace};

impl<C: GroupTypes> Replicas<C> {
    /// Stages the first of `blobs` from `source`, for as long as one step may take.
    pub(crate) async fn fetch_nearby(
        &self,
        to: ReplicaId,
        last: LogIdRow,
        source: (ReplicaId, ReplicaPlace),
        blobs: Vec<LogIndex>,
    ) -> Bytes {
        let deadline = Deadline::<C>::after(Duration::from_millis(NEARBY_COPY_STEP_MS));
        let (mut missing, mut count) = (Vec::new(), 0);
        while count < blobs.len() && (count == 0 || !deadline.is_expired()) {
            let remaining = blobs[count..].to_vec();
            let Some((lengths, body)) = self.request_blobs(source, remaining.clone()).await else {
                missing.extend(remaining);
                count = blobs.len();
                break;
            };
            count += lengths.len();
            let (found, absent): (Vec<_>, Vec<_>) = remaining.into_iter().zip(lengths).partition(|(_, len)| *len > 0);
            missing.extend(absent.into_iter().map(|(index, _)| index));
            let row = RequestRow::SnapshotBlobs {
                to,
                last,
                blobs: found.clone(),
            };
            let reply = self.handle_snapshot_step(to, row, body).await;
            if !matches!(rpc::read_reply(&reply), Ok((ReplyRow::Done, _))) {
                missing.extend(found.into_iter().map(|(index, _)| index));
            }
        }
        rpc::write_reply(&ReplyRow::Fetched { count, missing }, &[])
    }

    /// The lengths and records of at least the first of `blobs`, or `None` if the source does not answer.
    async fn request_blobs(
        &self,
        (replica, place): (ReplicaId, ReplicaPlace),
        blobs: Vec<LogIndex>,
    ) -> Option<(Vec<u32>, Bytes)> {
        if self.retired.contains(replica) || self.peers.health().is_bad(place) {
            return None;
        }
        let count = blobs.len();
        let frame = rpc::write_request(&RequestRow::Blobs { replica, blobs }, &[]);
        let timeout = Duration::from_millis(NEARBY_COPY_TIMEOUT_MS);
        let reply = self.peers.call_place(place, Class::Bulk, frame, timeout).await.ok()?;
        match rpc::read_reply(&reply) {
            Ok((ReplyRow::Blobs { lengths }, body)) if (1..=count).contains(&lengths.len()) => Some((lengths, body)),
            _ => None,
        }
    }

    /// Answers with the first of `blobs`, as many as fill a step. A blob that is not applied and intact here has length zero.
    pub(crate) async fn answer_blobs(&self, id: ReplicaId, blobs: Vec<LogIndex>) -> Bytes {
        let Some(replica) = self.get(id) else {
            return not_here(id);
        };
        let (store, applied) = (replica.machine().store().clone(), replica.applied());
        let shelf = store.shelf().clone();
        let read = run_at_pace::<C, _>(&shelf, self.shared_pace(), move || {
            let (mut lengths, mut body) = (Vec::new(), Vec::<u8>::new());
            for index in blobs {
                let record = if index.0 <= applied.0 {
                    store.blob(index).ok().flatten()
                } else {
                    None
                };
                let record = record.filter(|record| piece::verify(record).is_ok());
                let record = record.unwrap_or_default();
                lengths.push(rpc::len_u32(&record));
                body.extend_from_slice(&record);
                if body.len() >= COPY_BYTES_MAX {
                    break;
                }
            }
            Ok((rpc::write_reply(&ReplyRow::Blobs { lengths }, &body), body.len()))
        });
        read.await.unwrap_or_else(refused)
    }
}
