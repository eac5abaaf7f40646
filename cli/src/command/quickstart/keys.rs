//! Bootstraps the cluster, and moves the keys to their machines.
//!
//! States on this machine, in order:
//! 1. Neither `bundles` nor `admin` exists. `bundles.new` may have the files of an interrupted attempt, which nothing uses.
//! 2. `bundles` has a directory for each node, and one for the administrator. One rename has created it: the cluster now exists.
//! 3. `admin` exists, and `bundles` has the nodes that may still lack their keys.
//!
//! Invariants
//! - A new recovery key is shown before state 2.
//! - A machine gets the bootstrap plan last, so a machine with that file has all its keys. Only then is its bundle deleted.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use anyhow::{Context, anyhow, ensure};
use cluster_config::{ClusterConfig, PLAN_FILE, tls};

use super::{CONFIG_DIR, STATE_DIR, Target};
use crate::bootstrap::{self, NodeLocations, PlannedCluster};
use crate::command::init::{DEFAULT_QUOTA, print_recovery_key, warn_if_draft};
use crate::command::size::Size;
use crate::output;

const ADMIN_DIR: &str = "admin";
const BUNDLES_DIR: &str = "bundles";
const INCOMPLETE_BUNDLES_DIR: &str = "bundles.new";
/// The administrator's directory among the bundles. No node can have this name.
const ADMIN_BUNDLE: &str = "_admin";

fn path(name: &str) -> PathBuf {
    Path::new(CONFIG_DIR).join(name)
}

/// The cluster's CA certificate, if the cluster exists.
pub(super) fn authority() -> anyhow::Result<Option<String>> {
    read_admin_file(tls::AUTHORITY_FILE)
}

/// Reads a file of the administrator's directory, if the cluster exists and has that file.
pub(super) fn read_admin_file(name: &str) -> anyhow::Result<Option<String>> {
    for dir in [path(ADMIN_DIR), path(BUNDLES_DIR).join(ADMIN_BUNDLE)] {
        let file = dir.join(name);
        if let Some(text) = if_found(fs::read_to_string(&file)).with_context(|| format!("read {}", file.display()))? {
            return Ok(Some(text));
        }
    }
    Ok(None)
}

/// A cluster whose files are not written yet.
pub(super) struct NewCluster {
    pub(super) planned: PlannedCluster,
    pub(super) is_key_new: bool,
    /// A further file for the administrator's directory: its name and its text.
    pub(super) admin_file: Option<(&'static str, String)>,
}

/// Calls `plan` with the directories that the files of a new cluster are written to. Removes what an interrupted attempt has left.
pub(super) fn plan_bundles<T>(
    config: &ClusterConfig,
    plan: impl FnOnce(&ClusterConfig, NodeLocations<'_>) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let bundles = path(INCOMPLETE_BUNDLES_DIR);
    if if_found(fs::remove_dir_all(&bundles))?.is_some() {
        output::line("An earlier attempt was interrupted. If it showed a recovery key, that key is invalid.")?;
    }
    // Redirect the files of this machine, too, so that one rename commits everything.
    let mut config = config.clone();
    config.admin_dir = bundles.join(ADMIN_BUNDLE);
    let local_node = &mut config.nodes[0];
    local_node.state_dir = bundles.join(local_node.name.as_str());
    let locations = NodeLocations {
        local_nodes: &[local_node.name.to_string()],
        is_bundles_only: false,
        bundles: &bundles,
    };
    plan(&config, locations)
}

/// Creates all keys unless they exist: those of `restored`, or else of an empty cluster. Returns the recovery key if it is new.
pub(super) fn create(config: &ClusterConfig, restored: Option<NewCluster>) -> anyhow::Result<Option<String>> {
    let recovery_key = match (authority()?, restored) {
        (Some(_), _) => None,
        (None, Some(restored)) => write_bundles(restored)?,
        (None, None) => {
            warn_if_draft();
            write_bundles(plan_bundles(config, plan_empty_cluster)?)?
        }
    };
    if_found(rename(&path(BUNDLES_DIR).join(ADMIN_BUNDLE), &path(ADMIN_DIR)))
        .with_context(|| format!("create {}", path(ADMIN_DIR).display()))?;
    Ok(recovery_key)
}

fn plan_empty_cluster(config: &ClusterConfig, locations: NodeLocations<'_>) -> anyhow::Result<NewCluster> {
    let quota: Size = DEFAULT_QUOTA.parse().map_err(|error| anyhow!("{error}"))?;
    Ok(NewCluster {
        planned: bootstrap::prepare(config, locations, quota.limit(), SystemTime::now())?,
        is_key_new: true,
        admin_file: None,
    })
}

fn write_bundles(cluster: NewCluster) -> anyhow::Result<Option<String>> {
    let bundles = path(INCOMPLETE_BUNDLES_DIR);
    let recovery_key = cluster.is_key_new.then(|| cluster.planned.recovery_key().to_string());
    // The directory tells the next attempt that a key may have been shown.
    fs::create_dir(&bundles)?;
    if let Some(key) = &recovery_key {
        print_recovery_key("Recovery key, shown only in this run", key)?;
    }
    let write = || -> anyhow::Result<()> {
        cluster.planned.write()?;
        if let Some((name, text)) = &cluster.admin_file {
            bootstrap::save_secret(&bundles.join(ADMIN_BUNDLE).join(name), text)?;
        }
        Ok(rename(&bundles, &path(BUNDLES_DIR))?)
    };
    write().context(match recovery_key {
        Some(_) => "the cluster was not created, and the recovery key above is invalid",
        None => "the cluster was not created",
    })?;
    Ok(recovery_key)
}

/// Moves the bundle of a node to its machine.
pub(super) fn distribute(target: &Target) -> anyhow::Result<()> {
    let node = &target.host.node;
    let bundle = path(BUNDLES_DIR).join(node.as_str());
    if !target.facts.has_node() {
        ensure!(
            bundle.join(PLAN_FILE).exists(),
            "the machine has lost the keys that it was given: run holdfast node restore {node}"
        );
        let entries = fs::read_dir(&bundle)?.map(|entry| Ok(entry?.file_name().display().to_string()));
        let mut names = entries.collect::<io::Result<Vec<_>>>()?;
        names.sort_by_key(|name| name == PLAN_FILE);
        for name in names {
            let text = fs::read_to_string(bundle.join(&name))?;
            let destination = format!("{STATE_DIR}/{name}");
            target
                .machine
                .write_file(&destination, &text, "holdfast:holdfast", "600")?;
        }
    }
    if_found(fs::remove_dir_all(&bundle))?;
    // This fails while other bundles are left.
    let _ = fs::remove_dir(path(BUNDLES_DIR));
    Ok(())
}

/// Renames durably within [`CONFIG_DIR`].
fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    File::open(CONFIG_DIR)?.sync_all()
}

fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}
