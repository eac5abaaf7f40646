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
use crate::limits::SHELF_METADATA_TIMEOUT;

/// Reads the identities of the shelves. Missing or unreadable shelves are ignored.
///
/// # Errors
/// When some shelf belongs to another node, and no shelf belongs to this node.
pub(super) async fn ensure_not_foreign(setup: &Setup) -> anyhow::Result<()> {
    let identity_reads = setup.node.shelves.iter().map(|shelf| async move {
        let (label, dir) = (ShelfLabel::new(shelf.name.as_str(), 0), shelf.path.clone());
        let read_task = spawn_blocking(move || read_identity(&label, &dir));
        Some((
            shelf,
            timeout(SHELF_METADATA_TIMEOUT, read_task).await.ok()?.ok()?.ok()?,
        ))
    });
    let (mut answers, mut foreign) = (FuturesUnordered::from_iter(identity_reads), None);
    while let Some(answer) = answers.next().await {
        match answer {
            Some((_, identity)) if (identity.cluster, identity.node) == (setup.plan.cluster, setup.id()) => {
                return Ok(());
            }
            answer => foreign = foreign.or(answer),
        }
    }
    let Some((shelf, identity)) = foreign else {
        return Ok(());
    };
    let (name, path, inventory) = (&setup.node.name, shelf.path.display(), setup.machines.current());
    let owner = inventory.nodes.iter().find(|node| node.id == identity.node);
    match owner.filter(|_| identity.cluster == setup.plan.cluster) {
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
