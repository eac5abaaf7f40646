//! Levels, as far as this node has to see to them: the directory knows its program, and the groups that are led from here take up
//! the level of the cluster. `docs/developer/levels.md` has the life of a level.

use std::collections::BTreeMap;

use directory::{Announce, Topology};
use mail_model::{GroupId, Level};

use super::Upkeep;

/// Levels as the directory had them at the last look.
#[derive(Clone, Default)]
pub(super) struct Levels {
    cluster: Level,
    groups: BTreeMap<GroupId, Level>,
}

impl Levels {
    pub(super) fn of(topology: &Topology) -> Self {
        let groups = topology.groups.iter().map(|info| (info.id, info.record.level));
        Self {
            cluster: topology.cluster.level,
            groups: groups.collect(),
        }
    }

    pub(super) fn of_group(&self, group: GroupId) -> Level {
        self.groups.get(&group).copied().unwrap_or_default()
    }
}

impl Upkeep {
    /// Has the directory say what this node's program knows. It also learns what the node's shelves say, since a directory that went
    /// on from an older replica may have forgotten that the cluster was raised.
    pub(super) async fn announce(&self, topology: &Topology) {
        let cluster = topology.cluster.mark();
        // A node that does not know it ends.
        self.replicator.hear_of_level(&cluster);
        let shelves = self.shelves.iter().filter_map(|shelf| shelf.in_use());
        let seen = shelves.map(|shelf| shelf.level()).max().unwrap_or_default();
        let program = env!("CARGO_PKG_VERSION");
        let mut nodes = topology.nodes.iter().map(|info| (info.id, &info.record));
        let is_known = nodes.any(|(id, record)| {
            id == self.node && record.knows == Some(self.knows) && record.program.as_deref() == Some(program)
        });
        if is_known && seen.level <= cluster.level {
            return;
        }
        let command = Announce {
            node: self.node,
            knows: self.knows,
            program: program.to_owned(),
            seen,
        };
        match self.directory.announce(command).await {
            Ok(mark) => self.replicator.hear_of_level(&mark),
            // The next look tries again.
            Err(error) => tracing::debug!(%error, "the directory does not know this program yet"),
        }
    }

    /// Has a group that is led from here take up the next level, if the cluster is at a higher one, and the directory know of it.
    pub(super) async fn take_up_level(&self, group: GroupId, levels: &Levels) {
        let noted = levels.of_group(group);
        if noted >= levels.cluster {
            return;
        }
        let outcome = match self.replicator.take_up_level(group, levels.cluster).await {
            Ok(Some(level)) if level > noted => {
                tracing::info!(%group, %level, "the group has taken up a level");
                let noting = self.directory.group_at_level(group, level).await;
                noting.map_err(|error| error.to_string())
            }
            Ok(_) => Ok(()),
            Err(reason) => Err(reason),
        };
        if let Err(reason) = outcome {
            tracing::debug!(%group, reason, "the group does not take up the next level yet");
        }
    }
}
