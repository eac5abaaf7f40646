//! The nodes and shelves of the cluster, as this node knows them: first from its inventory file, then from the directory.
//! `docs/developer/directory.md` has the states.
//!
//! Invariants
//! - A removed node is barred before anybody here can see that it is removed.
//! - The inventory has this node until the directory says that it is removed.
//!
//! Must not know: where replicas belong, what administrators ask.

mod addresses;
mod follow;
mod introduce;
mod rows;

use std::io;
use std::sync::Arc;

use cluster_config::{FoundingPlan, INVENTORY_FILE, Inventory, NodeConfig, NodeEntry, ShelfDir};
use directory::Topology;
use mail_model::{GroupId, Level, NodeId};
use replication::quic::PeerTable;
use shelf::ShelfConfig;
use tokio::sync::{Mutex, watch};
use tokio::task::spawn_blocking;

pub(crate) use self::addresses::PeerAddresses;
pub(crate) use self::follow::{Follower, read_file};
pub(crate) use self::introduce::Introducer;
pub(crate) use self::rows::{added_shelf, address};
use crate::names::Names;

/// See the module.
pub(crate) struct Machines {
    id: NodeId,
    /// This node's table in the cluster file, at the start.
    own: NodeConfig,
    knows: Level,
    founded: Inventory,
    inventory: watch::Sender<Arc<Inventory>>,
    /// What the next start would find.
    saved: Arc<Mutex<Arc<Inventory>>>,
    /// Whether the system group takes commands about nodes and shelves.
    can_change: watch::Sender<bool>,
    pub(crate) names: Arc<Names>,
    pub(crate) peers: PeerTable,
}

/// Whether the system group takes commands about nodes and shelves.
pub(crate) fn can_change(topology: &Topology) -> bool {
    topology
        .groups
        .iter()
        .any(|info| info.id == GroupId::SYSTEM && info.record.level >= Level::GROWTH)
}

impl Machines {
    /// Begins with the inventory of the state directory.
    pub(crate) fn new(id: NodeId, own: NodeConfig, knows: Level, plan: &FoundingPlan, saved: Inventory) -> Self {
        let (names, peers, saved) = (Arc::new(Names::default()), PeerTable::new(), Arc::new(saved));
        names.learn(&saved, &[]);
        saved.removed.iter().for_each(|former| peers.bar(former.id));
        Self {
            id,
            own,
            knows,
            founded: Inventory::of(plan),
            inventory: watch::Sender::new(saved.clone()),
            saved: Arc::new(Mutex::new(saved)),
            can_change: watch::Sender::default(),
            names,
            peers,
        }
    }

    /// The newest inventory.
    pub(crate) fn now(&self) -> Arc<Inventory> {
        self.inventory.borrow().clone()
    }

    fn own_entry<'i>(&self, inventory: &'i Inventory) -> Option<&'i NodeEntry> {
        inventory.nodes.iter().find(|node| node.id == self.id)
    }

    /// Takes note of what the directory says, unless that is old.
    pub(crate) fn learn(&self, topology: &Topology) {
        let heard = rows::inventory(topology, &self.founded);
        self.inventory.send_if_modified(|known| {
            let mut next = known.merged(&heard);
            if self.own_entry(&next).is_none() && !next.has_removed(self.id) {
                // Its command was interrupted, or the directory has continued from a replica that lacked it.
                next.nodes.extend(self.own_entry(known).cloned());
            }
            self.names.learn(&next, &topology.removed_shelves);
            let is_news = next != **known;
            if is_news {
                next.removed.iter().for_each(|former| self.peers.bar(former.id));
                *known = Arc::new(next);
            }
            is_news
        });
        self.can_change.send_replace(can_change(topology));
    }

    /// Makes the newest inventory durable, and returns it. Cancel safe.
    pub(crate) async fn save(&self) -> io::Result<Arc<Inventory>> {
        let mut saved = self.saved.clone().lock_owned().await;
        let (now, dir) = (self.now(), self.own.state_dir.clone());
        if now.is_as_founded || Arc::ptr_eq(&saved, &now) {
            return Ok(now);
        }
        let write = move || {
            let written = shelf::write_file(&dir, INVENTORY_FILE, now.to_toml()?.as_bytes());
            written
                .map_err(|error| io::Error::other(format!("write {}: {error}", dir.join(INVENTORY_FILE).display())))?;
            *saved = now.clone();
            Ok(now)
        };
        spawn_blocking(write).await?
    }

    /// Waits until this node hears that it is removed, and says from whom. Cancel safe.
    pub(crate) async fn removed(&self) -> String {
        let mut inventory = self.inventory.subscribe();
        tokio::select! {
            // This is not saved: the word of one peer stops a node, and the next start asks again.
            peer = self.peers.barred_by() => return format!("node {}", self.names.node(peer)),
            _ = inventory.wait_for(|inventory| inventory.has_removed(self.id)) => {}
        }
        // Without the file, the peers say it at the next start.
        let _ = self.save().await;
        "the directory".to_owned()
    }

    /// How a shelf is opened for the first time. `node` is this node in the cluster file that names the shelf.
    pub(crate) fn shelf_config(&self, node: &NodeConfig, dir: &ShelfDir) -> ShelfConfig {
        let siblings = node.shelves.iter().filter(|other| other.name != dir.name);
        ShelfConfig {
            name: dir.name.to_string(),
            dir: dir.path.clone(),
            cluster: self.founded.cluster,
            node: self.id,
            state_dir: self.own.state_dir.clone(),
            siblings: siblings.map(|other| other.path.clone()).collect(),
            epoch: 0,
            knows: self.knows,
        }
    }
}
