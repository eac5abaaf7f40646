//! Finds a piece that all members of its group have lost in the retired and doubtful replicas of any node (DESIGN D50).
//!
//! Invariants
//! - Such a replica may have another history than its group, and so another piece under the same log index. A piece is therefore
//!   used only if its bytes match the checksum in the state of a member.
//! - A member knows a checksum only while its state refers to the piece. So a piece of erased mail is never fetched.

use std::time::Duration;

use bytes::Bytes;
use futures::stream::{FuturesUnordered, StreamExt};
use mail_model::{BlobId, ShelfId};
use shelf::{Shelf, piece};

use super::Replicas;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::{Class, TransportError};
use crate::types::GroupTypes;

fn has_checksum(record: &Bytes, checksum: [u8; 32]) -> bool {
    piece::verify(record).is_ok_and(|summary| summary.value == checksum)
}

impl<C: GroupTypes> Replicas<C> {
    /// Records an open local shelf, in place of an earlier opening of it.
    pub(crate) fn register_shelf(&self, id: ShelfId, shelf: Shelf) {
        self.shelves.lock().insert(id, shelf);
    }

    /// The registered shelves. Some may have been closed since.
    pub(crate) fn shelves(&self) -> Vec<(ShelfId, Shelf)> {
        self.shelves.lock().clone().into_iter().collect()
    }

    /// Asks all live nodes, because the directory forgets where retired replicas were. Fails if no copy was found, and one of
    /// those nodes has not answered.
    pub(crate) async fn fetch_kept_blob(
        &self,
        blob: BlobId,
        checksum: [u8; 32],
        timeout: Duration,
    ) -> Result<Option<Bytes>, TransportError> {
        let mut nodes = self.peers.others();
        nodes.retain(|node| !self.peers.health().dead.contains(node));
        nodes.insert(self.peers.node());
        let frame = rpc::write_request(&RequestRow::KeptBlob { blob, checksum }, &[]);
        let mut replies = FuturesUnordered::new();
        for node in nodes {
            replies.push(self.peers.call(node, Class::Bulk, frame.clone(), timeout));
        }
        let mut outcome = Ok(None);
        while let Some(reply) = replies.next().await {
            let reply = match reply {
                Ok(reply) => reply,
                Err(error) => {
                    outcome = Err(error);
                    continue;
                }
            };
            if let Ok((ReplyRow::Blob { found: true, .. }, record)) = rpc::read_reply(&reply)
                && has_checksum(&record, checksum)
            {
                tracing::warn!(%blob, "read a piece from a retired replica, because no member supplied an intact copy");
                return Ok(Some(record));
            }
        }
        outcome
    }

    /// Answers [`RequestRow::KeptBlob`]. The shelves are read concurrently, so that a hung one hides no copy on another.
    pub(crate) async fn answer_kept_blob(&self, blob: BlobId, checksum: [u8; 32]) -> Bytes {
        let mut reads = FuturesUnordered::new();
        for (_, shelf) in self.shelves() {
            let io_shelf = shelf.clone();
            reads.push(shelf.run_io(move || {
                let views = io_shelf.inactive_replica_views(blob.group)?;
                let mut records = views.iter().filter_map(|view| view.blob(blob.index).ok().flatten());
                Ok(records.find(|record| has_checksum(record, checksum)))
            }));
        }
        let mut record = None;
        while record.is_none()
            && let Some(read) = reads.next().await
        {
            record = read.ok().flatten();
        }
        let (found, is_damaged) = (record.is_some(), false);
        rpc::write_reply(&ReplyRow::Blob { found, is_damaged }, &record.unwrap_or_default())
    }
}
