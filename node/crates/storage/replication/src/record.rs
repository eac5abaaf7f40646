//! The encoding of votes, log ids, memberships and entries. It uses Holdfast's own versioned records, never openraft's encoding
//! (DESIGN D21). The same bytes go to the shelf and over the wire.
//!
//! Invariants
//! - Every record begins with its version byte. An unknown version or variant is an error and is never guessed at.
//! - Fields are numbered. A newer release may add fields, and an older release skips them.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use mail_model::ReplicaId;
use minicbor::{Decode, Decoder, Encode};
use openraft::EntryPayload;

use crate::types::{
    CommandKind, Entry, LeaderId, LogCommand, LogId, Membership, ReplicaPlace, RequestId, StoredMembership, Vote,
};

/// The record version that this release writes, and the only version that it reads.
const VERSION: u8 = 1;

/// Why a record cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum RecordError {
    /// A later release wrote the record.
    #[error("{what} record has a format that this version does not support: {cause}")]
    Newer {
        /// The kind of record.
        what: &'static str,
        /// The unsupported version or variant.
        cause: String,
    },
    /// The record is corrupt.
    #[error("{what} record cannot be read: {cause}")]
    Malformed {
        /// The kind of record.
        what: &'static str,
        /// The decoding error.
        cause: String,
    },
}

impl RecordError {
    pub(crate) fn malformed(what: &'static str, cause: impl std::fmt::Display) -> Self {
        Self::Malformed {
            what,
            cause: cause.to_string(),
        }
    }
}

impl From<RecordError> for std::io::Error {
    fn from(error: RecordError) -> Self {
        Self::new(std::io::ErrorKind::InvalidData, error)
    }
}

/// A value that can be encoded as a record.
pub(crate) trait Record: Sized {
    /// Encodes the value.
    fn to_record(&self) -> Bytes;

    /// Decodes a record.
    ///
    /// # Errors
    /// When its version is unknown or its bytes are not a record.
    fn from_record(record: &Bytes) -> Result<Self, RecordError>;
}

/// Initial buffer capacity, enough for most rows.
const ROW_CAPACITY_BYTES: usize = 256;

/// Writes the version byte and `row`, then `trailing_bytes` unchanged.
pub(crate) fn encode_record<T: Encode<()>>(row: &T, trailing_bytes: &[u8]) -> Bytes {
    encode_record_parts(row, &[trailing_bytes])
}

/// Like [`encode_record`], with the trailing bytes in parts. Each part is copied only once, because some parts hold megabytes.
pub(crate) fn encode_record_parts<T: Encode<()>>(row: &T, parts: &[&[u8]]) -> Bytes {
    let trailing_len: usize = parts.iter().map(|part| part.len()).sum();
    let mut bytes = Vec::with_capacity(ROW_CAPACITY_BYTES + trailing_len);
    bytes.push(VERSION);
    // Writing to a vector cannot fail.
    minicbor::encode(row, &mut bytes).unwrap_or_else(|error| match error {
        error if error.is_message() => unreachable!("our rows always encode: {error}"),
        _ => unreachable!("writing to a vector cannot fail"),
    });
    bytes.reserve_exact(trailing_len);
    for part in parts {
        bytes.extend_from_slice(part);
    }
    Bytes::from(bytes)
}

/// Decodes the output of [`encode_record`]. Returns the row and the bytes after it.
pub(crate) fn decode_record<T: for<'b> Decode<'b, ()>>(
    what: &'static str,
    record: &Bytes,
) -> Result<(T, Bytes), RecordError> {
    let body = match record.split_first() {
        Some((&VERSION, body)) => body,
        Some((version, _)) if *version > VERSION => {
            let cause = format!("its version is {version}");
            return Err(RecordError::Newer { what, cause });
        }
        Some(_) => return Err(RecordError::malformed(what, "its version is invalid")),
        None => return Err(RecordError::malformed(what, "it is empty")),
    };
    let mut decoder = Decoder::new(body);
    let row = decoder.decode().map_err(|error| {
        if error.is_unknown_variant() {
            RecordError::Newer {
                what,
                cause: error.to_string(),
            }
        } else {
            RecordError::malformed(what, error)
        }
    })?;
    Ok((row, record.slice(1 + decoder.position()..)))
}

#[derive(Clone, Copy, Encode, Decode)]
pub(crate) struct LeaderRow {
    #[n(0)]
    term: u64,
    #[n(1)]
    replica: ReplicaId,
}

impl From<LeaderId> for LeaderRow {
    fn from(leader: LeaderId) -> Self {
        Self {
            term: leader.term,
            replica: leader.node_id,
        }
    }
}

impl From<LeaderRow> for LeaderId {
    fn from(row: LeaderRow) -> Self {
        Self {
            term: row.term,
            node_id: row.replica,
        }
    }
}

#[derive(Encode, Decode)]
pub(crate) struct VoteRow {
    #[n(0)]
    leader: LeaderRow,
    #[n(1)]
    committed: bool,
}

impl From<&Vote> for VoteRow {
    fn from(vote: &Vote) -> Self {
        Self {
            leader: vote.leader_id.into(),
            committed: vote.committed,
        }
    }
}

impl From<VoteRow> for Vote {
    fn from(row: VoteRow) -> Self {
        Self {
            leader_id: row.leader.into(),
            committed: row.committed,
        }
    }
}

#[derive(Clone, Copy, Encode, Decode)]
pub(crate) struct LogIdRow {
    #[n(0)]
    leader: LeaderRow,
    #[n(1)]
    index: u64,
}

impl From<&LogId> for LogIdRow {
    fn from(id: &LogId) -> Self {
        Self {
            leader: id.leader_id.into(),
            index: id.index,
        }
    }
}

impl From<LogIdRow> for LogId {
    fn from(row: LogIdRow) -> Self {
        Self {
            leader_id: row.leader.into(),
            index: row.index,
        }
    }
}

#[derive(Encode, Decode)]
pub(crate) struct MembershipRow {
    #[n(0)]
    configs: Vec<Vec<ReplicaId>>,
    #[n(1)]
    replicas: Vec<(ReplicaId, ReplicaPlace)>,
}

impl From<&Membership> for MembershipRow {
    fn from(membership: &Membership) -> Self {
        let configs = membership.get_joint_config().iter();
        Self {
            configs: configs.map(|config| config.iter().copied().collect()).collect(),
            replicas: membership.nodes().map(|(id, place)| (*id, *place)).collect(),
        }
    }
}

impl TryFrom<MembershipRow> for Membership {
    type Error = RecordError;

    fn try_from(row: MembershipRow) -> Result<Self, RecordError> {
        let configs: Vec<BTreeSet<_>> = row.configs.into_iter().map(|ids| ids.into_iter().collect()).collect();
        let replicas: BTreeMap<_, _> = row.replicas.into_iter().collect();
        if configs.is_empty() {
            // openraft's own default, before a group is initialised.
            return Ok(Self::default());
        }
        if configs.iter().any(BTreeSet::is_empty) {
            return Err(RecordError::malformed("membership", "a configuration has no voters"));
        }
        Self::new(configs, replicas).map_err(|error| RecordError::malformed("membership", error))
    }
}

#[derive(Encode, Decode)]
pub(crate) struct StoredMembershipRow {
    #[n(0)]
    log_id: Option<LogIdRow>,
    #[n(1)]
    membership: MembershipRow,
}

impl From<&StoredMembership> for StoredMembershipRow {
    fn from(stored: &StoredMembership) -> Self {
        Self {
            log_id: stored.log_id().as_ref().map(Into::into),
            membership: stored.membership().into(),
        }
    }
}

impl TryFrom<StoredMembershipRow> for StoredMembership {
    type Error = RecordError;

    fn try_from(row: StoredMembershipRow) -> Result<Self, RecordError> {
        Ok(Self::new(row.log_id.map(Into::into), row.membership.try_into()?))
    }
}

#[derive(Encode, Decode)]
enum PayloadRow {
    #[n(0)]
    Blank,
    /// The payload of the command follows the row.
    #[n(1)]
    Command {
        #[n(0)]
        kind: CommandKind,
        #[n(1)]
        request: RequestId,
        #[n(2)]
        log_time_ms: u64,
        #[n(3)]
        blob_len: Option<u32>,
    },
    #[n(2)]
    Membership {
        #[n(0)]
        membership: MembershipRow,
    },
}

#[derive(Encode, Decode)]
struct EntryRow {
    #[n(0)]
    log_id: LogIdRow,
    #[n(1)]
    payload: PayloadRow,
}

impl Record for Vote {
    fn to_record(&self) -> Bytes {
        encode_record(&VoteRow::from(self), &[])
    }

    fn from_record(record: &Bytes) -> Result<Self, RecordError> {
        decode_record::<VoteRow>("vote", record).map(|(row, _)| row.into())
    }
}

impl Record for LogId {
    fn to_record(&self) -> Bytes {
        encode_record(&LogIdRow::from(self), &[])
    }

    fn from_record(record: &Bytes) -> Result<Self, RecordError> {
        decode_record::<LogIdRow>("log id", record).map(|(row, _)| row.into())
    }
}

impl Record for StoredMembership {
    fn to_record(&self) -> Bytes {
        encode_record(&StoredMembershipRow::from(self), &[])
    }

    fn from_record(record: &Bytes) -> Result<Self, RecordError> {
        decode_record::<StoredMembershipRow>("membership", record)?.0.try_into()
    }
}

/// An entry's record is its head: everything except the blob, which is stored separately.
impl Record for Entry {
    fn to_record(&self) -> Bytes {
        let log_id = LogIdRow::from(&self.log_id);
        let (payload, trailing_bytes): (_, &[u8]) = match &self.payload {
            EntryPayload::Blank => (PayloadRow::Blank, &[]),
            EntryPayload::Membership(membership) => {
                let membership = membership.into();
                (PayloadRow::Membership { membership }, &[])
            }
            EntryPayload::Normal(command) => {
                let row = PayloadRow::Command {
                    kind: command.kind,
                    request: command.request,
                    log_time_ms: command.log_time_ms,
                    blob_len: command.blob_len,
                };
                (row, &command.payload)
            }
        };
        encode_record(&EntryRow { log_id, payload }, trailing_bytes)
    }

    fn from_record(record: &Bytes) -> Result<Self, RecordError> {
        let (row, trailing_bytes) = decode_record::<EntryRow>("entry", record)?;
        let payload = match row.payload {
            PayloadRow::Blank => EntryPayload::Blank,
            PayloadRow::Membership { membership } => EntryPayload::Membership(membership.try_into()?),
            PayloadRow::Command {
                kind,
                request,
                log_time_ms,
                blob_len,
            } => EntryPayload::Normal(LogCommand {
                kind,
                request,
                log_time_ms,
                payload: trailing_bytes,
                blob_len,
                blob: None,
            }),
        };
        Ok(Self {
            log_id: row.log_id.into(),
            payload,
        })
    }
}
