//! Makes the voters of a group read all their pieces, and repair the damaged ones. This proves that the group no longer needs the
//! pieces of a retired replica. Each voter reads its own disk, so only the repaired pieces cross the network.
//!
//! Invariant: the pieces to read come from the state's rows, so a missing piece counts as damaged.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::try_join_all;
use mail_model::{GroupId, Level, LogIndex, ReplicaId};
use shelf::ShelfError;

use super::{RepairPieceError, Requests};
use crate::api::{ReadError, Token};
use crate::limits::{ATTEMPT_TIMEOUT_MS, COPY_BLOBS_MAX, COPY_BYTES_MAX, VERIFY_STEP_MS, VERIFY_TIMEOUT_MS};
use crate::peers::Deadline;
use crate::raft::machine::Machine;
use crate::raft::pace::run_throttled;
use crate::raft::pieces::intact_record;
use crate::rpc::{self, ReplyRow, RequestRow, not_here, refused};
use crate::transport::Class;
use crate::types::{GroupTypes, ReplicaPlace};

const MAY_BE_ELSEWHERE: &str = "a message is damaged, and a node or shelf that is down may have an intact copy";

/// The damage that the voters of a group have found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VerifiedPieces {
    /// The pieces that a voter has replaced with an intact copy.
    pub repaired: BTreeSet<LogIndex>,
    /// The pieces of which no node has an intact copy, although all nodes have answered.
    pub unrepaired: BTreeSet<LogIndex>,
}

/// The result of one read of pieces.
enum Page {
    /// All pieces up to this one are intact.
    Intact(LogIndex),
    /// This piece is damaged, and the earlier ones are intact.
    Damaged(LogIndex),
    End,
}

impl<C: GroupTypes> Requests<C> {
    /// See [`crate::Replicator::verify_pieces`].
    pub(crate) async fn verify_pieces(self: &Arc<Self>, group: GroupId) -> Result<VerifiedPieces, ReadError> {
        let unavailable = |reason: String| ReadError::Unavailable { group, reason };
        if self.replicas.level(group) < Level::ONE_ZERO {
            return Err(unavailable(format!("it is not at level {} yet", Level::ONE_ZERO)));
        }
        let latest = self
            .read_index(group, Duration::from_millis(ATTEMPT_TIMEOUT_MS))
            .await?;
        let mut voters = Vec::new();
        for (replica, place, votes) in self.replicas.members(group) {
            if votes.new && !self.replicas.retired.contains(replica) && !self.peers.health().is_bad(place) {
                voters.push(self.verify_voter(replica, place, LogIndex(latest.0)));
            }
        }
        if voters.is_empty() {
            return Err(unavailable("no voter answers".to_owned()));
        }
        let mut all = VerifiedPieces::default();
        for found in try_join_all(voters).await.map_err(unavailable)? {
            all.repaired.extend(found.repaired);
            all.unrepaired.extend(found.unrepaired);
        }
        Ok(all)
    }

    async fn verify_voter(
        &self,
        replica: ReplicaId,
        place: ReplicaPlace,
        upto: LogIndex,
    ) -> Result<VerifiedPieces, String> {
        let (mut found, mut from) = (VerifiedPieces::default(), LogIndex(0));
        let timeout = Duration::from_millis(VERIFY_TIMEOUT_MS);
        while from <= upto {
            let frame = rpc::write_request(&RequestRow::VerifyBlobs { replica, from, upto }, &[]);
            let reply = self.peers.call_place(place, Class::Bulk, frame, timeout).await;
            match rpc::read_reply(&reply.map_err(|error| error.to_string())?) {
                Ok((
                    ReplyRow::Verified {
                        next,
                        repaired,
                        unrepaired,
                    },
                    _,
                )) if next > from => {
                    found.repaired.extend(repaired);
                    found.unrepaired.extend(unrepaired);
                    from = next;
                }
                Ok((ReplyRow::Refused { reason }, _)) => return Err(reason),
                _ => return Err(format!("replica {replica} has sent an unexpected reply")),
            }
        }
        Ok(found)
    }

    /// Answers [`RequestRow::VerifyBlobs`], with as many pieces as one step has time for.
    pub(crate) async fn answer_verify(&self, id: ReplicaId, from: LogIndex, upto: LogIndex) -> Bytes {
        let Some(replica) = self.replicas.get(id) else {
            return not_here(id);
        };
        let timeout = Duration::from_millis(ATTEMPT_TIMEOUT_MS);
        if !replica.wait_applied(Token(upto.0), timeout).await {
            return refused(format!("replica {id} is still catching up"));
        }
        let deadline = Deadline::<C>::after(Duration::from_millis(VERIFY_STEP_MS));
        let (mut next, mut repaired, mut unrepaired) = (from, Vec::new(), Vec::new());
        while next <= upto && (next == from || !deadline.is_expired()) {
            let machine = replica.machine().clone();
            let read = move || read_page(&machine, next);
            let last = match run_throttled::<C, _>(replica.machine().store().shelf(), read).await {
                Ok(Page::Intact(last)) => last,
                Ok(Page::End) => upto,
                Ok(Page::Damaged(index)) => {
                    let are_all_alive = || self.peers.health().dead.is_empty();
                    let were_all_alive = are_all_alive();
                    match self.repair_piece(id, index, timeout).await {
                        Ok(()) => repaired.push(index),
                        Err(RepairPieceError::NoCopy(ReadError::Damaged(_) | ReadError::NoSuchBlob(_)))
                            if were_all_alive && are_all_alive() =>
                        {
                            unrepaired.push(index)
                        }
                        Err(RepairPieceError::NoCopy(_)) => return refused(MAY_BE_ELSEWHERE),
                        Err(error) => return refused(error),
                    }
                    index
                }
                Err(error) => return refused(error),
            };
            next = LogIndex(last.0 + 1);
        }
        rpc::write_reply(
            &ReplyRow::Verified {
                next,
                repaired,
                unrepaired,
            },
            &[],
        )
    }
}

/// Verifies the next pieces, up to the first damaged one. Also returns the number of bytes read. Blocks on the disk.
fn read_page(machine: &Machine, from: LogIndex) -> Result<(Page, usize), ShelfError> {
    let (view, shelf) = (machine.store().state_view()?, machine.store().shelf().label());
    let (mut page, mut bytes) = (Page::End, 0);
    for index in machine.app().live_blobs(&view, from, COPY_BLOBS_MAX)? {
        let Some(record) = intact_record(shelf, view.blob(index))? else {
            return Ok((Page::Damaged(index), bytes));
        };
        page = Page::Intact(index);
        bytes += record.len();
        if bytes >= COPY_BYTES_MAX {
            break;
        }
    }
    Ok((page, bytes))
}
