//! Follows the inventory: saves it, opens and closes the shelves of this node, and warns where the cluster file differs.
//!
//! Invariant: a shelf is used only after the saved inventory lists it. Otherwise the next start would not find the shelf's
//! replicas.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use cluster_config::{ClusterConfig, INVENTORY_FILE, Inventory, SyntaxChecks};
use futures::future::BoxFuture;
use mail_model::ShelfId;
use node_base::worker::Worker;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::timeout;

use super::Machines;
use crate::limits::INVENTORY_RETRY_INTERVAL;
use crate::shelves::{ShelfSpec, Shelves};

/// The worker that applies inventory changes to this node.
pub struct InventoryFollower {
    /// Provides the inventory that is followed.
    pub machines: Arc<Machines>,
    /// The local shelves to which changes are applied.
    pub shelves: Arc<Shelves>,
    /// The cluster file.
    pub file: PathBuf,
    /// The checks of that file.
    pub syntax: SyntaxChecks,
}

/// For each shelf: the inventory revision and shelf epoch of the last inventory copy, and the task that writes that copy.
type InventoryCopies = BTreeMap<ShelfId, (((u64, u64), u64), JoinHandle<()>)>;

/// Why a pass opened no shelf.
#[derive(Debug, thiserror::Error)]
enum ApplyError {
    #[error("it cannot save its inventory: {0}")]
    Unsaved(io::Error),
    #[error("it cannot read its cluster file: {0:#}")]
    File(anyhow::Error),
}

/// Reads the current cluster file.
pub async fn read_file(file: &Path, syntax: SyntaxChecks) -> anyhow::Result<ClusterConfig> {
    let file = file.to_owned();
    Ok(spawn_blocking(move || ClusterConfig::load(&file, syntax)).await??)
}

impl Worker for InventoryFollower {
    const NAME: &'static str = "inventory";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut updates = self.machines.inventory.subscribe();
            let (mut logged_warnings, mut copies, mut is_due) = (Vec::new(), InventoryCopies::new(), true);
            loop {
                if is_due {
                    let inventory = self.machines.current();
                    let apply_result = self.apply_inventory().await;
                    let problem = self.status_problem(&inventory, apply_result.as_ref().err());
                    let is_done = apply_result.is_ok() && problem.is_none();
                    let warnings = apply_result.unwrap_or_else(|error| {
                        vec![format!("this node failed to update its nodes and shelves: {error}")]
                    });
                    self.machines.problem.send_replace(problem);
                    for line in warnings.iter().filter(|line| !logged_warnings.contains(*line)) {
                        tracing::warn!("{line}");
                    }
                    (is_due, logged_warnings) = (!is_done, warnings);
                }
                self.copy_to_shelves(&mut copies);
                is_due |= timeout(INVENTORY_RETRY_INTERVAL, updates.changed()).await.is_ok();
            }
        })
    }
}

impl InventoryFollower {
    /// Saves the inventory, and opens and closes shelves to match it. Returns the warnings.
    async fn apply_inventory(&self) -> Result<Vec<String>, ApplyError> {
        let Self {
            machines,
            shelves,
            file,
            syntax,
        } = self;
        if let Some(shelf_ids) = self.own_shelves(&machines.current()) {
            shelves.set_expected(&shelf_ids).await;
        }
        let inventory = machines.save().await.map_err(ApplyError::Unsaved)?;
        let config = read_file(file, *syntax).await.map_err(ApplyError::File)?;
        if let Some((entry, node)) = machines
            .own_entry(&inventory)
            .zip(config.node(machines.node_config.name.as_str()))
        {
            for dir in &node.shelves {
                if let Some(shelf) = entry.shelf(dir.name.as_str()) {
                    shelves.add(ShelfSpec {
                        id: shelf.id,
                        config: machines.shelf_config(node, dir),
                    });
                }
            }
        }
        let warnings = inventory
            .differences(&config)
            .into_iter()
            .map(|line| format!("the cluster file differs from the cluster: {line}"));
        Ok(warnings.collect())
    }

    /// Returns the problem that `holdfast status` shows after a pass over `inventory`. An unopened shelf has no status row.
    fn status_problem(&self, inventory: &Inventory, apply_error: Option<&ApplyError>) -> Option<String> {
        let listed = &self.machines.own_entry(inventory)?.shelves;
        let unused = listed
            .iter()
            .filter(|shelf| self.shelves.iter().all(|handle| handle.id != shelf.id));
        let unused = Vec::from_iter(unused.map(|shelf| format!("shelf {}", shelf.name))).join(" and ");
        match (unused.is_empty(), apply_error) {
            (true, Some(unsaved @ ApplyError::Unsaved(_))) => Some(unsaved.to_string()),
            (true, _) => None,
            (false, Some(apply_error)) => Some(format!("it does not use {unused}, because {apply_error}")),
            (false, None) => Some(format!(
                "it does not use {unused}, which {} on its machine lacks: add it there, or use holdfast shelf remove",
                self.file.display()
            )),
        }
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

    /// Copies the inventory to each shelf, for `holdfast node restore`. Does not wait, because a disk may hang.
    fn copy_to_shelves(&self, copies: &mut InventoryCopies) {
        let inventory = self.machines.current();
        for handle in self.shelves.iter().filter(|_| inventory.needs_file()) {
            let Some(opened) = handle.in_use() else { continue };
            let (id, version, inventory) = (handle.id, (inventory.revision, opened.label().epoch), inventory.clone());
            if copies
                .get(&id)
                .is_some_and(|(last, writer)| *last == version || !writer.is_finished())
            {
                continue;
            }
            let write = move || anyhow::Ok(handle.write_copy(INVENTORY_FILE, inventory.to_toml()?.as_bytes())?);
            let writer = spawn_blocking(move || {
                if let Err(error) = write() {
                    tracing::warn!(%error, "failed to write the inventory to a shelf");
                }
            });
            copies.insert(id, (version, writer));
        }
    }
}
