//! The body of a request whose client has logged in.

use std::net::IpAddr;

use axum::body::{Body, BodyDataStream, Bytes, HttpBody};
use futures::StreamExt;
use mail_model::{AccountId, Footprint};
use net::budget::{Client, Upload};
use tokio::time::{Instant, timeout, timeout_at};

use super::{Denial, MailClients};
use crate::limits::{WEB_RESPONSE_TIMEOUT, WEB_TRANSFER_TIMEOUT};

/// Dropping it discards the rest for a while. Many clients read no response until they have sent everything, and would see a
/// broken connection in place of the refusal.
pub(crate) struct RequestBody {
    /// The size by `Content-Length`.
    pub(crate) declared_bytes: Option<u64>,
    /// `None` after the last chunk.
    chunks: Option<BodyDataStream>,
}

impl RequestBody {
    pub(crate) fn new(body: Body) -> Self {
        Self {
            declared_bytes: body.size_hint().exact(),
            chunks: Some(body.into_data_stream()),
        }
    }

    /// Reads it into memory, which is charged to the account. `None` if it has more than `bytes_max`.
    pub(crate) async fn read_whole(
        mut self,
        clients: &MailClients,
        (account, client): (AccountId, IpAddr),
        bytes_max: usize,
    ) -> Result<Option<(Vec<u8>, Upload)>, Denial> {
        if self.declared_bytes.unwrap_or(0) > bytes_max as u64 {
            return Ok(None);
        }
        let (uploads, refuse) = (&clients.web.mail.budgets.uploads, |limit| {
            clients.over_budget(limit, client)
        });
        let charge = uploads.begin(Client::Account(account), WEB_TRANSFER_TIMEOUT);
        let (mut bytes, mut charge) = (Vec::new(), charge.map_err(refuse)?);
        while let Some(chunk) = self.next(charge.deadline()).await? {
            if bytes.len() + chunk.len() > bytes_max {
                return Ok(None);
            }
            bytes.extend_from_slice(&chunk);
            charge.record_received(chunk.len());
            charge.charge(in_memory(bytes.len())).map_err(refuse)?;
        }
        Ok(Some((bytes, charge)))
    }

    /// The next bytes; `None` at the end.
    pub(crate) async fn next(&mut self, deadline: Instant) -> Result<Option<Bytes>, Denial> {
        let Some(chunks) = &mut self.chunks else {
            return Ok(None);
        };
        match timeout_at(deadline, chunks.next()).await {
            Ok(Some(Ok(chunk))) => Ok(Some(chunk)),
            Ok(Some(Err(_))) => Err(Denial::new(400, "the body is incomplete")),
            Ok(None) => {
                self.chunks = None;
                Ok(None)
            }
            Err(_) => Err(Denial::new(408, "the body arrives too slowly")),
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

pub(crate) fn in_memory(bytes: usize) -> Footprint {
    Footprint {
        memory_bytes: bytes as u64,
        disk_bytes: 0,
    }
}
