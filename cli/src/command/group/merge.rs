//! `holdfast group merge`: merges or gives up the retired replicas that are newer than the copy which a recovery has used.

use std::process::ExitCode;

use admin_api::{DiscardNewerReplica, ListKeptReplicas};
use clap::Args;

use crate::admin_client::AdminClient;
use crate::command::site::merge::{Report, Sources, add_sources, conclude, merge_sources};
use crate::command::{Global, block_on, note};
use crate::output;
use crate::progress::Progress;

/// Copy the changes that a recovery has lost from a disk that has come back
///
/// The cluster keeps a retired replica that is newer than the copy from which its group was recovered. This command merges it as
/// holdfast site merge does: messages, folders, cards, events and queued mail come back, outgoing mail is held, and the access that
/// the replica had ended is ended again. Deletions and changes of flags are not merged. The cluster then deletes the replica.
#[derive(Args)]
#[command(
    after_help = "Examples:\n  holdfast group merge --dry-run\n  holdfast group merge\n  \
    holdfast group merge --discard --accept-data-loss"
)]
pub(in crate::command) struct Merge {
    /// Show what would be copied, and change nothing
    #[arg(long, conflicts_with_all = ["discard", "accept_data_loss"])]
    dry_run: bool,
    /// Give up the newer replicas without copying anything
    #[arg(long, requires = "accept_data_loss")]
    discard: bool,
    /// Accept the loss of the mail that only those replicas have
    #[arg(long, requires = "discard")]
    accept_data_loss: bool,
}

pub(super) fn run(global: &Global, args: &Merge) -> anyhow::Result<ExitCode> {
    let (client, progress) = (global.strict_client()?, global.progress());
    let report = block_on(&progress, Box::pin(merge(&client, args, &progress)))??;
    drop(progress);
    if args.discard && report.is_complete && !global.json {
        return Ok(ExitCode::SUCCESS);
    }
    conclude(global, &report)
}

async fn merge(client: &AdminClient, args: &Merge, progress: &Progress) -> anyhow::Result<Report> {
    let mut report = Report::new(String::new(), args.dry_run);
    let (sources, unread) = find_sources(client).await?;
    if args.discard && args.accept_data_loss {
        for (group, (row, node)) in sources {
            client.call(node, &DiscardNewerReplica { replica: row.replica }).await?;
            note(&format!("the newer replicas of group {group} are given up"));
        }
    } else {
        anyhow::ensure!(
            unread.is_empty() || sources.is_empty() || args.dry_run,
            "a replica that cannot be read may have ended access, so merged mail could reach the wrong people. Nothing \
             changed. Bring back what is down, or replace or remove it if it is lost:\n{}",
            output::escaped(&unread.join("; "))
        );
        report = Box::pin(merge_sources(client, sources, (true, &[]), progress, report)).await?;
    }
    let (left, troubles) = find_sources(client).await?;
    report.troubles.extend(troubles);
    if !args.dry_run {
        for (group, (_, node)) in &left {
            let text = format!(
                "node {} still keeps a newer replica of group {group}: repeat the command",
                node.name
            );
            report.troubles.push(text);
        }
    }
    report.is_complete = left.is_empty() && report.troubles.is_empty();
    Ok(report)
}

/// The most complete newer replica of each group, and a sentence for each node or shelf that does not answer.
async fn find_sources(client: &AdminClient) -> anyhow::Result<(Sources<'_>, Vec<String>)> {
    let (mut sources, mut troubles) = (Sources::new(), Vec::new());
    for node in &client.config().nodes {
        match client.call(node, &ListKeptReplicas {}).await {
            Ok(kept) if kept.site.is_empty() => {
                troubles.extend(kept.troubles.iter().map(|text| format!("node {}: {text}", node.name)));
                add_sources(&mut sources, node, kept.replicas);
            }
            Ok(kept) => anyhow::bail!(
                "site {} is a former primary: run holdfast site merge and holdfast site standby first",
                kept.site
            ),
            Err(error) if error.is_denied() => return Err(error.into()),
            // The node has no newer replica.
            Err(error) if error.is_refusal() => {}
            Err(error) => troubles.push(format!("node {} may have newer replicas: {error}", node.name)),
        }
    }
    Ok((sources, troubles))
}
