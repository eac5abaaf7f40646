//! `--init-shelves`: creates this node's shelves and their initial replicas, once.
//!
//! Invariants
//! - This command never creates shelves for a node that already had shelves, because an empty directory then means an unmounted
//!   disk.
//! - If any shelf has been used, no shelf is created. The replicas that the new shelves would get have fixed ids, and replicas
//!   with those ids may already have voted.
//! - Nothing is overwritten. An earlier attempt that was interrupted between two shelves is completed.

use std::fs::{self, DirBuilder};
use std::io::ErrorKind;
use std::os::unix::fs::DirBuilderExt;

use anyhow::{Context, bail};
use cluster_config::{PLAN_FILE, ShelfDir};
use membership::limits::{NEW_SHELVES_CACHE_BYTES, SHELF_CLOSE_TIMEOUT};
use membership::shelves::locked_hint;
use shelf::{ErrorClass, OpenOutcome, ReplicaStore, SharedPool, Shelf, ShelfIdentity, ShelfLabel};

use super::setup::Setup;
use super::state_dir::StateDir;
use super::wiring::VIEWS_DIR;

/// Creates all shelves of the node. Blocks.
pub(crate) fn make_shelves(setup: &Setup) -> anyhow::Result<()> {
    let state = StateDir::lock(&setup.node.state_dir)?;
    if state.has_shelves() {
        bail!(
            "the shelves of node {} were made before; holdfast shelf replace makes a new one in the place of one that \
             is lost",
            setup.node.name
        );
    }
    // Every shelf that has been in use holds a copy of the bootstrap plan.
    if let Some(used_shelf) = setup.node.shelves.iter().find(|dir| dir.path.join(PLAN_FILE).exists()) {
        bail!(
            "{} has a shelf that node {} has used: holdfast node restore brings back a node that lost its state directory",
            used_shelf.path.display(),
            setup.node.name
        );
    }
    // A locked disk may have a used shelf, and a shelf in its mount point would not be encrypted.
    for dir in &setup.node.shelves {
        if let Some(hint) = dir.dirs().find_map(|path| locked_hint(&path)) {
            bail!("shelf {}: {hint}", dir.name);
        }
    }
    // Remove the cached mailbox views. Views of an earlier cluster would be mistaken for views of this cluster, because ids start
    // over.
    match fs::remove_dir_all(setup.node.state_dir.join(VIEWS_DIR)) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error).context("remove old views"),
        _ => {}
    }
    let pool = SharedPool::new(setup.node.shelves.len(), NEW_SHELVES_CACHE_BYTES)?;
    let error_context = |dir: &ShelfDir| format!("make shelf {} in {}", dir.name, dir.path.display());
    for dir in &setup.node.shelves {
        create_shelf(setup, dir, &pool).with_context(|| error_context(dir))?;
    }
    // A shelf also stores its high-water marks on the other shelves, so all shelves must exist before the first is opened.
    let (mut shelves, mut stores) = (Vec::new(), Vec::new());
    for dir in &setup.node.shelves {
        let shelf = open(setup, dir, &pool).with_context(|| error_context(dir))?;
        stores.extend(add_replicas(setup, &shelf, identity(setup, dir)?).with_context(|| error_context(dir))?);
        shelves.push((dir, shelf));
    }
    let seed_result = match &setup.plan.restored {
        Some(restored) => super::restored::seed_replicas(setup, restored, stores),
        None => {
            drop(stores);
            Ok(())
        }
    };
    for (dir, shelf) in shelves {
        let timeout_secs = SHELF_CLOSE_TIMEOUT.as_secs();
        if !shelf.close(SHELF_CLOSE_TIMEOUT) && seed_result.is_ok() {
            bail!(
                "{}: the shelf did not close within {timeout_secs} s",
                error_context(dir)
            );
        }
        if seed_result.is_ok() {
            tracing::info!(shelf = %dir.name, path = %dir.path.display(), "shelf made");
        }
    }
    seed_result?;
    state.mark_shelves_created()
}

/// Returns the identity of a shelf according to the bootstrap plan.
fn identity(setup: &Setup, dir: &ShelfDir) -> anyhow::Result<ShelfIdentity> {
    let Some(shelf_entry) = setup.shelf(dir.name.as_str()) else {
        bail!(
            "the cluster does not have this shelf: remove it from the cluster file until the node runs, then use holdfast shelf add"
        );
    };
    Ok(ShelfIdentity {
        cluster: setup.plan.cluster,
        node: setup.id(),
        shelf: shelf_entry.id,
    })
}

/// Creates the shelf without replicas.
fn create_shelf(setup: &Setup, dir: &ShelfDir, pool: &SharedPool) -> anyhow::Result<()> {
    let identity = identity(setup, dir)?;
    if !dir.path.exists() {
        DirBuilder::new().recursive(true).mode(0o700).create(&dir.path)?;
    }
    // Only this node's plan contains the shelf id, so an existing shelf with that id is left over from an earlier attempt.
    let label = ShelfLabel::new(dir.name.as_str(), 0);
    match shelf::read_identity(&label, &dir.path) {
        Ok(existing) if existing == identity => tracing::info!(shelf = %dir.name, "resuming an earlier attempt"),
        Err(error) if error.class() == ErrorClass::Newer => return Err(error.into()),
        _ => shelf::init(dir.name.as_str(), &dir.path, &identity, pool)?,
    }
    Ok(())
}

fn open(setup: &Setup, dir: &ShelfDir, pool: &SharedPool) -> anyhow::Result<Shelf> {
    let config = setup.shelf_config(dir);
    shelf::prepare_fast_disk(&config)?;
    match shelf::open(&config, pool)? {
        OpenOutcome::Trusted(shelf, _) => Ok(shelf),
        OpenOutcome::Doubtful(_) => bail!(
            "an earlier attempt was cut off in the middle of this shelf: remove {} and try again",
            Vec::from_iter(dir.dirs().map(|path| path.display().to_string())).join(" and ")
        ),
    }
}

/// Creates the shelf's initial replicas.
fn add_replicas(setup: &Setup, shelf: &Shelf, identity: ShelfIdentity) -> anyhow::Result<Vec<ReplicaStore>> {
    let existing = shelf.replicas()?;
    let store = |(replica, group)| {
        if existing.iter().any(|info| info.id == replica) {
            shelf.replica(replica)
        } else {
            shelf.create_replica(replica, group)
        }
    };
    Ok(setup.replicas_on(identity.shelf).map(store).collect::<Result<_, _>>()?)
}
