//! Enters this node's address into the directory after each start, and once the labels and weights of its founding shelves.

use std::sync::Arc;

use anyhow::Context;
use cluster_config::{Reach, ShelfEntry};
use directory::{AddShelf, ChangeError, Directory, Read, SetAddress};
use tokio::time::sleep;

use super::{Machines, added_shelf, address};
use crate::limits::INVENTORY_EVERY;
use crate::worker::Worker;

/// See the module.
pub(crate) struct Introducer(pub(crate) Arc<Machines>, pub(crate) Directory);

impl Worker for Introducer {
    const NAME: &'static str = "introducer";

    async fn work(&self) {
        // `Machines` holds the sender.
        let _ = self.0.can_change.subscribe().wait_for(|can| *can).await;
        while let Err(error) = self.introduce().await {
            if let Some(ChangeError::Rejected(_)) = error.downcast_ref() {
                return tracing::error!(%error, "the directory refuses the description of this node");
            }
            tracing::debug!(%error, "the directory does not have this node's address yet");
            sleep(INVENTORY_EVERY).await;
        }
    }
}

impl Introducer {
    async fn introduce(&self) -> anyhow::Result<()> {
        let Self(machines, directory) = self;
        let (node, own) = (machines.id, &machines.own);
        let topology = directory.topology(Read::Fresh).await?.context("it is not founded")?;
        let Some(info) = topology.nodes.iter().find(|info| info.id == node) else {
            tracing::error!(
                "the directory does not list this node: run holdfast node add {} again",
                own.name
            );
            return Ok(());
        };
        for founded in machines
            .own_entry(&machines.founded)
            .map_or(&[][..], |entry| &entry.shelves)
        {
            if topology
                .shelves
                .iter()
                .any(|info| info.id == founded.id && info.record.traits.is_none())
            {
                // Labels that were edited after the founding never counted, and must not start moves now.
                let written = own.shelves.iter().find(|dir| dir.name.as_str() == founded.name);
                let weight = written.map_or(founded.weight, |dir| dir.weight);
                let shelf = added_shelf(ShelfEntry {
                    weight,
                    ..founded.clone()
                });
                directory.change(AddShelf { node, shelf }).await?;
            }
        }
        let address = address(Reach::of(own));
        if info.record.address.as_ref() != Some(&address) {
            directory.change(SetAddress { node, address }).await?;
        }
        Ok(())
    }
}
