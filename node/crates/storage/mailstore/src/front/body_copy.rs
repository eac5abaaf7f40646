//! Copies the pieces of a body from one group to another, without parsing or compressing them again.
//!
//! Invariant: each piece is verified against its checksum in the source's rows, and the target checks the body's hash (DESIGN P3).

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, LogIndex};
use replication::CheckedPiece;
use replication::piece::PiecePosition;

use super::body_reader::piece_position;
use super::body_writer::upload_command;
use super::{Body, Mailstore, StoreError};
use crate::id::UploadId;
use crate::limits::{COMMAND_TIMEOUT, PIECES_IN_FLIGHT, READ_TIMEOUT};
use crate::query::{GetBody, GetUpload, MovedBody};
use crate::record::Piece;
use crate::state::BodySource;

impl Mailstore {
    /// Prepares a body of `from` for a command to `to`. Returns its source and the command's blob.
    pub(super) async fn copy_stored_body(
        &self,
        MovedBody { row, structure }: MovedBody,
        (from, to): (GroupId, GroupId),
    ) -> Result<(BodySource, Option<Bytes>), StoreError> {
        let facts = row.facts;
        if let [piece] = &row.pieces[..] {
            let record = self.piece(from, piece, PiecePosition::Whole).await?.record;
            return Ok((BodySource::Inline { facts, structure }, Some(record)));
        }
        let (upload, pieces) = (UploadId::random(), u32::try_from(row.pieces.len()).unwrap_or(u32::MAX));
        self.copy_pieces(row.pieces, (from, to), upload).await?;
        let source = BodySource::Upload {
            upload,
            pieces,
            facts,
            structure,
        };
        Ok((source, None))
    }

    /// Uploads to `to` those of `bodies` that it lacks, under the same ids. A sweep frees the originals.
    pub(super) async fn copy_uploads(&self, bodies: &[&Body], to: GroupId) -> Result<(), StoreError> {
        for body in bodies {
            if let Some((upload, from)) = body.upload().filter(|_| body.is_missing_in(to)) {
                let pieces = self.pieces_of(from, upload, None).await?;
                self.copy_pieces(pieces, (from, to), upload).await?;
            }
        }
        Ok(())
    }

    /// The pieces of an upload, or of the body that it has become.
    pub(super) async fn pieces_of(
        &self,
        group: GroupId,
        upload: UploadId,
        stored: Option<LogIndex>,
    ) -> Result<Vec<Piece>, StoreError> {
        let latest = self.client().read_index(group, READ_TIMEOUT).await?;
        Ok(match stored {
            Some(body) => self.query(group, latest, GetBody { body }).await?.0.pieces,
            None => self.query(group, latest, GetUpload { upload }).await?.0,
        })
    }

    /// Makes the pieces of one group an upload of another.
    pub(super) async fn copy_pieces(
        &self,
        pieces: Vec<Piece>,
        (from, to): (GroupId, GroupId),
        upload: UploadId,
    ) -> Result<(), StoreError> {
        let count = pieces.len();
        let copies = stream::iter((0..).zip(pieces)).map(|(number, piece): (u32, Piece)| async move {
            let CheckedPiece { summary, record, .. } = self.piece(from, &piece, piece_position(number, count)).await?;
            let command = upload_command(upload, number, &summary);
            let uploaded = self.run(to, command, Some(record), COMMAND_TIMEOUT).await;
            uploaded.map(drop).map_err(StoreError::into_upload_error)
        });
        copies.buffer_unordered(PIECES_IN_FLIGHT).boxed().try_collect().await
    }
}
