//! The segment file: consecutive log entries with their blobs, compressed and sealed as one unit.
//!
//! The head is {0: envelope of the file's key, 1: whether a receipt follows}. The plaintext body has two fields for each entry:
//! the entry, and its blob (empty if there is none). A segment depends on no other file, and `prune` deletes it as a whole.

use bytes::Bytes;
use minicbor::{Decode, Encode};

use crate::error::ArchiveError;
use crate::frame::{self, FileHeader};
use crate::key::{BackupKey, SealingKey};
use crate::names::PieceName;
use crate::pairs;

/// A log entry as replication encodes it, and its blob.
pub type Entry = (Bytes, Option<Bytes>);

#[derive(Encode, Decode)]
struct Head {
    #[cbor(n(0), with = "minicbor::bytes")]
    envelope: Vec<u8>,
    /// Absent in release 0.11.0.
    #[n(1)]
    has_receipt: Option<bool>,
}

pub(crate) fn encode(file: &str, entries: &[Entry], key: &SealingKey) -> Result<Bytes, ArchiveError> {
    let mut plaintext = Vec::new();
    for (entry, blob) in entries {
        pairs::push(&mut plaintext, entry, blob.as_deref().unwrap_or_default());
    }
    let (file_key, envelope) = key.file_key()?;
    let mut body = Vec::new();
    file_key.seal(PieceName::NONE, &pairs::compress(&plaintext)?, &mut body)?;
    let has_receipt = Some(true);
    frame::encode(file, &Head { envelope, has_receipt }, &body, Some(key))
}

pub(crate) fn has_receipt(header: &FileHeader) -> Result<bool, ArchiveError> {
    Ok(header.head::<Head>()?.has_receipt == Some(true))
}

pub(crate) fn open(header: &FileHeader, body: &[u8], key: &BackupKey) -> Result<Vec<Entry>, ArchiveError> {
    header.expect_tag(&key.sealing_key()?)?;
    let file_key = key.open_envelope(&header.head::<Head>()?.envelope);
    let compressed = file_key.and_then(|file_key| file_key.open(PieceName::NONE, body));
    let entries = compressed.and_then(|compressed| pairs::unpack(&compressed));
    let entries = entries.ok_or_else(|| header.damaged_error())?.into_iter();
    Ok(entries
        .map(|(entry, blob)| (entry, Some(blob).filter(|blob| !blob.is_empty())))
        .collect())
}
