//! Encodes rows and entries: pairs of fields, each prefixed with its length (4 bytes, big-endian), in one zstd frame.

use bytes::{Buf, BufMut, Bytes};

use crate::error::ArchiveError;
use crate::limits::ARCHIVE_FILE_BYTES_MAX;

/// A low level, because message bodies are already compressed, and rows gain little from a higher level.
const ZSTD_LEVEL: i32 = 1;

pub(crate) fn push(output: &mut Vec<u8>, first: &[u8], second: &[u8]) {
    for field in [first, second] {
        output.put_uint(field.len() as u64, 4);
        output.put_slice(field);
    }
}

pub(crate) fn compress(plain: &[u8]) -> Result<Vec<u8>, ArchiveError> {
    zstd::bulk::compress(plain, ZSTD_LEVEL).map_err(|_| ArchiveError::Failed("compressing"))
}

/// Decodes the output of [`compress`] into pairs; `None` for any other input.
pub(crate) fn unpack(packed: &[u8]) -> Option<Vec<(Bytes, Bytes)>> {
    let len = usize::try_from(zstd::zstd_safe::get_frame_content_size(packed).ok()??).ok()?;
    let mut remaining = Bytes::from(zstd::bulk::decompress(packed, len.min(ARCHIVE_FILE_BYTES_MAX)).ok()?);
    let mut pairs = Vec::new();
    while !remaining.is_empty() {
        pairs.push((field(&mut remaining)?, field(&mut remaining)?));
    }
    Some(pairs)
}

fn field(remaining: &mut Bytes) -> Option<Bytes> {
    let len = remaining.try_get_u32().ok()? as usize;
    (len <= remaining.len()).then(|| remaining.split_to(len))
}
