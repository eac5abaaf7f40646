//! The bodies of restored messages. A body that is still intact in the group is shared. Any other is copied from the backup piece
//! by piece, and is not parsed again.
//!
//! Invariant: every piece is verified against the checksum in its message's metadata (DESIGN P3).

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use replication::piece::{self, PiecePosition};

use crate::command::UploadPiece;
use crate::front::body_reader::verify_piece;
use crate::front::{Account, Freshness, StoreError};
use crate::id::UploadId;
use crate::limits::{APPENDS_IN_FLIGHT, RESTORE_READ_BYTES};
use crate::query::{Details, HasBodies};
use crate::record::Piece;
use crate::state::BodySource;

/// A piece to read, with the index of its message.
#[derive(Clone, Copy)]
struct PieceToRead {
    message: usize,
    number: u32,
    place: PiecePosition,
    piece: Piece,
}

/// Splits the pieces of the chosen messages into read batches.
fn read_batches(messages: &[Details], is_chosen: impl Fn(usize) -> bool) -> Vec<Vec<PieceToRead>> {
    let (mut runs, mut run, mut bytes) = (Vec::new(), Vec::new(), 0);
    for (message, details) in messages.iter().enumerate().filter(|(at, _)| is_chosen(*at)) {
        for (number, &piece) in (0..).zip(&details.body.pieces) {
            let place = match details.body.pieces.len() {
                1 => PiecePosition::Whole,
                _ => PiecePosition::Part(number),
            };
            run.push(PieceToRead {
                message,
                number,
                place,
                piece,
            });
            bytes += u64::from(piece.plain_len);
            if bytes >= RESTORE_READ_BYTES {
                runs.push(std::mem::take(&mut run));
                bytes = 0;
            }
        }
    }
    runs.extend((!run.is_empty()).then_some(run));
    runs
}

impl Account {
    /// Prepares the bodies of messages from `backup` for a command of this account. `None` for a body that the backup lacks.
    pub(super) async fn sources(
        &self,
        past: &Account,
        messages: &[Details],
    ) -> Result<Vec<Option<BodySource>>, StoreError> {
        let is_here = self.has_intact_bodies(messages).await?;
        let mut uploads: Vec<_> = messages.iter().map(|_| Some(UploadId::random())).collect();
        for run in read_batches(messages, |at| !is_here[at]) {
            let mut pieces = Vec::new();
            for (wanted, plain) in run.iter().zip(past.read_batch(&run).await?) {
                match uploads[wanted.message].zip(plain) {
                    Some((upload, plain)) => pieces.push(self.upload_piece(upload, *wanted, plain)),
                    // Sweeps free the pieces that were already uploaded.
                    None => uploads[wanted.message] = None,
                }
            }
            let sent = stream::iter(pieces).buffer_unordered(APPENDS_IN_FLIGHT).boxed();
            sent.try_collect::<()>().await.map_err(StoreError::into_upload_error)?;
        }
        let source = |((details, is_here), upload): ((&Details, bool), Option<UploadId>)| match is_here {
            true => Some(BodySource::Stored {
                body: details.summary.hot.body,
            }),
            false => Some(BodySource::Upload {
                upload: upload?,
                pieces: u32::try_from(details.body.pieces.len()).ok()?,
                facts: details.body.facts,
                structure: details.summary.structure.clone()?,
            }),
        };
        Ok(messages.iter().zip(is_here).zip(uploads).map(source).collect())
    }

    /// Which of these bodies are intact in the group. Reads them, because corruption may be the reason for the restore.
    async fn has_intact_bodies(&self, messages: &[Details]) -> Result<Vec<bool>, StoreError> {
        self.verify_bodies(messages, self.has_bodies(messages).await?).await
    }

    /// Which of these bodies the group has, according to its rows alone.
    pub(super) async fn has_bodies(&self, messages: &[Details]) -> Result<Vec<bool>, StoreError> {
        let bodies = messages.iter().map(|one| (one.summary.hot.body, one.body.facts));
        let bodies = bodies.collect();
        self.query(Freshness::Latest, HasBodies { bodies }).await
    }

    /// Reads the bodies for which `is_present` is true, and returns which bodies are intact.
    pub(super) async fn verify_bodies(
        &self,
        messages: &[Details],
        mut has: Vec<bool>,
    ) -> Result<Vec<bool>, StoreError> {
        for run in read_batches(messages, |at| has[at]) {
            for (wanted, plain) in run.iter().zip(self.read_batch(&run).await?) {
                has[wanted.message] &= plain.is_some();
            }
        }
        Ok(has)
    }

    /// Reads uncompressed pieces from this account's group; `None` for a missing or corrupt one.
    async fn read_batch(&self, run: &[PieceToRead]) -> Result<Vec<Option<Bytes>>, StoreError> {
        let blobs = run.iter().map(|wanted| wanted.piece.blob).collect();
        let at_once = self.store().client().read_blobs(self.group(), blobs).await;
        let mut reads = Vec::with_capacity(run.len());
        for (wanted, read) in run.iter().zip(at_once) {
            let plain = read.and_then(|read| verify_piece(&wanted.piece, wanted.place, read));
            reads.push(self.retry_missing_piece(*wanted, plain));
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
        wanted: PieceToRead,
        plain: Option<Bytes>,
    ) -> Result<Option<Bytes>, StoreError> {
        if plain.is_some() {
            return Ok(plain);
        }
        match self.store().piece(self.group(), &wanted.piece, wanted.place).await {
            Err(StoreError::Expunged | StoreError::Damaged(_) | StoreError::Inconsistent(_)) => Ok(None),
            read => read.map(Some),
        }
    }

    async fn upload_piece(&self, upload: UploadId, wanted: PieceToRead, plain: Bytes) -> Result<(), StoreError> {
        let encoded =
            piece::encode(&plain, wanted.place).map_err(|error| StoreError::Inconsistent(error.to_string()))?;
        let command = UploadPiece {
            upload,
            number: wanted.number,
            plain_len: encoded.summary.plain_len,
            value: encoded.summary.value,
        };
        self.run(command, Some(encoded.record)).await
    }
}
