//! Helpers shared by the commands that add and remove nodes and shelves.

use admin_api::{Call, Removal, group_list};
use anyhow::{Context, ensure};
use cluster_config::{Inventory, NodeConfig};

use super::ca::unknown_node_message;
use super::{Global, note};
use crate::admin_client::AdminClient;

/// Saves the cluster's inventory, and warns where the cluster file differs.
pub(super) fn update_inventory(client: &mut AdminClient, inventory: &Inventory) {
    for line in client.merge_inventory(inventory) {
        note(&format!("warning: {line}"));
    }
}

/// Like [`update_inventory`], after the removal of `removed`, such as `node n2`. That it is still in the file is expected.
pub(super) fn update_inventory_after_removal(client: &mut AdminClient, inventory: &Inventory, removed: &str) {
    let mut warnings = client.merge_inventory(inventory);
    warnings.retain(|line| !line.starts_with(&format!("{removed} ")));
    warnings.iter().for_each(|line| note(&format!("warning: {line}")));
}

/// Looks up a node by name in the cluster file or the inventory.
pub(super) fn find_node<'c>(client: &'c AdminClient, name: &str) -> anyhow::Result<&'c NodeConfig> {
    ensure!(!client.has_removed(name), "node {name} was removed from the cluster");
    let config = client.config();
    config.node(name).with_context(|| unknown_node_message(config, name))
}

/// Returns the newest inventory that nodes have sent. Ignores the answer of a node that most answers list as removed.
pub(super) fn newest_inventory<'a>(answers: &'a [(&str, Inventory)]) -> Option<&'a Inventory> {
    let removal_votes = |name| {
        answers
            .iter()
            .filter(|(_, inventory)| inventory.removed_node(name).is_some())
            .count()
    };
    let trusted = answers
        .iter()
        .filter(|(name, _)| removal_votes(name) * 2 <= answers.len());
    trusted
        .map(|(_, inventory)| inventory)
        .max_by_key(|inventory| inventory.revision)
}

/// Calls any node except `name`, because that node may stop before it answers, or may be compromised.
pub(super) fn call_other_nodes<C: Call>(
    global: &Global,
    client: &AdminClient,
    name: &str,
    call: &C,
) -> anyhow::Result<C::Reply> {
    let mut others = client.nodes_in_order();
    others.retain(|node| node.name.as_str() != name);
    anyhow::ensure!(
        !others.is_empty(),
        "{name} is the only node in the cluster file: this command needs another running node"
    );
    Ok(global.block_on(client.call_in_order(others, call))??)
}

/// An extra output line if the removal abandoned replicas.
pub(super) fn abandoned_replicas_note(removal: &Removal) -> String {
    if removal.weakened.is_empty() {
        return String::new();
    }
    let groups = group_list(removal.weakened.iter().copied());
    format!(
        "\nits replicas of {groups} are abandoned; the cluster creates new ones where it can: watch holdfast status"
    )
}

#[cfg(test)]
mod tests {
    use cluster_config::RemovedNodeEntry;
    use mail_model::{ClusterId, NodeId};

    use super::*;

    #[test]
    fn inventory_from_a_removed_node_is_ignored_even_if_newest() {
        let inventory_without = |name: &str, changes| Inventory {
            cluster: ClusterId([1; 16]),
            revision: (0, changes),
            is_as_founded: false,
            nodes: Vec::new(),
            keys: Vec::new(),
            removed: vec![RemovedNodeEntry {
                id: NodeId([2; 16]),
                name: name.to_owned(),
                is_refused: true,
            }],
            roles: cluster_config::SiteRolesEntry::default(),
        };
        let answers = [
            ("n1", inventory_without("n3", 5)),
            ("n2", inventory_without("n3", 4)),
            ("n3", inventory_without("n1", 99)),
        ];
        assert_eq!(newest_inventory(&answers), Some(&answers[0].1));
    }
}
