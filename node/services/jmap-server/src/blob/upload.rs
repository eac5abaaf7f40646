//! Streams an uploaded file to the user's group (RFC 8620 6.1), so that every node can use it.
//!
//! Invariant: an upload is stored in the uploader's own account, whichever account the URL names. So nobody else can read it.

use jmap_wire::Problem;
use mailstore::front::{BodyWriter, Freshness};
use mailstore::{Account, StoreError};
use net::budget::Client;
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::error::Failure;
use crate::limits::JMAP_UPLOAD_TIMEOUT;
use crate::{Activity, Jmap, Permit, User, parse_account_id};

/// A running upload. Dropping it frees what has arrived.
pub struct Upload {
    account: Account,
    account_id: String,
    bytes_max: u64,
    /// `None` once the file is complete.
    writer: Option<BodyWriter>,
    charge: net::budget::Upload,
    _permit: Permit,
}

impl Jmap {
    /// Begins an upload, of `declared_bytes` if the client has said so.
    ///
    /// # Errors
    /// When a limit is exceeded, or the session has no such account.
    pub async fn begin_upload(
        &self,
        user: &User,
        account_id: &str,
        declared_bytes: Option<u64>,
    ) -> Result<Upload, Problem> {
        let (account, bytes_max) = (self.account_of(user)?, self.upload_bytes_max());
        let owner = parse_account_id(account_id).ok_or_else(Failure::account_not_found)?;
        if owner != user.account {
            let shared = self.access.open(&account, owner).await.map_err(store_problem)?;
            shared.ok_or_else(Failure::account_not_found)?;
        }
        check_size(declared_bytes.unwrap_or(0), bytes_max)?;
        let charge = self
            .mail
            .budgets
            .uploads
            .begin(Client::Account(user.account), JMAP_UPLOAD_TIMEOUT);
        Ok(Upload {
            _permit: self.admit(user, Activity::Upload)?,
            charge: charge.map_err(|_| too_many_uploads())?,
            writer: Some(account.body_writer()),
            account,
            account_id: account_id.to_owned(),
            bytes_max,
        })
    }
}

impl Upload {
    /// Replaces `maxSizeUpload`, for a file that the server writes.
    pub(crate) fn set_bytes_max(&mut self, bytes_max: u64) {
        self.bytes_max = bytes_max;
    }

    /// When the upload times out, unless more bytes arrive.
    #[must_use]
    pub fn deadline(&self) -> Instant {
        self.charge.deadline()
    }

    /// Takes the next bytes.
    ///
    /// # Errors
    /// When a limit is exceeded, or the store fails. The upload has to be dropped then.
    pub async fn push(&mut self, bytes: &[u8]) -> Result<(), Problem> {
        let Some(writer) = &mut self.writer else { return Ok(()) };
        check_size(writer.size() + bytes.len() as u64, self.bytes_max)?;
        writer.push(bytes).await.map_err(store_problem)?;
        self.charge.record_received(bytes.len());
        self.charge.charge(writer.footprint()).map_err(|_| too_many_uploads())
    }

    /// Stores the file, and returns the body of the response.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn finish(mut self, media_type: &str) -> Result<Value, Problem> {
        // An account's first request starts its change log.
        self.account.states(Freshness::Seen).await.map_err(store_problem)?;
        let writer = self.writer.take().unwrap_or_else(|| self.account.body_writer());
        let size = writer.size();
        let body = writer.finish().await.map_err(store_problem)?;
        let id = self.account.store_blob(body).await.map_err(store_problem)?;
        Ok(json!({"accountId": self.account_id, "blobId": id.to_string(), "type": media_type, "size": size}))
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        if let Some(writer) = self.writer.take() {
            tokio::spawn(writer.abort());
        }
    }
}

fn check_size(bytes: u64, bytes_max: u64) -> Result<(), Problem> {
    if bytes <= bytes_max {
        Ok(())
    } else {
        Err(Problem {
            status: 413,
            ..Problem::limit("maxSizeUpload", format!("a file has at most {bytes_max} bytes"))
        })
    }
}

fn too_many_uploads() -> Problem {
    Problem::status(429, "too many uploads are running, try again later")
}

fn store_problem(error: StoreError) -> Problem {
    Failure::from(error).into()
}
