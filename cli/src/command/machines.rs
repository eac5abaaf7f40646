//! What the commands that add and remove nodes and shelves have in common.

use cluster_config::Inventory;
use cluster_config::admin::{Call, Removal, group_list};

use super::{Global, note};
use crate::admin_client::AdminClient;

/// Keeps what the cluster says of itself, and warns where the cluster file differs.
pub(super) fn learn(client: &mut AdminClient, inventory: &Inventory) {
    for line in client.learn(inventory) {
        note(&format!("warning: {line}"));
    }
}

/// Asks any node but `name`: that one may stop before it answers, or be in the wrong hands.
pub(super) fn ask_others<C: Call>(
    global: &Global,
    client: &AdminClient,
    name: &str,
    call: &C,
) -> anyhow::Result<C::Reply> {
    let others: Vec<_> = client
        .config()
        .nodes
        .iter()
        .filter(|node| node.name.as_str() != name)
        .collect();
    anyhow::ensure!(
        !others.is_empty(),
        "{name} is the only node in the cluster file: this needs another one that runs"
    );
    Ok(global.block_on(client.in_turn(others, call))??)
}

/// A further line if a removal has given up replicas.
pub(super) fn losses(removal: &Removal) -> String {
    if removal.weakened.is_empty() {
        return String::new();
    }
    let groups = group_list(removal.weakened.iter().copied());
    format!("\nits replicas of {groups} are given up; the cluster makes new ones where it can: watch holdfast status")
}
