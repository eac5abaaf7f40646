//! Streams a blob (RFC 8620 6.2).

use bytes::Bytes;
use jmap_wire::Problem;
use mail_message::TransferReader;
use mailstore::front::BodyReader;
use mailstore::{Account, StoreError};

use super::{Blob, Loaded};
use crate::call::Call;
use crate::capability::CORE;
use crate::error::Failure;
use crate::{Activity, Jmap, Permit, User};

/// The decoded bytes of a blob, a piece at a time.
pub(crate) enum BlobReader {
    Stored(BodyReader),
    Encoded(BodyReader, Option<TransferReader>),
    Loaded(Loaded),
}

impl Blob {
    /// A message is checked before its first byte (DESIGN P3).
    pub(crate) async fn reader(self, account: &Account) -> Result<BlobReader, StoreError> {
        Ok(match self {
            Self::Message(details) => BlobReader::Stored(account.read_checked(&details, 0..u64::MAX).await?),
            Self::Part(details, range, encoding, _) => BlobReader::Encoded(
                account.read_checked(&details, range).await?,
                Some(TransferReader::new(encoding)),
            ),
            Self::Upload(row) => BlobReader::Stored(account.own_account().read_by_id(row.body).await?),
            Self::Loaded(loaded) => BlobReader::Loaded(loaded),
        })
    }
}

impl BlobReader {
    pub(crate) async fn next(&mut self) -> Result<Option<Bytes>, StoreError> {
        match self {
            Self::Stored(reader) => reader.next().await,
            Self::Loaded(loaded) => Ok(Some(std::mem::take(&mut loaded.bytes)).filter(|bytes| !bytes.is_empty())),
            Self::Encoded(_, None) => Ok(None),
            Self::Encoded(reader, decoder) => {
                let (encoded, mut decoded) = (reader.next().await?, Vec::new());
                match (encoded, decoder.as_mut()) {
                    (Some(encoded), Some(decoder)) => decoder.push(&encoded, &mut decoded),
                    _ => decoder
                        .take()
                        .into_iter()
                        .for_each(|decoder| decoder.finish(&mut decoded)),
                }
                Ok(Some(decoded.into()))
            }
        }
    }
}

/// A running download.
pub struct Download {
    /// The number of bytes, unless only decoding can tell.
    pub size: Option<u64>,
    reader: BlobReader,
    _permit: Permit,
}

impl Jmap {
    /// Begins a download.
    ///
    /// # Errors
    /// When the account has no such blob, or it cannot be read.
    pub async fn download(&self, user: &User, account_id: &str, blob_id: &str) -> Result<Download, Problem> {
        let mut call = Call::new(self, user, self.account_of(user)?);
        let _permit = self.admit(user, Activity::Download)?;
        call.open_account(account_id, CORE).await?;
        let blob = call
            .blob(blob_id)
            .await?
            .ok_or_else(|| Problem::status(404, "there is no such blob"))?;
        Ok(Download {
            size: (!matches!(blob, Blob::Part(..))).then(|| blob.stored_bytes()),
            reader: blob.reader(&call.account).await.map_err(Failure::from)?,
            _permit,
        })
    }
}

impl Download {
    /// The next bytes, which may be none; `None` at the end.
    ///
    /// # Errors
    /// When the store fails. The response has to be aborted then.
    pub async fn next(&mut self) -> Result<Option<Bytes>, StoreError> {
        self.reader.next().await
    }
}
