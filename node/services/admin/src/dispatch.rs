//! Runs one admin call: authorizes the caller, parses the call, checks the cluster's level, runs the handler, and audits a change.
//!
//! Invariant: every call of an administrator passes through [`Dispatcher::dispatch`].
//!
//! Must not know: TLS, HTTP, how the caller was authenticated.

use std::collections::BTreeMap;
use std::future::Future;
use std::ops::Deref;
use std::sync::Arc;

use admin_api::{Call, Failure};
use bytes::Bytes;
use cluster_config::limits::CALL_BYTES_MAX;
use futures::future::BoxFuture;
use mail_model::Level;

use crate::audit::Audit;
use crate::failure::{ApiError, from_json};
use crate::level::ensure_level;
use crate::{AdminContext, handlers};

/// The authenticated administrator who makes a call.
#[derive(Clone, Debug)]
pub struct Actor {
    /// The name that the journal records.
    pub name: String,
}

/// The encoded reply to a successful call.
#[derive(Debug)]
pub enum Reply {
    /// The reply to a call of `admin-api`.
    Json(Vec<u8>),
    /// The reply to a request of `mail-transfer`.
    Binary(Vec<u8>),
}

/// The context of one call.
#[derive(Clone)]
pub(super) struct CallContext {
    context: Arc<AdminContext>,
    /// The name of the administrator.
    pub(super) caller: String,
}

impl Deref for CallContext {
    type Target = AdminContext;

    fn deref(&self) -> &AdminContext {
        &self.context
    }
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
        let Some(handler) = self.handlers.0.get(path) else {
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

/// A call whose handler has not started yet.
struct ParsedCall {
    audit: Option<Audit>,
    execution: BoxFuture<'static, Result<Reply, ApiError>>,
}

type ParseFn = dyn Fn(CallContext, Bytes) -> Result<ParsedCall, ApiError> + Send + Sync;

struct Handler {
    level: Level,
    body_bytes_max: usize,
    parse: Box<ParseFn>,
}

/// The handlers by path.
#[derive(Default)]
pub(super) struct Handlers(BTreeMap<&'static str, Handler>);

impl Handlers {
    /// Registers the handler of the call `C`.
    pub(super) fn call<C, A>(self, handler: fn(CallContext, C) -> A) -> Self
    where
        C: Call,
        A: Future<Output = Result<C::Reply, ApiError>> + Send + 'static,
    {
        self.large_call(handler, CALL_BYTES_MAX)
    }

    /// Like [`Self::call`], with its own limit for the body.
    pub(super) fn large_call<C, A>(self, handler: fn(CallContext, C) -> A, body_bytes_max: usize) -> Self
    where
        C: Call,
        A: Future<Output = Result<C::Reply, ApiError>> + Send + 'static,
    {
        let parse = move |node: CallContext, body: Bytes| {
            let call: C = from_json(&body)?;
            let audit = Audit::begin(&node.local.journal, &node.caller, &call);
            let execution = Box::pin(async move {
                let reply = handler(node, call).await?;
                serde_json::to_vec(&reply).map(Reply::Json).map_err(ApiError::uncertain)
            });
            Ok(ParsedCall { audit, execution })
        };
        self.insert(C::PATH, C::LEVEL, body_bytes_max, Box::new(parse))
    }

    /// Registers a handler that parses the body itself. Level and audit depend on the request, so the handler sees to both.
    pub(super) fn binary_call<A>(
        self,
        path: &'static str,
        handler: fn(CallContext, Bytes) -> A,
        body_bytes_max: usize,
    ) -> Self
    where
        A: Future<Output = Result<Vec<u8>, ApiError>> + Send + 'static,
    {
        let parse = move |node: CallContext, body: Bytes| {
            let execution = Box::pin(async move { handler(node, body).await.map(Reply::Binary) });
            Ok(ParsedCall { audit: None, execution })
        };
        self.insert(path, Level::FIRST, body_bytes_max, Box::new(parse))
    }

    fn insert(mut self, path: &'static str, level: Level, body_bytes_max: usize, parse: Box<ParseFn>) -> Self {
        let handler = Handler {
            level,
            body_bytes_max,
            parse,
        };
        assert!(self.0.insert(path, handler).is_none(), "{path} has two handlers");
        self
    }

    pub(super) fn paths(&self) -> impl Iterator<Item = (&'static str, usize)> {
        self.0.iter().map(|(path, handler)| (*path, handler.body_bytes_max))
    }
}
