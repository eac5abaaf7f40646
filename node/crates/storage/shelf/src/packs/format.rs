//! The format of a pack, and of a reference to a piece in it.
//!
//! A pack is a sequence of *extents*. An extent begins and ends at a block boundary, and is freed as a whole, so freeing never
//! touches a block of a piece that stays. Freed blocks read as zeros. The integers of an extent are little-endian:
//!
//! | bytes | field |
//! |---|---|
//! | 4 | `HFX1` |
//! | 1 | the number of pieces, from 1 to [`EXTENT_PIECES_MAX`] |
//! | 24 for each piece | the replica that wrote it (8), its log index (8), its length (4), and the CRC-32C of its record (4) |
//! | 4 | CRC-32C of the group (4), the pack's number (8), the extent's first block (8), and the fields above |
//! | | the records (`piece.rs`), then zeros up to the next block boundary |
//!
//! Only `adopt.rs` reads the header. Everything else finds a piece by its reference.

use std::ops::Range;

use bytes::{Buf, BufMut, Bytes};
use mail_model::{GroupId, LogIndex, ReplicaId};
use minicbor::{Decode, Encode};

use crate::error::{ShelfError, ShelfLabel};
use crate::limits::{BLOB_BYTES_MAX, EXTENT_PADDING_DIVISOR, EXTENT_PIECES_MAX, PACK_BLOCK_BYTES};
use crate::{piece, record};

const MAGIC: &[u8; 4] = b"HFX1";
const FIXED_HEADER_BYTES: usize = 9;
const HEADER_BYTES_PER_PIECE: usize = 24;

const _: () = assert!(header_bytes(EXTENT_PIECES_MAX) <= PACK_BLOCK_BYTES && EXTENT_PIECES_MAX <= u64::BITS as usize);

/// Identifies a pack on its shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub(crate) struct PackId {
    #[n(0)]
    pub(crate) group: GroupId,
    #[n(1)]
    pub(crate) number: u64,
}

/// The place of a piece in a pack. It is a value of the reference column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Reference {
    #[n(0)]
    pub(crate) pack: PackId,
    /// The first block of the extent.
    #[n(1)]
    pub(crate) block: u64,
    /// The length of the extent, in blocks.
    #[n(2)]
    pub(crate) blocks: u32,
    /// The piece's number in the extent, from 0.
    #[n(3)]
    pub(crate) slot: u8,
    /// The number of pieces in the extent.
    #[n(4)]
    pub(crate) slots: u8,
    /// The record's offset in the extent.
    #[n(5)]
    pub(crate) offset: u32,
    #[n(6)]
    pub(crate) len: u32,
    /// The CRC-32C of the record.
    #[n(7)]
    pub(crate) crc: u32,
    /// The BLAKE3 value in the record. `None` for a placeholder, and for an adopted piece, which nobody has verified.
    #[cbor(n(8), with = "minicbor::bytes")]
    pub(crate) checksum: Option<[u8; 32]>,
}

impl Reference {
    pub(crate) fn seal(&self, key: &[u8]) -> Bytes {
        record::seal_record(key, self)
    }

    pub(crate) fn unseal(label: &ShelfLabel, key: &[u8], value: &[u8]) -> Result<Self, ShelfError> {
        record::unseal_record(label, "read reference", key, &Bytes::copy_from_slice(value))
    }

    /// The blocks of the extent.
    pub(crate) fn extent(&self) -> Range<u64> {
        self.block..self.block + u64::from(self.blocks)
    }

    /// The record's offset in the pack.
    pub(crate) fn position(&self) -> u64 {
        block_offset(self.block) + u64::from(self.offset)
    }

    pub(crate) fn matches(&self, record: &[u8]) -> bool {
        record.len() == self.len as usize && crc32c::crc32c(record) == self.crc
    }
}

/// A piece to be written.
pub(crate) struct NewPiece {
    pub(crate) replica: ReplicaId,
    pub(crate) index: LogIndex,
    pub(crate) record: Bytes,
}

/// What the header of an extent says about a piece.
#[derive(Clone, Copy)]
struct Slot {
    replica: ReplicaId,
    index: LogIndex,
    len: u32,
    crc: u32,
}

pub(crate) fn block_offset(block: u64) -> u64 {
    block * PACK_BLOCK_BYTES as u64
}

/// The BLAKE3 value that a record claims.
pub(crate) fn checksum_of(record: &[u8]) -> Option<[u8; 32]> {
    piece::summary(record).ok().map(|summary| summary.value)
}

const fn header_bytes(pieces: usize) -> usize {
    FIXED_HEADER_BYTES + pieces * HEADER_BYTES_PER_PIECE
}

/// Converts a length within one extent.
fn narrow(len: usize) -> u32 {
    u32::try_from(len).unwrap_or(u32::MAX)
}

/// Encodes `pieces` as the extents that begin at `first_block`. Also returns a reference for each piece.
pub(crate) fn encode(pack: PackId, first_block: u64, mut pieces: &[NewPiece]) -> (Vec<u8>, Vec<Reference>) {
    let record_bytes: usize = pieces.iter().map(|piece| piece.record.len()).sum();
    let (mut bytes, mut all_references) = (Vec::with_capacity(record_bytes + record_bytes / 8), Vec::new());
    while !pieces.is_empty() {
        let (extent, rest) = pieces.split_at(pieces_of_next_extent(pieces));
        let (start, block) = (bytes.len(), first_block + (bytes.len() / PACK_BLOCK_BYTES) as u64);
        let slots = Vec::from_iter(extent.iter().map(|piece| Slot {
            replica: piece.replica,
            index: piece.index,
            len: narrow(piece.record.len()),
            crc: crc32c::crc32c(&piece.record),
        }));
        bytes.put_slice(MAGIC);
        bytes.put_u8(u8::try_from(slots.len()).unwrap_or(u8::MAX));
        for slot in &slots {
            bytes.put_u64_le(slot.replica.0);
            bytes.put_u64_le(slot.index.0);
            bytes.put_u32_le(slot.len);
            bytes.put_u32_le(slot.crc);
        }
        bytes.put_u32_le(header_crc(pack, block, &bytes[start..]));
        for (piece, reference) in extent.iter().zip(references(pack, block, &slots)) {
            bytes.put_slice(&piece.record);
            let checksum = checksum_of(&piece.record);
            all_references.push(Reference { checksum, ..reference });
        }
        bytes.resize(bytes.len().next_multiple_of(PACK_BLOCK_BYTES), 0);
        pieces = rest;
    }
    (bytes, all_references)
}

/// An extent ends as soon as its padding is small. So it wastes little, and deleting one piece moves few others.
fn pieces_of_next_extent(pieces: &[NewPiece]) -> usize {
    let mut bytes = header_bytes(0);
    for (count, piece) in (1..).zip(pieces) {
        bytes += HEADER_BYTES_PER_PIECE + piece.record.len();
        let padding = bytes.next_multiple_of(PACK_BLOCK_BYTES) - bytes;
        if count == EXTENT_PIECES_MAX || padding * EXTENT_PADDING_DIVISOR <= bytes {
            return count;
        }
    }
    pieces.len()
}

/// The place is part of the checksum, so that a header which was written to a wrong place is invalid.
fn header_crc(pack: PackId, block: u64, fields: &[u8]) -> u32 {
    let place = [
        &pack.group.0.to_le_bytes()[..],
        &pack.number.to_le_bytes(),
        &block.to_le_bytes(),
    ]
    .concat();
    crc32c::crc32c_append(crc32c::crc32c(&place), fields)
}

fn references(pack: PackId, block: u64, slots: &[Slot]) -> impl Iterator<Item = Reference> {
    let mut offset = narrow(header_bytes(slots.len()));
    let end = offset + slots.iter().map(|slot| slot.len).sum::<u32>();
    (0..).zip(slots).map(move |(number, slot)| {
        offset += slot.len;
        Reference {
            pack,
            block,
            blocks: end.div_ceil(narrow(PACK_BLOCK_BYTES)),
            slot: number,
            slots: u8::try_from(slots.len()).unwrap_or(u8::MAX),
            offset: offset - slot.len,
            len: slot.len,
            crc: slot.crc,
            checksum: None,
        }
    })
}

/// A decoded header.
pub(crate) struct Extent {
    /// The block after the extent.
    pub(crate) end: u64,
    pub(crate) pieces: Vec<((ReplicaId, LogIndex), Reference)>,
}

/// Decodes the header at the start of `bytes`, which were read at `block`. `None` if no extent begins there.
pub(crate) fn decode_header(pack: PackId, block: u64, bytes: &[u8]) -> Option<Extent> {
    let mut rest = bytes.strip_prefix(MAGIC)?;
    let mut slots = Vec::new();
    for _ in 0..rest.try_get_u8().ok()? {
        slots.push(Slot {
            replica: ReplicaId(rest.try_get_u64_le().ok()?),
            index: LogIndex(rest.try_get_u64_le().ok()?),
            len: rest.try_get_u32_le().ok()?,
            crc: rest.try_get_u32_le().ok()?,
        });
    }
    let fields = &bytes[..bytes.len() - rest.len()];
    let is_valid = rest.try_get_u32_le().ok()? == header_crc(pack, block, fields)
        && slots.len() <= EXTENT_PIECES_MAX
        && slots.iter().all(|slot| slot.len as usize <= BLOB_BYTES_MAX);
    if !is_valid {
        return None;
    }
    let pieces = Vec::from_iter(
        slots
            .iter()
            .map(|slot| (slot.replica, slot.index))
            .zip(references(pack, block, &slots)),
    );
    let end = pieces.first()?.1.extent().end;
    Some(Extent { end, pieces })
}

/// Decodes `bytes` as a header, and checks that the extents made from its lines decode again.
#[cfg(feature = "fuzzing")]
pub(crate) fn fuzz(bytes: &[u8]) {
    let pack = PackId {
        group: GroupId(1),
        number: 2,
    };
    let _ = decode_header(pack, 0, bytes);
    let lines = bytes[..bytes.len().min(BLOB_BYTES_MAX)].split(|byte| *byte == b'\n');
    let pieces = Vec::from_iter((0..).zip(lines).map(|(index, line)| NewPiece {
        replica: ReplicaId(3),
        index: LogIndex(index),
        record: Bytes::copy_from_slice(line),
    }));
    let (encoded, references) = encode(pack, 0, &pieces);
    for reference in references.iter().filter(|reference| reference.slot == 0) {
        let start = usize::try_from(block_offset(reference.block)).expect("it is in memory");
        let extent = decode_header(pack, reference.block, &encoded[start..]).expect("it was just encoded");
        assert_eq!(extent.end, reference.extent().end);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PACK: PackId = PackId {
        group: GroupId(3),
        number: 70,
    };

    fn pieces(lengths: impl IntoIterator<Item = usize>) -> Vec<NewPiece> {
        let piece = |(index, len)| NewPiece {
            replica: ReplicaId(9),
            index: LogIndex(index),
            record: vec![b'x'; len].into(),
        };
        (5..).zip(lengths).map(piece).collect()
    }

    /// These literals must never change once level 30 is released.
    #[test]
    fn extent_and_reference_have_the_recorded_bytes() {
        let (bytes, references) = encode(PACK, 2, &pieces([1, 2]));
        let expected = concat!(
            "4846583102",
            "0900000000000000050000000000000001000000935f3ca9",
            "09000000000000000600000000000000020000002f6c6d28",
            "28389efc787878"
        );
        assert_eq!(hex::encode(&bytes[..60]), expected);
        assert!(bytes.len() == PACK_BLOCK_BYTES && bytes[60..].iter().all(|byte| *byte == 0));
        let reference = Reference {
            checksum: Some([7; 32]),
            ..references[1]
        };
        let expected = format!("898203184602010102183a021a286d6c2f5820{}", "07".repeat(32));
        assert_eq!(hex::encode(minicbor::to_vec(reference).unwrap()), expected);
    }

    #[test]
    fn header_is_valid_only_unchanged_and_in_its_place() {
        let (mut bytes, references) = encode(PACK, 2, &pieces([1, 2]));
        let extent = decode_header(PACK, 2, &bytes).unwrap();
        let piece = |slot: usize| ((ReplicaId(9), LogIndex(5 + slot as u64)), references[slot]);
        assert_eq!((extent.pieces, extent.end), (vec![piece(0), piece(1)], 3));
        let other_pack = PackId { number: 71, ..PACK };
        assert!(decode_header(PACK, 3, &bytes).is_none() && decode_header(other_pack, 2, &bytes).is_none());
        for bit in 0..8 * header_bytes(2) {
            bytes[bit / 8] ^= 1 << (bit % 8);
            assert!(decode_header(PACK, 2, &bytes).is_none(), "bit {bit}");
            bytes[bit / 8] ^= 1 << (bit % 8);
        }
    }

    #[test]
    fn extents_are_small_and_waste_little() {
        for largest in [3_000, 30_000, 260_000] {
            let pieces = pieces((0..500).map(|number| 900 + number * 7_919 % largest));
            let (bytes, references) = encode(PACK, 0, &pieces);
            let record_bytes: usize = pieces.iter().map(|piece| piece.record.len()).sum();
            assert!(bytes.len() * 100 < record_bytes * 105, "{largest}");
            let limit = EXTENT_PADDING_DIVISOR * PACK_BLOCK_BYTES + largest + 2 * PACK_BLOCK_BYTES;
            assert!(
                references
                    .iter()
                    .all(|it| it.blocks as usize * PACK_BLOCK_BYTES <= limit)
            );
        }
    }
}
