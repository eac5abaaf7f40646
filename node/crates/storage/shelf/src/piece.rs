//! The stored record of a body piece: splitting, compression, hashing, and verification on read (DESIGN D3, D19).
//!
//! A body is cut into pieces of 262,144 bytes, and the last one may be shorter. An empty body is one empty piece. The integers of a
//! record are little-endian:
//!
//! | offset | bytes | field |
//! |---|---|---|
//! | 0 | 1 | version, 1 |
//! | 1 | 1 | codec: 0 raw, 1 zstd, 2 no data, because no replica had an intact copy when the record was made |
//! | 2 | 2 | key id; 0 is clear text |
//! | 4 | 4 | plain length |
//! | 8 | 4 | position: `FFFFFFFF` for a piece that is a whole body, else its number from 0 |
//! | 12 | 32 | BLAKE3 of the plain bytes: the hash of a whole body, else the chaining value of that subtree |
//! | 44 | | the plain bytes, as the codec wrote them |
//!
//! Invariants
//! - [`decode`] returns the bytes that were encoded or an error, never other bytes.
//! - The values of all pieces of a body combine to the BLAKE3 of the body ([`root_of`]), so a partial read checks only the pieces
//!   that it reads, while the whole body still has a single hash.
//! - A value is valid for only one position in the body, because BLAKE3 counts the chunks before a subtree.
//!
//! Must not know: where records are stored, who reads them.

use std::cell::RefCell;
use std::io;

use blake3::hazmat::{self, HasherExt, Mode};
use bytes::{Buf, BufMut, Bytes, BytesMut};
use zstd::bulk::{Compressor, Decompressor};

use crate::limits::{PIECE_BYTES, PIECE_OVERHEAD_MAX};

const VERSION: u8 = 1;
const CODEC_RAW: u8 = 0;
const CODEC_ZSTD: u8 = 1;
/// The record is a placeholder without data: see [`lost`].
const CODEC_LOST: u8 = 2;
const KEY_UNENCRYPTED: u16 = 0;
const POSITION_WHOLE: u32 = u32::MAX;
const HEADER_BYTES: usize = 44;

/// This level is fast and achieves most of the possible compression, since mail is text and base64. The node that receives a body
/// compresses it once.
const ZSTD_LEVEL: i32 = 1;

const _: () = assert!(HEADER_BYTES <= PIECE_OVERHEAD_MAX);

thread_local! {
    // Reused per thread: the zstd contexts have large tables, which cost more to set up than a small message costs to compress.
    static COMPRESSOR: RefCell<io::Result<Compressor<'static>>> = RefCell::new(Compressor::new(ZSTD_LEVEL));
    static DECOMPRESSOR: RefCell<io::Result<Decompressor<'static>>> = RefCell::new(Decompressor::new());
}

/// The position of a piece in its body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PiecePosition {
    /// The piece is the whole body; its value is the body's BLAKE3.
    Whole,
    /// The piece with this number, from 0, of a body with several pieces; its value is a subtree's chaining value.
    Part(u32),
}

/// The metadata of a piece.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PieceSummary {
    /// The piece's position in the body.
    pub position: PiecePosition,
    /// Bytes of plain text, at most [`PIECE_BYTES`].
    pub plain_len: u32,
    /// The piece's BLAKE3 hash or chaining value. See [`PiecePosition`].
    pub value: [u8; 32],
}

/// A piece ready to be proposed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EncodedPiece {
    /// The record to store.
    pub record: Bytes,
    /// The summary to store in the metadata of the body.
    pub summary: PieceSummary,
}

/// The error for an invalid record or list of pieces.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PieceError {
    /// The record is shorter than its header.
    #[error("piece record is cut short at {0} bytes")]
    Short(usize),
    /// The record was written by a newer release.
    #[error("piece record has {what} {value}, which this program does not know")]
    Unknown {
        /// The name of the field.
        what: &'static str,
        /// The field's value.
        value: u32,
    },
    /// The plain length exceeds the limit, or differs from the decoded length.
    #[error("piece record has a wrong length")]
    Length,
    /// The codec refused the bytes.
    #[error("piece record does not decompress")]
    Codec,
    /// The bytes are not the ones that were stored.
    #[error("piece does not match its checksum")]
    Checksum,
    /// No intact copy existed when this record was written.
    #[error("the piece was lost in all copies before this one was made")]
    Lost,
    /// More than [`PIECE_BYTES`] were given for one piece, or a [`PiecePosition::Part`] is empty.
    #[error("a piece of {0} bytes cannot be encoded")]
    Size(usize),
    /// The pieces do not form one body: they are in the wrong order, have a gap, or include a short piece in the middle.
    #[error("piece {0} does not fit its body")]
    Sequence(usize),
}

/// Encodes one piece. Compresses it unless compression saves less than a sixteenth.
///
/// # Errors
/// [`PieceError::Size`] for more than [`PIECE_BYTES`], or an empty [`PiecePosition::Part`].
pub fn encode(plain: &[u8], position: PiecePosition) -> Result<EncodedPiece, PieceError> {
    let plain_len = u32::try_from(plain.len()).ok().filter(|_| plain.len() <= PIECE_BYTES);
    let plain_len = plain_len.ok_or(PieceError::Size(plain.len()))?;
    let value = value_of(plain, position).ok_or(PieceError::Size(plain.len()))?;
    let compressed = COMPRESSOR.with_borrow_mut(|compressor| compressor.as_mut().ok()?.compress(plain).ok());
    let compressed = compressed.filter(|compressed| compressed.len() < plain.len() - plain.len() / 16);
    let (codec, body) = compressed
        .as_deref()
        .map_or((CODEC_RAW, plain), |compressed| (CODEC_ZSTD, compressed));
    let mut record = BytesMut::with_capacity(HEADER_BYTES + body.len());
    record.put_u8(VERSION);
    record.put_u8(codec);
    record.put_u16_le(KEY_UNENCRYPTED);
    record.put_u32_le(plain_len);
    record.put_u32_le(match position {
        PiecePosition::Whole => POSITION_WHOLE,
        PiecePosition::Part(number) => number,
    });
    record.put_slice(&value);
    record.put_slice(body);
    Ok(EncodedPiece {
        record: record.freeze(),
        summary: PieceSummary {
            position,
            plain_len,
            value,
        },
    })
}

/// The placeholder record for a piece without any intact copy, so that all other data can be copied. [`decode`] returns
/// [`PieceError::Lost`] for it.
#[must_use]
pub fn lost() -> Bytes {
    let mut record = BytesMut::zeroed(HEADER_BYTES);
    (record[0], record[1]) = (VERSION, CODEC_LOST);
    record.freeze()
}

/// The BLAKE3 value of plain bytes at a position; `None` where BLAKE3 defines none.
fn value_of(plain: &[u8], position: PiecePosition) -> Option<[u8; 32]> {
    match position {
        PiecePosition::Whole => Some(*blake3::hash(plain).as_bytes()),
        PiecePosition::Part(POSITION_WHOLE) => None,
        PiecePosition::Part(_) if plain.is_empty() => None,
        PiecePosition::Part(number) => {
            let offset = u64::from(number) * PIECE_BYTES as u64;
            let mut hasher = blake3::Hasher::new();
            hasher.set_input_offset(offset).update(plain);
            Some(hasher.finalize_non_root())
        }
    }
}

/// Reads the header of a record, without checking the bytes that follow.
///
/// # Errors
/// If the record is truncated, from a newer release or [`lost`], or its length exceeds the limit.
pub fn summary(record: &[u8]) -> Result<PieceSummary, PieceError> {
    header(record).map(|(_, summary)| summary)
}

fn header(mut record: &[u8]) -> Result<(u8, PieceSummary), PieceError> {
    if record.len() < HEADER_BYTES {
        return Err(PieceError::Short(record.len()));
    }
    let unknown = |what, value| Err(PieceError::Unknown { what, value });
    let version = record.get_u8();
    if version != VERSION {
        return unknown("version", version.into());
    }
    let codec = record.get_u8();
    if codec == CODEC_LOST {
        return Err(PieceError::Lost);
    }
    if codec > CODEC_ZSTD {
        return unknown("codec", codec.into());
    }
    let key = record.get_u16_le();
    if key != KEY_UNENCRYPTED {
        return unknown("key id", key.into());
    }
    let plain_len = record.get_u32_le();
    if plain_len as usize > PIECE_BYTES {
        return Err(PieceError::Length);
    }
    let position = match record.get_u32_le() {
        POSITION_WHOLE => PiecePosition::Whole,
        number => PiecePosition::Part(number),
    };
    let mut value = [0; 32];
    record.copy_to_slice(&mut value);
    Ok((
        codec,
        PieceSummary {
            position,
            plain_len,
            value,
        },
    ))
}

/// Returns the plain bytes of a record, verified against its value. A caller that knows the expected value should compare it with
/// the summary, which also detects a valid record in the wrong position.
///
/// # Errors
/// If the record is damaged, from a newer release, or [`lost`].
pub fn decode(record: &Bytes) -> Result<(PieceSummary, Bytes), PieceError> {
    let (codec, summary) = header(record)?;
    let body = record.slice(HEADER_BYTES..);
    let plain_len = summary.plain_len as usize;
    let plain = match codec {
        CODEC_RAW => body,
        _ => decompress(&body, plain_len).ok_or(PieceError::Codec)?,
    };
    if plain.len() != plain_len {
        return Err(PieceError::Length);
    }
    if value_of(&plain, summary.position) != Some(summary.value) {
        return Err(PieceError::Checksum);
    }
    Ok((summary, plain))
}

/// Returns the plain bytes, if their length is at most `plain_len`.
fn decompress(compressed: &[u8], plain_len: usize) -> Option<Bytes> {
    let plain = DECOMPRESSOR.with_borrow_mut(|decompressor| {
        let decompressor = decompressor.as_mut().ok()?;
        decompressor.decompress(compressed, plain_len).ok()
    });
    plain.map(Bytes::from)
}

/// Checks a record without keeping its bytes.
///
/// # Errors
/// As [`decode`].
pub fn verify(record: &Bytes) -> Result<PieceSummary, PieceError> {
    decode(record).map(|(summary, _)| summary)
}

/// The BLAKE3 of the body that these pieces form.
///
/// # Errors
/// [`PieceError::Sequence`] if the pieces do not form one body.
pub fn root_of(pieces: &[PieceSummary]) -> Result<[u8; 32], PieceError> {
    let (last, full_pieces) = pieces.split_last().ok_or(PieceError::Sequence(0))?;
    if full_pieces.is_empty() {
        return if last.position == PiecePosition::Whole {
            Ok(last.value)
        } else {
            Err(PieceError::Sequence(0))
        };
    }
    for (number, piece) in pieces.iter().enumerate() {
        let is_in_position = u32::try_from(number).is_ok_and(|number| piece.position == PiecePosition::Part(number));
        let has_valid_size =
            piece.plain_len > 0 && (number == full_pieces.len() || piece.plain_len as usize == PIECE_BYTES);
        if !is_in_position || !has_valid_size {
            return Err(PieceError::Sequence(number));
        }
    }
    let left = left_pieces(pieces.len());
    Ok(*hazmat::merge_subtrees_root(&subtree(&pieces[..left]), &subtree(&pieces[left..]), Mode::Hash).as_bytes())
}

/// The chaining value of one piece or more.
fn subtree(pieces: &[PieceSummary]) -> [u8; 32] {
    if let [piece] = pieces {
        return piece.value;
    }
    let left = left_pieces(pieces.len());
    hazmat::merge_subtrees_non_root(&subtree(&pieces[..left]), &subtree(&pieces[left..]), Mode::Hash)
}

/// The number of pieces in the left subtree of `count` pieces (at least two): the largest power of two below `count`.
fn left_pieces(count: usize) -> usize {
    count.next_power_of_two() / 2
}

/// Splits a streamed body into encoded pieces, with at most one piece and one write in memory.
#[derive(Default)]
pub struct PieceSplitter {
    buffer: BytesMut,
    next_number: u32,
}

impl PieceSplitter {
    /// Takes the next bytes and returns the pieces that they complete. A full piece is held back until a byte follows it, since
    /// the last piece of a body is encoded differently if it is the body's only piece.
    ///
    /// # Errors
    /// Never fails for bodies below 2^50 bytes.
    pub fn push(&mut self, mut bytes: &[u8]) -> Result<Vec<EncodedPiece>, PieceError> {
        let mut pieces = Vec::new();
        while !bytes.is_empty() {
            if self.buffer.len() == PIECE_BYTES {
                pieces.push(encode(&self.buffer, PiecePosition::Part(self.next_number))?);
                self.next_number += 1;
                self.buffer.clear();
            }
            let taken = bytes.len().min(PIECE_BYTES - self.buffer.len());
            self.buffer.extend_from_slice(&bytes[..taken]);
            bytes.advance(taken);
        }
        Ok(pieces)
    }

    /// Ends the body and returns its last piece, which is encoded as the whole body if it is the only piece.
    ///
    /// # Errors
    /// Never fails for bodies below 2^50 bytes.
    pub fn finish(self) -> Result<EncodedPiece, PieceError> {
        let position = if self.next_number == 0 {
            PiecePosition::Whole
        } else {
            PiecePosition::Part(self.next_number)
        };
        encode(&self.buffer, position)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn split_body(body: &[u8], step: usize) -> Vec<EncodedPiece> {
        let mut splitter = PieceSplitter::default();
        let mut pieces = Vec::new();
        for part in body.chunks(step.max(1)) {
            pieces.extend(splitter.push(part).expect("small"));
        }
        pieces.push(splitter.finish().expect("small"));
        pieces
    }

    fn body(len: usize, seed: u32) -> Vec<u8> {
        let mut state = seed;
        let next = |state: &mut u32| {
            *state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            // Runs of equal bytes, so that some pieces compress.
            state.to_be_bytes()[0] & if seed.is_multiple_of(2) { 0xFF } else { 0x03 }
        };
        (0..len).map(|_| next(&mut state)).collect()
    }

    #[test]
    fn merged_values_equal_the_body_hash_at_every_size_boundary() {
        for pieces in [0, 1, 2, 3, 4, 5, 7, 8, 9] {
            for delta in [-1_i64, 0, 1, 1024] {
                let Ok(len) = usize::try_from(pieces * PIECE_BYTES as i64 + delta) else {
                    continue;
                };
                let body = body(len, 7);
                let summaries: Vec<_> = split_body(&body, 100_000).iter().map(|piece| piece.summary).collect();
                assert_eq!(root_of(&summaries), Ok(*blake3::hash(&body).as_bytes()), "{len} bytes");
            }
        }
    }

    #[test]
    fn flipped_bit_never_decodes_to_different_bytes() {
        let text = &b"some text, some text, some text, some text, some text"[..];
        for (plain, position) in [(text, PiecePosition::Whole), (b"raw", PiecePosition::Part(3))] {
            let record = encode(plain, position).expect("small").record;
            for bit in 0..record.len() * 8 {
                let mut corrupted = record.to_vec();
                corrupted[bit / 8] ^= 1 << (bit % 8);
                let header = bit / 8 < HEADER_BYTES;
                match decode(&Bytes::from(corrupted)) {
                    Ok((_, read)) => assert!(read == plain && !header, "bit {bit} of {position:?}"),
                    Err(error) => assert!(!error.to_string().is_empty()),
                }
            }
        }
    }

    #[test]
    fn pieces_in_the_wrong_order_are_rejected() {
        let pieces: Vec<_> = split_body(&body(3 * PIECE_BYTES, 1), 99_999)
            .iter()
            .map(|piece| piece.summary)
            .collect();
        assert_eq!(
            root_of(&[pieces[1], pieces[0], pieces[2]]),
            Err(PieceError::Sequence(0))
        );
        assert_eq!(root_of(&pieces[1..]), Err(PieceError::Sequence(0)));
        assert_eq!(root_of(&pieces[..1]), Err(PieceError::Sequence(0)));
        assert_eq!(root_of(&[]), Err(PieceError::Sequence(0)));
    }

    #[test]
    fn records_of_version_1_stay_readable() {
        // As written by the first version: this literal must never change.
        let mut stored = vec![1, 0, 0, 0, 2, 0, 0, 0, 0xFF, 0xFF, 0xFF, 0xFF];
        stored.extend_from_slice(blake3::hash(b"hi").as_bytes());
        stored.extend_from_slice(b"hi");
        let (summary, plain) = decode(&Bytes::from(stored.clone())).expect("decodes");
        assert_eq!((summary.position, plain.as_ref()), (PiecePosition::Whole, &b"hi"[..]));
        assert_eq!(encode(b"hi", PiecePosition::Whole).expect("small").record, stored);
        stored[0] = 2;
        assert_eq!(
            verify(&Bytes::from(stored)),
            Err(PieceError::Unknown {
                what: "version",
                value: 2
            })
        );
    }

    #[test]
    fn lost_piece_is_distinguished_from_a_damaged_one() {
        assert_eq!(verify(&lost()), Err(PieceError::Lost));
        assert_eq!(summary(&lost()), Err(PieceError::Lost));
    }

    #[test]
    fn incompressible_data_is_stored_raw_within_the_overhead_limit() {
        let noise = body(PIECE_BYTES, 2);
        let record = encode(&noise, PiecePosition::Part(0)).expect("small").record;
        assert!(record.len() <= PIECE_BYTES + PIECE_OVERHEAD_MAX);
        assert_eq!(decode(&record).expect("decodes").1, noise);
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(24))]
        #[test]
        fn body_round_trips_for_any_write_size(len in 0_usize..1_200_000, step in 1_usize..400_000, seed: u32) {
            let body = body(len, seed);
            let pieces = split_body(&body, step);
            let mut back = Vec::new();
            for piece in &pieces {
                let (summary, plain) = decode(&piece.record).expect("decodes");
                prop_assert_eq!(summary, piece.summary);
                back.extend_from_slice(&plain);
            }
            prop_assert!(back == body);
            let summaries: Vec<_> = pieces.iter().map(|piece| piece.summary).collect();
            prop_assert_eq!(root_of(&summaries), Ok(*blake3::hash(&body).as_bytes()));
        }

        #[test]
        fn arbitrary_bytes_never_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
            let _ = decode(&Bytes::from(bytes));
        }
    }
}
