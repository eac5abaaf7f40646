//! Stops a node that is started on another node's machine, for example after `holdfast node restore` with a wrong name.
//!
//! Invariant: this check runs before any port is opened, because peers that have seen the new key lock out the real node.

use anyhow::bail;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use shelf::{ShelfLabel, read_identity};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::setup::Setup;
use crate::limits::SHELVES_SAY_WITHIN;

/// Reads the identities of the shelves. Missing or unreadable shelves are ignored.
///
/// # Errors
/// When some shelf belongs to another node, and no shelf belongs to this node.
pub(super) async fn ensure_not_foreign(setup: &Setup) -> anyhow::Result<()> {
    let read = setup.node.shelves.iter().map(|shelf| async move {
        let (label, dir) = (ShelfLabel::new(shelf.name.as_str(), 0), shelf.path.clone());
        let reading = spawn_blocking(move || read_identity(&label, &dir));
        Some((shelf, timeout(SHELVES_SAY_WITHIN, reading).await.ok()?.ok()?.ok()?))
    });
    let (mut answers, mut foreign) = (FuturesUnordered::from_iter(read), None);
    while let Some(answer) = answers.next().await {
        match answer {
            Some((_, found)) if (found.cluster, found.node) == (setup.plan.cluster, setup.id()) => return Ok(()),
            answer => foreign = foreign.or(answer),
        }
    }
    let Some((shelf, found)) = foreign else { return Ok(()) };
    let (name, path, inventory) = (&setup.node.name, shelf.path.display(), setup.machines.current());
    let owner = inventory.nodes.iter().find(|node| node.id == found.node);
    match owner.filter(|_| found.cluster == setup.plan.cluster) {
        Some(owner) => bail!(
            "node {name} has none of its shelves here: {path} belongs to node {owner}. If this is the machine of {owner}, \
             run holdfast node restore {owner}. Otherwise mount the disks of {name}",
            owner = owner.name
        ),
        None => bail!(
            "node {name} has none of its shelves here: {path} belongs to another cluster, or to a node that was removed. \
             Mount the disks of {name}, or unmount this one"
        ),
    }
}
