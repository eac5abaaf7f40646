//! Has every node check a new cluster file, and works out what would change.

use std::collections::BTreeMap;
use std::path::PathBuf;

use admin_api::{CheckConfig, ConfigCheck, GetInventory};
use anyhow::bail;
use cluster_config::compare::{self, Change};
use cluster_config::{ClusterConfig, NodeConfig, NodeEntry, Setting};
use config_syntax::SYNTAX;
use serde::Serialize;

use crate::admin_client::AdminClient;
use crate::limits::REPLY_TIMEOUT;
use crate::output;

/// What applying the file means for each node, in the order of the cluster file.
pub(super) struct Plan {
    pub(super) nodes: Vec<NodePlan>,
}

#[derive(Serialize)]
pub(super) struct NodePlan {
    pub(super) node: String,
    /// The path of the cluster file on the node's machine.
    pub(super) file: PathBuf,
    /// Whether the node's file differs from the new one, if only in comments.
    pub(super) needs_copy: bool,
    pub(super) needs_restart: bool,
    /// From the settings that the node runs with to the new ones.
    changes: Vec<Change>,
    #[serde(skip)]
    pub(super) config: NodeConfig,
    #[serde(skip)]
    pub(super) running: Vec<Setting>,
    #[serde(skip)]
    pub(super) running_text: String,
    #[serde(skip)]
    pub(super) can_restart: bool,
}

impl Plan {
    /// # Errors
    /// Lists everything that any node objects to, and the nodes that do not answer.
    pub(super) async fn check(client: &AdminClient, text: &str) -> anyhow::Result<Self> {
        let inventory = client.call_any(&GetInventory { is_fresh: false }).await?;
        if let Ok(new) = ClusterConfig::parse(&client.config().file, text, SYNTAX)
            && let Some(conflict) = inventory.conflict_with_roles(&new)
        {
            bail!("{conflict}; nothing was changed");
        }
        let mut client = client.clone();
        client.merge_inventory(&inventory);
        let call = CheckConfig { text: text.to_owned() };
        let (mut nodes, mut errors) = (Vec::new(), BTreeMap::<String, Vec<&str>>::new());
        for (node, answer) in client.call_all(&call, REPLY_TIMEOUT).await {
            // A node that `holdfast node add` has not added yet is not running.
            let Some(entry) = inventory.node(node.name.as_str()) else {
                continue;
            };
            match answer
                .map_err(|error| vec![error.to_string()])
                .and_then(|check| NodePlan::new(node, entry, check, text))
            {
                Ok(plan) => nodes.push(plan),
                Err(found) => found
                    .into_iter()
                    .for_each(|error| errors.entry(error).or_default().push(node.name.as_str())),
            }
        }
        if !errors.is_empty() {
            let line = |(error, nodes): (&String, &Vec<&str>)| format!("\n{}: {error}", nodes.join(", "));
            let lines = output::escaped(&String::from_iter(errors.iter().map(line))).replace('\n', "\n  ");
            bail!("not all nodes accept the file, and nothing was changed:{lines}");
        }
        Ok(Self { nodes })
    }

    pub(super) fn is_empty(&self) -> bool {
        self.nodes.iter().all(|node| !node.needs_copy && !node.needs_restart)
    }

    /// Lists the changes, with nodes that have the same changes together, and then the steps.
    pub(super) fn describe(&self, no_restart: bool) -> String {
        if self.is_empty() {
            return "All nodes already run with this file.".to_owned();
        }
        let names = |is_selected: &dyn Fn(&NodePlan) -> bool| {
            let selected = self.nodes.iter().filter(|node| is_selected(node));
            Vec::from_iter(selected.map(|node| node.node.as_str())).join(", ")
        };
        let mut lines = vec!["All nodes accept the file.".to_owned()];
        for (index, node) in self.nodes.iter().enumerate() {
            let has_same_changes = |other: &NodePlan| other.changes == node.changes;
            if !node.changes.is_empty() && !self.nodes[..index].iter().any(has_same_changes) {
                lines.push(format!("Changes for {}:", names(&has_same_changes)));
                lines.extend(node.changes.iter().filter_map(describe_change));
            }
        }
        let restart_title = if no_restart {
            "Restart yourself"
        } else {
            "Restart, one at a time"
        };
        for (title, nodes) in [
            ("Copy the file to", names(&|node| node.needs_copy)),
            (restart_title, names(&|node| node.needs_restart)),
        ] {
            lines.extend((!nodes.is_empty()).then(|| format!("{title}: {nodes}")));
        }
        lines.join("\n")
    }
}

fn describe_change(Change { key, old, new }: &Change) -> Option<String> {
    match (old.as_str(), new.as_str()) {
        ("", "") => None,
        ("", _) => Some(format!("  + {key} = {new}")),
        (_, "") => Some(format!("  - {key} = {old}")),
        _ => Some(format!("    {key} = {new} (was {old})")),
    }
}

impl NodePlan {
    fn new(node: &NodeConfig, entry: &NodeEntry, check: ConfigCheck, text: &str) -> Result<Self, Vec<String>> {
        let mut errors = [check.findings.fatal, check.findings.unusable_files].concat();
        // Relative paths are resolved on the node's machine.
        let new = ClusterConfig::parse(&check.file, text, SYNTAX).map_err(|error| vec![error.to_string()])?;
        let changes = compare::changes(&check.running, &new.settings);
        let shelves = Vec::from_iter(entry.shelves.iter().map(|shelf| shelf.name.as_str()));
        errors.extend(
            changes
                .iter()
                .filter_map(|change| unsupported_change(&entry.name, &shelves, change)),
        );
        // A shelf that `holdfast shelf add` has added since the node started is not among its running settings.
        let configured = Vec::from_iter(new.shelf_names());
        let in_use = shelves.iter().map(|shelf| format!("{}/{shelf}", entry.name));
        errors.extend(in_use.filter(|shelf| !configured.contains(shelf)).map(|shelf| {
            format!("the file lacks shelf {shelf}; add it there, or run holdfast shelf drain and holdfast shelf remove first")
        }));
        if !errors.is_empty() {
            return Err(errors);
        }
        Ok(Self {
            node: entry.name.clone(),
            file: check.file,
            needs_copy: !check.is_installed,
            needs_restart: changes.iter().any(needs_restart),
            changes,
            config: node.clone(),
            running: check.running,
            running_text: check.running_text,
            can_restart: check.can_restart,
        })
    }
}

/// Shelves, weights and labels take effect through `holdfast shelf add`, without a restart.
fn needs_restart(Change { key, .. }: &Change) -> bool {
    let is_about_shelves = key.starts_with("node ") && (key.contains(": shelf ") || key.contains(": labels"));
    compare::is_used_by_nodes(key) && !is_about_shelves
}

/// Refuses a change after which `node` would lose one of its `shelves`, or this command would lose the node.
fn unsupported_change(node: &str, shelves: &[&str], change: &Change) -> Option<String> {
    let key = change.key.strip_prefix(&format!("node {node}: "))?;
    let shelf = key.strip_prefix("shelf ").and_then(|rest| rest.strip_suffix(": path"));
    let is_in_use = shelf.is_some_and(|name| shelves.contains(&name)) && !change.old.is_empty();
    let fast_disk_of = key
        .strip_prefix("shelf ")
        .and_then(|rest| rest.strip_suffix(": fast_disk"));
    let advice = match key {
        // The previous file could not be restored once a database has moved.
        _ if fast_disk_of.is_some_and(|name| shelves.contains(&name)) => {
            "change the file on the node's machine, and restart the node there"
        }
        "host" | "state_dir" | "listeners: admin: port" | "listeners: admin: bind" => {
            "change the file on each machine, and restart the node there"
        }
        _ if is_in_use && !change.new.is_empty() => "stop the node, move the shelf, and change the file on its machine",
        _ => return None,
    };
    Some(format!("{}: this command cannot change it; {advice}", change.key))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_that_would_lose_a_node_or_a_shelf_are_refused() {
        for (key, old, new, expected) in [
            ("node n1: listeners: admin: port", "90", "91", Some("each machine")),
            (
                "node n1: listeners: admin: bind",
                "0.0.0.0",
                "127.0.0.1",
                Some("each machine"),
            ),
            ("node n1: shelf a: path", "/a", "/b", Some("move the shelf")),
            ("node n1: shelf a: path", "", "/a", None),
            (
                "node n1: shelf a: fast_disk",
                "",
                "/ssd",
                Some("restart the node there"),
            ),
            ("node n1: shelf new: fast_disk", "", "/ssd", None),
            ("node n1: shelf removed: path", "/r", "", None),
            ("node n1: listeners: imap: port", "143", "144", None),
            ("node n2: host", "removed", "", None),
        ] {
            let [key, old, new] = [key, old, new].map(str::to_owned);
            let refusal = unsupported_change("n1", &["a"], &Change { key, old, new });
            assert_eq!(refusal.is_some(), expected.is_some(), "{refusal:?}");
            assert!(refusal.unwrap_or_default().contains(expected.unwrap_or_default()));
        }
    }
}
