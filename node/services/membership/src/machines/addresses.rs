//! Looks up the addresses of the other nodes. Both the directory and the cluster file may be out of date, so both are tried.

use std::sync::Arc;

use async_trait::async_trait;
use cluster_config::{NodeEntry, Peer};
use futures::future::join_all;
use node_base::worker::Worker;
use tokio::net::lookup_host;
use tokio::time::timeout;

use super::Machines;
use crate::limits::PEER_RESOLVE_INTERVAL;

/// The worker that resolves the addresses of the other nodes.
pub struct PeerAddresses {
    /// Provides the inventory of nodes and holds the table of their addresses.
    pub machines: Arc<Machines>,
    /// The peers listed in the cluster file.
    pub configured: Vec<Peer>,
}

#[async_trait]
impl Worker for PeerAddresses {
    const NAME: &'static str = "peer-addresses";

    async fn work(&self) {
        let mut inventory = self.machines.inventory.subscribe();
        loop {
            self.resolve_all().await;
            let _ = timeout(PEER_RESOLVE_INTERVAL, inventory.changed()).await;
        }
    }
}

impl PeerAddresses {
    /// Resolves all peers. A peer keeps its previous address if the lookup fails.
    pub async fn resolve_all(&self) {
        let inventory = self.machines.current();
        let others = inventory.nodes.iter().filter(|node| node.id != self.machines.id);
        join_all(others.map(|node| self.resolve_peer(node))).await;
    }

    async fn resolve_peer(&self, node: &NodeEntry) {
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
        let mut resolved = Vec::new();
        for (host, port) in hosts {
            match lookup_host((host, port)).await {
                Ok(addresses) => resolved.extend(addresses),
                Err(error) => {
                    tracing::warn!(node = %node.name, host, %error, "failed to resolve the address of a node")
                }
            }
        }
        if !resolved.is_empty() {
            self.machines.peers.set(node.id, resolved);
        }
    }
}
