//! Looks up the addresses of the other nodes. Both the directory and the cluster file may be out of date, so both are tried.
//!
//! A node is looked up periodically, and whenever the transport doubts its address. A slow lookup delays no other node's.

use std::future::pending;
use std::sync::Arc;

use cluster_config::{NodeEntry, Peer};
use futures::future::{BoxFuture, join, join_all};
use node_base::worker::Worker;
use tokio::net::lookup_host;
use tokio::time::{sleep, timeout};

use super::Machines;
use crate::limits::{PEER_RESOLVE_INTERVAL, PEER_RESOLVE_INTERVAL_MIN};

/// The worker that resolves the addresses of the other nodes.
pub struct PeerAddresses {
    /// Provides the inventory of nodes and holds the table of their addresses.
    pub machines: Arc<Machines>,
    /// The peers listed in the cluster file.
    pub configured: Vec<Peer>,
}

impl Worker for PeerAddresses {
    const NAME: &'static str = "peer-addresses";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut inventory = self.machines.inventory.subscribe();
            loop {
                let current = self.machines.current();
                let others = current.nodes.iter().filter(|node| node.id != self.machines.id);
                let lookups = join_all(others.map(|node| self.follow_peer(node)));
                tokio::select! {
                    // Without peers, the lookups end at once.
                    _ = join(lookups, pending::<()>()) => {}
                    _ = inventory.changed() => {}
                }
            }
        })
    }
}

impl PeerAddresses {
    /// Resolves all peers. A peer keeps its previous address if the lookup fails.
    pub async fn resolve_all(&self) {
        let inventory = self.machines.current();
        let others = inventory.nodes.iter().filter(|node| node.id != self.machines.id);
        join_all(others.map(|node| self.resolve_peer(node, false))).await;
    }

    /// Keeps the addresses of one peer up to date. Never returns. Cancel safe.
    async fn follow_peer(&self, node: &NodeEntry) {
        let mut has_failed = false;
        loop {
            has_failed = !self.resolve_peer(node, !has_failed).await;
            sleep(PEER_RESOLVE_INTERVAL_MIN).await;
            let request = self.machines.peers.wait_for_lookup_request(node.id);
            let _ = timeout(PEER_RESOLVE_INTERVAL, request).await;
        }
    }

    /// Returns whether all names of the peer were resolved.
    async fn resolve_peer(&self, node: &NodeEntry, should_warn: bool) -> bool {
        let configured = self.configured.iter().find(|peer| peer.name.as_str() == node.name);
        let mut hosts = Vec::from_iter(configured.map(|peer| (peer.host.as_str(), peer.port)));
        hosts.extend(
            node.reach
                .as_ref()
                .and_then(|endpoint| Some((endpoint.host.as_str(), endpoint.node_port?))),
        );
        hosts.dedup();
        if self
            .machines
            .bootstrap_inventory
            .nodes
            .iter()
            .all(|initial_node| initial_node.id != node.id)
        {
            // The cluster file may refer to an earlier machine with this name, so try the directory's address first.
            hosts.reverse();
        }
        let (mut resolved, mut is_complete) = (Vec::new(), true);
        for (host, port) in hosts {
            match lookup_host((host, port)).await {
                Ok(addresses) => resolved.extend(addresses),
                Err(error) => {
                    is_complete = false;
                    if should_warn {
                        tracing::warn!(node = %node.name, host, %error, "failed to resolve the address of a node");
                    }
                }
            }
        }
        if !resolved.is_empty() {
            self.machines.peers.set(node.id, resolved);
        }
        is_complete
    }
}
