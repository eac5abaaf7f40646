//! `holdfast shelf purge`: makes every node remove deleted data from its shelves, and waits for the result.
//!
//! Invariant: the status is 0 only if every node of the cluster has reported a finished purge without troubles.

use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Instant;

use admin_api::{GetPurge, PurgeReport, PurgeShelves};
use anyhow::bail;
use cluster_config::NodeConfig;
use futures::future::join_all;
use inspect::amounts;
use serde::Serialize;

use crate::admin_client::{AdminClient, CallError};
use crate::command::{Global, block_on, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{PURGE_POLL_INTERVAL, PURGE_SILENCE_TIMEOUT};
use crate::output;
use crate::progress::Progress;

#[derive(Default, Serialize)]
struct Outcome {
    /// The shelves that have no deleted data left, as `node/shelf`.
    purged: Vec<String>,
    not_purged: Vec<NotPurged>,
}

#[derive(Serialize)]
struct NotPurged {
    node: String,
    /// `None` if the reason applies to all shelves of the node.
    shelf: Option<String>,
    reason: String,
}

pub(super) fn run(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    let (nodes, progress) = (&client.config().nodes, global.progress());
    let requests = nodes.iter().map(|node| client.call(node, &PurgeShelves {}));
    let (mut outcome, mut running) = (Outcome::default(), Vec::new());
    for (node, answer) in nodes.iter().zip(block_on(&progress, join_all(requests))?) {
        match answer {
            Err(error) if !error.is_uncertain() => outcome.add(node.name.as_str(), None, explain(&error)),
            // A purge that was requested earlier would not prove anything.
            Err(_) => outcome.add(node.name.as_str(), None, "it has not confirmed the request".to_owned()),
            Ok(_) => running.push(node),
        }
    }
    if running.is_empty() {
        bail!("no node has begun to purge:\n  {}", outcome.lines().join("\n  "));
    }
    let mut unasked = BTreeSet::new();
    for (node, result) in block_on(&progress, wait(client, running, &progress))? {
        match result {
            Ok(report) => {
                unasked.extend(
                    report
                        .cluster_nodes
                        .iter()
                        .filter(|name| client.config().node(name).is_none())
                        .cloned(),
                );
                outcome.add_report(node.name.as_str(), report);
            }
            Err(reason) => outcome.add(node.name.as_str(), None, reason),
        }
    }
    drop(progress);
    for node in unasked {
        outcome.add(&node, None, "the cluster file here does not have this node".to_owned());
    }
    if outcome.not_purged.is_empty() {
        let text = "deleted data is removed from every shelf";
        return global.report_done(text, &outcome).map(|()| ExitCode::SUCCESS);
    }
    if global.json {
        output::json(&outcome)?;
    } else {
        for line in outcome.lines() {
            output::line(&format!("not purged: {line}"))?;
        }
        note("deleted data may remain there; remove the causes, and run holdfast shelf purge again");
    }
    Ok(NEEDS_ATTENTION.into())
}

fn explain(error: &CallError) -> String {
    if error.is_unknown_call() {
        return "it runs an older release, and this command needs the upgrade: see holdfast upgrade status".to_owned();
    }
    error.to_string()
}

/// Polls the nodes until each has finished, has restarted, or has been silent for too long.
async fn wait<'c>(
    client: &AdminClient,
    nodes: Vec<&'c NodeConfig>,
    progress: &Progress,
) -> Vec<(&'c NodeConfig, Result<PurgeReport, String>)> {
    let mut running = Vec::from_iter(nodes.into_iter().map(|node| (node, Instant::now())));
    let mut results = Vec::new();
    while !running.is_empty() {
        tokio::time::sleep(PURGE_POLL_INTERVAL).await;
        let answers = join_all(running.iter().map(|(node, _)| client.call(node, &GetPurge {}))).await;
        let mut remaining_bytes = 0;
        for ((node, answered_at), answer) in std::mem::take(&mut running).into_iter().zip(answers) {
            match answer {
                Ok(Some(report)) if report.is_finished => results.push((node, Ok(report))),
                Ok(Some(report)) => {
                    remaining_bytes += report.remaining_bytes;
                    running.push((node, Instant::now()));
                }
                Ok(None) => results.push((node, Err("it has restarted during the purge".to_owned()))),
                Err(_) if answered_at.elapsed() < PURGE_SILENCE_TIMEOUT => running.push((node, answered_at)),
                Err(error) => results.push((node, Err(explain(&error)))),
            }
        }
        let names = Vec::from_iter(running.iter().map(|(node, _)| node.name.as_str())).join(", ");
        progress.set_message(format!(
            "{} to rewrite in this stage; purging {names}",
            amounts::bytes(remaining_bytes)
        ));
    }
    results.sort_by_key(|(node, _)| node.name.as_str());
    results
}

impl Outcome {
    fn add(&mut self, node: &str, shelf: Option<String>, reason: String) {
        let node = node.to_owned();
        self.not_purged.push(NotPurged { node, shelf, reason });
    }

    fn add_report(&mut self, node: &str, report: PurgeReport) {
        let is_node_purged = report.troubles.is_empty();
        report
            .troubles
            .into_iter()
            .for_each(|reason| self.add(node, None, reason));
        for row in report.shelves {
            if is_node_purged && row.troubles.is_empty() {
                self.purged.push(format!("{node}/{}", row.shelf));
            }
            for reason in row.troubles {
                self.add(node, Some(row.shelf.clone()), reason);
            }
        }
    }

    fn lines(&self) -> Vec<String> {
        let line = |NotPurged { node, shelf, reason }: &NotPurged| {
            let shelf = shelf.as_ref().map(|shelf| format!("/{shelf}")).unwrap_or_default();
            output::escaped(&format!("{node}{shelf}: {reason}"))
        };
        self.not_purged.iter().map(line).collect()
    }
}
