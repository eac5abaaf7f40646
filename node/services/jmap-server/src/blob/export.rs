//! The file of an export. It is stored like an upload of the user. So its blob never changes, every node can serve it, and it
//! expires.

use std::sync::atomic::Ordering;

use jmap_wire::Problem;
use mail_model::CollectionKind;
use serde_json::Value;

use super::Upload;
use crate::call::Call;
use crate::error::{Failure, Result};
use crate::limits::JMAP_LOADED_BYTES_MAX;

/// The file so far.
pub(crate) struct ExportFile {
    upload: Upload,
    kind: CollectionKind,
}

pub(crate) fn export_too_large(kind: CollectionKind) -> Failure {
    let noun = kind.item_noun();
    let description = format!("the file would be too large; export fewer {noun}s at a time");
    Failure::new("requestTooLarge", description)
}

fn upload_failure(problem: Problem, kind: CollectionKind) -> Failure {
    match problem.status {
        413 => export_too_large(kind),
        500 => Failure::new("serverFail", problem.detail),
        _ => Failure::new("serverUnavailable", problem.detail),
    }
}

impl ExportFile {
    pub(crate) async fn begin(call: &Call<'_>, kind: CollectionKind, bytes_max: u64) -> Result<Self> {
        let own_id = call.user.account_id();
        let upload = call.jmap.begin_upload(call.user, &own_id, None).await;
        let mut upload = upload.map_err(|problem| upload_failure(problem, kind))?;
        upload.set_bytes_max(bytes_max);
        Ok(Self { upload, kind })
    }

    pub(crate) async fn push(&mut self, call: &Call<'_>, bytes: &[u8]) -> Result<()> {
        // A request may have many of these calls.
        if call.loaded_bytes.fetch_add(bytes.len() as u64, Ordering::Relaxed) > JMAP_LOADED_BYTES_MAX {
            return Err(export_too_large(self.kind));
        }
        let pushed = self.upload.push(bytes).await;
        pushed.map_err(|problem| upload_failure(problem, self.kind))
    }

    /// Stores the file, which has `count` objects, and returns the response.
    pub(crate) async fn finish(self, media_type: &str, count: usize, not_found: Vec<String>) -> Result {
        let stored = self.upload.finish(media_type).await;
        let mut response = stored.map_err(|problem| upload_failure(problem, self.kind))?;
        (response["count"], response["notFound"]) = (Value::from(count), Value::from(not_found));
        Ok(response)
    }
}
