//! The runtimes that groups run on. Generic code is compiled in every crate that calls it, and openraft is slow to compile. The
//! code that starts openraft and answers other nodes is therefore called through non-generic functions, and compiled once
//! per runtime.

use std::sync::Arc;

use bytes::Bytes;
use mail_model::{NodeId, ShelfId};

use crate::api::BoxFuture;
use crate::members::{Candidate, RecoveryError, Survivor};
use crate::node::Node;
use crate::replicas::{ReplicaSpec, StartError, watch_site_guard};
#[cfg(feature = "simulation")]
use crate::simulation::SimTypes;
use crate::types::{GroupTypes, TokioTypes};

/// Non-generic entry points into openraft for one runtime.
pub trait Runtime: GroupTypes {
    /// Handles one request frame from node `from` and returns the reply.
    fn answer(node: &Node<Self>, from: NodeId, frame: Bytes) -> BoxFuture<'_, Bytes>;

    /// See [`crate::Replicator::start_replicas`].
    fn start_replicas(node: &Node<Self>, starting: Vec<ReplicaSpec>) -> BoxFuture<'_, Vec<Result<(), StartError>>>;

    /// See [`crate::Replicator::restart_stopped`].
    fn restart_stopped(node: &Node<Self>, shelf: ShelfId) -> BoxFuture<'_, ()>;

    /// The task of the guard against two primary sites. It ends when the node is dropped.
    fn watch_site_guard(node: &Node<Self>) -> BoxFuture<'static, ()>;

    /// See [`crate::Replicator::promote_replica`].
    fn promote_replica<'n>(
        node: &'n Node<Self>,
        candidate: &'n Candidate,
        first_command: Bytes,
    ) -> BoxFuture<'n, Result<(), RecoveryError>>;

    /// See [`crate::Replicator::recover_alone`].
    fn recover_alone<'n>(
        node: &'n Node<Self>,
        survivor: &'n Survivor,
        first_command: Option<Bytes>,
    ) -> BoxFuture<'n, Result<(), RecoveryError>>;
}

macro_rules! compile_for {
    ($types:ty, $inline:meta) => {
        impl Runtime for $types {
            #[$inline]
            fn answer(node: &Node<Self>, from: NodeId, frame: Bytes) -> BoxFuture<'_, Bytes> {
                Box::pin(node.handle_frame(from, frame))
            }

            #[$inline]
            fn start_replicas(
                node: &Node<Self>,
                starting: Vec<ReplicaSpec>,
            ) -> BoxFuture<'_, Vec<Result<(), StartError>>> {
                Box::pin(node.replicas.start(starting))
            }

            #[$inline]
            fn restart_stopped(node: &Node<Self>, shelf: ShelfId) -> BoxFuture<'_, ()> {
                Box::pin(node.replicas.restart_stopped(shelf))
            }

            #[$inline]
            fn watch_site_guard(node: &Node<Self>) -> BoxFuture<'static, ()> {
                Box::pin(watch_site_guard(Arc::downgrade(&node.replicas)))
            }

            #[$inline]
            fn promote_replica<'n>(
                node: &'n Node<Self>,
                candidate: &'n Candidate,
                first_command: Bytes,
            ) -> BoxFuture<'n, Result<(), RecoveryError>> {
                Box::pin(node.groups.promote_replica(candidate, first_command))
            }

            #[$inline]
            fn recover_alone<'n>(
                node: &'n Node<Self>,
                survivor: &'n Survivor,
                first_command: Option<Bytes>,
            ) -> BoxFuture<'n, Result<(), RecoveryError>> {
                Box::pin(node.groups.recover_alone(survivor, first_command))
            }
        }
    };
}

// Inlining these into other crates would compile their generic code there.
compile_for!(TokioTypes, inline(never));
// An inline function is compiled only where it is called, so only the simulator pays for this second copy of openraft.
#[cfg(feature = "simulation")]
compile_for!(SimTypes, inline);
