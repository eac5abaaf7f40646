//! This node's part in level upgrades. The node announces its release to the directory, and raises the groups that it leads to
//! the level of the cluster. `docs/developer/levels.md` describes the life cycle of a level.

use std::collections::BTreeMap;

use cluster_directory::{Part, Read, ReportVersion, Topology, TrackVersions};
use mail_model::{GroupId, Level};
use replication::GroupClient;

use super::Upkeep;

/// The levels, as last read from the directory.
#[derive(Clone, Default)]
pub(super) struct Levels {
    cluster: Level,
    groups: BTreeMap<GroupId, Level>,
}

impl Levels {
    pub(super) fn from_topology(topology: &Topology) -> Self {
        let groups = topology.groups.iter().map(|info| (info.id, info.record.level));
        Self {
            cluster: topology.cluster.level,
            groups: groups.collect(),
        }
    }

    pub(super) fn group_level(&self, group: GroupId) -> Level {
        self.groups.get(&group).copied().unwrap_or_default()
    }

    /// Whether the directory lists a group below the cluster's level.
    pub(super) fn is_behind(&self, group: GroupId) -> bool {
        self.group_level(group) < self.cluster
    }
}

impl Upkeep {
    /// Announces to the directory the highest level that this release supports. Also reports the level of the node's shelves,
    /// because a directory that was recovered from an older replica may have lost an upgrade of the cluster.
    pub(super) async fn report_version(&self, topology: &Topology) {
        let cluster = topology.cluster.level_mark();
        // A node that does not support this level exits.
        self.replicator.record_level(&cluster);
        let shelves = self.shelves.iter().filter_map(|shelf| shelf.in_use());
        let highest_shelf_level = shelves.map(|shelf| shelf.level()).max().unwrap_or_default();
        let release = env!("CARGO_PKG_VERSION");
        let mut nodes = topology.nodes.iter().map(|info| (info.id, &info.record));
        let is_recorded = nodes.any(|(id, record)| {
            id == self.node
                && record.supported_level == Some(self.supported_level)
                && record.release.as_deref() == Some(release)
        });
        if is_recorded && highest_shelf_level.level <= cluster.level {
            return;
        }
        let command = ReportVersion {
            node: self.node,
            supported_level: self.supported_level,
            release: release.to_owned(),
            shelf_level: highest_shelf_level,
        };
        match self.directory.report_version(command).await {
            Ok(cluster_level) => self.replicator.record_level(&cluster_level),
            // The next pass retries.
            Err(error) => {
                tracing::debug!(%error, "failed to announce this node's release to the directory, will retry")
            }
        }
    }

    /// Has the directory count its changes once its level allows that, if this node leads it.
    pub(super) async fn track_versions(&self) {
        if self.replicator.leads(GroupId::SYSTEM)
            && self.directory.has_versions()
            && self.directory.version(&[Part::Topology], Read::Local).await == Ok(None)
            && let Err(error) = self.directory.change(TrackVersions {}).await
        {
            tracing::debug!(%error, "failed to make the directory count its changes, will retry");
        }
    }

    /// Raises a group that this node leads to the cluster's level, one level at a time. Records only the last level in the
    /// directory: a new group starts at level 0, and each record makes all nodes read the topology.
    pub(super) async fn raise_group_level(&self, group: GroupId, levels: &Levels) {
        if !levels.is_behind(group) {
            return;
        }
        let recorded = levels.group_level(group);
        let mut level = recorded;
        while level < levels.cluster {
            match self.replicator.raise_level(group, levels.cluster).await {
                Ok(Some(reached)) if reached > level => level = reached,
                Ok(_) => break,
                Err(reason) => {
                    tracing::debug!(%group, reason, "cannot raise the level of a group yet");
                    break;
                }
            }
        }
        if level > recorded {
            tracing::info!(%group, %level, "raised the level of a group");
            if let Err(error) = self.directory.record_group_level(group, level).await {
                tracing::debug!(%group, %error, "failed to record the level of a group, will retry");
            }
        }
    }
}
