//! The pack file: pieces of base snapshots, each sealed separately. A reader can therefore fetch single pieces, and `prune` can
//! move them without a key.
//!
//! The head is {0: envelopes of keys, 1: table}. The table has 24 bytes for each piece of the body, in order: its name, the
//! number of its key (`FFFFFFFF` if it is not sealed) and its length, big-endian. A pack has no authentication tag, because each
//! piece is authenticated by its name, which is a hash.

use std::collections::HashMap;
use std::ops::Range;

use bytes::{Buf, BufMut, Bytes};
use minicbor::bytes::ByteVec;
use minicbor::{Decode, Encode};

use crate::error::ArchiveError;
use crate::frame::{self, FileHeader};
use crate::key::{BackupKey, FileKey, SealingKey};
use crate::limits::PACK_BYTES;
use crate::names::PieceName;

/// The key number that marks a piece as not sealed.
const UNSEALED: u32 = u32::MAX;
/// The length of a row of the table.
const TABLE_ROW_BYTES: usize = 24;

#[derive(Default, Encode, Decode)]
struct Head {
    #[n(0)]
    envelopes: Vec<ByteVec>,
    #[cbor(n(1), with = "minicbor::bytes")]
    table: Vec<u8>,
}

/// Where a piece is in its pack.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slot {
    pub(crate) key: u32,
    /// Offset from the beginning of the file.
    pub(crate) offset: u32,
    pub(crate) len: u32,
}

impl Slot {
    /// The piece's byte range in the file.
    pub(crate) fn range(self) -> Range<u64> {
        self.offset.into()..u64::from(self.offset) + u64::from(self.len)
    }

    /// Returns the piece's bytes from a part of the file that begins at `start`; `None` if the part is too short.
    pub(crate) fn slice_of(self, part: &[u8], start: u64) -> Option<&[u8]> {
        let relative_offset = usize::try_from(u64::from(self.offset).checked_sub(start)?).ok()?;
        part.get(relative_offset..)?.get(..self.len as usize)
    }
}

/// The encrypted file keys (envelopes) of a pack.
#[derive(Clone, Default)]
pub(crate) struct Envelopes(Vec<ByteVec>);

impl Envelopes {
    /// Hashes all inputs that are needed to decrypt a stored piece.
    pub(crate) fn fingerprint_of(&self, name: PieceName, slot: Slot, stored: &[u8]) -> blake3::Hash {
        let envelope = self.0.get(slot.key as usize).map(|envelope| blake3::hash(envelope));
        let mut hasher = blake3::Hasher::new();
        hasher.update(&name.0).update(&envelope.map_or([0; 32], Into::into));
        hasher.update(stored).finalize()
    }
}

/// The envelopes and the pieces of a pack.
pub(crate) fn contents(header: &FileHeader) -> Result<(Envelopes, Vec<(PieceName, Slot)>), ArchiveError> {
    let Head { envelopes, table } = header.head()?;
    let (mut position, body_len) = header.body();
    let (end, mut pieces) = (position + body_len, Vec::new());
    for row in table.as_chunks::<TABLE_ROW_BYTES>().0 {
        let (mut row, mut name) = (&row[..], PieceName::NONE);
        row.copy_to_slice(&mut name.0);
        let (key, len) = (row.get_u32(), row.get_u32());
        let has_key = key == UNSEALED || (key as usize) < envelopes.len();
        let start = u32::try_from(position)
            .ok()
            .filter(|_| has_key)
            .ok_or_else(|| header.damaged_error())?;
        pieces.push((
            name,
            Slot {
                key,
                offset: start,
                len,
            },
        ));
        position += len as usize;
    }
    if position == end {
        Ok((Envelopes(envelopes), pieces))
    } else {
        Err(header.damaged_error())
    }
}

/// Decrypts and verifies the pieces of one pack.
pub(crate) struct Opener<'k> {
    envelopes: &'k Envelopes,
    keys: Option<(&'k BackupKey, SealingKey)>,
    file_keys: HashMap<u32, Option<FileKey>>,
}

impl<'k> Opener<'k> {
    /// Without a key, the opener can read only pieces that are not sealed.
    pub(crate) fn new(envelopes: &'k Envelopes, key: Option<&'k BackupKey>) -> Result<Self, ArchiveError> {
        Ok(Self {
            envelopes,
            keys: key.zip(key.map(BackupKey::sealing_key).transpose()?),
            file_keys: HashMap::new(),
        })
    }

    /// Returns the plaintext of a piece, if its hash matches `name`.
    pub(crate) fn open(&mut self, name: PieceName, slot: Slot, stored: &[u8]) -> Option<Bytes> {
        if slot.key == UNSEALED {
            return (PieceName::from_unsealed(stored) == name).then(|| Bytes::copy_from_slice(stored));
        }
        let ((key, sealing_key), envelope) = (self.keys.as_ref()?, self.envelopes.0.get(slot.key as usize)?);
        let file_key = self
            .file_keys
            .entry(slot.key)
            .or_insert_with(|| key.open_envelope(envelope));
        let plaintext = file_key.as_ref()?.open(name, stored)?;
        (sealing_key.name_of(&plaintext) == name).then(|| plaintext.into())
    }
}

/// Builds a pack.
#[derive(Default)]
pub(crate) struct Packer {
    head: Head,
    body: Vec<u8>,
    /// The number of each envelope.
    envelope_numbers: HashMap<Vec<u8>, u32>,
    /// The key for new pieces, and its number.
    file_key: Option<(FileKey, u32)>,
}

impl Packer {
    pub(crate) fn is_empty(&self) -> bool {
        self.head.table.is_empty()
    }

    pub(crate) fn is_full(&self) -> bool {
        self.body.len() >= PACK_BYTES
    }

    /// Seals and adds a piece. The pack must not contain it yet.
    pub(crate) fn seal(&mut self, name: PieceName, plaintext: &[u8], key: &SealingKey) -> Result<(), ArchiveError> {
        let (file_key, number) = match self.file_key.take() {
            Some(pack_key) => pack_key,
            None => key
                .file_key()
                .map(|(pack_key, envelope)| (pack_key, self.number_of(&envelope)))?,
        };
        let start = self.body.len();
        file_key.seal(name, plaintext, &mut self.body)?;
        self.file_key = Some((file_key, number));
        self.add_table_row(name, number, start);
        Ok(())
    }

    /// Adds an unencrypted piece.
    pub(crate) fn add_unsealed(&mut self, name: PieceName, bytes: &[u8]) {
        let start = self.body.len();
        self.body.put_slice(bytes);
        self.add_table_row(name, UNSEALED, start);
    }

    /// Adds a piece as it is stored in another pack.
    pub(crate) fn copy(&mut self, name: PieceName, slot: Slot, stored: &[u8], envelopes: &Envelopes) {
        let envelope = envelopes.0.get(slot.key as usize);
        let number = envelope.map_or(UNSEALED, |envelope| self.number_of(envelope));
        let start = self.body.len();
        self.body.put_slice(stored);
        self.add_table_row(name, number, start);
    }

    fn number_of(&mut self, envelope: &[u8]) -> u32 {
        let next = u32::try_from(self.envelope_numbers.len()).unwrap_or(UNSEALED);
        *self.envelope_numbers.entry(envelope.to_vec()).or_insert_with(|| {
            self.head.envelopes.push(envelope.to_vec().into());
            next
        })
    }

    fn add_table_row(&mut self, name: PieceName, key: u32, start: usize) {
        self.head.table.put_slice(&name.0);
        self.head.table.put_u32(key);
        self.head.table.put_uint((self.body.len() - start) as u64, 4);
    }

    /// Returns the bytes of the pack file.
    pub(crate) fn finish(self, file: &str) -> Result<Bytes, ArchiveError> {
        frame::encode(file, &self.head, &self.body, None)
    }
}
