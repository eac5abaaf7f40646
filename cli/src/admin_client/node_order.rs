//! The order in which the tool asks the nodes. Each node of a lost site costs a timeout, so a command should ask only one of them,
//! and only once.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_config::NodeConfig;
use parking_lot::{Mutex, MutexGuard};

/// One node of each site in turn, and the storage-only nodes last. Otherwise the order of `nodes` is kept.
pub(super) fn sites_in_turn(nodes: &[NodeConfig]) -> Vec<&NodeConfig> {
    let mut counts: BTreeMap<Option<&str>, usize> = BTreeMap::new();
    let mut ranked = Vec::new();
    for node in nodes {
        let site = node.site.as_ref().map(|site| site.name.as_str());
        let count = counts.entry(site).or_default();
        *count += 1;
        ranked.push(((node.is_storage_only(), *count), node));
    }
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, node)| node).collect()
}

/// Remembers the nodes to which a connection has timed out. Clones share that memory.
#[derive(Clone, Default)]
pub(super) struct NodeOrder(Arc<Mutex<BTreeSet<String>>>);

impl NodeOrder {
    /// Records whether the latest attempt to connect to a node has timed out.
    pub(super) fn record(&self, node: &NodeConfig, has_timed_out: bool) {
        if has_timed_out {
            self.silent_nodes().insert(node.name.to_string());
        } else {
            self.silent_nodes().remove(node.name.as_str());
        }
    }

    /// Moves the nodes that have timed out to the end.
    pub(super) fn silent_last<'n>(&self, mut nodes: Vec<&'n NodeConfig>) -> Vec<&'n NodeConfig> {
        let silent_nodes = self.silent_nodes();
        nodes.sort_by_key(|node| silent_nodes.contains(node.name.as_str()));
        nodes
    }

    fn silent_nodes(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.0.lock()
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use cluster_config::{ClusterConfig, demo};

    use super::*;
    use config_syntax::SYNTAX;

    const SHAPE: demo::DemoShape = demo::DemoShape {
        nodes: 5,
        shelves: 1,
        groups: 1,
        base_port: 20_000,
    };

    fn nodes_of(text: &str) -> Vec<NodeConfig> {
        let config = ClusterConfig::parse(Path::new("/cluster.toml"), text, SYNTAX).unwrap();
        config.nodes
    }

    fn names(order: &NodeOrder, nodes: &[NodeConfig]) -> String {
        let sorted = order.silent_last(sites_in_turn(nodes));
        Vec::from_iter(sorted.into_iter().map(|node| node.name.as_str())).join(" ")
    }

    #[test]
    fn second_node_to_ask_is_at_another_site() {
        let text = demo::cluster_file(&SHAPE).unwrap();
        assert_eq!(names(&NodeOrder::default(), &nodes_of(&text)), "n1 n2 n3 n4 n5");
        let stretched = nodes_of(&demo::with_sites(&text, &SHAPE, 3).unwrap());
        assert_eq!(names(&NodeOrder::default(), &stretched), "n1 n3 n2 n4 n5");
    }

    #[test]
    fn node_that_has_timed_out_is_asked_last_until_it_answers() {
        let nodes = nodes_of(&demo::cluster_file(&SHAPE).unwrap());
        let order = NodeOrder::default();
        order.record(&nodes[0], true);
        assert_eq!(names(&order, &nodes), "n2 n3 n4 n5 n1");
        order.record(&nodes[0], false);
        assert_eq!(names(&order, &nodes), "n1 n2 n3 n4 n5");
    }
}
