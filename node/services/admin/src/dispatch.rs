//! Runs one admin call: authorizes the caller, parses the call, checks the cluster's level, runs the handler, and audits a change.
//!
//! Invariant: every call of an administrator passes through [`Dispatcher::dispatch`].
//!
//! Must not know: TLS, HTTP, how the caller was authenticated.

use std::sync::Arc;

use admin_api::Failure;
use bytes::Bytes;
use futures::future::BoxFuture;

use crate::failure::ApiError;
use crate::level::ensure_level;
use crate::registry::{Handlers, ParsedCall, Reply};
use crate::{AdminContext, CallContext, handlers};

/// The authenticated administrator who makes a call.
#[derive(Clone, Debug)]
pub struct Actor {
    /// The name that the journal records.
    pub name: String,
}

/// Runs the admin calls on this node.
pub struct Dispatcher {
    context: Arc<AdminContext>,
    handlers: Handlers,
}

impl Dispatcher {
    /// Registers the handlers of all calls, which share `context`.
    pub fn new(context: Arc<AdminContext>) -> Self {
        let handlers = handlers::all();
        Self { context, handlers }
    }

    /// The path of each call, with the size in bytes of its largest body. The transport enforces that size while it reads.
    pub fn paths(&self) -> impl Iterator<Item = (&'static str, usize)> {
        self.handlers.paths()
    }

    /// Runs the call at `path`. If the future is dropped, a change may still take effect, and the journal says so.
    pub fn dispatch<'a>(
        &'a self,
        actor: &'a Actor,
        path: &'a str,
        body: Bytes,
    ) -> BoxFuture<'a, Result<Reply, Failure>> {
        Box::pin(async move {
            let outcome = self.run(actor, path, body).await;
            let (administrator, call) = (&actor.name, path);
            match &outcome {
                Ok(_) => tracing::debug!(administrator, call, "admin call succeeded"),
                Err(error) => tracing::info!(administrator, call, %error, "admin call failed"),
            }
            outcome.map_err(ApiError::into_failure)
        })
    }

    async fn run(&self, actor: &Actor, path: &str, body: Bytes) -> Result<Reply, ApiError> {
        self.authorize(actor)?;
        let Some(handler) = self.handlers.get(path) else {
            return Err(ApiError::refused(format_args!("there is no call {path:?}")));
        };
        let node = CallContext {
            context: self.context.clone(),
            caller: actor.name.clone(),
        };
        let ParsedCall { audit, execution } = (handler.parse)(node.clone(), body)?;
        let outcome = match ensure_level(&node, handler.level).await {
            Ok(()) => execution.await,
            Err(error) => Err(error),
        };
        if let Some(audit) = audit {
            audit.end(outcome.as_ref().err().map(ApiError::kind));
        }
        outcome
    }

    /// Certificates cannot be revoked. Instead, the cluster file lists the administrators to refuse.
    fn authorize(&self, actor: &Actor) -> Result<(), ApiError> {
        if self.context.local.config.refuses_admin(&actor.name) {
            return Err(ApiError::refused(format_args!(
                "the certificate of administrator {} is no longer accepted, as the cluster file says (refused_admins)",
                actor.name
            )));
        }
        Ok(())
    }
}
