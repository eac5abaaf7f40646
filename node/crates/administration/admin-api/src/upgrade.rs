//! Calls for upgrades: the levels that take a cluster from one release to the next, and the restart that makes a node run the
//! installed release. Every release supports all levels from 0 up to its own highest level.

use mail_model::Level;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::LevelRow;

/// The message for a call or command that needs a higher level than the cluster has.
#[must_use]
pub fn level_needed(level: Level) -> String {
    format!(
        "this needs level {level}: holdfast upgrade finish brings it, and holdfast upgrade status says how to get there"
    )
}

/// Gets the allowed level, the level that each node supports, and each group's current level from the directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetUpgrade {}

/// The reply to [`GetUpgrade`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UpgradeReport {
    /// The level that groups may adopt. Only [`RaiseLevel`] raises this level, and nothing lowers it.
    pub allowed: LevelRow,
    /// Every node, with the version and level that it reported at its last start.
    pub nodes: Vec<NodeVersionRow>,
    /// Every group, the system group first.
    pub groups: Vec<GroupLevelRow>,
    /// The level after the allowed level, if the responding node supports it.
    #[serde(default)]
    pub next: Option<NextLevelRow>,
}

/// The version and level that a node reported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeVersionRow {
    /// Name of the node.
    pub node: String,
    /// The highest level that the node supports; absent if the node has not reported a level.
    #[serde(default)]
    pub knows: Option<u32>,
    /// The release that the node runs; absent whenever `knows` is absent.
    #[serde(default)]
    pub program: Option<String>,
}

/// The current level of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GroupLevelRow {
    /// The group.
    pub group: u32,
    /// The level that the group has adopted.
    pub level: u32,
}

/// A level that the cluster may not use yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NextLevelRow {
    /// The level's number.
    pub level: u32,
    /// The first release that supports the level.
    pub program: String,
    /// What the level changes, phrased as the end of a sentence that begins with "it brings".
    pub brings: String,
}

impl NextLevelRow {
    /// Describes a level. Returns `None` if the level is newer than this release.
    #[must_use]
    pub fn for_level(level: Level) -> Option<Self> {
        let info = level.info()?;
        Some(Self {
            level: level.0,
            program: info.release.to_owned(),
            brings: info.summary.to_owned(),
        })
    }
}

/// Allows the groups to adopt the next level. Older releases cannot run in the cluster after that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RaiseLevel {
    /// The level to allow, which follows the currently allowed level.
    pub to: u32,
}

/// Shuts the called node down gracefully. systemd then starts the installed release.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RestartNode {}
