//! Sends the requests of a transfer to a node, and changes the node after a failure.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use async_trait::async_trait;
use inspect::call::RawCall;
use mail_model::Address;
use mail_transfer::limits::TRANSFER_CALL_BYTES_MAX;
use mail_transfer::protocol::{self, Reply, Request};
use mail_transfer::{Endpoint, Error};

use crate::admin_client::{AdminClient, CallError};
use crate::limits::{CALL_ATTEMPTS_MAX, CALL_RETRY_DELAY};

/// Spreads the accounts of one command over the nodes.
static NEXT_NODE: AtomicUsize = AtomicUsize::new(0);

/// An account of the cluster.
pub(in crate::command) struct RemoteEndpoint<'c> {
    client: &'c AdminClient,
    address: String,
    node: AtomicUsize,
}

impl<'c> RemoteEndpoint<'c> {
    pub(in crate::command) fn new(client: &'c AdminClient, address: &Address) -> Self {
        Self {
            client,
            address: address.to_string(),
            node: AtomicUsize::new(NEXT_NODE.fetch_add(1, Relaxed)),
        }
    }
}

#[async_trait]
impl Endpoint for RemoteEndpoint<'_> {
    async fn execute(&self, request: Request) -> Result<Reply, Error> {
        let (nodes, is_change) = (&self.client.config().nodes, request.is_change());
        let call = RawCall {
            path: protocol::PATH,
            content_type: "application/cbor",
            body: protocol::encode_request(&self.address, &request).into(),
            reply_bytes_max: TRANSFER_CALL_BYTES_MAX,
        };
        drop(request);
        let mut failures = 0;
        loop {
            let node = &nodes[self.node.load(Relaxed) % nodes.len()];
            let error = match self.client.call_raw(node, call.clone(), is_change).await {
                Ok(body) => {
                    let reply = protocol::decode_reply(&body);
                    return reply.map_err(|error| Error::Permanent(format!("failed to parse the response: {error}")));
                }
                Err(error) => error,
            };
            self.node.fetch_add(1, Relaxed);
            failures += 1;
            // After a change that may have taken effect, the transfer has to read the account again.
            if error.is_refusal() || is_change && error.is_uncertain() {
                return Err(from_call_error(&error));
            }
            if failures == CALL_ATTEMPTS_MAX * nodes.len() {
                return Err(Error::Permanent(error.to_string()));
            }
            if failures % nodes.len() == 0 {
                tokio::time::sleep(CALL_RETRY_DELAY).await;
            }
        }
    }
}

pub(in crate::command) fn from_call_error(error: &CallError) -> Error {
    match error {
        CallError::Failed { failure } if error.is_refusal() => Error::Permanent(failure.error.clone()),
        CallError::Failed { failure } => Error::Temporary(failure.error.clone()),
        _ => Error::Temporary(error.to_string()),
    }
}
