//! The set of shelves that this node manages. Shelves are added and removed at run time.

use std::collections::BTreeSet;
use std::sync::Arc;

use mail_model::ShelfId;
use parking_lot::Mutex;
use shelf::{ShelfConfig, ShelfIdentity, ShelfLabel};
use tokio::sync::{Semaphore, watch};
use tokio::task::spawn_blocking;

use super::condition::ShelfConditions;
use super::supervisor::SupervisorCommand;
use super::{ShelfContext, ShelfHandle, ShelfSpec, replace};

/// The shelves of this node.
pub struct Shelves {
    context: ShelfContext,
    conditions: Arc<ShelfConditions>,
    handles: watch::Sender<Vec<Arc<ShelfHandle>>>,
    /// The shelves that the cluster expects on this node.
    expected_ids: Mutex<BTreeSet<ShelfId>>,
    /// Has a single permit, which is held while a shelf is being created.
    create_permit: Arc<Semaphore>,
}

impl Shelves {
    /// Creates an empty set.
    pub fn new(common: ShelfContext) -> Self {
        Self {
            conditions: Arc::new(ShelfConditions::new(common.replicator.clone())),
            context: common,
            handles: watch::Sender::default(),
            expected_ids: Mutex::default(),
            create_permit: Arc::new(Semaphore::new(1)),
        }
    }

    /// Returns the current shelves.
    pub fn iter(&self) -> std::vec::IntoIter<Arc<ShelfHandle>> {
        self.handles.borrow().clone().into_iter()
    }

    /// Subscribes to changes of the set.
    pub fn subscribe(&self) -> watch::Receiver<Vec<Arc<ShelfHandle>>> {
        self.handles.subscribe()
    }

    /// Starts managing a shelf, unless it is already in the set.
    pub fn add(&self, shelf: ShelfSpec) {
        self.handles.send_if_modified(|handles| {
            let is_new = handles.iter().all(|other| other.id != shelf.id);
            if is_new {
                self.context.pool.resize(handles.len() + 1);
                handles.push(Arc::new(super::spawn_supervisor(
                    shelf,
                    &self.context,
                    &self.conditions,
                )));
            }
            is_new
        });
    }

    /// Closes the shelves that are not in `wanted`, without deleting their files. A wanted shelf counts as unavailable until it
    /// is added.
    pub(crate) async fn set_expected(&self, wanted: &BTreeSet<ShelfId>) {
        let replicator = &self.context.replicator;
        let mut previous_ids = std::mem::replace(&mut *self.expected_ids.lock(), wanted.clone());
        let present: BTreeSet<ShelfId> = self.iter().map(|shelf| shelf.id).collect();
        wanted
            .difference(&present)
            .for_each(|shelf| replicator.mark_shelf_unavailable(*shelf));
        for shelf in self.iter().filter(|shelf| !wanted.contains(&shelf.id)) {
            replicator.stop_replicas_on(shelf.id).await;
            shelf.send_command(SupervisorCommand::Shutdown).await;
            self.handles
                .send_modify(|present| present.retain(|other| other.id != shelf.id));
            tracing::info!(shelf = %shelf.name, "closed a removed shelf");
        }
        previous_ids.extend(present);
        for shelf in previous_ids.difference(wanted) {
            self.conditions.forget(*shelf);
            replicator.mark_shelf_available(*shelf);
        }
    }

    /// Creates an empty shelf and returns its id. If the directory already holds a shelf of this node, returns that id.
    ///
    /// # Errors
    /// When the directory is not empty or not writable, or no disk seems to be mounted and that risk is not accepted.
    pub async fn create(&self, config: ShelfConfig, accept_risk: bool) -> anyhow::Result<ShelfId> {
        let (permit, pool) = (
            self.create_permit.clone().acquire_owned().await?,
            self.context.pool.clone(),
        );
        let other_shelves = Vec::from_iter(self.iter().map(|shelf| shelf.name.clone()));
        let create_shelf = move || {
            let _permit = permit;
            let (label, cluster, node) = (ShelfLabel::new(&config.name, 0), config.cluster, config.node);
            if let Ok(identity) = shelf::read_identity(&label, &config.dir)
                && (identity.cluster, identity.node) == (cluster, node)
            {
                return Ok(identity.shelf);
            }
            replace::check(&config, &other_shelves, accept_risk)?;
            shelf::check_reservable(&label, config.database_dir())?;
            let shelf = ShelfId(rand::random());
            replace::reserve(&config)?;
            shelf::init(
                &config.name,
                &config.dir,
                &ShelfIdentity { cluster, node, shelf },
                &pool,
            )?;
            Ok(shelf)
        };
        spawn_blocking(create_shelf).await?
    }
}
