//! The format of every file: a header that can be read and verified without a key, and a body.
//!
//! | bytes | field |
//! |---|---|
//! | 8 | `holdfast` |
//! | 1 | version, 1. Later versions keep this layout, so that they can be distinguished from damage |
//! | 4, 4 | lengths of the head and of the body, big-endian |
//! | 4 | prefix of the BLAKE3 of these fields, so that a corrupt length is not mistaken for truncation |
//! | | head: CBOR with numbered fields |
//! | 32 | BLAKE3 of the body |
//! | 32 | tag: keyed BLAKE3 of the file's name and all before; zeros in packs and labels |
//! | 32 | BLAKE3 of the file's name and all before |
//! | | body |

use bytes::{BufMut, Bytes};
use minicbor::{Decode, Encode};

use crate::destination::{Destination, DestinationErrorKind};
use crate::error::{ArchiveError, FaultKind, map_read_error};
use crate::key::SealingKey;
use crate::limits::ARCHIVE_FILE_BYTES_MAX;

const MAGIC: &[u8; 8] = b"holdfast";
const VERSION: u8 = 1;
/// Offsets of the checksum of the lengths, and of the head.
const LENGTHS_END: usize = 17;
const HEAD_OFFSET: usize = LENGTHS_END + 4;
const HASH_BYTES: usize = blake3::OUT_LEN;

/// Encodes a file. With a key, adds an authentication tag.
pub(crate) fn encode(
    file: &str,
    head: &impl Encode<()>,
    body: &[u8],
    key: Option<&SealingKey>,
) -> Result<Bytes, ArchiveError> {
    let head = minicbor::to_vec(head).map_err(|_| ArchiveError::Failed("encoding a file"))?;
    let len = HEAD_OFFSET + head.len() + 3 * HASH_BYTES + body.len();
    if len > ARCHIVE_FILE_BYTES_MAX {
        return Err(ArchiveError::Failed("encoding a file larger than 1 GiB"));
    }
    let mut bytes = Vec::with_capacity(len);
    bytes.put_slice(MAGIC);
    bytes.put_u8(VERSION);
    bytes.put_uint(head.len() as u64, 4);
    bytes.put_uint(body.len() as u64, 4);
    let lengths = blake3::hash(&bytes);
    bytes.put_slice(&lengths.as_bytes()[..HEAD_OFFSET - LENGTHS_END]);
    bytes.put_slice(&head);
    bytes.put_slice(blake3::hash(body).as_bytes());
    let tag = key.map(|key| key.tag_of(&hash_with_name(file, &bytes)));
    bytes.put_slice(&tag.map_or([0; HASH_BYTES], Into::into));
    let checksum = hash_with_name(file, &bytes);
    bytes.put_slice(checksum.as_bytes());
    bytes.put_slice(body);
    Ok(bytes.into())
}

/// Adds a file to a backup destination. Returns false if the name already exists.
pub(crate) async fn create(destination: &dyn Destination, file: &str, bytes: Bytes) -> Result<bool, ArchiveError> {
    match destination.create(file, bytes).await {
        Ok(()) => Ok(true),
        Err(error) if error.kind == DestinationErrorKind::Exists => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Writes a file to a backup destination, and returns the number of bytes added. A file's name determines its contents, so an
/// existing file is accepted if it is intact and has the tag of `key`.
pub(crate) async fn put(
    destination: &dyn Destination,
    file: &str,
    bytes: Bytes,
    key: Option<&SealingKey>,
) -> Result<u64, ArchiveError> {
    let len = bytes.len() as u64;
    if create(destination, file, bytes).await? {
        return Ok(len);
    }
    let (header, _) = FileHeader::read_whole(destination, file).await?;
    key.map(|key| header.expect_tag(key)).transpose()?;
    Ok(0)
}

fn hash_with_name(file: &str, bytes: &[u8]) -> blake3::Hash {
    let mut hasher = blake3::Hasher::new();
    hasher.update(file.as_bytes()).update(&[0]).update(bytes).finalize()
}

/// The verified header of a file.
pub(crate) struct FileHeader {
    file: String,
    bytes: Bytes,
    body_len: usize,
}

impl FileHeader {
    /// Reads only the header. `file_len` is the file's size from a listing.
    pub(crate) async fn read(destination: &dyn Destination, file: &str, file_len: u64) -> Result<Self, ArchiveError> {
        let read = |len: usize| async move {
            let bytes = destination.read(file, Some(0..file_len.min(len as u64))).await;
            bytes.map_err(|error| map_read_error(file, error))
        };
        let start = if file_len > 0 {
            read(HEAD_OFFSET).await?
        } else {
            Bytes::new()
        };
        let (header_len, _) = lengths(file, &start, file_len)?;
        Self::parse(file, &read(header_len).await?, file_len)
    }

    /// Reads and verifies a whole file. Returns its header and its body.
    pub(crate) async fn read_whole(destination: &dyn Destination, file: &str) -> Result<(Self, Bytes), ArchiveError> {
        let bytes = destination
            .read(file, None)
            .await
            .map_err(|error| map_read_error(file, error))?;
        Self::parse_whole(file, &bytes)
    }

    /// Like `read_whole`, for bytes that are already in memory.
    pub(crate) fn parse_whole(file: &str, bytes: &Bytes) -> Result<(Self, Bytes), ArchiveError> {
        let header = Self::parse(file, bytes, bytes.len() as u64)?;
        let body = bytes.slice(header.bytes.len()..);
        if blake3::hash(&body) == *header.hash(0) {
            Ok((header, body))
        } else {
            Err(FaultKind::Damaged.into_error(file))
        }
    }

    fn parse(file: &str, start: &Bytes, file_len: u64) -> Result<Self, ArchiveError> {
        let (header_len, body_len) = lengths(file, start, file_len)?;
        if start.len() < header_len {
            return Err(FaultKind::CutOff(start.len() as u64).into_error(file));
        }
        let (file, bytes) = (file.to_owned(), start.slice(..header_len));
        let header = Self { file, bytes, body_len };
        if header.hash_before(2) != *header.hash(2) {
            return Err(header.damaged_error());
        }
        match header.bytes[MAGIC.len()] {
            VERSION => Ok(header),
            _ => Err(ArchiveError::Newer(header.file)),
        }
    }

    fn hash_offset(&self, number: usize) -> usize {
        self.bytes.len() - (3 - number) * HASH_BYTES
    }

    /// Returns one of the three hashes at the end of the header.
    fn hash(&self, number: usize) -> &[u8] {
        &self.bytes[self.hash_offset(number)..][..HASH_BYTES]
    }

    fn hash_before(&self, number: usize) -> blake3::Hash {
        hash_with_name(&self.file, &self.bytes[..self.hash_offset(number)])
    }

    pub(crate) fn head<T: for<'b> Decode<'b, ()>>(&self) -> Result<T, ArchiveError> {
        minicbor::decode(&self.bytes[HEAD_OFFSET..self.hash_offset(0)]).map_err(|_| self.damaged_error())
    }

    /// Checks that the writer of the file had this key.
    pub(crate) fn expect_tag(&self, key: &SealingKey) -> Result<(), ArchiveError> {
        if key.tag_of(&self.hash_before(1)) == *self.hash(1) {
            Ok(())
        } else {
            Err(FaultKind::Forged.into_error(&self.file))
        }
    }

    /// Where the body begins, and its length.
    pub(crate) fn body(&self) -> (usize, usize) {
        (self.bytes.len(), self.body_len)
    }

    pub(crate) fn damaged_error(&self) -> ArchiveError {
        FaultKind::Damaged.into_error(&self.file)
    }
}

/// Returns the lengths of header and body, and checks that they add up to `file_len`.
fn lengths(file: &str, start: &[u8], file_len: u64) -> Result<(usize, usize), ArchiveError> {
    let Some((fields, checksum)) = start.get(..HEAD_OFFSET).map(|start| start.split_at(LENGTHS_END)) else {
        return Err(FaultKind::CutOff(start.len() as u64).into_error(file));
    };
    if !fields.starts_with(MAGIC) || !blake3::hash(fields).as_bytes().starts_with(checksum) {
        return Err(FaultKind::Damaged.into_error(file));
    }
    let number = |at: usize| u32::from_be_bytes(std::array::from_fn(|byte| fields[at + byte])) as usize;
    let (header_len, body_len) = (
        HEAD_OFFSET + number(LENGTHS_END - 8) + 3 * HASH_BYTES,
        number(LENGTHS_END - 4),
    );
    match (header_len + body_len) as u64 {
        len if len > file_len => Err(FaultKind::CutOff(file_len).into_error(file)),
        len if len < file_len || len > ARCHIVE_FILE_BYTES_MAX as u64 => Err(FaultKind::Damaged.into_error(file)),
        _ => Ok((header_len, body_len)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::key::BackupKey;

    fn flaw(file: &str, bytes: &[u8]) -> Option<FaultKind> {
        match FileHeader::parse_whole(file, &Bytes::copy_from_slice(bytes)) {
            Ok(_) => None,
            Err(ArchiveError::Fault(fault)) => Some(fault.kind),
            Err(error) => panic!("{error}"),
        }
    }

    #[test]
    fn corruption_and_truncation_are_detected_and_distinguished() {
        let key = BackupKey::generate().sealing_key().unwrap();
        let encoded = encode("a", &"head", b"body", Some(&key)).unwrap();
        assert_eq!(flaw("a", &encoded), None);
        assert_eq!(flaw("b", &encoded), Some(FaultKind::Damaged), "it was renamed");
        assert_eq!(flaw("a", &[&encoded[..], b"x"].concat()), Some(FaultKind::Damaged));
        for offset in 0..encoded.len() {
            let mut changed = encoded.to_vec();
            changed[offset] ^= 2;
            assert_eq!(flaw("a", &changed), Some(FaultKind::Damaged), "{offset}");
            assert_eq!(flaw("a", &encoded[..offset]), Some(FaultKind::CutOff(offset as u64)));
        }
    }

    #[test]
    fn tag_cannot_be_forged_without_the_key() {
        let [key, other] = [(); 2].map(|()| BackupKey::generate().sealing_key().unwrap());
        for (signing_key, expected) in [(Some(&key), true), (Some(&other), false), (None, false)] {
            let (header, _) = FileHeader::parse_whole("a", &encode("a", &1, b"", signing_key).unwrap()).unwrap();
            assert_eq!(header.expect_tag(&key).is_ok(), expected);
        }
    }
}
