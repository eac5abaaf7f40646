//! Recreates a node's lost state directory from the data in the cluster or on a shelf (incident i04).
//!
//! Invariants
//! - The node keeps its id from the inventory. The node gets a new key, which replaces the old key when the node starts.
//! - Only shelves that are declared lost are touched, and only if they are empty.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

use cluster_config::{
    BootstrapPlan, ClusterConfig, INVENTORY_FILE, Inventory, NEW_SHELF_FILE, NodeConfig, PLAN_FILE,
    SHELVES_CREATED_FILE, SHELVES_CREATED_NOTE, ShelfDir, tls,
};

use super::write::{Files, NewFile, temporary_path};
use super::{Authority, BootstrapError, add_node};

/// What a node has lost.
#[derive(Clone, Copy, Debug)]
pub struct LostNodeState<'a> {
    /// The node.
    pub node: &'a NodeConfig,
    /// Where to create the node's state directory: in place, or in a directory to be copied to the node's machine.
    pub state_dir: &'a Path,
    /// Shelves whose disks were lost, too.
    pub shelves: &'a [&'a ShelfDir],
}

impl LostNodeState<'_> {
    /// The files that exist where [`restore`] would write.
    pub(crate) fn conflicting_files(&self, config: &ClusterConfig) -> Vec<PathBuf> {
        let names = [SHELVES_CREATED_FILE, INVENTORY_FILE, PLAN_FILE, tls::AUTHORITY_FILE];
        let mut paths = Vec::from(names.map(|name| self.state_dir.join(name)));
        let service = config.service.certificate.is_none().then_some("service");
        for name in ["node"].into_iter().chain(service) {
            let files = tls::CertificateFiles::named(self.state_dir, name);
            paths.extend([files.chain, files.key]);
        }
        paths.extend(self.shelves.iter().map(|shelf| shelf.path.join(NEW_SHELF_FILE)));
        let paths = paths.into_iter().flat_map(|path| [temporary_path(&path), path]);
        paths.filter(|path| path.symlink_metadata().is_ok()).collect()
    }
}

/// Creates the state directory, and marks the lost shelves so that the node creates them when it starts.
///
/// # Errors
/// When the node is not in the inventory, a file already exists, or a certificate cannot be created. No files are left behind.
pub fn restore(
    config: &ClusterConfig,
    (plan, inventory): (&BootstrapPlan, &Inventory),
    authority: &Authority,
    lost: LostNodeState<'_>,
    now: SystemTime,
) -> Result<(), BootstrapError> {
    let name = lost.node.name.as_str();
    let entry = inventory
        .node(name)
        .ok_or_else(|| BootstrapError::NotInCluster(name.to_owned()))?;
    let issued = authority.node(entry.id, &lost.node.host, inventory.key(entry.id), now)?;
    let service = authority.service(config, now)?;
    let mut files = Files::owned_like(lost.state_dir);
    files.must_be_empty(lost.shelves.iter().map(|shelf| shelf.path.clone()));
    for shelf in lost.shelves {
        files.add(NewFile::public(shelf.path.join(NEW_SHELF_FILE), ""));
    }
    // Record that the node had shelves, so that a shelf that is missing at startup counts as lost, not as new.
    files.add(NewFile::secret(
        lost.state_dir.join(SHELVES_CREATED_FILE),
        SHELVES_CREATED_NOTE,
    ));
    if inventory.needs_file() {
        files.add(NewFile::inventory(lost.state_dir, inventory)?);
    }
    add_node(&mut files, lost.state_dir, authority, &issued, (config, &service), plan)?;
    files.write().map_err(|error| match error {
        BootstrapError::Exists(paths) => BootstrapError::RestoreConflict(paths),
        other => other,
    })
}
