//! The body of a request whose client has logged in.

use axum::body::{Body, BodyDataStream, Bytes, HttpBody};
use futures::StreamExt;
use tokio::time::{Instant, timeout, timeout_at};

use super::{Refusal, Result};
use crate::limits::WEB_RESPONSE_TIMEOUT;

/// Dropping it discards the rest for a while. Many clients read no response until they have sent everything, and would see a
/// broken connection in place of the refusal.
pub(super) struct RequestBody {
    /// The size by `Content-Length`.
    pub(super) declared_bytes: Option<u64>,
    /// `None` after the last chunk.
    chunks: Option<BodyDataStream>,
}

impl RequestBody {
    pub(super) fn new(body: Body) -> Self {
        Self {
            declared_bytes: body.size_hint().exact(),
            chunks: Some(body.into_data_stream()),
        }
    }

    /// The next bytes; `None` at the end.
    pub(super) async fn next(&mut self, deadline: Instant) -> Result<Option<Bytes>> {
        let Some(chunks) = &mut self.chunks else {
            return Ok(None);
        };
        match timeout_at(deadline, chunks.next()).await {
            Ok(Some(Ok(chunk))) => Ok(Some(chunk)),
            Ok(Some(Err(_))) => Err(Refusal::new(400, "the body is incomplete")),
            Ok(None) => {
                self.chunks = None;
                Ok(None)
            }
            Err(_) => Err(Refusal::new(408, "the body arrives too slowly")),
        }
    }
}

impl Drop for RequestBody {
    fn drop(&mut self) {
        if let Some(mut chunks) = self.chunks.take() {
            let discard = async move { while let Some(Ok(_)) = chunks.next().await {} };
            tokio::spawn(timeout(WEB_RESPONSE_TIMEOUT, discard));
        }
    }
}
