//! The table of peers and their addresses. The layer above updates it while calls are in progress.

use std::collections::{BTreeSet, HashMap};
use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use mail_model::NodeId;
use parking_lot::RwLock;
use quinn::Connection;
use rustls::pki_types::CertificateDer;
use tokio::sync::watch;

use super::identity::chain_of;
use super::limits::ADDRESSES_PER_PEER_MAX;

/// Why a peer refuses this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The cluster has removed this node.
    Removed,
    /// This node's key is no longer accepted.
    FormerKey,
}

type KeyPredicate = dyn Fn(&[CertificateDer<'_>]) -> bool + Send + Sync;

/// Decides whether the key of a verified chain is accepted.
pub(super) struct KeyCheck(Box<KeyPredicate>);

impl fmt::Debug for KeyCheck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("KeyCheck")
    }
}

/// The addresses of nodes. Clones share one table.
///
/// A change applies from the next call. A connection to an address that is no longer listed gets no new calls.
#[derive(Clone, Debug, Default)]
pub struct PeerTable {
    rows: Arc<RwLock<HashMap<NodeId, Arc<[SocketAddr]>>>>,
    /// Nodes whose rows may be out of date.
    lookup_requests: watch::Sender<BTreeSet<NodeId>>,
    /// Nodes that the cluster has removed. None of them has a row.
    pub(super) barred: watch::Sender<BTreeSet<NodeId>>,
    /// A peer that has barred this node.
    pub(super) barred_by: watch::Sender<Option<(NodeId, Refusal)>>,
    /// If unset, every verified key is accepted.
    pub(super) key_check: watch::Sender<Option<KeyCheck>>,
    /// The number of times this node has changed its key.
    pub(super) own_key_changes: watch::Sender<u64>,
}

impl PeerTable {
    /// An empty table.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the addresses of `node`. The first [`ADDRESSES_PER_PEER_MAX`] are stored and tried in order.
    pub fn set(&self, node: NodeId, mut addresses: Vec<SocketAddr>) {
        addresses.truncate(ADDRESSES_PER_PEER_MAX);
        let mut rows = self.rows.write();
        if !self.is_barred(node) {
            rows.insert(node, addresses.into());
        }
    }

    /// Records a node's source address if the table has no address for the node. A node calls from its listening port.
    /// Requests a lookup if the address is not listed, because the node may have moved.
    pub(super) fn learn_address(&self, node: NodeId, address: SocketAddr) {
        let is_source = |listed: &SocketAddr| listed.ip().to_canonical() == address.ip().to_canonical();
        if !self.addresses(node).iter().any(is_source) {
            self.request_lookup(node);
        }
        let mut rows = self.rows.write();
        if rows.get(&node).is_none_or(|listed| listed.is_empty()) && !self.is_barred(node) {
            rows.insert(node, [address].into());
        }
    }

    /// Asks the layer above to look up the addresses of `node` again.
    pub(super) fn request_lookup(&self, node: NodeId) {
        self.lookup_requests.send_if_modified(|nodes| nodes.insert(node));
    }

    /// Waits until the addresses of `node` are in doubt: it has none, a dial has failed, or it has connected from another
    /// address. All such events since the last return count as one. Cancel safe.
    pub async fn wait_for_lookup_request(&self, node: NodeId) {
        let mut requests = self.lookup_requests.subscribe();
        while !self.lookup_requests.send_if_modified(|nodes| nodes.remove(&node)) {
            // This cannot fail, because this table holds the sender.
            let _ = requests.changed().await;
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

    /// Admits only peers whose certificates pass `is_accepted`. Call it again whenever the results may have changed. A connection that
    /// fails the check gets no new calls from this node, and closes after [`FORMER_KEY_GRACE`](super::limits::FORMER_KEY_GRACE).
    pub fn check_keys(&self, is_accepted: impl Fn(&[CertificateDer<'_>]) -> bool + Send + Sync + 'static) {
        self.key_check.send_replace(Some(KeyCheck(Box::new(is_accepted))));
    }

    /// Signals that this node now presents another key. New calls use new connections, so that no call is cut off when the old
    /// key expires.
    pub fn own_key_changed(&self) {
        self.own_key_changes.send_modify(|count| *count += 1);
    }

    pub(super) fn accepts_key(&self, connection: &Connection) -> bool {
        let chain = chain_of(connection.peer_identity()).unwrap_or_default();
        self.key_check.borrow().as_ref().is_none_or(|check| check.0(&chain))
    }

    /// Waits until a peer refuses this node, and returns that peer. The next call waits for the next refusal, which comes with
    /// each dial. Cancel safe.
    pub async fn wait_for_refusal(&self) -> (NodeId, Refusal) {
        let mut refusals = self.barred_by.subscribe();
        loop {
            let latest = *refusals.borrow_and_update();
            if let Some(refusal) = latest {
                self.barred_by.send_replace(None);
                return refusal;
            }
            // This cannot fail, because this table holds the sender.
            let _ = refusals.changed().await;
        }
    }

    /// Removes `node` from the table, so that it can no longer be called.
    pub fn remove(&self, node: NodeId) {
        self.rows.write().remove(&node);
    }

    /// The addresses of `node`; none if it is not in the table.
    #[must_use]
    pub fn addresses(&self, node: NodeId) -> Arc<[SocketAddr]> {
        let rows = self.rows.read();
        rows.get(&node).cloned().unwrap_or_default()
    }

    /// Whether a node is listed at this address, with any port.
    pub(super) fn contains_address(&self, address: IpAddr) -> bool {
        let rows = self.rows.read();
        let mut listed = rows.values().flat_map(|addresses| addresses.iter());
        listed.any(|listed| listed.ip().to_canonical() == address.to_canonical())
    }

    pub(super) fn contains_node(&self, node: NodeId) -> bool {
        self.rows.read().contains_key(&node)
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn connection_from_another_address_requests_one_lookup() {
        let (table, node) = (PeerTable::new(), NodeId([1; 16]));
        let is_requested = |node| table.wait_for_lookup_request(node).now_or_never().is_some();
        let listed: SocketAddr = "192.0.2.1:900".parse().unwrap();
        table.set(node, vec![listed]);
        table.learn_address(node, "[::ffff:192.0.2.1]:900".parse().unwrap());
        assert!(!is_requested(node));
        for _ in 0..2 {
            table.learn_address(node, "192.0.2.2:900".parse().unwrap());
        }
        assert!(!is_requested(NodeId([2; 16])));
        assert!(is_requested(node));
        assert!(!is_requested(node));
        assert_eq!(table.addresses(node).to_vec(), [listed]);
    }
}
