//! Blobs (RFC 8620 6): finds the bytes that a blob id names.
//!
//! | id | bytes |
//! |---|---|
//! | `B` and an EMAILID | the message |
//! | `U` and 32 digits | an uploaded file |
//! | `V` and 32 digits | the Sieve script with that digest |
//! | any of these, `-` and a number | that part of it, decoded. Repeated for a message within a message |

mod download;
mod upload;

use std::ops::Range;

use bytes::Bytes;
use jmap_wire::{Arguments, MethodError, SetError};
use mail_message::{Structure, StructureReader, StructureRow, TransferEncoding};
use mail_model::{EmailId, UploadedBlobId};
use mailbox::emails::Email;
use mailstore::front::{Footprint, Freshness};
use mailstore::query::Details;
use mailstore::record::BlobRow;
use mailstore::{Rejection, StoreError};
use net::budget::Client;
use serde_json::{Value, json};

pub use self::download::Download;
pub use self::upload::Upload;
use crate::call::Call;
use crate::error::{Failure, Result};
use crate::limits::{JMAP_BLOB_DEPTH_MAX, JMAP_UPLOAD_TIMEOUT};
use crate::state;

/// Where the bytes of a blob are.
pub(crate) enum Blob {
    /// A stored message.
    Message(Box<Details>),
    /// The encoded body of a part of one.
    Part(Box<Details>, Range<u64>, TransferEncoding),
    /// An uploaded file.
    Upload(BlobRow),
    /// In memory.
    Loaded(Loaded),
}

/// Bytes in memory. They count against their account's share of the node's memory for messages.
pub(crate) struct Loaded {
    pub(crate) bytes: Bytes,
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
            return match self.account.blob(upload).await {
                Err(StoreError::Rejected(Rejection::NoSuchObject)) => Ok(None),
                row => Ok(Some(Blob::Upload(row?))),
            };
        }
        if id.starts_with('V') {
            for (name, _) in self.account.scripts(Freshness::Seen).await?.scripts {
                let source = self
                    .script_source(&name)
                    .await?
                    .filter(|source| script_blob_id(source) == id);
                if let Some(source) = source {
                    let _charge = self.charge_memory(source.len() as u64)?;
                    return Ok(Some(Blob::Loaded(Loaded {
                        bytes: source.into(),
                        _charge,
                    })));
                }
            }
        }
        Ok(None)
    }

    async fn part_of(&self, whole: Blob, part: u32) -> Result<Option<Blob>> {
        if let Blob::Message(details) = whole {
            let (structure, prefix_len) = (self.stored_structure(&details).await?, details.cold.prefix.len() as u64);
            let content = jmap_email::part_content(&structure, prefix_len, part);
            return Ok(content.map(|(range, encoding)| Blob::Part(details, range, encoding)));
        }
        let Loaded { bytes, _charge } = self.load(whole).await?;
        let Some((range, encoding)) = jmap_email::part_content(&structure_of(&bytes), 0, part) else {
            return Ok(None);
        };
        let (mut decoder, mut decoded) = (mail_message::TransferReader::new(encoding), Vec::new());
        decoder.push(&bytes[range.start as usize..range.end as usize], &mut decoded);
        decoder.finish(&mut decoded);
        Ok(Some(Blob::Loaded(Loaded {
            bytes: decoded.into(),
            _charge,
        })))
    }

    /// Reads a whole blob into memory.
    pub(crate) async fn load(&self, blob: Blob) -> Result<Loaded> {
        if let Blob::Loaded(loaded) = blob {
            return Ok(loaded);
        }
        let _charge = self.charge_memory(blob.stored_bytes())?;
        let (mut reader, mut bytes) = (blob.reader(&self.account).await?, Vec::new());
        while let Some(chunk) = reader.next().await? {
            bytes.extend_from_slice(&chunk);
        }
        Ok(Loaded {
            bytes: bytes.into(),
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

    /// The rows of each email's message; `None` for one that is gone since the catalog was read.
    pub(crate) async fn details(&self, emails: &[&Email]) -> Result<Vec<Option<Details>>> {
        let mut order = Vec::from_iter(
            (emails.iter().map(|email| email.first()).zip(0_usize..)).map(|(it, n)| (it.mailbox, it.uid, n)),
        );
        order.sort_unstable();
        let mut found = vec![None; emails.len()];
        for mut wanted in order.chunk_by(|one, next| one.0 == next.0) {
            while let Some((mailbox, ..)) = wanted.first() {
                let uids = Vec::from_iter(wanted.iter().map(|(_, uid, _)| *uid));
                let (page, has_more) = match self.account.details(*mailbox, &uids, true).await {
                    Err(error) if mailbox::is_folder_deleted(&error) => break,
                    page => page?,
                };
                let mut read = 0;
                for details in page {
                    let index = uids.partition_point(|uid| *uid < details.summary.uid);
                    (found[wanted[index].2], read) = (Some(details), index + 1);
                }
                wanted = if has_more { &wanted[read.max(1)..] } else { &[] };
            }
        }
        Ok(found)
    }

    pub(crate) async fn stored_structure(&self, details: &Details) -> Result<Structure, StoreError> {
        Ok(StructureRow::decode(&self.account.structure(&details.summary).await?)?.structure)
    }
}

impl Blob {
    /// Its size, or that of its encoded form.
    pub(crate) fn stored_bytes(&self) -> u64 {
        match self {
            Self::Message(details) => details.summary.hot.size.into(),
            Self::Part(_, range, _) => range.end - range.start,
            Self::Upload(row) => row.bytes,
            Self::Loaded(loaded) => loaded.bytes.len() as u64,
        }
    }
}

/// `Blob/copy` (6.3). A session has one account, so a blob is its own copy.
pub(crate) async fn copy(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (from, ids): (String, Vec<String>) = (arguments.required("fromAccountId")?, arguments.required("blobIds")?);
    arguments.finish()?;
    MethodError::check_count(ids.len(), jmap_wire::limits::JMAP_SET_OBJECTS_MAX)?;
    if from != call.user.account_id() {
        return Err(Failure::new("fromAccountNotFound", "the session has no such account"));
    }
    let mut response = json!({"fromAccountId": from, "copied": null, "notCopied": null});
    for id in ids {
        match call.blob(&id).await? {
            Some(_) => response["copied"][&id] = Value::from(id.as_str()),
            None => response["notCopied"][&id] = SetError::not_found().into(),
        }
    }
    Ok(response)
}
