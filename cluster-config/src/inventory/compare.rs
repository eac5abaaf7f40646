//! Compares a cluster file with the inventory, and lets the tool work with a file that is out of date.

use std::path::PathBuf;

use placement::NodeSite;

use super::{Inventory, NodeEndpoint, NodeEntry, ShelfEntry};
use crate::{ClusterConfig, Listener, ListenerBinding, NodeConfig, ShelfDir};

impl Inventory {
    /// Lists the differences from a cluster file, one line each, with the fix.
    #[must_use]
    pub fn differences(&self, config: &ClusterConfig) -> Vec<String> {
        let mut lines = Vec::new();
        for node in &config.nodes {
            let name = node.name.as_str();
            match (self.node(name), self.removed_node(name)) {
                (Some(entry), _) => lines.extend(entry.differences(node)),
                (None, Some(former)) => {
                    let verb = if former.is_refused { "refused" } else { "removed" };
                    lines.push(format!("node {name} was {verb}: take it out of the file, or run holdfast node add {name} for a new machine"));
                }
                (None, None) => lines.push(format!(
                    "node {name} is only in the file: holdfast node add {name} adds it"
                )),
            }
        }
        for NodeEntry { name, reach, .. } in self.nodes.iter().filter(|node| config.node(&node.name).is_none()) {
            let location = reach.as_ref().map(|reach| format!(" at {reach}")).unwrap_or_default();
            lines.push(format!(
                "node {name}{location} is missing from the cluster file: add it there"
            ));
        }
        lines
    }

    /// Returns the cluster file without removed nodes, and with the nodes and shelves that the file lacks. The added nodes and
    /// shelves have no paths, so the result can only be used for calling nodes.
    #[must_use]
    pub fn complete_config(&self, config: &ClusterConfig) -> ClusterConfig {
        let mut config = config.clone();
        config
            .nodes
            .retain(|node| self.removed_node(node.name.as_str()).is_none());
        for entry in &self.nodes {
            if config.node(&entry.name).is_none() {
                config.nodes.extend(entry.as_config());
            }
            if let Some(node) = config.nodes.iter_mut().find(|node| node.name.as_str() == entry.name) {
                let missing: Vec<_> = entry
                    .shelves_missing_from(node)
                    .filter_map(ShelfEntry::as_config)
                    .collect();
                node.shelves.extend(missing);
            }
        }
        config
    }
}

impl NodeEntry {
    /// Lists the differences from the node's table in a cluster file, one line each.
    #[must_use]
    pub fn differences(&self, config: &NodeConfig) -> Vec<String> {
        let (name, configured, mut lines) = (&self.name, NodeEndpoint::from_config(config), Vec::new());
        if config.id.is_some_and(|id| id != self.id) {
            lines.push(format!("node {name} has the id {} in the cluster", self.id));
        }
        if let Some(reach) = self.reach.as_ref().filter(|reach| **reach != configured) {
            lines.push(format!(
                "node {name} is at {reach} in the cluster, and at {configured} in the file"
            ));
        }
        if self.site != config.site {
            let describe =
                |site: Option<&NodeSite>| site.map_or("no site".to_owned(), |site| format!("the site {site}"));
            lines.push(format!(
                "node {name} has {} in the cluster, and {} in the file: it registers the site of its own file when it starts, once the upgrade to 0.30.0 is finished",
                describe(self.site.as_ref()),
                describe(config.site.as_ref())
            ));
        }
        for dir in &config.shelves {
            let shelf_name = format!("{name}/{}", dir.name);
            let Some(shelf) = self.shelf(dir.name.as_str()) else {
                lines.push(format!(
                    "shelf {shelf_name} is only in the file: take it out, or run holdfast shelf add {shelf_name}"
                ));
                continue;
            };
            let mut configured = ShelfEntry::from_config(shelf.id, dir);
            if self.reach.is_none() {
                // A bootstrap plan has no weights. The node registers its weights together with its address.
                configured.weight = shelf.weight;
            }
            if configured != *shelf {
                let fix = if configured.labels.fast_disk == shelf.labels.fast_disk {
                    format!("holdfast shelf add {shelf_name} applies the file's values")
                } else {
                    format!("node {name} uses the fast_disk of its own file when it restarts")
                };
                let (known, written) = (shelf.describe_attributes(), configured.describe_attributes());
                lines.push(format!(
                    "shelf {shelf_name} has {known} in the cluster, and {written} in the file: {fix}"
                ));
            }
        }
        for shelf in self.shelves_missing_from(config) {
            lines.push(format!(
                "shelf {name}/{} is missing from the cluster file: add it there",
                shelf.name
            ));
        }
        lines
    }

    fn shelves_missing_from(&self, config: &NodeConfig) -> impl Iterator<Item = &ShelfEntry> {
        self.shelves
            .iter()
            .filter(|shelf| config.shelves.iter().all(|dir| dir.name.as_str() != shelf.name))
    }

    fn as_config(&self) -> Option<NodeConfig> {
        let endpoint = self.reach.as_ref()?;
        let admin = endpoint
            .admin_port
            .map(|port| (Listener::Admin, ListenerBinding { bind: Vec::new(), port }));
        Some(NodeConfig {
            name: self.name.parse().ok()?,
            id: Some(self.id),
            host: endpoint.host.clone(),
            site: self.site.clone(),
            public_addresses: Vec::new(),
            sender: None,
            state_dir: PathBuf::new(),
            lmtp_socket: None,
            base_port: endpoint
                .admin_port
                .map_or(0, |port| port.saturating_sub(Listener::Admin.standard_port())),
            listeners: admin.into_iter().collect(),
            shelves: Vec::new(),
        })
    }
}

impl ShelfEntry {
    /// Formats the shelf's weight and labels.
    #[must_use]
    pub fn describe_attributes(&self) -> String {
        let labels = [
            ("rack", &self.labels.rack),
            ("enclosure", &self.labels.enclosure),
            ("link", &self.labels.link),
            ("fast_disk", &self.labels.fast_disk),
        ];
        let labels = labels
            .iter()
            .filter_map(|(kind, label)| Some(format!(", {kind} {:?}", label.as_ref()?)));
        format!("weight {}{}", self.weight, labels.collect::<String>())
    }

    fn as_config(&self) -> Option<ShelfDir> {
        Some(ShelfDir {
            name: self.name.parse().ok()?,
            path: PathBuf::new(),
            labels: self.labels.clone(),
            weight: self.weight,
            has_weight: self.weight != crate::limits::SHELF_WEIGHT_DEFAULT,
        })
    }
}
