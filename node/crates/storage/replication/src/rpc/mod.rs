//! The encoding of requests and replies between nodes. `rows.rs` lists them.
//!
//! A frame is a version byte, a row of numbered fields, and then raw bytes that should not be copied: entry heads, blobs and
//! payloads. The row holds their lengths.
//!
//! Invariants
//! - A request to a replica names that replica. A node that does not run the replica refuses the request, so a late frame never
//!   reaches another replica.
//! - A frame that fails to decode is refused entirely.

mod rows;

use bytes::Bytes;
use mail_model::{GroupId, Level, ReplicaId};
use minicbor::Encode;
use openraft::EntryPayload;
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult, VoteRequest, VoteResponse};

use crate::limits::SHARED_REQUEST_BYTES_MAX;
use crate::record::{Record, RecordError, VoteRow, decode_record, encode_record, encode_record_parts};
use crate::types::{Entry, GroupTypes, LogCommand, LogId, RequestOutcome};

pub use self::rows::RetiredCopy;
pub(crate) use self::rows::{AppendRow, ConfirmedRow, OutcomeRow, RecoveryPointRow, ReplyRow, RequestRow, SeenRow};

pub(crate) fn write_request(row: &RequestRow, body: &[u8]) -> Bytes {
    encode_record(row, body)
}

pub(crate) fn read_request(frame: &Bytes) -> Result<(RequestRow, Bytes), RecordError> {
    decode_record("request", frame)
}

pub(crate) fn write_reply(row: &ReplyRow, body: &[u8]) -> Bytes {
    encode_record(row, body)
}

pub(crate) fn read_reply(frame: &Bytes) -> Result<(ReplyRow, Bytes), RecordError> {
    decode_record("reply", frame)
}

/// The reply for a request that had no effect, with the reason.
pub(crate) fn refused(reason: impl ToString) -> Bytes {
    let reason = reason.to_string();
    write_reply(&ReplyRow::Refused { reason }, &[])
}

/// The reply for a request that had no effect because its level is above `upto`.
pub(crate) fn too_new_reply(upto: Level) -> Bytes {
    write_reply(&ReplyRow::Newer { max_level: upto }, &[])
}

/// The reply for a request to a replica that does not run on this node.
pub(crate) fn not_here(replica: ReplicaId) -> Bytes {
    refused(format!("replica {replica} does not run here"))
}

/// Lengths always fit, because heads, payloads and blobs are limited to far below 4 GiB when they are created.
pub(crate) fn len_u32(bytes: &[u8]) -> u32 {
    u32::try_from(bytes.len()).unwrap_or(u32::MAX)
}

pub(crate) fn vote_request<C: GroupTypes>(to: ReplicaId, rpc: &VoteRequest<C>, pre_vote: bool) -> Bytes {
    let row = RequestRow::Vote {
        to,
        vote: VoteRow::from(&rpc.vote),
        last: rpc.last_log_id.as_ref().map(Into::into),
        transfer: rpc.leadership_transfer_from.is_some(),
        pre_vote,
    };
    write_request(&row, &[])
}

pub(crate) fn vote_reply<C: GroupTypes>(reply: &VoteResponse<C>) -> Bytes {
    let row = ReplyRow::Vote {
        vote: VoteRow::from(&reply.vote),
        granted: reply.vote_granted,
        last: reply.last_log_id.as_ref().map(Into::into),
    };
    write_reply(&row, &[])
}

/// An `Append` request as parts that are to be sent in order. There are several only if the request is too large to share a frame.
pub(crate) fn append_request<C: GroupTypes>(
    to: ReplicaId,
    rpc: &AppendEntriesRequest<C>,
    synced: Option<LogId>,
) -> Vec<Bytes> {
    let mut lengths = Vec::with_capacity(rpc.entries.len());
    let mut parts = Vec::with_capacity(1 + 2 * rpc.entries.len());
    for entry in &rpc.entries {
        let head = entry.to_record();
        let blob = match &entry.payload {
            EntryPayload::Normal(command) => command.blob.clone().unwrap_or_default(),
            EntryPayload::Blank | EntryPayload::Membership(_) => Bytes::new(),
        };
        lengths.push((len_u32(&head), len_u32(&blob)));
        parts.extend([head, blob]);
    }
    let row = RequestRow::Append {
        to,
        vote: VoteRow::from(&rpc.vote),
        previous: rpc.prev_log_id.as_ref().map(Into::into),
        commit: rpc.leader_commit.as_ref().map(Into::into),
        lengths,
        synced: synced.as_ref().map(Into::into),
    };
    parts.insert(0, write_request(&row, &[]));
    join_small_parts(&parts)
}

/// Joins adjacent small parts, because QUIC pays for each part in each packet. Large parts are not copied.
fn join_small_parts(parts: &[Bytes]) -> Vec<Bytes> {
    let runs = parts.chunk_by(|part, next| part.len().max(next.len()) <= SHARED_REQUEST_BYTES_MAX);
    let join = |run: &[Bytes]| match run {
        [part] => part.clone(),
        _ => Bytes::from(run.concat()),
    };
    runs.map(join).filter(|part| !part.is_empty()).collect()
}

/// The entries that follow an `Append` row.
pub(crate) fn append_entries(lengths: &[(u32, u32)], mut body: Bytes) -> Result<Vec<Entry>, RecordError> {
    let mut entries = Vec::with_capacity(lengths.len());
    for (head_len, blob_len) in lengths {
        let head = take(&mut body, *head_len)?;
        let blob = take(&mut body, *blob_len)?;
        let mut entry = Entry::from_record(&head)?;
        if let EntryPayload::Normal(command) = &mut entry.payload {
            command.blob = command.blob_len.map(|_| blob);
        }
        entries.push(entry);
    }
    Ok(entries)
}

pub(crate) fn take(body: &mut Bytes, len: u32) -> Result<Bytes, RecordError> {
    let len = usize::try_from(len).unwrap_or(usize::MAX);
    if len > body.len() {
        return Err(RecordError::malformed(
            "request",
            "the frame is shorter than its length fields say",
        ));
    }
    Ok(body.split_to(len))
}

/// The frame has no field for the hint of a conflict, so the leader finds the last common entry by bisection.
pub(crate) fn append_reply<C: GroupTypes>(reply: &AppendResult<C>) -> Bytes {
    let outcome = match reply {
        // openraft accepts all entries of a request or none.
        Ok(_) => AppendRow::Success,
        Err(AppendError::Conflict { .. }) => AppendRow::Conflict,
        Err(AppendError::HigherVote(vote)) => AppendRow::HigherVote { vote: vote.into() },
    };
    write_reply(&ReplyRow::Append { outcome }, &[])
}

/// Encodes a row built from the lengths of `frames`, followed by the frames.
fn encode_batch<T: Encode<()>>(frames: &[Bytes], row: impl FnOnce(Vec<u32>) -> T) -> Bytes {
    let parts: Vec<&[u8]> = frames.iter().map(AsRef::as_ref).collect();
    encode_record_parts(&row(parts.iter().map(|part| len_u32(part)).collect()), &parts)
}

pub(crate) fn shared_request(requests: &[Bytes]) -> Bytes {
    encode_batch(requests, |lengths| RequestRow::Shared { lengths })
}

pub(crate) fn shared_reply(replies: &[Bytes]) -> Bytes {
    encode_batch(replies, |lengths| ReplyRow::Shared { lengths })
}

/// The frames that follow a `Shared` row of either kind.
pub(crate) fn shared_parts(lengths: &[u32], mut body: Bytes) -> Result<Vec<Bytes>, RecordError> {
    lengths.iter().map(|len| take(&mut body, *len)).collect()
}

/// The result of `request`, or `None` if `outcome` cannot be an answer to it.
pub(crate) fn append_result<C: GroupTypes>(
    request: &AppendEntriesRequest<C>,
    outcome: AppendRow,
) -> Option<AppendResult<C>> {
    Some(match outcome {
        AppendRow::Success => Ok(request.last_log_id()),
        AppendRow::Partial { last_matching } => Ok(last_matching.map(Into::into)),
        AppendRow::Conflict => Err(AppendError::Conflict {
            log_id: request.prev_log_id?,
            hint: None,
        }),
        AppendRow::HigherVote { vote } => Err(AppendError::HigherVote(vote.into())),
    })
}

/// `level` is the minimum group level for the command.
pub(crate) fn propose_request(group: GroupId, command: &LogCommand, level: Level) -> Bytes {
    let row = RequestRow::Propose {
        group,
        kind: command.kind,
        request: command.request,
        payload_len: len_u32(&command.payload),
        blob_len: command.blob.as_deref().map(len_u32),
        level,
    };
    encode_record_parts(&row, &[&command.payload, command.blob.as_deref().unwrap_or_default()])
}

/// Payload and blob that follow a `Propose` row.
pub(crate) fn proposed_parts(
    payload_len: u32,
    blob_len: Option<u32>,
    mut body: Bytes,
) -> Result<(Bytes, Option<Bytes>), RecordError> {
    let payload = take(&mut body, payload_len)?;
    let blob = blob_len.map(|len| take(&mut body, len)).transpose()?;
    Ok((payload, blob))
}

pub(crate) fn outcome_reply(outcome: &RequestOutcome, committed: &LogId) -> Bytes {
    let (outcome, body): (_, &[u8]) = match outcome {
        RequestOutcome::Nothing => (OutcomeRow::Nothing, &[]),
        RequestOutcome::Reply { index, reply } => (OutcomeRow::Reply { index: *index }, reply),
        RequestOutcome::Cancelled => (OutcomeRow::Cancelled, &[]),
        RequestOutcome::Stale => (OutcomeRow::Stale, &[]),
        RequestOutcome::NoSession(incarnation) => (
            OutcomeRow::NoSession {
                known_incarnation: *incarnation,
            },
            &[],
        ),
    };
    let committed = Some(committed.into());
    write_reply(&ReplyRow::Proposed { outcome, committed }, body)
}

impl OutcomeRow {
    pub(crate) fn with_reply(self, reply: Bytes) -> RequestOutcome {
        match self {
            Self::Nothing => RequestOutcome::Nothing,
            Self::Reply { index } => RequestOutcome::Reply { index, reply },
            Self::Cancelled => RequestOutcome::Cancelled,
            Self::Stale => RequestOutcome::Stale,
            Self::NoSession {
                known_incarnation: incarnation,
            } => RequestOutcome::NoSession(incarnation),
        }
    }
}

#[cfg(test)]
mod tests;
