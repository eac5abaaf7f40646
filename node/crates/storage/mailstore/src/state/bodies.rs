//! Bodies and their reference counts: turns the pieces of a new message into a body, and frees unused bodies.
//!
//! Invariants
//! - Every blob that the state refers to is the first piece of a body row or has a piece row. Snapshots carry these blobs.
//! - The command that releases a body's last reference frees the body and all its blobs.

use mail_model::LogIndex;
use mail_model::limits::MESSAGE_BYTES_MAX;
use minicbor::{Decode, Encode};
use replication::PIECE_BYTES;
use replication::piece::{self, PiecePosition, PieceSummary};

use crate::codec;
use crate::id::UploadId;
use crate::key;
use crate::limits::{PIECES_MAX, STRUCTURE_BYTES_MAX};
use crate::record::{BodyFacts, BodyRow, Due, Piece, StructureRow, UploadPieceRow, UploadRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::due_row;

/// Where the bytes of a new message are.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum BodySource {
    /// The blob of the current log entry is the whole body.
    #[n(0)]
    Inline {
        /// Sizes and checksum.
        #[n(0)]
        facts: BodyFacts,
        /// Envelope and structure.
        #[n(1)]
        structure: StructureRow,
    },
    /// Pieces that were uploaded earlier.
    #[n(1)]
    Upload {
        /// The id of the upload.
        #[n(0)]
        upload: UploadId,
        /// The number of pieces in the upload.
        #[n(1)]
        pieces: u32,
        /// Sizes and checksum.
        #[n(2)]
        facts: BodyFacts,
        /// Envelope and structure.
        #[n(3)]
        structure: StructureRow,
    },
    /// A body that the group holds already.
    #[n(2)]
    Stored {
        /// The id of the body.
        #[n(0)]
        body: LogIndex,
    },
}

/// A body that messages can refer to.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StoredBody {
    pub(crate) id: LogIndex,
    pub(crate) facts: BodyFacts,
}

/// Stores or looks up the body of a command. A new body starts with no references.
pub(crate) fn adopt_body(buffer: &mut WriteBuffer<'_, '_>, source: &BodySource) -> Result<StoredBody, Failure> {
    match source {
        BodySource::Stored { body } => {
            let row: Option<BodyRow> = buffer.row("body row", &key::body(*body))?;
            let row = row.ok_or(Rejection::BodyGone)?;
            Ok(StoredBody {
                id: *body,
                facts: row.facts,
            })
        }
        BodySource::Inline { facts, structure } => {
            if facts.size > PIECE_BYTES as u64 {
                return Err(Rejection::Malformed.into());
            }
            check_body_limits(facts, structure)?;
            let blob = buffer.adopt_blob().ok_or(Rejection::Malformed)?;
            let plain_len = u32::try_from(facts.size).map_err(|_| Rejection::Malformed)?;
            let value = facts.root;
            Ok(store(
                buffer,
                *facts,
                structure,
                vec![Piece {
                    blob,
                    plain_len,
                    checksum: value,
                }],
            ))
        }
        BodySource::Upload {
            upload,
            pieces,
            facts,
            structure,
        } => {
            check_body_limits(facts, structure)?;
            let uploaded_pieces = take_upload(buffer, *upload, *pieces)?;
            let summaries: Vec<_> = (0..)
                .zip(&uploaded_pieces)
                .map(|(number, piece)| summary(piece, number, uploaded_pieces.len()))
                .collect();
            let bytes: u64 = uploaded_pieces.iter().map(|piece| u64::from(piece.plain_len)).sum();
            if bytes != facts.size || piece::root_of(&summaries) != Ok(facts.root) {
                return Err(Rejection::Malformed.into());
            }
            Ok(store(buffer, *facts, structure, uploaded_pieces))
        }
    }
}

fn check_body_limits(facts: &BodyFacts, structure: &StructureRow) -> Result<(), Rejection> {
    // Each byte may become two in POP3, and a final CRLF may be added.
    let pop3_fits = facts.pop3_size <= facts.size.saturating_mul(2).saturating_add(2);
    let fits = facts.size <= MESSAGE_BYTES_MAX && structure.bytes.len() <= STRUCTURE_BYTES_MAX;
    if !fits {
        return Err(Rejection::Limit(LimitKind::Size));
    }
    if pop3_fits { Ok(()) } else { Err(Rejection::Malformed) }
}

fn summary(piece: &Piece, number: u32, count: usize) -> PieceSummary {
    PieceSummary {
        position: if count == 1 {
            PiecePosition::Whole
        } else {
            PiecePosition::Part(number)
        },
        plain_len: piece.plain_len,
        value: piece.checksum,
    }
}

fn store(
    buffer: &mut WriteBuffer<'_, '_>,
    facts: BodyFacts,
    structure: &StructureRow,
    pieces: Vec<Piece>,
) -> StoredBody {
    // Callers pass at least one piece.
    let id = pieces.first().map_or(buffer.index(), |piece| piece.blob);
    buffer.put(key::structure(id), structure);
    buffer.put(
        key::body(id),
        &BodyRow {
            references: 0,
            facts,
            pieces,
        },
    );
    StoredBody { id, facts }
}

/// Ends an upload and returns its pieces. Their piece rows remain, except for the first piece, which the body row names.
fn take_upload(buffer: &mut WriteBuffer<'_, '_>, upload: UploadId, pieces: u32) -> Result<Vec<Piece>, Failure> {
    let row: Option<UploadRow> = buffer.row("upload row", &key::upload(upload))?;
    let row = row
        .filter(|row| row.pieces == pieces && pieces > 0)
        .ok_or(Rejection::UploadGone)?;
    let mut uploaded_pieces = Vec::new();
    for number in 0..pieces {
        let key = key::upload_piece(upload, number);
        let piece: Option<UploadPieceRow> = buffer.row("upload piece row", &key)?;
        uploaded_pieces.push(piece.ok_or(Rejection::UploadGone)?.piece);
        buffer.delete(key);
    }
    if let Some(first) = uploaded_pieces.first() {
        buffer.delete(key::piece(first.blob));
    }
    buffer.delete(key::upload(upload));
    buffer.delete(due_row(row.due_ms, &Due::Upload(upload)));
    Ok(uploaded_pieces)
}

/// Ends an upload and frees its pieces. Does nothing if the upload no longer exists.
pub(crate) fn discard_upload(buffer: &mut WriteBuffer<'_, '_>, upload: UploadId) -> Result<(), Failure> {
    let Some(row) = buffer.row::<UploadRow>("upload row", &key::upload(upload))? else {
        return Ok(());
    };
    for (key, bytes) in buffer.rows(&key::upload_pieces(upload), PIECES_MAX)? {
        let row: UploadPieceRow = codec::decode("upload piece row", &bytes)?;
        buffer.delete(key);
        buffer.delete(key::piece(row.piece.blob));
        buffer.free_blob(row.piece.blob);
    }
    buffer.delete(key::upload(upload));
    buffer.delete(due_row(row.due_ms, &Due::Upload(upload)));
    Ok(())
}

/// The row of a body that something refers to.
pub(crate) fn body_row(rows: &impl Rows, body: LogIndex) -> Result<BodyRow, Failure> {
    let row = rows.row("body row", &key::body(body))?;
    row.ok_or_else(|| missing("body row"))
}

/// Increments a body's reference count.
pub(crate) fn add_body_reference(buffer: &mut WriteBuffer<'_, '_>, body: LogIndex) -> Result<(), Failure> {
    let mut row = body_row(buffer, body)?;
    row.references += 1;
    buffer.put(key::body(body), &row);
    Ok(())
}

/// Decrements a body's reference count and frees the body at zero. Returns the number of pieces freed.
pub(crate) fn release(buffer: &mut WriteBuffer<'_, '_>, body: LogIndex) -> Result<usize, Failure> {
    let mut row = body_row(buffer, body)?;
    row.references = row.references.saturating_sub(1);
    if row.references > 0 {
        buffer.put(key::body(body), &row);
        return Ok(0);
    }
    buffer.delete(key::body(body));
    buffer.delete(key::structure(body));
    for piece in &row.pieces {
        buffer.delete(key::piece(piece.blob));
        buffer.free_blob(piece.blob);
    }
    Ok(row.pieces.len())
}
