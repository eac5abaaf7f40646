//! What the tests on the data of earlier releases share. Each function panics when it cannot do its job.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use cluster_config::{BootstrapPlan, Inventory};
use mail_model::Level;

use crate::process::Cluster;
use crate::process::client::retry_while_temporary;

/// The directory with the recordings of the repository.
pub fn released_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("released")
}

/// Archives in a directory.
pub fn archives(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir).unwrap_or_else(|error| panic!("{}: {error}", dir.display()));
    let paths = entries.map(|entry| entry.expect("an entry of a directory").path());
    let archives: Vec<_> = paths
        .filter(|path| path.to_string_lossy().ends_with(".tar.zst"))
        .collect();
    assert!(!archives.is_empty(), "there are no archives in {}", dir.display());
    archives
}

/// Panics with the standard error of a program that has failed.
pub fn assert_success(output: &Output) {
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

/// Raises the cluster to the highest level.
pub fn raise_level(cluster: &Cluster) {
    let keys = || {
        let inventory = Inventory::load(&cluster.node_dir(1)).expect("it is whole");
        inventory.map_or(0, |inventory| inventory.keys.len())
    };
    let level = cluster.tool_json(&["upgrade", "status"])["level"].as_u64();
    assert_eq!(keys() == 0, level < Some(Level::NODE_KEYS.0.into()));
    if level < Some(Level::LARGE_CLUSTERS.0.into()) {
        let is_refused = || {
            let stderr = cluster.tool(&["group", "resize", "--groups", "1024"]).stderr;
            let stderr = String::from_utf8_lossy(&stderr).into_owned();
            stderr.contains("this needs level 21").then_some(()).ok_or(stderr)
        };
        retry_while_temporary(|_| true, is_refused).expect("the refusal names the level");
    }
    assert_eq!(cluster.finish_upgrade(), u64::from(Level::MAX_SUPPORTED.0));
    let are_keys_registered = || (keys() == cluster.nodes().count()).then_some(()).ok_or(());
    retry_while_temporary(|()| true, are_keys_registered).expect("each node enters its key");
}

/// Makes a backup beside the cluster's directory, and returns its location.
pub fn back_up(cluster: &Cluster) -> String {
    let destination = cluster.dir().with_file_name("backup");
    fs::create_dir(&destination).expect("a directory can be made");
    let destination = destination.to_str().expect("UTF-8");
    assert_success(&cluster.tool(&["backup", "run", "--to", destination]));
    destination.to_owned()
}

/// Whether the cluster was created from a backup.
pub fn is_restored(cluster: &Cluster) -> bool {
    BootstrapPlan::load(&cluster.node_dir(1)).is_ok_and(|plan| plan.restored.is_some())
}

/// The part of a description of mail that a cluster must keep: all of it, except that a restore raises UIDNEXT.
pub fn comparable(description: &str, is_restored: bool) -> String {
    if !is_restored {
        return description.to_owned();
    }
    let parts = description.split(" UIDNEXT ");
    Vec::from_iter(parts.map(|part| part.trim_start_matches(|c: char| c.is_ascii_digit()))).join(" UIDNEXT")
}
