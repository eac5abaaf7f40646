//! `holdfast shelf add` and `remove`. The tool's cluster file need not list the shelf.

use anyhow::Context;
use cluster_config::admin::{AddShelf, RemoveShelf, ShelfState};

use super::Which;
use crate::admin_client::AdminClient;
use crate::command::machines::{learn, losses, named};
use crate::command::{Changed, Global, note};

/// Arguments of `shelf remove`.
#[derive(clap::Args)]
pub(in crate::command) struct Remove {
    #[command(flatten)]
    which: Which,
    /// Abandon the replicas that it still holds; redundancy is reduced until they are rebuilt
    #[arg(long)]
    accept_risk: bool,
}

fn names(which: &Which) -> anyhow::Result<(String, String)> {
    let (node, shelf) = which
        .shelf
        .split_once('/')
        .with_context(|| format!("{} names no shelf: write NODE/SHELF", which.shelf))?;
    Ok((node.to_owned(), shelf.to_owned()))
}

pub(super) fn add(global: &Global, mut client: AdminClient, which: &Which, accept_risk: bool) -> anyhow::Result<()> {
    let (node, shelf) = names(which)?;
    let at = named(&client, &node)?;
    let call = AddShelf {
        node,
        shelf,
        accept_risk,
    };
    let inventory = global.block_on(client.call(at, &call))??;
    learn(&mut client, &inventory);
    let (what, done) = (&which.shelf, "added");
    let entry = inventory.node(&call.node).and_then(|node| node.shelf(&call.shelf));
    let traits = entry.with_context(|| format!("{what} was removed meanwhile"))?.traits();
    // The cluster may already know the shelf, on a disk that is gone.
    if super::ask(global, &client, which).is_ok_and(|report| report.row.state != ShelfState::Healthy) {
        note(&format!(
            "warning: {what} is not healthy: holdfast shelf explain {what} says what to do"
        ));
    }
    global.done(
        &format!("{what} is in the cluster, with {traits}"),
        &Changed { what, done },
    )
}

pub(super) fn remove(global: &Global, mut client: AdminClient, old: &Remove) -> anyhow::Result<()> {
    let (node, shelf) = names(&old.which)?;
    let call = RemoveShelf {
        node,
        shelf,
        accept_risk: old.accept_risk,
    };
    let removal = global.block_on(client.anywhere(&call))??;
    learn(&mut client, &removal.inventory);
    let (what, done) = (&old.which.shelf, "removed");
    let text = format!(
        "{what} is removed, and its node closes it; wipe its disk before you give it away{}",
        losses(&removal)
    );
    global.done(&text, &Changed { what, done })
}
