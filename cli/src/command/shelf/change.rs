//! `holdfast shelf add` and `remove`. The tool's cluster file need not list the shelf.

use anyhow::Context;
use cluster_config::admin::{AddShelf, RemoveShelf, ShelfState};

use super::ShelfArg;
use crate::admin_client::AdminClient;
use crate::command::machines::{abandoned_replicas_note, find_node, update_inventory};
use crate::command::{Changed, Global, note};

/// Arguments of `shelf remove`.
#[derive(clap::Args)]
pub(in crate::command) struct Remove {
    #[command(flatten)]
    which: ShelfArg,
    /// Abandon the replicas that the shelf still holds; redundancy is reduced until they are rebuilt
    #[arg(long)]
    accept_risk: bool,
}

fn split_shelf_name(which: &ShelfArg) -> anyhow::Result<(String, String)> {
    let (node, shelf) = which
        .shelf
        .split_once('/')
        .with_context(|| format!("{} names no shelf: write NODE/SHELF", which.shelf))?;
    Ok((node.to_owned(), shelf.to_owned()))
}

pub(super) fn add(global: &Global, mut client: AdminClient, which: &ShelfArg, accept_risk: bool) -> anyhow::Result<()> {
    let (node, shelf) = split_shelf_name(which)?;
    let at = find_node(&client, &node)?;
    let call = AddShelf {
        node,
        shelf,
        accept_risk,
    };
    let inventory = global.block_on(client.call(at, &call))??;
    update_inventory(&mut client, &inventory);
    let (what, done) = (&which.shelf, "added");
    let entry = inventory.node(&call.node).and_then(|node| node.shelf(&call.shelf));
    let traits = entry
        .with_context(|| format!("{what} was removed meanwhile"))?
        .describe_attributes();
    // The shelf may already be registered in the cluster, on a disk that no longer exists.
    if super::fetch_report(global, &client, which).is_ok_and(|report| report.row.state != ShelfState::Healthy) {
        note(&format!(
            "warning: {what} is not healthy: holdfast shelf explain {what} says what to do"
        ));
    }
    global.report_done(
        &format!("{what} is in the cluster, with {traits}"),
        &Changed { what, done },
    )
}

pub(super) fn remove(global: &Global, mut client: AdminClient, old: &Remove) -> anyhow::Result<()> {
    let (node, shelf) = split_shelf_name(&old.which)?;
    let call = RemoveShelf {
        node,
        shelf,
        accept_risk: old.accept_risk,
    };
    let removal = global.block_on(client.call_any(&call))??;
    update_inventory(&mut client, &removal.inventory);
    let (what, done) = (&old.which.shelf, "removed");
    let text = format!(
        "{what} is removed, and its node closes it; wipe its disk before you give it away{}",
        abandoned_replicas_note(&removal)
    );
    global.report_done(&text, &Changed { what, done })
}
