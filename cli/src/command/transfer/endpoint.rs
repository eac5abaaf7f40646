//! Sends the requests of a transfer to a node, and changes the node after a failure.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use admin_api::{Call, GetScript, ListScripts, SUPERSEDED_TRANSFER_PATH};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use futures::future::BoxFuture;
use inspect::call::RawCall;
use mail_model::Address;
use mail_transfer::limits::TRANSFER_CALL_BYTES_MAX;
use mail_transfer::protocol::{self, Reply, Request};
use mail_transfer::{Endpoint, Error, ScriptNames, ScriptStore};

use crate::admin_client::{AdminClient, CallError};
use crate::command::sieve::{check_call, put_call, script_error};
use crate::limits::{CALL_ATTEMPTS_MAX, CALL_RETRY_DELAY};

/// Spreads the accounts of one command over the nodes.
static NEXT_NODE: AtomicUsize = AtomicUsize::new(0);

/// An account of the cluster.
pub(in crate::command) struct RemoteEndpoint<'c> {
    client: &'c AdminClient,
    address: String,
    node: AtomicUsize,
    superseded_in: Option<u32>,
}

impl<'c> RemoteEndpoint<'c> {
    pub(in crate::command) fn new(client: &'c AdminClient, address: &Address) -> Self {
        Self {
            client,
            address: address.to_string(),
            node: AtomicUsize::new(NEXT_NODE.fetch_add(1, Relaxed)),
            superseded_in: None,
        }
    }

    /// With a group, reads the account's superseded copy in that group instead.
    pub(in crate::command) fn of_superseded_copy(self, superseded_in: Option<u32>) -> Self {
        Self { superseded_in, ..self }
    }

    async fn call<C: Call>(&self, call: C) -> Result<C::Reply, Error> {
        let reply = self.client.call_with_retries(&call).await;
        reply.map_err(|error| from_call_error(&error))
    }
}

impl Endpoint for RemoteEndpoint<'_> {
    fn execute(&self, request: Request) -> BoxFuture<'_, Result<Reply, Error>> {
        Box::pin(async move {
            let (nodes, is_change) = (&self.client.config().nodes, request.is_change());
            let body = protocol::encode_request(&self.address, &request);
            let (path, body) = match self.superseded_in {
                None => (protocol::PATH, body),
                Some(group) => (SUPERSEDED_TRANSFER_PATH, [&group.to_be_bytes(), &body[..]].concat()),
            };
            let call = RawCall {
                path,
                content_type: "application/cbor",
                body: body.into(),
                reply_bytes_max: TRANSFER_CALL_BYTES_MAX,
            };
            drop(request);
            let mut failures = 0;
            loop {
                let node = &nodes[self.node.load(Relaxed) % nodes.len()];
                let error = match self.client.call_raw(node, call.clone(), is_change).await {
                    Ok(body) => {
                        let reply = protocol::decode_reply(&body);
                        return reply
                            .map_err(|error| Error::Permanent(format!("failed to parse the response: {error}")));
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
        })
    }
}

impl ScriptStore for RemoteEndpoint<'_> {
    fn list_scripts(&self) -> BoxFuture<'_, Result<ScriptNames, Error>> {
        Box::pin(async move {
            let account = self.address.clone();
            let rows = self.call(ListScripts { account }).await?.scripts;
            let active = rows.iter().find(|row| row.is_active).map(|row| row.name.clone());
            Ok((rows.into_iter().map(|row| row.name).collect(), active))
        })
    }

    fn get_script<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<Vec<u8>, Error>> {
        Box::pin(async move {
            let (account, name) = (self.address.clone(), name.to_owned());
            let script = STANDARD.decode(self.call(GetScript { account, name }).await?);
            script.map_err(|error| Error::Permanent(error.to_string()))
        })
    }

    fn put_script<'a>(&'a self, name: &'a str, script: &'a [u8], activates: bool) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            let call = admin_api::PutScript {
                is_import: true,
                ..put_call(&self.address, name, script, activates)
            };
            self.call(call).await.map(drop)
        })
    }

    fn script_error<'a>(&'a self, script: &'a [u8]) -> BoxFuture<'a, Result<Option<String>, Error>> {
        Box::pin(async move {
            let call = check_call(&self.address, script, true);
            script_error(self.client.call_with_retries(&call).await, script).map_err(|error| from_call_error(&error))
        })
    }
}

pub(in crate::command) fn from_call_error(error: &CallError) -> Error {
    match error {
        CallError::Failed { failure } if error.is_refusal() => Error::Permanent(failure.error.clone()),
        CallError::Failed { failure } => Error::Temporary(failure.error.clone()),
        _ => Error::Temporary(error.to_string()),
    }
}
