//! The snapshot sender. It sends the rows, then the blobs that the receiver lacks, then the install request.

use std::collections::{BTreeMap, VecDeque};
use std::iter;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures::{TryStreamExt, stream};
use mail_model::{LogIndex, ReplicaId};
use openraft::StorageError;
use openraft::errors::{RPCError, StreamingError};
use openraft::network::RPCOption;
use openraft::raft::SnapshotResponse;
use openraft::type_config::TypeConfigExt;
use shelf::piece::{self, PieceError};
use shelf::{KeyRange, Shelf, ShelfError, StateView};

use crate::limits::{
    BLOB_BYTES_MAX, COPY_BYTES_MAX, COPY_ROWS_MAX, COPY_STEP_CONCURRENCY, SNAPSHOT_RETRY_DELAY_MS,
    SNAPSHOT_STEP_TIMEOUT_MS,
};
use crate::raft::io_error;
use crate::raft::level::level_of;
use crate::raft::machine::{GroupSnapshot, Machine, RaftSnapshot};
use crate::raft::network::Peer;
use crate::raft::pace::{Pace, run_at_pace};
use crate::raft::pieces::record_with_valid_header;
use crate::record::{LogIdRow, StoredMembershipRow, VoteRow};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::Class;
use crate::types::{GroupTypes, LogId, ReplicaPlace, Vote};

const UNEXPECTED_REPLY: &str = "the reply does not match the request";

/// Counts the snapshots that a replica is sending.
#[derive(Default)]
pub(crate) struct Transfers(Arc<()>);

impl Transfers {
    /// Whether any transfer is running.
    pub(crate) fn is_sending(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }
}

/// Sends a whole snapshot and asks the receiver to install it.
pub(crate) async fn send<C: GroupTypes>(
    peer: &Peer<C>,
    vote: Vote,
    snapshot: RaftSnapshot,
    option: RPCOption,
) -> Result<SnapshotResponse<C>, StreamingError<C>> {
    let GroupSnapshot::View(view, machine) = snapshot.snapshot else {
        return Err(storage_error("cannot send a staged snapshot"));
    };
    let Some(last) = snapshot.meta.last_log_id else {
        return Err(storage_error("cannot send an empty snapshot"));
    };
    let transfer = Transfer {
        peer,
        machine,
        last,
        neighbours: peer.neighbours(&snapshot.meta.last_membership),
        // openraft's timeout is meant for one small call, so it applies to each step.
        step_option: RPCOption::new(option.hard_ttl().max(Duration::from_millis(SNAPSHOT_STEP_TIMEOUT_MS))),
    };
    let mut from = match transfer.send_rows(&view, Vec::new()).await {
        Ok(from) => from,
        Err(error) => {
            drop(view);
            C::sleep(Duration::from_millis(SNAPSHOT_RETRY_DELAY_MS)).await;
            return Err(error);
        }
    };
    // Count the transfer only after the first reply, so that attempts to reach an unavailable replica do not pin the log.
    let _transfer_guard = transfer.machine.transfers().0.clone();
    while let Some(start) = from {
        from = transfer.send_rows(&view, start).await?;
    }
    drop(view);
    transfer.send_blobs().await?;
    let row = RequestRow::SnapshotInstall {
        to: peer.target(),
        vote: VoteRow::from(&vote),
        last: LogIdRow::from(&last),
        membership: StoredMembershipRow::from(&snapshot.meta.last_membership),
    };
    let install_call = peer.call(Class::Log, rpc::write_request(&row, &[]), &transfer.step_option);
    let (
        ReplyRow::Vote {
            vote: receiver_vote, ..
        },
        _,
    ) = install_call.await.map_err(to_streaming_error)?
    else {
        return Err(storage_error(UNEXPECTED_REPLY));
    };
    let receiver_vote = Vote::from(receiver_vote);
    if receiver_vote.leader_id == vote.leader_id {
        peer.record_installed(&vote, last);
    }
    Ok(SnapshotResponse::new(receiver_vote))
}

/// One snapshot transfer to one replica.
struct Transfer<'p, C: GroupTypes> {
    peer: &'p Peer<C>,
    /// The sending replica's state machine.
    machine: Machine,
    /// The last entry that the snapshot reflects.
    last: LogId,
    /// The members at the receiver's site, if the sender is at another one.
    neighbours: Vec<(ReplicaId, ReplicaPlace)>,
    step_option: RPCOption,
}

/// Blobs with their records, as many as fit in one step.
type Records = Vec<(LogIndex, Bytes)>;

impl<C: GroupTypes> Transfer<'_, C> {
    fn shelf(&self) -> &Shelf {
        self.machine.store().shelf()
    }

    /// Sends the page of rows that begins at `start`. Returns the start of the next page.
    async fn send_rows(&self, view: &StateView, start: Vec<u8>) -> Result<Option<Vec<u8>>, StreamingError<C>> {
        let (view, is_continuation) = (view.clone(), !start.is_empty());
        // Attempts to reach a receiver that takes nothing must not slow down the shelf's other transfers.
        let pace = if is_continuation {
            self.peer.pace()
        } else {
            Pace::DEFAULT
        };
        let read = run_at_pace::<C, _>(self.shelf(), pace, move || {
            // Send the level first, so that no row reaches a node whose release cannot read it.
            let mark = (!is_continuation).then(|| level_of(&view));
            let page = read_page(&view, start)?;
            let bytes = page.bytes.len();
            Ok(((mark.transpose(), page), bytes))
        });
        let (mark, page) = read.await.map_err(shelf_error)?;
        let row = RequestRow::SnapshotRows {
            to: self.peer.target(),
            last: LogIdRow::from(&self.last),
            lengths: page.lengths,
            is_continuation,
            mark: mark.map_err(storage_error)?.filter(|mark| !mark.level.is_first()),
        };
        self.call(&row, [page.bytes.freeze()]).await?;
        Ok(page.next)
    }

    /// Sends the blobs that the receiver lacks. Their order does not matter.
    async fn send_blobs(&self) -> Result<(), StreamingError<C>> {
        let start = (VecDeque::new(), Some(LogIndex(0)));
        let steps = stream::try_unfold(start, |(mut missing, mut from)| async move {
            while missing.is_empty() {
                let Some(start) = from else { return Ok(None) };
                (missing, from) = self.request_missing(start).await?;
            }
            let records = self.read_blobs(&mut missing).await?;
            Ok(Some((records, (missing, from))))
        });
        let send = |records| self.send_records(records);
        steps.try_for_each_concurrent(COPY_STEP_CONCURRENCY, send).await
    }

    /// Sends one step of blobs. If it fails and has damaged blobs, repairs them and sends it again.
    async fn send_records(&self, mut records: Records) -> Result<(), StreamingError<C>> {
        let Err(error) = self.send_records_once(&records).await else {
            return Ok(());
        };
        let sent = records.clone();
        let damaged = self.shelf().run_io(move || Ok(damaged_positions(&sent)));
        let damaged = damaged.await.unwrap_or_default();
        if damaged.is_empty() {
            return Err(error);
        }
        for position in damaged {
            let (index, record) = &mut records[position];
            *record = self.fetch(*index).await?;
        }
        self.send_records_once(&records).await
    }

    async fn send_records_once(&self, records: &Records) -> Result<(), StreamingError<C>> {
        let lengths = records.iter().map(|(index, record)| (*index, rpc::len_u32(record)));
        let row = RequestRow::SnapshotBlobs {
            to: self.peer.target(),
            last: LogIdRow::from(&self.last),
            blobs: lengths.collect(),
        };
        let parts: Vec<Bytes> = records.iter().map(|(_, record)| record.clone()).collect();
        self.call(&row, parts).await.map(drop)
    }

    /// Asks for one page of missing blobs. Also returns the start of the next page.
    async fn request_missing(
        &self,
        from: LogIndex,
    ) -> Result<(VecDeque<LogIndex>, Option<LogIndex>), StreamingError<C>> {
        let row = RequestRow::SnapshotMissingBlobs {
            to: self.peer.target(),
            last: LogIdRow::from(&self.last),
            from,
        };
        let ReplyRow::MissingBlobs { blobs, next, may_reuse } = self.call(&row, []).await? else {
            return Err(storage_error(UNEXPECTED_REPLY));
        };
        let mut blobs = if may_reuse && !blobs.is_empty() {
            self.request_reuse(blobs).await?
        } else {
            blobs
        };
        for &source in &self.neighbours {
            blobs = self.request_fetch(source, blobs).await?;
        }
        Ok((blobs.into(), next))
    }

    /// Asks the receiver to take these blobs from a member at its own site. Returns the blobs that are still missing.
    async fn request_fetch(
        &self,
        source: (ReplicaId, ReplicaPlace),
        mut blobs: Vec<LogIndex>,
    ) -> Result<Vec<LogIndex>, StreamingError<C>> {
        let mut still_missing = Vec::new();
        while !blobs.is_empty() {
            let row = RequestRow::SnapshotFetch {
                to: self.peer.target(),
                last: LogIdRow::from(&self.last),
                source,
                blobs: blobs.clone(),
            };
            // This step sends nothing from this shelf, so it takes no permit.
            let call = self
                .peer
                .call(Class::Bulk, rpc::write_request(&row, &[]), &self.step_option);
            match call.await.map_err(to_streaming_error)? {
                (ReplyRow::Fetched { count, missing }, _) if (1..=blobs.len()).contains(&count) => {
                    blobs = blobs.split_off(count);
                    still_missing.extend(missing);
                }
                _ => return Err(storage_error(UNEXPECTED_REPLY)),
            }
        }
        Ok(still_missing)
    }

    /// Asks the receiver to reuse the copies of these blobs that retired replicas left on its shelf. Returns the blobs that must
    /// still be sent.
    async fn request_reuse(&self, blobs: Vec<LogIndex>) -> Result<Vec<LogIndex>, StreamingError<C>> {
        let (store, indexes) = (self.machine.store().clone(), blobs.clone());
        let read = self.shelf().run_io(move || {
            let checksum = |index| Ok((index, store.packed_checksum(index)?));
            indexes.into_iter().map(checksum).collect::<Result<BTreeMap<_, _>, _>>()
        });
        let mut known = read.await.map_err(shelf_error)?;
        let mut unpacked = VecDeque::from_iter(blobs.iter().copied().filter(|index| known[index].is_none()));
        while !unpacked.is_empty() {
            for (index, record) in self.read_blobs(&mut unpacked).await? {
                known.insert(index, piece::summary(&record).ok().map(|summary| summary.value));
            }
        }
        // A lost piece gets a zero checksum, which matches nothing.
        let checksums = Bytes::from_iter(blobs.iter().flat_map(|index| known[index].unwrap_or_default()));
        let row = RequestRow::SnapshotReuse {
            to: self.peer.target(),
            last: LogIdRow::from(&self.last),
            blobs,
        };
        match self.call(&row, [checksums]).await? {
            ReplyRow::MissingBlobs { blobs, .. } => Ok(blobs),
            _ => Err(storage_error(UNEXPECTED_REPLY)),
        }
    }

    /// Removes and reads a prefix of `blobs`: as many as fit in one step, and at least one. The records are not verified.
    async fn read_blobs(&self, blobs: &mut VecDeque<LogIndex>) -> Result<Records, StreamingError<C>> {
        let (store, indexes) = (self.machine.store().clone(), blobs.clone());
        let read = run_at_pace::<C, _>(self.shelf(), self.peer.pace(), move || {
            let (mut read, mut bytes) = (Vec::new(), 0);
            for index in indexes {
                let record = record_with_valid_header(store.shelf().label(), store.blob(index))?;
                // Leave space for the record that another replica will supply.
                bytes += record.as_ref().map_or(BLOB_BYTES_MAX, Bytes::len);
                read.push(record);
                if bytes >= COPY_BYTES_MAX {
                    break;
                }
            }
            Ok((read, bytes))
        });
        let read = read.await.map_err(shelf_error)?;
        let mut records = Vec::new();
        for (index, record) in blobs.drain(..read.len()).zip(read) {
            let record = match record {
                Some(record) => record,
                None => self.fetch(index).await?,
            };
            records.push((index, record));
        }
        Ok(records)
    }

    /// Fetches from another replica the record of a blob that is damaged or missing locally.
    async fn fetch(&self, index: LogIndex) -> Result<Bytes, StreamingError<C>> {
        let machine = self.machine.clone();
        let is_live = self.shelf().run_io(move || machine.refers_to(index));
        // A purge that was running when the transfer began may have removed the blob. The next snapshot will not need it.
        if !is_live.await.map_err(shelf_error)? {
            return Err(storage_error(format!("blob {index} was deleted meanwhile")));
        }
        self.peer.log().fetch_and_repair(index).await.map_err(storage_error)
    }

    /// Sends one step to the receiver. A permit limits the concurrent steps from this shelf.
    async fn call(
        &self,
        row: &RequestRow,
        parts: impl IntoIterator<Item = Bytes>,
    ) -> Result<ReplyRow, StreamingError<C>> {
        let frame: Vec<Bytes> = iter::once(rpc::write_request(row, &[])).chain(parts).collect();
        let bytes: usize = frame.iter().map(Bytes::len).sum();
        self.peer.wait_for_copy_rate(bytes).await;
        let _permit = self.shelf().bulk().permit().await;
        let call_result = self.peer.call_parts(Class::Bulk, frame, &self.step_option).await;
        call_result.map(|(reply, _)| reply).map_err(to_streaming_error)
    }
}

/// The positions of the records that a receiver refuses.
fn damaged_positions(records: &Records) -> Vec<usize> {
    let is_damaged = |position: &usize| !matches!(piece::verify(&records[*position].1), Ok(_) | Err(PieceError::Lost));
    (0..records.len()).filter(is_damaged).collect()
}

/// A page of rows: the lengths of the keys and values, and their concatenated bytes.
pub(crate) struct Page {
    pub(crate) lengths: Vec<(u32, u32)>,
    pub(crate) bytes: BytesMut,
    /// Where the next page begins; `None` after the last page.
    next: Option<Vec<u8>>,
}

pub(crate) fn read_page(view: &StateView, from: Vec<u8>) -> Result<Page, ShelfError> {
    let mut page = Page {
        lengths: Vec::new(),
        bytes: BytesMut::new(),
        next: None,
    };
    view.scan(&KeyRange::starting_at(from), &mut |key, value| {
        if page.bytes.len() >= COPY_BYTES_MAX || page.lengths.len() >= COPY_ROWS_MAX {
            page.next = Some(key.to_vec());
            return ControlFlow::Break(());
        }
        page.lengths.push((rpc::len_u32(key), rpc::len_u32(value)));
        page.bytes.extend_from_slice(key);
        page.bytes.extend_from_slice(value);
        ControlFlow::Continue(())
    })?;
    Ok(page)
}

fn to_streaming_error<C: GroupTypes>(error: RPCError<C>) -> StreamingError<C> {
    match error {
        RPCError::Timeout(error) => StreamingError::Timeout(error),
        RPCError::Unreachable(error) => StreamingError::Unreachable(error),
        RPCError::Network(error) => StreamingError::Network(error),
        RPCError::RemoteError(error) => storage_error(error),
    }
}

fn shelf_error<C: GroupTypes>(error: ShelfError) -> StreamingError<C> {
    StreamingError::StorageError(StorageError::from_io_error(
        openraft::ErrorSubject::Snapshot(None),
        openraft::ErrorVerb::Read,
        io_error(error),
    ))
}

/// An error that aborts the transfer. The transfer is restarted later.
fn storage_error<C: GroupTypes>(text: impl ToString) -> StreamingError<C> {
    StreamingError::Network(openraft::errors::NetworkError::from_string(text))
}
