//! The interface that replication needs from the network between nodes.
//!
//! Invariants of every transport
//! - A reply comes from the node that was called, and `from` is the calling node. Both identities are authenticated.
//! - A call ends within its timeout, with the reply or with an error. After some errors it is unknown whether the request
//!   arrived.
//! - Frames of a more urgent class never wait behind those of a less urgent one.

use std::time::Duration;

use bytes::Bytes;
use mail_model::NodeId;
use minicbor::{Decode, Encode};

use crate::api::BoxFuture;
use crate::types::ReplicaPlace;

/// How urgent a frame is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
pub enum Class {
    /// Bodies for rebuilding and reading.
    #[n(0)]
    Bulk,
    /// Log entries, proposals and queries.
    #[n(1)]
    Log,
    /// Votes, leadership transfers and ReadIndex. They are small and latency critical.
    #[n(2)]
    Vote,
}

/// Why a call has no reply.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TransportError {
    /// The request did not arrive.
    #[error("node {0} cannot be reached")]
    Unreachable(NodeId),
    /// The request may have arrived.
    #[error("no reply from node {0}: {1}")]
    NoReply(NodeId, String),
}

/// Calls other nodes.
pub trait Transport: Send + Sync + 'static {
    /// Sends a request and waits for its reply. Dropping the future does not cancel the request.
    fn call(
        &self,
        to: NodeId,
        class: Class,
        request: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>>;

    /// Like [`Transport::call`], for a request that is the concatenation of `parts`. A transport that can send them as they are
    /// saves a copy.
    fn call_parts(
        &self,
        to: NodeId,
        class: Class,
        parts: Vec<Bytes>,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        self.call(to, class, parts.concat().into(), timeout)
    }
}

/// The network as replicas see it.
pub(crate) trait ReplicaTransport: Transport {
    /// Like [`Transport::call`], for AppendEntries. The request may share a frame with others, and may then be resent once with a
    /// fresh timeout.
    fn append(
        &self,
        to: ReplicaPlace,
        class: Class,
        request: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>>;

    /// Whether a node is at another site than this one.
    fn is_remote(&self, _node: NodeId) -> bool {
        false
    }

    /// Whether two nodes are known to be at the same site.
    fn are_together(&self, _one: NodeId, _other: NodeId) -> bool {
        false
    }

    /// The timeout for an AppendEntries request of this size. It is the `usual` one within a site.
    fn append_timeout(&self, _to: NodeId, _bytes: usize, usual: Duration) -> Duration {
        usual
    }

    /// Counts bytes of a snapshot against the rate between sites. Returns how long they have to wait.
    fn reserve_copy(&self, _to: NodeId, _bytes: usize) -> Duration {
        Duration::ZERO
    }
}

/// Answers other nodes. The transport calls it for every request that arrives.
pub trait Handler: Send + Sync + 'static {
    /// Answers one request from `from`. Never fails: an invalid request gets a refusal as its reply.
    fn handle(&self, from: NodeId, request: Bytes) -> BoxFuture<'_, Bytes>;
}
