//! Collects the reports of all nodes, without a long wait for a site that is gone.

use std::collections::BTreeMap;

use admin_api::{GetInventory, GetNode, NodeReport};
use cluster_config::{Inventory, NodeConfig};
use futures::StreamExt;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use tokio::time::{Instant, timeout, timeout_at};

use crate::admin_client::{AdminClient, CallError};
use crate::limits::{STATUS_DEAD_NODE_TIMEOUT, STATUS_TIMEOUT};

/// Each node with its answer, in the order of the cluster file.
pub(super) type Answers<'c> = Vec<(&'c NodeConfig, Result<NodeReport, CallError>)>;

/// Asks all nodes at once. In a cluster with sites, it waits only briefly for nodes that no answering node hears.
pub(super) async fn fetch(client: &AdminClient) -> Answers<'_> {
    let (nodes, started) = (&client.config().nodes, Instant::now());
    let mut calls = FuturesUnordered::new();
    for (index, node) in nodes.iter().enumerate() {
        calls.push(async move { (index, client.call(node, &GetNode {}).await) });
    }
    let mut answers: BTreeMap<usize, Result<NodeReport, CallError>> = BTreeMap::new();
    let mut patience = STATUS_TIMEOUT;
    while let Ok(Some((index, answer))) = timeout_at(started + patience, calls.next()).await {
        answers.insert(index, answer);
        let reports = Vec::from_iter(answers.values().flatten());
        let silent = nodes.iter().enumerate().filter(|(at, _)| !answers.contains_key(at));
        patience = if are_known_dead(silent.map(|(_, node)| node.name.as_str()), &reports) {
            STATUS_DEAD_NODE_TIMEOUT
        } else {
            STATUS_TIMEOUT
        };
    }
    let timed_out = |node: &NodeConfig| CallError::NoAnswer {
        node: node.name.to_string(),
        is_change: false,
        detail: format!("not within {} s", patience.as_secs()),
    };
    let mut ordered = Vec::new();
    for (index, node) in nodes.iter().enumerate() {
        ordered.push((node, answers.remove(&index).unwrap_or_else(|| Err(timed_out(node)))));
    }
    ordered
}

/// Whether the cluster has sites, and all its answering nodes say that the `silent` ones are dead. A node that waits for clearance
/// may watch no others, so it does not count.
fn are_known_dead<'a>(mut silent: impl Iterator<Item = &'a str>, reports: &[&NodeReport]) -> bool {
    let witnesses = || {
        let reports = reports.iter();
        reports.filter(|report| report.sites.as_ref().is_some_and(|sites| !sites.is_waiting))
    };
    witnesses().next().is_some()
        && silent.all(|node| witnesses().all(|report| report.dead_nodes.iter().any(|dead| dead == node)))
}

/// Asks the nodes that have answered for their inventories.
pub(super) async fn inventories<'c>(client: &AdminClient, answers: &Answers<'c>) -> Vec<(&'c str, Inventory)> {
    let mut calls = Vec::new();
    for (node, answer) in answers {
        let node: &'c NodeConfig = node;
        if matches!(answer, Ok(_) | Err(CallError::Failed { .. })) {
            calls.push(async move {
                let call = GetInventory { is_fresh: false };
                let inventory = timeout(STATUS_TIMEOUT, client.call(node, &call)).await.ok()?.ok()?;
                Some((node.name.as_str(), inventory))
            });
        }
    }
    join_all(calls).await.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use admin_api::SiteReport;

    use super::*;

    #[test]
    fn wait_is_short_only_for_nodes_that_all_others_of_a_cluster_with_sites_miss() {
        let report = |dead: &str, has_sites: bool| NodeReport {
            dead_nodes: vec![dead.to_owned()],
            sites: has_sites.then(Box::<SiteReport>::default),
            ..NodeReport::default()
        };
        let is_short = |reports: &[&NodeReport]| are_known_dead(["n3"].into_iter(), reports);
        assert!(is_short(&[&report("n3", true), &report("n3", true)]));
        assert!(!is_short(&[&report("n3", true), &report("n4", true)]));
        assert!(!is_short(&[&report("n3", false)]) && !is_short(&[]));
    }
}
