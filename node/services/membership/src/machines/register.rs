//! Registers this node's address, site and fast disks in the directory after each start, and the labels and weights of its
//! initial shelves once. Registers the node and its shelves again, with the same ids, if a recovered directory has lost them.

use std::sync::Arc;

use anyhow::Context;
use cluster_config::{Inventory, NodeEndpoint, NodeEntry, ShelfDir, ShelfEntry};
use cluster_directory::{
    AddNode, AddShelf, AddedShelf, ChangeError, Directory, Read, SetAddress, SetNodeSite, Topology,
};
use futures::future::BoxFuture;
use mail_model::Level;
use node_base::worker::Worker;
use tokio::time::sleep;

use super::{Machines, added_shelf, address};
use crate::limits::INVENTORY_RETRY_INTERVAL;

/// The worker that registers this node in the directory.
pub struct NodeRegistrar(pub Arc<Machines>, pub Directory);

impl Worker for NodeRegistrar {
    const NAME: &'static str = "introducer";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            tokio::join!(
                self.keep_node_registered(),
                self.keep_site_registered(),
                self.register_fast_disks()
            );
        })
    }
}

impl NodeRegistrar {
    async fn keep_node_registered(&self) {
        let mut inventory = self.0.inventory.subscribe();
        loop {
            self.0.wait_for_level(Level::GROWTH).await;
            let recovered_ms = self.0.current().revision.0;
            self.register_with_retries().await;
            // `Machines` holds the sender.
            let _ = inventory.wait_for(|current| current.revision.0 != recovered_ms).await;
        }
    }

    /// Registers the site of the cluster file whenever the inventory shows another one.
    async fn keep_site_registered(&self) {
        let Self(machines, directory) = self;
        machines.wait_for_level(Level::SITES).await;
        let command = SetNodeSite {
            node: machines.id,
            site: machines.node_config.site.clone(),
        };
        let mut updates = machines.subscribe();
        loop {
            let inventory = updates.borrow_and_update().clone();
            if machines
                .own_entry(&inventory)
                .is_some_and(|entry| entry.site != command.site)
            {
                match directory.change(command.clone()).await {
                    Ok(_) => {}
                    // A later change of other nodes or of the roles may allow it.
                    Err(error @ ChangeError::Rejected(_)) => {
                        tracing::error!(%error, "the directory rejected the site that the cluster file gives this node");
                    }
                    Err(error) => {
                        tracing::debug!(%error, "failed to register this node's site in the directory, will retry");
                        sleep(INVENTORY_RETRY_INTERVAL).await;
                        continue;
                    }
                }
            }
            // `Machines` holds the sender.
            let _ = updates.changed().await;
        }
    }

    /// Registers the fast disks of the cluster file, which the shelves use from this start on. A shelf whose database cannot move
    /// there is not opened, so no shelf in use has a wrong label.
    async fn register_fast_disks(&self) {
        let Self(machines, directory) = self;
        machines.wait_for_level(Level::ONE_ZERO).await;
        for dir in &machines.node_config.shelves {
            // The registration of the address also writes the attributes, and must not undo this.
            let mut updates = machines.subscribe();
            let has_address =
                |inventory: &Arc<Inventory>| machines.own_entry(inventory).is_some_and(|entry| entry.reach.is_some());
            drop(updates.wait_for(has_address).await);
            while let Some(shelf) = with_new_fast_disk(machines.own_entry(&machines.current()), dir) {
                let node = machines.id;
                match directory.change(AddShelf { node, shelf }).await {
                    Ok(_) => break,
                    Err(error) => {
                        tracing::debug!(%error, "failed to register a fast disk in the directory, will retry")
                    }
                }
                sleep(INVENTORY_RETRY_INTERVAL).await;
            }
        }
    }

    async fn register_with_retries(&self) {
        while let Err(error) = self.register().await {
            if let Some(ChangeError::Rejected(_)) = error.downcast_ref() {
                return tracing::error!(
                    %error,
                    "the directory rejected the registration of this node; if another node or shelf has taken its name, \
                     stop this node, remove the other one, and start this node again"
                );
            }
            tracing::debug!(%error, "failed to register this node's address in the directory, will retry");
            sleep(INVENTORY_RETRY_INTERVAL).await;
        }
    }

    async fn register(&self) -> anyhow::Result<()> {
        let Self(machines, directory) = self;
        let (node, node_config, inventory) = (machines.id, &machines.node_config, machines.current());
        let topology = directory
            .topology(Read::Fresh)
            .await?
            .context("the directory is not bootstrapped")?;
        let address = address(NodeEndpoint::from_config(node_config));
        // A restored cluster may be at an older level than its cluster file. Its fast disks are registered later.
        let for_level = |mut shelf: AddedShelf| {
            (shelf.attributes.labels.fast_disk).take_if(|_| topology.cluster.level < Level::ONE_ZERO);
            shelf
        };
        let shelves = unlisted_shelves(machines.own_entry(&inventory), &topology);
        let shelves = Vec::from_iter(shelves.into_iter().map(for_level));
        let Some(info) = topology.nodes.iter().find(|info| info.id == node) else {
            // The directory refuses a node that it has removed.
            directory
                .change(AddNode {
                    node,
                    name: node_config.name.to_string(),
                    address,
                    shelves,
                    replaces: None,
                    site: node_config.site.clone().filter(|_| machines.has_reached(Level::SITES)),
                })
                .await?;
            return Ok(());
        };
        for initial_shelf in machines
            .own_entry(&machines.bootstrap_inventory)
            .map_or(&[][..], |entry| &entry.shelves)
        {
            if topology
                .shelves
                .iter()
                .any(|info| info.id == initial_shelf.id && info.record.attributes.is_none())
            {
                // Labels that were edited after the bootstrap never took effect, and must not start moves now.
                let configured = node_config
                    .shelves
                    .iter()
                    .find(|dir| dir.name.as_str() == initial_shelf.name);
                let weight = configured.map_or(initial_shelf.weight, |dir| dir.weight);
                let shelf = for_level(added_shelf(ShelfEntry {
                    weight,
                    ..initial_shelf.clone()
                }));
                directory.change(AddShelf { node, shelf }).await?;
            }
        }
        if info.record.address.as_ref() != Some(&address) {
            directory.change(SetAddress { node, address }).await?;
        }
        for shelf in shelves {
            directory.change(AddShelf { node, shelf }).await?;
        }
        Ok(())
    }
}

/// The shelf with the fast disk of the cluster file, if the inventory has another one.
fn with_new_fast_disk(own_entry: Option<&NodeEntry>, dir: &ShelfDir) -> Option<AddedShelf> {
    let mut shelf = own_entry?.shelf(dir.name.as_str())?.clone();
    let registered = std::mem::replace(&mut shelf.labels.fast_disk, dir.labels.fast_disk.clone());
    (registered != dir.labels.fast_disk).then(|| added_shelf(shelf))
}

/// The shelves of this node that the directory neither lists nor has removed.
fn unlisted_shelves(own_entry: Option<&NodeEntry>, topology: &Topology) -> Vec<AddedShelf> {
    own_entry
        .into_iter()
        .flat_map(|entry| &entry.shelves)
        .filter(|shelf| topology.shelves.iter().all(|info| info.id != shelf.id))
        .filter(|shelf| topology.removed_shelves.iter().all(|removed| removed.id != shelf.id))
        .cloned()
        .map(added_shelf)
        .collect()
}
