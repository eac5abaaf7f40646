//! Passes a call on to a named node or to each node, with its caller.
//!
//! Invariants
//! - The node that runs the call checks the caller again. Only the first node writes an audit record.
//! - Only calls that are declared `at named` or `at each` are passed on, so the key of a node cannot make any other call.

use std::io;
use std::time::Duration;

use admin_api::{Call, CallInfo, CallKind, Failure, NodeCall, NodeReplies, NodeReply, Place, Unanswered};
use bytes::Bytes;
use cluster_config::NodeConfig;
use futures::future::{BoxFuture, join_all};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::time::sleep;

use crate::CallContext;
use crate::authorize::authorize;
use crate::caller::Caller;
use crate::failure::ApiError;
use crate::limits::{EACH_NODE_READ_TIMEOUT, EACH_NODE_TIMEOUT, NAMED_NODE_TIMEOUT, NODE_LIVENESS_POLL_INTERVAL};
use crate::registry::{self, Reply};

/// An admin call that another node has accepted and recorded.
#[derive(Serialize, Deserialize)]
pub struct ForwardedCall {
    caller: Caller,
    path: String,
    /// The JSON of the call.
    body: String,
}

impl NodeCall for ForwardedCall {
    const PATH: &'static str = "/v1/forwarded";
    type Reply = Result<Value, Failure>;
}

impl ForwardedCall {
    /// Wraps a call, with its caller, for another node.
    pub fn new(node: &CallContext, info: &CallInfo, body: &[u8]) -> Self {
        Self {
            caller: Caller::clone(&node.caller),
            path: info.path.to_owned(),
            body: String::from_utf8_lossy(body).into_owned(),
        }
    }

    /// Runs the call on this node.
    pub fn run<'a>(&'a self, node: &'a CallContext) -> BoxFuture<'a, Result<Value, ApiError>> {
        Box::pin(async move {
            let call = node.handlers.parse(&self.path, Bytes::from(self.body.clone()))?;
            if call.info.place == Place::AnyNode {
                return Err(ApiError::forbidden("a node cannot pass this call on"));
            }
            let mut node = node.for_caller(self.caller.clone());
            authorize(&mut node, &call.info, &call.subjects).await?;
            match registry::execute(node, &call.info, call.execution).await? {
                Reply::Json(json) => serde_json::from_slice(&json).map_err(ApiError::uncertain),
                Reply::Binary(_) => Err(ApiError::uncertain("the reply is not JSON")),
            }
        })
    }
}

/// Runs the call on the node of this name.
pub(crate) async fn to_named(
    node: &CallContext,
    name: &str,
    info: &CallInfo,
    call: &ForwardedCall,
) -> Result<Value, ApiError> {
    let cluster = node.local.cluster();
    let other = cluster.node(name);
    let other = other.ok_or_else(|| ApiError::not_found(format_args!("the cluster has no node {name:?}")))?;
    to_node(node, other, info, call, NAMED_NODE_TIMEOUT).await
}

/// Runs the call on all nodes concurrently.
pub(crate) async fn to_each(node: &CallContext, info: &CallInfo, call: &ForwardedCall) -> NodeReplies<Value> {
    let timeout = match info.kind {
        CallKind::Read => EACH_NODE_READ_TIMEOUT,
        CallKind::Private | CallKind::Change => EACH_NODE_TIMEOUT,
    };
    let cluster = node.local.cluster();
    let mut calls = Vec::new();
    for other in &cluster.nodes {
        calls.push(to_node(node, other, info, call, timeout));
    }
    let (mut replies, mut unanswered) = (Vec::new(), Vec::new());
    for (outcome, other) in join_all(calls).await.into_iter().zip(&cluster.nodes) {
        let node = other.name.to_string();
        match outcome {
            Ok(reply) => replies.push(NodeReply { node, reply }),
            Err(error) => unanswered.push(Unanswered {
                node,
                error: error.to_string(),
            }),
        }
    }
    NodeReplies { replies, unanswered }
}

/// Makes a call on all nodes as part of another call, for the same caller.
pub(crate) async fn call_each<C: Call>(node: &CallContext, call: &C) -> Result<NodeReplies<C::Reply>, ApiError> {
    let body = serde_json::to_vec(call).map_err(ApiError::refused)?;
    let replies = to_each(node, &C::INFO, &ForwardedCall::new(node, &C::INFO, &body)).await;
    let replies = serde_json::to_value(replies).and_then(serde_json::from_value);
    replies.map_err(ApiError::uncertain)
}

fn to_node<'a>(
    node: &'a CallContext,
    other: &'a NodeConfig,
    info: &'a CallInfo,
    call: &'a ForwardedCall,
    timeout: Duration,
) -> BoxFuture<'a, Result<Value, ApiError>> {
    let name = other.name.as_str();
    let no_answer = move |reason: &str| {
        let text = format!("node {name} gave no answer: {reason}");
        match info.kind {
            CallKind::Change => ApiError::uncertain(text),
            CallKind::Read | CallKind::Private => ApiError::unavailable(text),
        }
    };
    let exchange = async move {
        if name == node.local.name {
            return call.run(node).await;
        }
        match Box::pin(node.meter.reports.calls.call(other, call)).await {
            Ok(outcome) => outcome.map_err(|failure| ApiError::new(failure.code, failure.error)),
            Err(error) if is_connection_refused(&error) => Err(is_down(name)),
            Err(error) => Err(no_answer(&error.root_cause().to_string())),
        }
    };
    Box::pin(async move {
        if is_dead(node, name) {
            return Err(is_down(name));
        }
        let died = async {
            while !is_dead(node, name) {
                sleep(NODE_LIVENESS_POLL_INTERVAL).await;
            }
        };
        tokio::select! {
            outcome = exchange => outcome,
            () = died => Err(no_answer("it went down")),
            () = sleep(timeout) => Err(no_answer(&format!("not within {} s", timeout.as_secs()))),
        }
    })
}

fn is_down(name: &str) -> ApiError {
    ApiError::unavailable(format_args!("node {name} is down, or cannot be reached"))
}

pub(crate) fn is_dead(node: &CallContext, name: &str) -> bool {
    let id = node.local.machines.current().node(name).map(|entry| entry.id);
    id.is_some_and(|id| node.local.replicator.health().dead.contains(&id))
}

fn is_connection_refused(error: &anyhow::Error) -> bool {
    let cause = error.downcast_ref::<io::Error>();
    cause.is_some_and(|cause| cause.kind() == io::ErrorKind::ConnectionRefused)
}
