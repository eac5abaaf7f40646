//! One picture of the cluster: its sites, nodes and shelves, with their fill, their health and the running repairs.

use std::collections::BTreeMap;

use admin_api::ShelfRow;
use cluster_config::{Inventory, NodeEntry};
use inspect::amounts;
use inspect::cluster_status::{ClusterStatus, NodeState};

use super::view::{Cell, Tone, counted, url};
use super::{disks, nodes};

pub(super) struct ClusterMap {
    /// The nodes by the name of their site, which is empty in a cluster without sites.
    pub(super) sites: BTreeMap<String, Vec<NodeBox>>,
}

pub(super) struct NodeBox {
    pub(super) name: String,
    pub(super) state: Cell,
    pub(super) shelves: Vec<ShelfBox>,
}

pub(super) struct ShelfBox {
    pub(super) name: String,
    /// Empty if its node cannot show the shelf.
    pub(super) href: String,
    /// Its state, with its fill and its repairs.
    pub(super) state: Cell,
}

impl ShelfBox {
    /// The template of a cell needs a reference.
    pub(super) fn state(&self) -> &Cell {
        &self.state
    }
}

impl ClusterMap {
    /// The inventory has the shelves of the nodes that are down.
    pub(super) fn new(inventory: &Inventory, status: &ClusterStatus) -> Self {
        let mut copies = Copies::new();
        let replicas = status.groups.iter().flat_map(|group| &group.replicas);
        for replica in replicas.filter(|replica| replica.is_catching_up) {
            let of_shelf = copies.entry((&replica.node, &replica.shelf)).or_default();
            of_shelf.push(replica.bytes_left);
        }
        let mut sites = BTreeMap::<String, Vec<NodeBox>>::new();
        for entry in &inventory.nodes {
            let site = status.site_of(&entry.name).map(|site| site.name.clone());
            let of_site = sites.entry(site.unwrap_or_default()).or_default();
            of_site.push(node_box(entry, status, &copies));
        }
        Self { sites }
    }
}

/// The bytes that are left of each running copy, by node and shelf.
type Copies<'a> = BTreeMap<(&'a str, &'a str), Vec<Option<u64>>>;

fn node_box(entry: &NodeEntry, status: &ClusterStatus, copies: &Copies<'_>) -> NodeBox {
    let node = status.nodes.iter().find(|node| node.name == entry.name);
    let shelves = entry.shelves.iter().map(|shelf| {
        let row = node.and_then(|node| node.shelves.iter().find(|row| row.name == shelf.name));
        let copies = copies.get(&(entry.name.as_str(), shelf.name.as_str()));
        let href = row.map(|_| url("/nodes/shelf", &[("node", &entry.name), ("shelf", &shelf.name)]));
        ShelfBox {
            name: shelf.name.clone(),
            href: href.unwrap_or_default(),
            state: row.map_or_else(
                || Tone::Bad.cell("Unknown"),
                |row| shelf_state(row, copies.map_or(&[], Vec::as_slice)),
            ),
        }
    });
    NodeBox {
        name: entry.name.clone(),
        state: match node.map(|node| node.state) {
            Some(NodeState::Up) => Tone::Good.cell("Up"),
            Some(NodeState::Isolated) => Tone::Bad.cell("Isolated"),
            Some(NodeState::Down) | None => Tone::Bad.cell("Down"),
        },
        shelves: shelves.collect(),
    }
}

fn shelf_state(row: &ShelfRow, copies: &[Option<u64>]) -> Cell {
    if !row.state.is_in_use() {
        return nodes::state(row).detail("");
    }
    let state = if disks::has_warning(row) {
        Tone::Warning.cell("May fail soon")
    } else if !copies.is_empty() {
        Tone::Warning.cell("Rebuilding")
    } else {
        nodes::state(row)
    };
    let space = nodes::space(row);
    let mut details = vec![space.text];
    if !copies.is_empty() {
        let left = copies.iter().copied().sum::<Option<u64>>();
        let left = left.map_or_else(String::new, |bytes| format!(", {} left", amounts::bytes(bytes)));
        details.push(format!("receives {}{left}", counted(copies.len(), "replica")));
    }
    details.retain(|text| !text.is_empty());
    Cell {
        meter: space.meter,
        ..state.detail(&details.join("; "))
    }
}
