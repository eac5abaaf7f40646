//! Who is a peer, and where it is: a table that the layer above keeps up to date while calls are made.

use std::collections::{BTreeSet, HashMap};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, PoisonError, RwLock};

use mail_model::NodeId;
use tokio::sync::watch;

use super::limits::ADDRESSES_PER_PEER_MAX;

/// The addresses of nodes. Clones share one table.
///
/// A change counts from the next call on: a connection to an address that is no longer listed gets no new calls.
#[derive(Clone, Debug, Default)]
pub struct PeerTable {
    rows: Arc<RwLock<HashMap<NodeId, Arc<[SocketAddr]>>>>,
    /// Nodes that the cluster has removed. None of them has a row.
    pub(super) barred: watch::Sender<BTreeSet<NodeId>>,
    /// A peer that has barred this node.
    pub(super) barred_by: watch::Sender<Option<NodeId>>,
}

impl PeerTable {
    /// An empty table.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Says where `node` is. The first [`ADDRESSES_PER_PEER_MAX`] addresses are kept, and tried in this order.
    pub fn set(&self, node: NodeId, mut addresses: Vec<SocketAddr>) {
        addresses.truncate(ADDRESSES_PER_PEER_MAX);
        let mut rows = self.rows.write().unwrap_or_else(PoisonError::into_inner);
        if !self.is_barred(node) {
            rows.insert(node, addresses.into());
        }
    }

    /// Notes from where a node has called, if nothing else says where it is. A node calls from the port at which it listens.
    pub(super) fn introduce(&self, node: NodeId, address: SocketAddr) {
        let mut rows = self.rows.write().unwrap_or_else(PoisonError::into_inner);
        if rows.get(&node).is_none_or(|known| known.is_empty()) && !self.is_barred(node) {
            rows.insert(node, [address].into());
        }
    }

    /// Ends all connections with `node`, and allows no new one in either direction.
    pub fn bar(&self, node: NodeId) {
        self.barred.send_if_modified(|barred| barred.insert(node));
        self.remove(node);
    }

    pub(super) fn is_barred(&self, node: NodeId) -> bool {
        self.barred.borrow().contains(&node)
    }

    /// Waits until a peer says that it has barred this node, and returns that peer. The next call waits until a peer says it
    /// again, as it does at each dial. Cancel safe.
    pub async fn barred_by(&self) -> NodeId {
        let mut told = self.barred_by.subscribe();
        loop {
            let said = *told.borrow_and_update();
            if let Some(peer) = said {
                self.barred_by.send_replace(None);
                return peer;
            }
            // This table holds the sender.
            let _ = told.changed().await;
        }
    }

    /// Forgets `node`: it cannot be called any more.
    pub fn remove(&self, node: NodeId) {
        self.rows.write().unwrap_or_else(PoisonError::into_inner).remove(&node);
    }

    /// The addresses of `node`; none if it is not in the table.
    #[must_use]
    pub fn addresses(&self, node: NodeId) -> Arc<[SocketAddr]> {
        let rows = self.rows.read().unwrap_or_else(PoisonError::into_inner);
        rows.get(&node).cloned().unwrap_or_default()
    }

    /// Whether a node is listed at this address, with any port.
    pub(super) fn lists(&self, address: IpAddr) -> bool {
        let rows = self.rows.read().unwrap_or_else(PoisonError::into_inner);
        let mut listed = rows.values().flat_map(|addresses| addresses.iter());
        listed.any(|listed| listed.ip().to_canonical() == address.to_canonical())
    }

    pub(super) fn knows(&self, node: NodeId) -> bool {
        self.rows
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .contains_key(&node)
    }
}
