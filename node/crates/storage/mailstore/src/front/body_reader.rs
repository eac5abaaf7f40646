//! Streams any byte range of a message (prefix, then body), piece by piece (DESIGN D3).
//!
//! Invariants
//! - Every piece is verified against its checksum in the group's metadata before any of its bytes is returned (P3).
//! - At most [`PIECES_READ_AHEAD`] pieces and the piece being sent are in memory. [`Account::read_checked`] holds twice that
//!   number until it returns.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use futures::stream::{self, BoxStream};
use futures::{StreamExt, TryStreamExt};
use mail_message::{Edits, StructureReader};
use mail_model::{BlobId, GroupId, LogIndex, MailboxId, Uid};
use replication::CheckedPiece;
use replication::piece::{PiecePosition, PieceSummary};

use super::analysis::MessageAnalyzer;
use super::{Account, Freshness, Mailstore, StoreError};
use crate::limits::{PIECES_READ_AHEAD, READ_TIMEOUT};
use crate::query::{Details, GetBody, Summary};
use crate::record::{BodyRow, Piece};
use crate::rejection::Rejection;

/// A stream of checked bytes.
pub struct BodyReader {
    prefix: Option<Bytes>,
    pieces: BoxStream<'static, Result<Bytes, StoreError>>,
    remaining: u64,
}

/// A whole body in memory that has been checked.
pub type VerifiedBody = Bytes;

/// Where the pieces of a body are.
#[derive(Clone)]
pub(super) struct PieceSource {
    group: GroupId,
    /// A message that has the body, to find it again if its account moves while it is being read.
    message: Option<(Account, MailboxId, Uid)>,
}

impl From<GroupId> for PieceSource {
    fn from(group: GroupId) -> Self {
        Self { group, message: None }
    }
}

impl Account {
    /// Reads `range` of a message, counting prefix and body together. The range is clamped to the message's end. Pass
    /// `0..u64::MAX` for the whole message.
    #[must_use]
    pub fn read(&self, details: &Details, range: Range<u64>) -> BodyReader {
        let prefix = Bytes::copy_from_slice(&details.cold.prefix);
        let source = PieceSource {
            group: details.group,
            message: Some((self.clone(), details.summary.mailbox, details.summary.uid)),
        };
        self.store()
            .read_body(source, prefix, &details.body, details.edits.clone(), range)
    }

    /// Like [`Account::read`], but first verifies every piece of `range`. A protocol that cannot abort a started reply thus
    /// detects an unreadable message in advance. The first pieces stay in memory, and the others are read twice.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn read_checked(&self, details: &Details, range: Range<u64>) -> Result<BodyReader, StoreError> {
        let mut reader = self.read(details, range.clone());
        let (total_len, prefix) = (reader.remaining, reader.prefix.take());
        let mut buffered = Vec::new();
        while let Some(piece) = reader.next().await? {
            if buffered.len() <= PIECES_READ_AHEAD {
                buffered.push(piece);
            }
        }
        let buffered_bytes: u64 = prefix.iter().chain(&buffered).map(|bytes| bytes.len() as u64).sum();
        let unbuffered_pieces =
            (buffered_bytes < total_len).then(|| self.read(details, range.start + buffered_bytes..range.end).pieces);
        let pieces = stream::iter(buffered)
            .map(Ok)
            .chain(stream::iter(unbuffered_pieces).flatten())
            .boxed();
        Ok(BodyReader {
            prefix,
            pieces,
            remaining: total_len,
        })
    }

    /// Reads the single-piece bodies that a local replica has, in one batch. For a `None`, the caller must read that message
    /// separately.
    pub async fn read_bodies(&self, messages: &[&Details]) -> Vec<Option<VerifiedBody>> {
        let group = self.group();
        let pieces = messages.iter().map(|details| match details.body.pieces.as_slice() {
            [piece] if details.edits.is_none() && details.group == group => Some(*piece),
            _ => None,
        });
        let pieces: Vec<Option<Piece>> = pieces.collect();
        let blob_ids = pieces.iter().flatten().map(|piece| piece.blob).collect();
        let mut blobs = self.store().client().read_blobs(group, blob_ids).await.into_iter();
        let verified_bodies = pieces
            .into_iter()
            .map(|piece| Some(verify_piece(&piece?, PiecePosition::Whole, blobs.next()??)?.plain));
        verified_bodies.collect()
    }

    /// Returns the structure of a message as an encoded [`mail_message::StructureRow`]. Parses the message again if the structure
    /// was too large to store.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn structure<'s>(&self, summary: &'s Summary) -> Result<Cow<'s, [u8]>, StoreError> {
        match &summary.structure {
            Some(row) if !row.bytes.is_empty() => Ok(Cow::Borrowed(&row.bytes)),
            // Boxed, so that this rare case does not enlarge the future.
            _ => Box::pin(self.read_structure(summary, StructureReader::new()))
                .await
                .map(Cow::Owned),
        }
    }

    /// Like [`Account::structure`], but always parses the message again, with `parser`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn read_structure(&self, summary: &Summary, parser: StructureReader) -> Result<Vec<u8>, StoreError> {
        let details = self.current_details(summary.mailbox, summary.uid).await?;
        let reader = self.read(&details, details.cold.prefix.len() as u64..u64::MAX);
        reader.parse_structure(parser).await
    }

    async fn current_details(&self, mailbox: MailboxId, uid: Uid) -> Result<Details, StoreError> {
        match self.details(mailbox, &[uid], false).await {
            Err(StoreError::Rejected(_)) => Err(StoreError::Expunged),
            found => found?.0.pop().ok_or(StoreError::Expunged),
        }
    }

    /// Reads a body without the prefix of any message. The id must have been read through this handle or a clone of it.
    ///
    /// # Errors
    /// See [`StoreError`]; `Expunged` if the body was freed.
    pub async fn read_by_id(&self, body: LogIndex) -> Result<BodyReader, StoreError> {
        let (body, group) = match self.query_with(Freshness::Seen, GetBody { body }, READ_TIMEOUT).await {
            // The body existed a moment ago: its message was expunged and its retention period has ended.
            Err(StoreError::Rejected(Rejection::BodyGone)) => return Err(StoreError::Expunged),
            body => body?,
        };
        Ok(self.store().read_body(group, Bytes::new(), &body, None, 0..u64::MAX))
    }
}

impl Mailstore {
    /// Reads `range` of a prefix and a body. With `edits`, the range and the size of the body count edited bytes.
    pub(super) fn read_body(
        &self,
        source: impl Into<PieceSource>,
        prefix: Bytes,
        body: &BodyRow,
        edits: Option<Arc<Edits>>,
        range: Range<u64>,
    ) -> BodyReader {
        let prefix_len = prefix.len() as u64;
        let total = prefix_len + body.facts.size;
        let (from, to) = (range.start.min(total), range.end.min(total));
        let prefix = slice(&prefix, 0, &(from..to));
        let mut pieces_in_range = Vec::new();
        let (mut start, mut stored_start) = (prefix_len, 0);
        let count = body.pieces.len();
        for (number, piece) in (0..).zip(&body.pieces) {
            let stored_end = stored_start + u64::from(piece.plain_len);
            let end = prefix_len + edits.as_ref().map_or(stored_end, |edits| edits.position(stored_end));
            if start < to && from < end {
                let position = piece_position(number, count);
                pieces_in_range.push((*piece, position, start, stored_start));
            }
            (start, stored_start) = (end, stored_end);
        }
        let (store, source) = (self.clone(), source.into());
        let pieces = stream::iter(pieces_in_range).map(move |(piece, position, start, stored_start)| {
            let (store, source, edits) = (store.clone(), source.clone(), edits.clone());
            async move {
                let CheckedPiece { plain, .. } = match store.piece(source.group, &piece, position).await {
                    Err(StoreError::Expunged) => Box::pin(source.moved_piece(piece, position)).await?,
                    read => read?,
                };
                let edited = edits.and_then(|edits| edits.apply(&plain, stored_start));
                let plain = edited.map_or(plain, Bytes::from);
                Ok(slice(&plain, start, &(from..to)).unwrap_or_default())
            }
        });
        BodyReader {
            prefix,
            pieces: pieces.buffered(PIECES_READ_AHEAD + 1).boxed(),
            remaining: to.saturating_sub(from),
        }
    }

    pub(super) async fn piece(
        &self,
        group: GroupId,
        piece: &Piece,
        position: PiecePosition,
    ) -> Result<CheckedPiece, StoreError> {
        let id = BlobId {
            group,
            index: piece.blob,
        };
        let checked_piece = self.client().read_blob(id, READ_TIMEOUT).await?;
        let mismatch_error =
            || StoreError::Inconsistent(format!("blob {id} does not match the piece in the message's metadata"));
        verify_piece(piece, position, checked_piece).ok_or_else(mismatch_error)
    }
}

impl PieceSource {
    /// Reads a piece that its group has freed from the group that has the message now, if that is another one.
    async fn moved_piece(&self, piece: Piece, position: PiecePosition) -> Result<CheckedPiece, StoreError> {
        let (account, mailbox, uid) = self.message.as_ref().ok_or(StoreError::Expunged)?;
        let details = account.current_details(*mailbox, *uid).await?;
        let number = match position {
            PiecePosition::Whole => 0,
            PiecePosition::Part(number) => number as usize,
        };
        let blob = details.body.pieces.get(number).map(|current| current.blob);
        let blob = blob.filter(|blob| (details.group, *blob) != (self.group, piece.blob));
        // The checksum stays that of the piece that was asked for.
        let blob = blob.ok_or(StoreError::Expunged)?;
        account
            .store()
            .piece(details.group, &Piece { blob, ..piece }, position)
            .await
    }
}

/// The position of the piece with this number in a body of `count` pieces.
pub(super) fn piece_position(number: u32, count: usize) -> PiecePosition {
    match count {
        1 => PiecePosition::Whole,
        _ => PiecePosition::Part(number),
    }
}

/// Returns a checked piece if its record also matches the metadata.
pub(super) fn verify_piece(piece: &Piece, place: PiecePosition, found: CheckedPiece) -> Option<CheckedPiece> {
    let expected = PieceSummary {
        position: place,
        plain_len: piece.plain_len,
        value: piece.checksum,
    };
    (found.summary == expected).then_some(found)
}

/// Returns the part of `bytes` that lies in `range`, or `None` if it is empty. `start` is the offset of `bytes`.
fn slice(bytes: &Bytes, start: u64, range: &Range<u64>) -> Option<Bytes> {
    let index_of = |position: u64| {
        usize::try_from(position.saturating_sub(start)).map_or(bytes.len(), |index_of| index_of.min(bytes.len()))
    };
    let (from, to) = (index_of(range.start), index_of(range.end));
    (from < to).then(|| bytes.slice(from..to))
}

impl BodyReader {
    /// Like [`Account::read`], for a message whose `body` came from [`Account::read_bodies`].
    #[must_use]
    pub fn from_memory(details: &Details, body: &VerifiedBody, range: Range<u64>) -> Self {
        let whole_prefix = Bytes::copy_from_slice(&details.cold.prefix);
        let prefix = slice(&whole_prefix, 0, &range);
        let piece = slice(body, whole_prefix.len() as u64, &range);
        Self {
            remaining: prefix.iter().chain(&piece).map(|bytes| bytes.len() as u64).sum(),
            prefix,
            pieces: stream::iter(piece.map(Ok)).boxed(),
        }
    }

    /// The number of bytes remaining.
    #[must_use]
    pub fn remaining(&self) -> u64 {
        self.remaining
    }

    /// Reads up to `bytes_max` bytes from the start.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn read_head(mut self, bytes_max: usize) -> Result<Vec<u8>, StoreError> {
        let mut head = Vec::new();
        while head.len() < bytes_max
            && let Some(bytes) = self.next().await?
        {
            head.extend_from_slice(&bytes);
        }
        head.truncate(bytes_max);
        Ok(head)
    }

    /// Parses the remaining bytes as a message, and returns its encoded structure.
    pub(super) async fn parse_structure(mut self, parser: StructureReader) -> Result<Vec<u8>, StoreError> {
        let mut analyzer = MessageAnalyzer::with_reader(parser);
        while let Some(bytes) = self.next().await? {
            analyzer.push(&bytes);
        }
        Ok(analyzer.into_row())
    }

    /// The next bytes; `None` at the end. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]; nothing follows an error.
    pub async fn next(&mut self) -> Result<Option<Bytes>, StoreError> {
        let next = match self.prefix.take() {
            Some(prefix) => Some(prefix),
            None => self.pieces.try_next().await?,
        };
        if let Some(bytes) = &next {
            self.remaining -= (bytes.len() as u64).min(self.remaining);
        }
        Ok(next)
    }
}
