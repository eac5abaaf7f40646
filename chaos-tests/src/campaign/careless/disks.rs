//! Takes the directories of shelves away, and brings them back.
//!
//! Invariant: an absent shelf has an empty directory, so that only the guard can refuse its replacement.

use std::fmt;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;

use serde_json::Value;

use crate::process::{Cluster, wait_until};

/// The disk of a shelf.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Disk {
    pub(super) node: u16,
    pub(super) shelf: u16,
}

impl fmt::Display for Disk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}/shelf{}", self.node, self.shelf)
    }
}

impl Disk {
    /// Parses a name such as `n1/shelf2`.
    pub(super) fn named(name: &str) -> Option<Self> {
        let (node, shelf) = name.strip_prefix('n')?.split_once("/shelf")?;
        Some(Self {
            node: node.parse().ok()?,
            shelf: shelf.parse().ok()?,
        })
    }

    /// The disk of a replica in the output of `holdfast status`.
    pub(super) fn of_replica(replica: &Value) -> Option<Self> {
        Self::named(&format!("{}/{}", replica["node"].as_str()?, replica["shelf"].as_str()?))
    }

    fn mount_point(self, cluster: &Cluster) -> PathBuf {
        cluster.dir().join(self.to_string())
    }

    fn unplugged_dir(self, cluster: &Cluster) -> PathBuf {
        self.mount_point(cluster).with_extension("unplugged")
    }

    fn is_in_use(self, cluster: &Cluster) -> bool {
        let report = cluster.tool_json(&["shelf", "show", &self.to_string()]);
        report["state"] == "healthy" || report["state"] == "suspect"
    }

    pub(super) fn unplug(self, cluster: &mut Cluster) {
        fs::rename(self.mount_point(cluster), self.unplugged_dir(cluster)).expect("the shelf can be moved");
        // An open database would create its next files in the empty directory.
        wait_until(&format!("{self} has failed"), || {
            !cluster.is_running(self.node) || !self.is_in_use(cluster)
        });
        // A shelf that was on a disk of its own is replaced only on another one.
        let created = match cluster.mount_new_disk(self.node, self.shelf) {
            Some(new_disk) => symlink(new_disk, self.mount_point(cluster)),
            None => fs::create_dir(self.mount_point(cluster)),
        };
        created.expect("the shelf's path is free");
    }

    /// Deletes the data of an unplugged disk.
    pub(super) fn destroy(self, cluster: &Cluster) {
        fs::remove_dir_all(self.unplugged_dir(cluster)).expect("the old shelf can be deleted");
    }

    /// Whether a new shelf is in the place of an unplugged disk.
    pub(super) fn is_replaced(self, cluster: &Cluster) -> bool {
        let mut entries = fs::read_dir(self.mount_point(cluster)).expect("the mount point exists");
        entries.next().is_some()
    }

    pub(super) fn plug_in(self, cluster: &Cluster) {
        assert!(!self.is_replaced(cluster), "{self} has a new shelf");
        fs::remove_dir_all(self.mount_point(cluster)).expect("the directory or link can be removed");
        fs::rename(self.unplugged_dir(cluster), self.mount_point(cluster)).expect("the shelf can be moved");
    }
}
