//! Blobs (RFC 8620 6): finds the bytes that a blob id names.
//!
//! | id | bytes |
//! |---|---|
//! | `B` and an EMAILID | the message |
//! | `U` and 32 digits | a file that the user has uploaded, to whichever account |
//! | `V` and 32 digits | the Sieve script with that digest |
//! | `P`, the id of a card and 32 digits | its photo, logo or sound with that digest |
//! | any of these, `-` and a number | that part of it, decoded. Repeated for a message within a message |

mod copy;
mod download;
mod export;
mod rows;
mod upload;

use std::ops::Range;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use encoding_rs::Encoding;
use mail_message::{Structure, StructureReader, TransferEncoding, TransferReader, param_value};
use mail_model::{EmailId, Footprint, UploadedBlobId};
use mailstore::front::Freshness;
use mailstore::query::Details;
use mailstore::record::BlobRow;
use mailstore::{Rejection, StoreError};
use net::budget::Client;
use tokio::task::spawn_blocking;

pub(crate) use self::copy::copy;
pub use self::download::Download;
pub(crate) use self::export::{ExportFile, export_too_large};
pub use self::upload::Upload;
use crate::call::Call;
use crate::error::{Failure, Result};
use crate::limits::{JMAP_BLOB_DEPTH_MAX, JMAP_LOADED_BYTES_MAX, JMAP_UPLOAD_TIMEOUT};
use crate::{contacts, state};

/// Where the bytes of a blob are.
pub(crate) enum Blob {
    /// A stored message.
    Message(Box<Details>),
    /// The encoded body of a part of one, and its charset.
    Part(Box<Details>, Range<u64>, TransferEncoding, Option<&'static Encoding>),
    /// An uploaded file.
    Upload(BlobRow),
    /// In memory.
    Loaded(Loaded),
}

/// Bytes in memory. They count against their account's share of the node's memory for messages.
pub(crate) struct Loaded {
    pub(crate) bytes: Bytes,
    /// The charset that a part of a message declares.
    pub(crate) charset: Option<&'static Encoding>,
    _charge: net::budget::Upload,
}

/// The blob id of a message.
pub(crate) fn message_blob_id(email: EmailId) -> String {
    format!("B{email}")
}

/// The blob id of a Sieve script.
pub(crate) fn script_blob_id(source: &[u8]) -> String {
    format!("V{}", state::digest(source))
}

/// The structure of a message in memory.
pub(crate) fn structure_of(bytes: &[u8]) -> Structure {
    let mut reader = StructureReader::new();
    reader.push(bytes);
    reader.finish()
}

/// The charset of the part with this `partId`, if it declares a known one.
fn charset_of(structure: &Structure, part: u32) -> Option<&'static Encoding> {
    let part = structure.parts.get(part.checked_sub(1)? as usize)?;
    Encoding::for_label(param_value(&part.mime.params, "charset")?.as_bytes())
}

impl Call<'_> {
    /// Finds a blob of this account.
    pub(crate) async fn blob(&self, id: &str) -> Result<Option<Blob>> {
        let mut segments = id.split('-');
        if segments.clone().count() > JMAP_BLOB_DEPTH_MAX + 1 {
            return Ok(None);
        }
        let mut blob = self.root_blob(segments.next().unwrap_or_default()).await?;
        for segment in segments {
            let part = segment.parse::<u32>().ok().filter(|part| part.to_string() == segment);
            let Some((whole, part)) = blob.zip(part) else {
                return Ok(None);
            };
            blob = self.part_of(whole, part).await?;
        }
        Ok(blob)
    }

    async fn root_blob(&self, id: &str) -> Result<Option<Blob>> {
        if let Some(email) = id.strip_prefix('B').and_then(EmailId::parse) {
            let email = self.catalog().await?.email(email).cloned();
            let Some(email) = email else { return Ok(None) };
            return Ok(self
                .details(&[&email])
                .await?
                .pop()
                .flatten()
                .map(|details| Blob::Message(details.into())));
        }
        if let Some(upload) = UploadedBlobId::parse(id) {
            if self.account.is_shared() {
                // Another node may have stored it, and the request may not have named the own account yet.
                self.own.states(Freshness::Latest).await?;
            }
            return match self.own.blob(upload).await {
                Err(StoreError::Rejected(Rejection::NoSuchObject)) => Ok(None),
                row => Ok(Some(Blob::Upload(row?))),
            };
        }
        let bytes = if id.starts_with('V') {
            match self.read_script_blobs().await {
                Err(Failure(error)) if error.kind == "forbidden" => None,
                blobs => blobs?.get(id).cloned(),
            }
        } else {
            contacts::read_blob(self, id).await?
        };
        let Some(bytes) = bytes else { return Ok(None) };
        let _charge = self.charge_memory(bytes.len() as u64)?;
        Ok(Some(Blob::Loaded(Loaded {
            bytes,
            charset: None,
            _charge,
        })))
    }

    async fn part_of(&self, whole: Blob, part: u32) -> Result<Option<Blob>> {
        if let Blob::Message(details) = whole {
            let (structure, prefix_len) = (self.stored_structure(&details).await?, details.cold.prefix.len() as u64);
            let content = jmap_email::part_content(&structure, prefix_len, part);
            let charset = charset_of(&structure, part);
            return Ok(content.map(|(range, encoding)| Blob::Part(details, range, encoding, charset)));
        }
        let whole = self.load(whole).await?;
        let decoded = spawn_blocking(move || whole.into_part(part)).await;
        let decoded = decoded.map_err(|error| StoreError::Inconsistent(format!("failed to decode a part: {error}")))?;
        Ok(decoded.map(Blob::Loaded))
    }

    /// Reads a whole blob into memory.
    pub(crate) async fn load(&self, blob: Blob) -> Result<Loaded> {
        if let Blob::Loaded(loaded) = blob {
            return Ok(loaded);
        }
        if self.loaded_bytes.fetch_add(blob.stored_bytes(), Ordering::Relaxed) > JMAP_LOADED_BYTES_MAX {
            return Err(Failure::new(
                "requestTooLarge",
                "the request reads too many large blobs",
            ));
        }
        let _charge = self.charge_memory(blob.stored_bytes())?;
        let mut bytes = Vec::with_capacity(blob.stored_bytes() as usize);
        let charset = match &blob {
            Blob::Part(.., charset) => *charset,
            _ => None,
        };
        let mut reader = blob.reader(&self.account).await?;
        while let Some(chunk) = reader.next().await? {
            bytes.extend_from_slice(&chunk);
        }
        Ok(Loaded {
            bytes: bytes.into(),
            charset,
            _charge,
        })
    }

    /// Counts memory against the account until the result is dropped.
    pub(crate) fn charge_memory(&self, memory_bytes: u64) -> Result<net::budget::Upload> {
        let (uploads, client) = (&self.jmap.mail.budgets.uploads, Client::Account(self.user.account));
        let footprint = Footprint {
            memory_bytes,
            disk_bytes: 0,
        };
        let charge = uploads.begin(client, JMAP_UPLOAD_TIMEOUT);
        let charge = charge.and_then(|mut charge| charge.charge(footprint).map(|()| charge));
        charge.map_err(|_| {
            Failure::new(
                "serverUnavailable",
                "too many large messages are in memory, try again later",
            )
        })
    }
}

impl Loaded {
    /// The decoded body of a part of this message.
    fn into_part(self, part: u32) -> Option<Self> {
        let structure = structure_of(&self.bytes);
        let (range, encoding) = jmap_email::part_content(&structure, 0, part)?;
        let (mut decoder, mut decoded) = (TransferReader::new(encoding), Vec::new());
        decoder.push(self.bytes.get(range.start as usize..range.end as usize)?, &mut decoded);
        decoder.finish(&mut decoded);
        Some(Self {
            bytes: decoded.into(),
            charset: charset_of(&structure, part),
            ..self
        })
    }
}

impl Blob {
    /// Its size, or that of its encoded form.
    pub(crate) fn stored_bytes(&self) -> u64 {
        match self {
            Self::Message(details) => details.summary.hot.size.into(),
            Self::Part(_, range, ..) => range.end - range.start,
            Self::Upload(row) => row.bytes,
            Self::Loaded(loaded) => loaded.bytes.len() as u64,
        }
    }
}
