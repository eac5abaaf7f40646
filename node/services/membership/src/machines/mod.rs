//! The nodes and shelves of the cluster, as this node knows them: first from its inventory file, then from the directory.
//! `docs/developer/directory.md` has the states.
//!
//! Invariants
//! - A removed node is barred before its removal becomes visible on this node. The same holds for a former key.
//! - The inventory lists this node and its shelves until the directory says that they are removed.
//!
//! Must not know: where replicas belong, what administrators ask.

mod addresses;
mod follow;
mod register;
mod rows;

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use cluster_config::keys::KnownKeys;
use cluster_config::{BootstrapPlan, INVENTORY_FILE, Inventory, NodeConfig, NodeEntry, ShelfDir, tls};
use cluster_directory::{RemovedShelf, Topology};
use mail_model::{GroupId, Level, NodeId};
use node_base::names::Names;
use replication::quic::{PeerTable, Refusal};
use rustls::pki_types::CertificateDer;
use shelf::ShelfConfig;
use tokio::sync::{Mutex, watch};
use tokio::task::spawn_blocking;

pub use self::addresses::PeerAddresses;
pub use self::follow::{InventoryFollower, read_file};
pub use self::register::NodeRegistrar;
pub use self::rows::{added_shelf, address, key_entry};

/// This node's view of the nodes, shelves and keys of the cluster.
pub struct Machines {
    id: NodeId,
    /// This node's table in the cluster file, as it was at startup.
    node_config: NodeConfig,
    max_known_level: Level,
    bootstrap_inventory: Inventory,
    inventory: watch::Sender<Arc<Inventory>>,
    /// The inventory as last saved to disk.
    saved: Arc<Mutex<Arc<Inventory>>>,
    /// The level that is in force in the system group.
    level: watch::Sender<Level>,
    /// The keys of the inventory, for TLS.
    keys: KnownKeys,
    /// Why the inventory is not saved, or why a shelf that it lists is not opened.
    pub problem: watch::Sender<Option<String>>,
    /// Maps node and shelf ids to names.
    pub names: Arc<Names>,
    /// The socket addresses at which the other nodes are called.
    pub peers: PeerTable,
}

/// Whether the system group accepts commands about nodes and shelves.
pub fn can_change(topology: &Topology) -> bool {
    system_level(topology) >= Level::GROWTH
}

fn system_level(topology: &Topology) -> Level {
    let system = topology.groups.iter().find(|info| info.id == GroupId::SYSTEM);
    system.map_or(Level::FIRST, |info| info.record.level)
}

/// Makes handshakes and open connections use the keys of `inventory` for verification.
fn check_keys(inventory: &Inventory, keys: &KnownKeys, peers: &PeerTable) {
    keys.set(&inventory.keys);
    let keys = keys.clone();
    peers.check_keys(move |chain| keys.accepts(chain));
}

/// Puts this node and its shelves back into `next` if they are missing, because the directory may have been recovered from an old
/// replica. Each entry is inserted before any other entry with its name, so that a lookup by name still finds it.
fn restore_own_entry(next: &mut Inventory, own_entry: &NodeEntry, removed: &[RemovedShelf]) {
    if next.has_removed(own_entry.id) {
        return;
    }
    let Some(entry) = next.nodes.iter_mut().find(|node| node.id == own_entry.id) else {
        let index = next.nodes.iter().take_while(|node| node.name != own_entry.name).count();
        return next.nodes.insert(index, own_entry.clone());
    };
    for shelf in &own_entry.shelves {
        let is_listed = entry.shelves.iter().any(|other| other.id == shelf.id);
        if !is_listed && removed.iter().all(|other| other.id != shelf.id) {
            let index = entry
                .shelves
                .iter()
                .take_while(|other| other.name != shelf.name)
                .count();
            entry.shelves.insert(index, shelf.clone());
        }
    }
}

impl Machines {
    /// Starts from the inventory in the state directory.
    pub fn new(
        id: NodeId,
        node_config: NodeConfig,
        max_known_level: Level,
        plan: &BootstrapPlan,
        saved: Inventory,
        keys: KnownKeys,
    ) -> Self {
        let (names, peers, saved) = (Arc::new(Names::default()), PeerTable::new(), Arc::new(saved));
        names.update(&saved, &[]);
        saved.removed.iter().for_each(|former| peers.bar(former.id));
        check_keys(&saved, &keys, &peers);
        Self {
            id,
            node_config,
            max_known_level,
            bootstrap_inventory: Inventory::from_plan(plan),
            inventory: watch::Sender::new(saved.clone()),
            saved: Arc::new(Mutex::new(saved)),
            level: watch::Sender::default(),
            keys,
            problem: watch::Sender::default(),
            names,
            peers,
        }
    }

    /// The newest inventory.
    pub fn current(&self) -> Arc<Inventory> {
        self.inventory.borrow().clone()
    }

    /// Subscribes to inventory updates.
    pub fn subscribe(&self) -> watch::Receiver<Arc<Inventory>> {
        self.inventory.subscribe()
    }

    /// Waits until a level is in force in the system group. Cancel safe.
    pub async fn wait_for_level(&self, level: Level) {
        // The wait cannot fail, because `self` holds the sender.
        let _ = self.level.subscribe().wait_for(|current| *current >= level).await;
    }

    /// Whether a level is in force in the system group.
    pub fn has_reached(&self, level: Level) -> bool {
        *self.level.borrow() >= level
    }

    /// Whether a chain that TLS has verified belongs to a node that is not removed, and has a valid key.
    pub fn is_member(&self, chain: &[CertificateDer<'_>]) -> bool {
        tls::peer_node(chain).is_ok_and(|node| !self.current().has_removed(node)) && self.keys.accepts(chain)
    }

    fn own_entry<'i>(&self, inventory: &'i Inventory) -> Option<&'i NodeEntry> {
        inventory.nodes.iter().find(|node| node.id == self.id)
    }

    /// Merges the directory's topology into the inventory, unless it is stale.
    pub fn merge_topology(&self, topology: &Topology) {
        let from_directory = rows::inventory(topology, &self.bootstrap_inventory);
        self.inventory.send_if_modified(|inventory| {
            let mut next = inventory.merged(&from_directory);
            if let Some(entry) = self.own_entry(inventory) {
                restore_own_entry(&mut next, entry, &topology.removed_shelves);
            }
            self.names.update(&next, &topology.removed_shelves);
            let has_changed = next != **inventory;
            if has_changed {
                next.removed.iter().for_each(|former| self.peers.bar(former.id));
                if next.keys != inventory.keys {
                    check_keys(&next, &self.keys, &self.peers);
                }
                *inventory = Arc::new(next);
            }
            has_changed
        });
        self.level.send_replace(system_level(topology));
    }

    /// Makes the newest inventory durable, and returns it. Cancel safe.
    pub async fn save(&self) -> io::Result<Arc<Inventory>> {
        let mut saved = self.saved.clone().lock_owned().await;
        let (inventory, dir) = (self.current(), self.node_config.state_dir.clone());
        if !inventory.needs_file() || Arc::ptr_eq(&saved, &inventory) {
            return Ok(inventory);
        }
        let write = move || {
            let written = shelf::write_file(&dir, INVENTORY_FILE, inventory.to_toml()?.as_bytes());
            written
                .map_err(|error| io::Error::other(format!("write {}: {error}", dir.join(INVENTORY_FILE).display())))?;
            *saved = inventory.clone();
            Ok(inventory)
        };
        spawn_blocking(write).await?
    }

    /// Waits until this node learns that it is removed or that its key is refused. Returns the peer's name and refusal if only a
    /// peer reports this. Cancel safe.
    pub async fn wait_until_removed(&self, is_silent: impl Fn(NodeId) -> bool) -> Option<(String, Refusal)> {
        let mut inventory = self.inventory.subscribe();
        tokio::select! {
            // A peer's refusal is not saved, so the next start asks the peers again.
            (peer, refusal) = self.wait_until_barred(is_silent) => return Some((self.names.node(peer), refusal)),
            _ = inventory.wait_for(|inventory| inventory.has_removed(self.id)) => {}
        }
        // If saving fails, the peers report the removal at the next start.
        let _ = self.save().await;
        None
    }

    /// Waits until a peer bars this node while no other peer answers. A single peer may be compromised.
    async fn wait_until_barred(&self, is_silent: impl Fn(NodeId) -> bool) -> (NodeId, Refusal) {
        let mut warned = BTreeSet::new();
        loop {
            let (peer, refusal) = self.peers.wait_for_refusal().await;
            let is_alone = self
                .current()
                .nodes
                .iter()
                .all(|node| [self.id, peer].contains(&node.id) || is_silent(node.id));
            if is_alone {
                return (peer, refusal);
            }
            if warned.insert(peer) {
                let peer = self.names.node(peer);
                let reason = match refusal {
                    Refusal::Removed => "this node is removed",
                    Refusal::FormerKey => "the key of this node is no longer valid",
                };
                tracing::warn!(%peer, "a peer reports that {reason}; this node keeps running while another peer answers");
            }
        }
    }

    /// Returns the settings for the first open of a shelf. `node` is this node in the cluster file that names the shelf.
    pub fn shelf_config(&self, node: &NodeConfig, dir: &ShelfDir) -> ShelfConfig {
        let siblings = node.shelves.iter().filter(|other| other.name != dir.name);
        ShelfConfig {
            name: dir.name.to_string(),
            dir: dir.path.clone(),
            fast_dir: dir.fast_dir(),
            cluster: self.bootstrap_inventory.cluster,
            node: self.id,
            state_dir: self.node_config.state_dir.clone(),
            siblings: siblings.map(|other| other.path.clone()).collect(),
            epoch: 0,
            max_level: self.max_known_level,
        }
    }
}

#[cfg(test)]
mod tests {
    use cluster_config::ShelfEntry;
    use mail_model::{ClusterId, ShelfId};
    use placement::Labels;

    use super::*;

    fn n4(id: u8, shelves: &[u8]) -> NodeEntry {
        let shelf = |n: &u8| ShelfEntry {
            id: ShelfId([*n; 16]),
            name: format!("s{n}"),
            weight: 100,
            labels: Labels::default(),
        };
        NodeEntry {
            id: NodeId([id; 16]),
            name: "n4".to_owned(),
            reach: None,
            shelves: shelves.iter().map(shelf).collect(),
            site: None,
        }
    }

    fn inventory_with(node: NodeEntry) -> Inventory {
        Inventory {
            cluster: ClusterId([1; 16]),
            revision: (1, 0),
            is_as_founded: false,
            nodes: vec![node],
            removed: Vec::new(),
            keys: Vec::new(),
            roles: cluster_config::SiteRolesEntry::default(),
        }
    }

    #[test]
    fn own_shelf_missing_from_directory_is_retained_unless_removed() {
        let (mut next, own_entry) = (inventory_with(n4(4, &[1])), n4(4, &[1, 2, 3]));
        let removed = RemovedShelf {
            id: ShelfId([3; 16]),
            node: own_entry.id,
            name: "s3".to_owned(),
        };
        restore_own_entry(&mut next, &own_entry, &[removed]);
        assert_eq!(next.nodes, [n4(4, &[1, 2])]);
    }

    #[test]
    fn node_missing_from_directory_finds_own_entry_despite_name_clash() {
        let (mut next, own_entry) = (inventory_with(n4(5, &[2])), n4(4, &[1]));
        restore_own_entry(&mut next, &own_entry, &[]);
        assert_eq!((next.node("n4"), next.nodes.len()), (Some(&own_entry), 2));
    }
}
