//! `holdfast shelf add` and `remove`. The tool's cluster file need not list the shelf.

use admin_api::{AddShelf, RemoveShelf, ShelfState};
use anyhow::Context;

use super::ShelfArg;
use crate::admin_client::AdminClient;
use crate::command::machines::{abandoned_replicas_note, find_node, update_inventory, update_inventory_after_removal};
use crate::command::{Changed, Global, awaited_repairs, note};

/// Arguments of `shelf remove`.
#[derive(clap::Args)]
pub(in crate::command) struct Remove {
    #[command(flatten)]
    which: ShelfArg,
    /// Abandon the replicas that the shelf still holds; redundancy is reduced until they are rebuilt, and a damaged
    /// message that awaits repair may be lost
    #[arg(long)]
    accept_risk: bool,
}

fn split_shelf_name(shelf_arg: &ShelfArg) -> anyhow::Result<(String, String)> {
    let (node, shelf) = shelf_arg
        .shelf
        .split_once('/')
        .with_context(|| format!("{} names no shelf: write NODE/SHELF", shelf_arg.shelf))?;
    Ok((node.to_owned(), shelf.to_owned()))
}

pub(super) fn add(
    global: &Global,
    mut client: AdminClient,
    shelf_arg: &ShelfArg,
    accept_risk: bool,
) -> anyhow::Result<()> {
    let (node, shelf) = split_shelf_name(shelf_arg)?;
    let node_config = find_node(&client, &node)?;
    let call = AddShelf {
        node,
        shelf,
        accept_risk,
    };
    let inventory = global.block_on(client.call(node_config, &call))??;
    update_inventory(&mut client, &inventory);
    let (shelf_name, done) = (&shelf_arg.shelf, "added");
    let entry = inventory.node(&call.node).and_then(|node| node.shelf(&call.shelf));
    let attributes = entry
        .with_context(|| format!("{shelf_name} was removed meanwhile"))?
        .describe_attributes();
    // The shelf may already be registered in the cluster, on a disk that no longer exists.
    if super::fetch_report(global, &client, shelf_arg).is_ok_and(|report| report.row.state != ShelfState::Healthy) {
        note(&format!(
            "warning: {shelf_name} is not healthy: holdfast shelf explain {shelf_name} says what to do"
        ));
    }
    global.report_done(
        &format!("{shelf_name} is in the cluster, with {attributes}"),
        &Changed { what: shelf_name, done },
    )
}

pub(super) fn remove(global: &Global, mut client: AdminClient, args: &Remove) -> anyhow::Result<()> {
    let (node, shelf) = split_shelf_name(&args.which)?;
    let call = RemoveShelf {
        node,
        shelf,
        accept_risk: args.accept_risk,
    };
    if args.accept_risk {
        awaited_repairs::warn(global, &client)?;
    }
    let removal = global.block_on(client.call_any(&call))??;
    let (shelf_name, done) = (&args.which.shelf, "removed");
    update_inventory_after_removal(&mut client, &removal.inventory, &format!("shelf {shelf_name}"));
    let text = format!(
        "{shelf_name} is removed, and its node closes it; take it out of the cluster file, and wipe its disk before you give it away{}",
        abandoned_replicas_note(&removal)
    );
    global.report_done(&text, &Changed { what: shelf_name, done })
}
