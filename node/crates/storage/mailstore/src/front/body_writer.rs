//! Writes an incoming message: splits it into pieces, parses its structure and proposes the pieces while it still arrives (DESIGN
//! D3).
//!
//! Invariants
//! - A single-piece body travels inline with the command that stores the message. A longer one is first uploaded to every target
//!   group.
//! - At most [`PIECES_IN_FLIGHT`] pieces are in flight; beyond that, `push` waits.
//! - If a group fails to accept a piece, only that group fails.

use bytes::Bytes;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_model::limits::MESSAGE_BYTES_MAX;
use mail_model::{Footprint, GroupId, Level, LogIndex};
use replication::PIECE_BYTES;
use replication::piece::{self, EncodedPiece, PieceError, PieceSplitter, PieceSummary};
use tokio::task::JoinSet;

use super::analysis::MessageAnalyzer;
use super::downgrade::{DowngradeBuilder, DowngradeFacts};
use super::{Mailstore, Pop3Counter, StoreError};
use crate::command::{AbortUpload, UploadPiece};
use crate::id::{ThreadKey, UploadId};
use crate::limits::{COMMAND_TIMEOUT, DIRECT_DELIVERY_TIMEOUT, PIECES_IN_FLIGHT};
use crate::record::{AuthorProof, BodyFacts, StructureRow};
use crate::rejection::{LimitKind, Rejection};
use crate::state::BodySource;

struct Target {
    group: GroupId,
    error: Option<StoreError>,
}

/// A streaming writer for one message.
pub struct BodyWriter {
    store: Mailstore,
    upload: UploadId,
    targets: Vec<Target>,
    splitter: PieceSplitter,
    analyzer: MessageAnalyzer,
    downgrade_builder: Option<Box<DowngradeBuilder>>,
    pop3: Pop3Counter,
    size: u64,
    pieces: Vec<PieceSummary>,
    in_flight: JoinSet<(usize, Result<(), StoreError>)>,
    sent_hash: Option<[u8; 32]>,
}

impl Mailstore {
    /// Begins a message for accounts of these groups.
    #[must_use]
    pub fn body_writer(&self, groups: impl IntoIterator<Item = GroupId>) -> BodyWriter {
        let mut groups: Vec<_> = groups.into_iter().collect();
        groups.sort_unstable();
        groups.dedup();
        BodyWriter {
            store: self.clone(),
            upload: UploadId::random(),
            targets: groups.into_iter().map(|group| Target { group, error: None }).collect(),
            splitter: PieceSplitter::default(),
            analyzer: MessageAnalyzer::default(),
            downgrade_builder: None,
            pop3: Pop3Counter::default(),
            size: 0,
            pieces: Vec::new(),
            in_flight: JoinSet::new(),
            sent_hash: None,
        }
    }
}

impl BodyWriter {
    /// Sets whether the sender announced UTF-8 headers. If so, the message gets a downgraded form. Call before the first byte.
    #[must_use]
    pub fn with_utf8(mut self, is_utf8: bool) -> Self {
        let supports_downgrade = |target: &Target| self.store.client().level(target.group) >= Level::ACCOUNT_RULES;
        self.downgrade_builder = (is_utf8 && self.targets.iter().all(supports_downgrade)).then(Box::default);
        self
    }

    /// Bytes so far.
    #[must_use]
    pub fn size(&self) -> u64 {
        self.size
    }

    /// The current resource use, assuming the maximum number of pieces in flight.
    #[must_use]
    pub fn footprint(&self) -> Footprint {
        let pieces_bytes = self.size.min(((PIECES_IN_FLIGHT + 1) * PIECE_BYTES) as u64);
        let state_bytes = self.analyzer.state_bytes()
            + self
                .downgrade_builder
                .as_deref()
                .map_or(0, DowngradeBuilder::state_bytes);
        Footprint {
            memory_bytes: pieces_bytes + state_bytes as u64,
            disk_bytes: (self.pieces.len() * self.targets.len()) as u64 * PIECE_BYTES as u64,
        }
    }

    /// Sets the BLAKE3 hash of what the client sent, for a message that was modified afterwards. Duplicate detection uses this
    /// hash (DESIGN M14).
    pub fn set_sent_hash(&mut self, hash: [u8; 32]) {
        self.sent_hash = Some(hash);
    }

    /// Writes the next bytes. Waits while too much data is in flight. Not cancel safe: after cancellation, call only
    /// [`BodyWriter::abort`].
    ///
    /// # Errors
    /// `Limit(Size)` beyond [`MESSAGE_BYTES_MAX`]; the last group's error if all groups have failed.
    pub async fn push(&mut self, bytes: &[u8]) -> Result<(), StoreError> {
        self.size += bytes.len() as u64;
        if self.size > MESSAGE_BYTES_MAX {
            return Err(Rejection::Limit(LimitKind::Size).into());
        }
        self.pop3.push(bytes);
        self.analyzer.push(bytes);
        if let Some(downgrading) = &mut self.downgrade_builder {
            downgrading.push(bytes);
        }
        for piece in self.splitter.push(bytes).map_err(|error| piece_error(&error))? {
            self.upload(piece).await?;
        }
        Ok(())
    }

    /// Ends the message. Every piece is durable in every group that did not fail when this returns.
    ///
    /// # Errors
    /// The last group's error if all groups have failed.
    pub async fn finish(mut self) -> Result<Body, StoreError> {
        let last = std::mem::take(&mut self.splitter)
            .finish()
            .map_err(|error| piece_error(&error))?;
        let (mut structure, thread_keys, has_calendar_part) = std::mem::take(&mut self.analyzer).finish();
        let downgrade = self
            .downgrade_builder
            .take()
            .and_then(|form| form.finish(&mut structure.bytes));
        let parts = if self.pieces.is_empty() {
            self.pieces.push(last.summary);
            BodyStorage::Inline {
                record: last.record,
                summary: last.summary,
            }
        } else {
            self.upload(last).await?;
            self.wait_for_uploads(0).await?;
            let groups = self.targets.iter().map(|target| (target.group, target.error.clone()));
            BodyStorage::Uploaded {
                groups: groups.collect(),
            }
        };
        let facts = BodyFacts {
            size: self.size,
            pop3_size: self.pop3.finish(),
            root: piece::root_of(&self.pieces).map_err(|error| piece_error(&error))?,
        };
        Ok(Body {
            sent_hash: self.sent_hash.unwrap_or(facts.root),
            store: self.store.clone(),
            facts,
            structure,
            downgrade,
            thread_keys,
            has_calendar_part,
            upload: self.upload,
            pieces: u32::try_from(self.pieces.len()).unwrap_or(u32::MAX),
            storage: parts,
        })
    }

    /// Discards the message and frees its upload. Unreachable groups sweep it after an hour.
    pub async fn abort(mut self) {
        self.in_flight.shutdown().await;
        if !self.pieces.is_empty() {
            let groups = self.targets.iter().map(|target| target.group).collect();
            abort_upload(&self.store, self.upload, groups).await;
        }
    }

    async fn upload(&mut self, piece: EncodedPiece) -> Result<(), StoreError> {
        let number = u32::try_from(self.pieces.len()).unwrap_or(u32::MAX);
        // One unreachable group must not delay the others: it can get the message from their queues later.
        let timeout = if self.targets.len() > 1 {
            DIRECT_DELIVERY_TIMEOUT
        } else {
            COMMAND_TIMEOUT
        };
        self.pieces.push(piece.summary);
        for (target_index, target) in self
            .targets
            .iter()
            .enumerate()
            .filter(|(_, target)| target.error.is_none())
        {
            let (store, group) = (self.store.clone(), target.group);
            let (command, record) = (
                upload_command(self.upload, number, &piece.summary),
                piece.record.clone(),
            );
            self.in_flight.spawn(async move {
                let outcome = store.run(group, command, Some(record), timeout).await;
                (target_index, outcome.map(drop))
            });
        }
        self.wait_for_uploads((PIECES_IN_FLIGHT - 1) * self.targets.len()).await
    }

    /// Waits until at most `max_in_flight` proposals are in flight.
    async fn wait_for_uploads(&mut self, max_in_flight: usize) -> Result<(), StoreError> {
        while self.in_flight.len() > max_in_flight {
            let Some(joined) = self.in_flight.join_next().await else {
                break;
            };
            let (target_index, outcome) =
                joined.map_err(|error| StoreError::Inconsistent(format!("upload task ended: {error}")))?;
            if let Err(error) = outcome {
                self.targets[target_index].error.get_or_insert(error);
            }
        }
        let all_failed = self.targets.iter().all(|target| target.error.is_some());
        let last_error = self.targets.iter().rev().find_map(|target| target.error.clone());
        match last_error {
            Some(error) if all_failed => Err(error),
            _ => Ok(()),
        }
    }
}

pub(super) fn upload_command(upload: UploadId, number: u32, summary: &PieceSummary) -> UploadPiece {
    UploadPiece {
        upload,
        index: number,
        plain_len: summary.plain_len,
        checksum: summary.value,
    }
}

fn piece_error(error: &PieceError) -> StoreError {
    StoreError::Inconsistent(error.to_string())
}

/// Returns whether every group confirmed the abort.
async fn abort_upload(store: &Mailstore, upload: UploadId, groups: Vec<GroupId>) -> bool {
    let mut all_confirmed = true;
    for group in groups {
        if let Err(error) = store.run(group, AbortUpload { upload }, None, COMMAND_TIMEOUT).await {
            tracing::debug!(%group, %error, "failed to abort the upload, a sweep will free it");
            all_confirmed = false;
        }
    }
    all_confirmed
}

enum BodyStorage {
    Inline { record: Bytes, summary: PieceSummary },
    Uploaded { groups: Vec<(GroupId, Option<StoreError>)> },
}

/// A completely received message, ready to be stored in mailboxes.
pub struct Body {
    store: Mailstore,
    pub(super) facts: BodyFacts,
    /// The BLAKE3 hash of the message as its client sent it.
    pub(super) sent_hash: [u8; 32],
    structure: StructureRow,
    pub(super) downgrade: Option<DowngradeFacts>,
    pub(super) thread_keys: Vec<ThreadKey>,
    has_calendar_part: bool,
    upload: UploadId,
    pieces: u32,
    storage: BodyStorage,
}

impl Body {
    /// Sizes and checksum.
    #[must_use]
    pub fn facts(&self) -> &BodyFacts {
        &self.facts
    }

    /// Envelope and structure, as the mailbox will hold them.
    #[must_use]
    pub fn structure(&self) -> &StructureRow {
        &self.structure
    }

    /// What a command to `group` says about the author: nothing, unless the message has a calendar part and the group has calendars.
    pub(super) fn calendar_author(&self, author: Option<AuthorProof>, group: GroupId) -> Option<AuthorProof> {
        author.filter(|_| self.has_calendar_part && self.store.supports_calendars(group))
    }

    /// Returns the body source and the blob for a command to `group`.
    pub fn source(&self, group: GroupId) -> Result<(BodySource, Option<Bytes>), StoreError> {
        let (facts, structure) = (self.facts, self.structure.clone());
        match &self.storage {
            BodyStorage::Inline { record, .. } => Ok((BodySource::Inline { facts, structure }, Some(record.clone()))),
            BodyStorage::Uploaded { groups } => match groups.iter().find(|(upload_group, _)| *upload_group == group) {
                Some((_, None)) => {
                    let (upload, pieces) = (self.upload, self.pieces);
                    Ok((
                        BodySource::Upload {
                            upload,
                            pieces,
                            facts,
                            structure,
                        },
                        None,
                    ))
                }
                Some((_, Some(error))) => Err(error.clone()),
                None => Err(StoreError::Inconsistent(format!(
                    "the message was not uploaded to group {group}"
                ))),
            },
        }
    }

    /// Like `source`, for a command of an account, which may run in any group.
    pub(super) fn source_for_account(&self) -> Result<(BodySource, Option<Bytes>), StoreError> {
        self.source(self.upload().map_or(GroupId::SYSTEM, |(_, group)| group))
    }

    /// The upload, and a group that has it. `None` for an inline body.
    pub(super) fn upload(&self) -> Option<(UploadId, GroupId)> {
        let BodyStorage::Uploaded { groups } = &self.storage else {
            return None;
        };
        let (group, _) = groups.iter().min_by_key(|(_, error)| error.is_some())?;
        Some((self.upload, *group))
    }

    /// Whether a command cannot store the body in `group` before its upload is copied there.
    pub(super) fn is_missing_in(&self, group: GroupId) -> bool {
        match &self.storage {
            BodyStorage::Inline { .. } => false,
            BodyStorage::Uploaded { groups } => !groups.iter().any(|(other, error)| *other == group && error.is_none()),
        }
    }

    /// Another body with the same bytes, so that a command to `group` can store that one and leave this one usable.
    pub(super) async fn duplicate(&self, group: GroupId) -> Result<Self, StoreError> {
        let upload = UploadId::random();
        if let Some((original, from)) = self.upload() {
            let pieces = self.store.pieces_of(from, original, None).await?;
            self.store.copy_pieces(pieces, (from, group), upload).await?;
        }
        let storage = match &self.storage {
            BodyStorage::Inline { record, summary } => BodyStorage::Inline {
                record: record.clone(),
                summary: *summary,
            },
            BodyStorage::Uploaded { .. } => BodyStorage::Uploaded {
                groups: vec![(group, None)],
            },
        };
        Ok(Self {
            store: self.store.clone(),
            structure: self.structure.clone(),
            downgrade: None,
            thread_keys: self.thread_keys.clone(),
            upload,
            storage,
            ..*self
        })
    }

    /// Like `source`, but refers to `stored` if an earlier command of the group has stored the body.
    pub(super) fn source_or(
        &self,
        stored: Option<LogIndex>,
        group: GroupId,
    ) -> Result<(BodySource, Option<Bytes>), StoreError> {
        match stored {
            Some(body) => Ok((BodySource::Stored { body }, None)),
            None => self.source(group),
        }
    }

    /// Converts an inline body to an upload, for commands that carry several messages. Returns its size in bytes and the future
    /// that uploads it, or `None` if it is already uploaded.
    pub(super) fn make_upload(
        &mut self,
        group: GroupId,
    ) -> Option<(usize, BoxFuture<'static, Result<(), StoreError>>)> {
        let uploaded = BodyStorage::Uploaded {
            groups: vec![(group, None)],
        };
        let BodyStorage::Inline { record, summary } = &self.storage else {
            return None;
        };
        let (store, record) = (self.store.clone(), record.clone());
        let command = upload_command(self.upload, 0, summary);
        self.storage = uploaded;
        let bytes = record.len();
        let upload = async move { store.run(group, command, Some(record), COMMAND_TIMEOUT).await.map(drop) };
        Some((bytes, upload.boxed()))
    }

    /// Frees the upload in `groups`, unless a message there uses it.
    pub(super) async fn abort_uploads(&self, groups: Vec<GroupId>) {
        if matches!(self.storage, BodyStorage::Uploaded { .. }) {
            abort_upload(&self.store, self.upload, groups).await;
        }
    }

    /// Frees the upload of a body that will not be stored. Unreachable groups sweep it after an hour. Returns whether every group
    /// was reached.
    pub async fn discard(self) -> bool {
        match &self.storage {
            BodyStorage::Uploaded { groups } => {
                let groups = groups.iter().map(|(group, _)| *group).collect();
                abort_upload(&self.store, self.upload, groups).await
            }
            BodyStorage::Inline { .. } => true,
        }
    }
}
