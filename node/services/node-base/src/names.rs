//! The operator's names for nodes and shelves, by id. Removed nodes and shelves keep their names. A removed node is shown as
//! `former:NAME`, since another node may have taken the name.

use std::collections::HashMap;

use cluster_config::Inventory;
use cluster_directory::RemovedShelf;
use mail_model::{NodeId, ShelfId};
use parking_lot::{RwLock, RwLockReadGuard};

/// Maps node and shelf ids to names.
#[derive(Debug, Default)]
pub struct Names(RwLock<Tables>);

#[derive(Debug, Default)]
struct Tables {
    nodes: HashMap<NodeId, String>,
    shelves: HashMap<ShelfId, (NodeId, String)>,
}

impl Names {
    /// Adds or replaces the names from the inventory and from the removed shelves.
    pub fn update(&self, inventory: &Inventory, removed: &[RemovedShelf]) {
        let Tables { nodes, shelves } = &mut *self.0.write();
        for node in &inventory.nodes {
            nodes.insert(node.id, node.name.clone());
            shelves.extend(
                node.shelves
                    .iter()
                    .map(|shelf| (shelf.id, (node.id, shelf.name.clone()))),
            );
        }
        nodes.extend(
            inventory
                .removed
                .iter()
                .map(|node| (node.id, format!("former:{}", node.name))),
        );
        shelves.extend(removed.iter().map(|shelf| (shelf.id, (shelf.node, shelf.name.clone()))));
    }

    fn read(&self) -> RwLockReadGuard<'_, Tables> {
        self.0.read()
    }

    /// Returns the node's name, or its id if the name is unknown.
    pub fn node(&self, id: NodeId) -> String {
        self.known_node(id).unwrap_or_else(|| id.to_string())
    }

    /// Returns the node's name. The nodes of a cluster from before a restore have none.
    pub fn known_node(&self, id: NodeId) -> Option<String> {
        self.read().nodes.get(&id).cloned()
    }

    /// Returns the shelf's name on its node, or its id if the name is unknown.
    pub fn shelf(&self, id: ShelfId) -> String {
        self.read()
            .shelves
            .get(&id)
            .map_or_else(|| id.to_string(), |(_, name)| name.clone())
    }

    /// Returns the cluster-wide name of a shelf, as `node/shelf`.
    pub fn qualified_shelf(&self, id: ShelfId) -> String {
        let entry = self.read().shelves.get(&id).cloned();
        entry.map_or_else(|| id.to_string(), |(node, name)| format!("{}/{name}", self.node(node)))
    }
}
