//! The bodies of restored messages. A body that is still intact in the group is shared. Any other is copied from the backup piece
//! by piece, and is neither parsed nor compressed again.
//!
//! Invariant: every piece is verified against the checksum in its message's metadata (DESIGN P3).

use futures::{StreamExt, TryStreamExt, stream};
use replication::CheckedPiece;
use replication::piece::PiecePosition;

use crate::front::body_reader::{piece_position, verify_piece};
use crate::front::body_writer::upload_command;
use crate::front::{Account, Freshness, StoreError};
use crate::id::UploadId;
use crate::limits::{APPENDS_IN_FLIGHT, RESTORE_READ_BYTES};
use crate::query::{Details, HasBodies};
use crate::record::Piece;
use crate::state::BodySource;

/// A piece to read, with the index of its message.
#[derive(Clone, Copy)]
struct PieceToRead {
    message_index: usize,
    number: u32,
    position: PiecePosition,
    piece: Piece,
}

/// Splits the pieces of the chosen messages into read batches.
fn read_batches(messages: &[Details], is_chosen: impl Fn(usize) -> bool) -> Vec<Vec<PieceToRead>> {
    let (mut batches, mut batch, mut bytes) = (Vec::new(), Vec::new(), 0);
    for (message, details) in messages.iter().enumerate().filter(|(index, _)| is_chosen(*index)) {
        for (number, &piece) in (0..).zip(&details.body.pieces) {
            let position = piece_position(number, details.body.pieces.len());
            batch.push(PieceToRead {
                message_index: message,
                number,
                position,
                piece,
            });
            bytes += u64::from(piece.plain_len);
            if bytes >= RESTORE_READ_BYTES {
                batches.push(std::mem::take(&mut batch));
                bytes = 0;
            }
        }
    }
    batches.extend((!batch.is_empty()).then_some(batch));
    batches
}

impl Account {
    /// Prepares the bodies of messages from `backup` for a command of this account. `None` for a body that the backup lacks.
    /// `located` has the same messages, with the bodies to look for in the group (`moved_bodies.rs`).
    pub(super) async fn body_sources(
        &self,
        backup: &Account,
        messages: &[Details],
        located: &[Details],
    ) -> Result<Vec<Option<BodySource>>, StoreError> {
        let is_intact_locally = self.has_intact_bodies(located).await?;
        let mut uploads: Vec<_> = messages.iter().map(|_| Some(UploadId::random())).collect();
        for batch in read_batches(messages, |index| !is_intact_locally[index]) {
            let mut pieces = Vec::new();
            for (to_read, piece) in batch.iter().zip(backup.read_batch(&batch).await?) {
                match uploads[to_read.message_index].zip(piece) {
                    Some((upload, piece)) => {
                        let command = upload_command(upload, to_read.number, &piece.summary);
                        pieces.push(self.run(command, Some(piece.record)));
                    }
                    // Sweeps free the pieces that were already uploaded.
                    None => uploads[to_read.message_index] = None,
                }
            }
            let sent = stream::iter(pieces).buffer_unordered(APPENDS_IN_FLIGHT).boxed();
            sent.try_collect::<()>().await.map_err(StoreError::into_upload_error)?;
        }
        let source = |((details, is_intact_locally), upload): ((&Details, bool), Option<UploadId>)| {
            if is_intact_locally {
                Some(BodySource::Stored {
                    body: details.summary.hot.body,
                })
            } else {
                Some(BodySource::Upload {
                    upload: upload?,
                    pieces: u32::try_from(details.body.pieces.len()).ok()?,
                    facts: details.body.facts,
                    structure: details.summary.structure.clone()?,
                })
            }
        };
        Ok(located.iter().zip(is_intact_locally).zip(uploads).map(source).collect())
    }

    /// Which of these bodies are intact in the group. Reads them, because corruption may be the reason for the restore.
    async fn has_intact_bodies(&self, messages: &[Details]) -> Result<Vec<bool>, StoreError> {
        self.verify_bodies(messages, self.has_bodies(messages).await?).await
    }

    /// Which of these bodies the group has, according to its rows alone.
    pub(super) async fn has_bodies(&self, messages: &[Details]) -> Result<Vec<bool>, StoreError> {
        let bodies = messages
            .iter()
            .map(|message| (message.summary.hot.body, message.body.facts));
        let bodies = bodies.collect();
        self.query(Freshness::Latest, HasBodies { bodies }).await
    }

    /// Reads the bodies for which `is_present` is true, and returns which bodies are intact.
    pub(super) async fn verify_bodies(
        &self,
        messages: &[Details],
        mut is_present: Vec<bool>,
    ) -> Result<Vec<bool>, StoreError> {
        for batch in read_batches(messages, |at| is_present[at]) {
            for (to_read, piece) in batch.iter().zip(self.read_batch(&batch).await?) {
                is_present[to_read.message_index] &= piece.is_some();
            }
        }
        Ok(is_present)
    }

    /// Reads pieces from this account's group; `None` for a missing or corrupt one.
    async fn read_batch(&self, batch: &[PieceToRead]) -> Result<Vec<Option<CheckedPiece>>, StoreError> {
        let blobs = batch.iter().map(|to_read| to_read.piece.blob).collect();
        let batch_results = self.store().client().read_blobs(self.group(), blobs).await;
        let mut reads = Vec::with_capacity(batch.len());
        for (to_read, read) in batch.iter().zip(batch_results) {
            let piece = read.and_then(|read| verify_piece(&to_read.piece, to_read.position, read));
            reads.push(self.retry_missing_piece(*to_read, piece));
        }
        stream::iter(reads)
            .buffered(APPENDS_IN_FLIGHT)
            .boxed()
            .try_collect()
            .await
    }

    /// Retries a missing piece on its own, because a batch read does not report the cause.
    async fn retry_missing_piece(
        &self,
        to_read: PieceToRead,
        piece: Option<CheckedPiece>,
    ) -> Result<Option<CheckedPiece>, StoreError> {
        if piece.is_some() {
            return Ok(piece);
        }
        match self.store().piece(self.group(), &to_read.piece, to_read.position).await {
            Err(StoreError::Expunged | StoreError::Damaged(_) | StoreError::Inconsistent(_)) => Ok(None),
            read => read.map(Some),
        }
    }
}
