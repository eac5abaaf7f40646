//! A table of handlers by path, which hides the types of their calls and replies.

use std::collections::BTreeMap;

use admin_api::Call;
use bytes::Bytes;
use cluster_config::limits::CALL_BYTES_MAX;
use futures::future::BoxFuture;
use mail_model::Level;

use crate::CallContext;
use crate::audit::Audit;
use crate::failure::{ApiError, from_json};

/// The encoded reply to a successful call.
#[derive(Debug)]
pub enum Reply {
    /// The reply to a call of `admin-api`.
    Json(Vec<u8>),
    /// The reply to a request of `mail-transfer`.
    Binary(Vec<u8>),
}

/// A call whose handler has not started yet.
pub(super) struct ParsedCall {
    pub(super) audit: Option<Audit>,
    pub(super) execution: BoxFuture<'static, Result<Reply, ApiError>>,
}

type ParseFn = dyn Fn(CallContext, Bytes) -> Result<ParsedCall, ApiError> + Send + Sync;

pub(super) struct Handler {
    pub(super) level: Level,
    body_bytes_max: usize,
    pub(super) parse: Box<ParseFn>,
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

    pub(super) fn get(&self, path: &str) -> Option<&Handler> {
        self.0.get(path)
    }

    pub(super) fn paths(&self) -> impl Iterator<Item = (&'static str, usize)> {
        self.0.iter().map(|(path, handler)| (*path, handler.body_bytes_max))
    }
}
