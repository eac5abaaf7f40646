//! Passes the training of spam filters on to the other machines, by their admin ports.

use std::collections::BTreeMap;
use std::sync::Arc;

use cluster_config::NodeConfig;
use cluster_config::admin::TrainFilters;
use futures::future::{BoxFuture, join_all};
use membership::context::NodeContext;
use membership::node_calls::NodeCalls;
use parking_lot::{Mutex, MutexGuard};
use screening::learning::OtherMachines;
use screening::learning::limits::{TRAINING_FORWARD_PAUSE, TRAINING_FORWARD_TIMEOUT};
use tokio::time::{Instant, timeout};

pub(super) struct TrainingForwarder {
    local: Arc<NodeContext>,
    calls: NodeCalls,
    /// When a call to each node, by name, last timed out.
    timeouts: Mutex<BTreeMap<String, Instant>>,
}

impl OtherMachines for TrainingForwarder {
    fn forward<'a>(&'a self, call: &'a TrainFilters) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            let cluster = self.local.cluster();
            // Nodes with the same host share their filters.
            let mut machines = BTreeMap::<&str, Vec<&NodeConfig>>::new();
            for node in cluster.nodes.iter().filter(|node| !node.is_storage_only()) {
                machines.entry(node.host.as_str()).or_default().push(node);
            }
            machines.retain(|_, nodes| nodes.iter().all(|node| node.name.as_str() != self.local.name));
            let mut calls = Vec::new();
            for nodes in machines.values() {
                calls.push(self.send_to_one(nodes, call));
            }
            join_all(calls).await;
        })
    }
}

impl TrainingForwarder {
    pub(super) fn new(local: Arc<NodeContext>, calls: NodeCalls) -> Self {
        Self {
            local,
            calls,
            timeouts: Mutex::default(),
        }
    }

    /// A node of an older release refuses the call, and learns only from its own users.
    async fn send_to_one(&self, nodes: &[&NodeConfig], call: &TrainFilters) {
        for node in nodes {
            let timed_out = self.timeouts().get(node.name.as_str()).copied();
            if timed_out.is_some_and(|time| time.elapsed() < TRAINING_FORWARD_PAUSE) {
                continue;
            }
            match timeout(TRAINING_FORWARD_TIMEOUT, Box::pin(self.calls.call(node, call))).await {
                Ok(Ok(())) => return,
                Ok(Err(error)) => {
                    tracing::debug!(node = %node.name, "failed to pass the training of filters on: {error:#}")
                }
                Err(_) => {
                    tracing::debug!(node = %node.name, "timed out passing the training of filters on");
                    self.timeouts().insert(node.name.to_string(), Instant::now());
                }
            }
        }
    }

    fn timeouts(&self) -> MutexGuard<'_, BTreeMap<String, Instant>> {
        self.timeouts.lock()
    }
}
