//! Follows the inventory: saves it, opens and closes the shelves of this node, and warns where the cluster file differs.
//!
//! Invariant: a shelf is used only after the saved inventory names it. Else the next start would not find its replicas.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use cluster_config::{ClusterConfig, INVENTORY_FILE, Inventory};
use mail_model::ShelfId;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::timeout;

use super::Machines;
use crate::limits::INVENTORY_EVERY;
use crate::shelves::{Shelves, ToKeep};
use crate::worker::Worker;

/// See the module.
pub(crate) struct Follower {
    pub(crate) machines: Arc<Machines>,
    pub(crate) shelves: Arc<Shelves>,
    /// The cluster file.
    pub(crate) file: PathBuf,
}

/// For each shelf: the revision of the inventory and the opening of the shelf that the last copy was for, and its writer.
type Copies = BTreeMap<ShelfId, (((u64, u64), u64), JoinHandle<()>)>;

/// The cluster file as it is now.
pub(crate) async fn read_file(file: &Path) -> anyhow::Result<ClusterConfig> {
    let file = file.to_owned();
    Ok(spawn_blocking(move || ClusterConfig::load(&file)).await??)
}

impl Worker for Follower {
    const NAME: &'static str = "inventory";

    async fn work(&self) {
        let mut news = self.machines.inventory.subscribe();
        let (mut warned, mut copies, mut is_due) = (Vec::new(), Copies::new(), true);
        loop {
            if is_due {
                let (is_done, warnings) = self.follow().await.unwrap_or_else(|error| {
                    (
                        false,
                        vec![format!("nodes and shelves cannot be brought up to date: {error:#}")],
                    )
                });
                for line in warnings.iter().filter(|line| !warned.contains(*line)) {
                    tracing::warn!("{line}");
                }
                (is_due, warned) = (!is_done, warnings);
            }
            self.copy_to_shelves(&mut copies);
            is_due |= timeout(INVENTORY_EVERY, news.changed()).await.is_ok();
        }
    }
}

impl Follower {
    /// Returns whether every shelf of this node is kept, and the warnings.
    async fn follow(&self) -> anyhow::Result<(bool, Vec<String>)> {
        let Self {
            machines,
            shelves,
            file,
        } = self;
        if let Some(wanted) = self.own_shelves(&machines.now()) {
            shelves.want(&wanted).await;
        }
        let inventory = machines.save().await?;
        let config = read_file(file).await?;
        if let Some((entry, node)) = machines
            .own_entry(&inventory)
            .zip(config.node(machines.own.name.as_str()))
        {
            for dir in &node.shelves {
                if let Some(shelf) = entry.shelf(dir.name.as_str()) {
                    shelves.keep(ToKeep {
                        id: shelf.id,
                        config: machines.shelf_config(node, dir),
                    });
                }
            }
        }
        let kept = shelves.iter().map(|shelf| shelf.id).collect();
        let warnings = inventory
            .differences(&config)
            .into_iter()
            .map(|line| format!("the cluster file differs from the cluster: {line}"));
        Ok((self.own_shelves(&inventory) == Some(kept), warnings.collect()))
    }

    fn own_shelves(&self, inventory: &Inventory) -> Option<BTreeSet<ShelfId>> {
        Some(
            self.machines
                .own_entry(inventory)?
                .shelves
                .iter()
                .map(|shelf| shelf.id)
                .collect(),
        )
    }

    /// For `holdfast node restore`. Nobody waits for it, since a disk may hang.
    fn copy_to_shelves(&self, copies: &mut Copies) {
        let inventory = self.machines.now();
        for kept in self.shelves.iter().filter(|_| inventory.needs_file()) {
            let Some(opened) = kept.in_use() else { continue };
            let (id, wanted, inventory) = (kept.id, (inventory.revision, opened.label().epoch), inventory.clone());
            if copies
                .get(&id)
                .is_some_and(|(last, writer)| *last == wanted || !writer.is_finished())
            {
                continue;
            }
            let write = move || anyhow::Ok(kept.keep_copy(INVENTORY_FILE, inventory.to_toml()?.as_bytes())?);
            let writer = spawn_blocking(move || {
                if let Err(error) = write() {
                    tracing::warn!(%error, "a shelf lacks the newest inventory");
                }
            });
            copies.insert(id, (wanted, writer));
        }
    }
}
