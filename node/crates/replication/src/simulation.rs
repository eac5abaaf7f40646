//! Groups on a deterministic runtime: one thread, virtual time, everything random drawn from one seed (DESIGN 8.2).
//!
//! What a simulator needs to run [`crate::Replicator`] on it without naming openraft.

use std::future::Future;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{GroupId, ReplicaId};
use openraft::async_runtime::AsyncRuntime;
use openraft::type_config::TypeConfigExt;
use openraft_rt_sim::SimRuntime;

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

/// Runs `future` to its end; the same seed gives the same run.
///
/// # Panics
/// When everything waits for something that nothing will bring about.
pub fn run<T>(seed: u64, future: impl Future<Output = T>) -> T {
    SimRuntime::with_seed(seed).block_on(future)
}

/// Runs `future` beside the others, whether or not anybody waits for it.
pub fn spawn(future: impl Future<Output = ()> + Send + 'static) {
    drop(SimTypes::spawn(future));
}

/// Lets virtual time pass.
pub async fn sleep(duration: Duration) {
    SimTypes::sleep(duration).await;
}

/// Waits for `future` no longer than `within` of virtual time.
pub async fn timeout<T>(within: Duration, future: impl Future<Output = T> + Send) -> Option<T> {
    SimTypes::timeout(within, future).await.ok()
}

/// Virtual time since the run began.
#[must_use]
pub fn elapsed() -> Duration {
    SimTypes::now().elapsed_since_start()
}

/// What safety hangs on an answer to: a simulator that has such questions go unanswered takes the rule out that asks them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Question {
    /// What others saw of a replica that starts.
    Seen,
    /// What the state of a replica comes to.
    Digest,
    /// Whether a shelf may get what is of a level.
    Admit,
}

/// What a request between nodes asks, if it is one of these.
#[must_use]
pub fn question(request: &Bytes) -> Option<Question> {
    match rpc::read_request(request).ok()?.0 {
        RequestRow::Seen { .. } => Some(Question::Seen),
        RequestRow::Digest { .. } => Some(Question::Digest),
        RequestRow::Admit { .. } => Some(Question::Admit),
        _ => None,
    }
}

/// The answer that a node gives to [`Question::Admit`] when it may.
#[must_use]
pub fn admitted() -> Bytes {
    rpc::write_reply(&ReplyRow::Done, &[])
}

/// The group that a request is for, if it is for whoever answers for the group, and not for one of its replicas.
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

/// A request in a form that only later programs know.
#[must_use]
pub fn in_later_form(request: &Bytes) -> Bytes {
    let mut frame = request.to_vec();
    // Every frame begins with its version.
    if let Some(version) = frame.first_mut() {
        *version += 1;
    }
    Bytes::from(frame)
}
