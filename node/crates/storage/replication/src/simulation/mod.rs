//! Groups on a deterministic runtime: one thread, virtual time, everything random drawn from one seed.
//!
//! Lets a simulator run [`crate::Replicator`] on it without depending on openraft.

mod runtime;
mod scheduler;
mod time;
mod watch;

use std::future::Future;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, ReplicaId};
use openraft::type_config::TypeConfigExt;

use self::runtime::SimRuntime;
use self::time::SimInstant;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::types::{LogCommand, ReplicaPlace, RequestOutcome};

openraft::declare_raft_types!(
    /// openraft on virtual time.
    pub SimTypes:
        D = LogCommand,
        R = RequestOutcome,
        NodeId = ReplicaId,
        Node = ReplicaPlace,
        AsyncRuntime = SimRuntime,
);

/// Runs `future` to completion. The same seed gives the same run.
///
/// # Panics
/// On deadlock: all tasks are waiting and nothing can wake them.
pub fn run<T>(seed: u64, future: impl Future<Output = T>) -> T {
    scheduler::block_on(seed, future)
}

/// Spawns `future` as a detached task.
pub fn spawn(future: impl Future<Output = ()> + Send + 'static) {
    drop(SimTypes::spawn(future));
}

/// Lets virtual time pass.
pub async fn sleep(duration: Duration) {
    SimTypes::sleep(duration).await;
}

/// Waits for `future` for at most `limit` of virtual time.
pub async fn timeout<T>(limit: Duration, future: impl Future<Output = T> + Send) -> Option<T> {
    SimTypes::timeout(limit, future).await.ok()
}

/// Virtual time since the run began.
#[must_use]
pub fn elapsed() -> Duration {
    SimTypes::now() - SimInstant::START
}

/// Requests whose answers safety depends on. A simulator drops them to disable the corresponding safety rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SafetyRequest {
    /// Asks for the last vote and entry that other nodes saw from a starting replica.
    Seen,
    /// The digest of a replica's state.
    Digest,
    /// Whether a shelf may receive data of a level.
    Admit,
}

/// Classifies a request between nodes, if it is one of these.
#[must_use]
pub fn safety_request(request: &Bytes) -> Option<SafetyRequest> {
    match rpc::read_request(request).ok()?.0 {
        RequestRow::Seen { .. } => Some(SafetyRequest::Seen),
        RequestRow::Digest { .. } => Some(SafetyRequest::Digest),
        RequestRow::Admit { .. } => Some(SafetyRequest::Admit),
        _ => None,
    }
}

/// The positive reply to [`SafetyRequest::Admit`].
#[must_use]
pub fn admitted() -> Bytes {
    rpc::write_reply(&ReplyRow::Done, &[])
}

/// The target group of a request that is addressed to a group and not to one replica.
#[must_use]
pub fn group(request: &Bytes) -> Option<GroupId> {
    match rpc::read_request(request).ok()?.0 {
        RequestRow::Propose { group, .. }
        | RequestRow::ReadIndex { group, .. }
        | RequestRow::Query { group, .. }
        | RequestRow::Follow { group, .. } => Some(group),
        RequestRow::Blob { blob } => Some(blob.group),
        _ => None,
    }
}

/// Rewrites a request into a format that only later releases support.
#[must_use]
pub fn with_newer_version(request: &Bytes) -> Bytes {
    let mut frame = request.to_vec();
    // Every frame begins with its version.
    if let Some(version) = frame.first_mut() {
        *version += 1;
    }
    Bytes::from(frame)
}
