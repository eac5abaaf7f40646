//! Uploads (DESIGN D3): the pieces of a message that is still arriving, each in its own entry with a blob. A later command turns
//! the upload into a message. Until then it is invisible, and a sweep removes it after an idle hour.

use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::id::UploadId;
use crate::key;
use crate::limits::{PIECES_MAX, UPLOAD_IDLE_TIMEOUT_MS};
use crate::record::{Due, Piece, UploadPieceRow, UploadRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{discard_upload, due_row};

/// Adds the blob of this entry to an upload. Pieces may arrive out of order, so any piece can start the upload.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct UploadPiece {
    /// The upload.
    #[n(0)]
    pub upload: UploadId,
    /// The piece's index, from 0.
    #[n(1)]
    pub index: u32,
    /// Uncompressed length of the piece in bytes.
    #[n(2)]
    pub plain_len: u32,
    /// Its checksum, which depends on its position.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub checksum: [u8; 32],
}

impl GroupCommand for UploadPiece {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        if self.index as usize >= PIECES_MAX {
            return Err(Rejection::Limit(LimitKind::Size).into());
        }
        let piece_key = key::upload_piece(self.upload, self.index);
        if buffer.bytes(&piece_key)?.is_some() {
            return Err(Rejection::Malformed.into());
        }
        let blob = buffer.adopt_blob().ok_or(Rejection::Malformed)?;
        let upload_key = key::upload(self.upload);
        let existing: Option<UploadRow> = buffer.row("upload row", &upload_key)?;
        let mut row = existing.unwrap_or_default();
        row.active_ms = buffer.now_ms();
        row.pieces += 1;
        row.bytes += u64::from(self.plain_len);
        if existing.is_none() {
            row.due_ms = row.active_ms.saturating_add(UPLOAD_IDLE_TIMEOUT_MS);
            buffer.put_bytes(due_row(row.due_ms, &Due::Upload(self.upload)), Vec::new());
        }
        buffer.put(upload_key, &row);
        let piece = Piece {
            blob,
            plain_len: self.plain_len,
            checksum: self.checksum,
        };
        buffer.put(piece_key, &UploadPieceRow { piece });
        buffer.put_bytes(key::piece(blob), Vec::new());
        Ok(())
    }
}

/// Aborts an upload and frees its pieces.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AbortUpload {
    /// The upload.
    #[n(0)]
    pub upload: UploadId,
}

impl GroupCommand for AbortUpload {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        discard_upload(buffer, self.upload)
    }
}
