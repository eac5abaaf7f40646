//! Calls for upgrades: the levels that take a cluster from one release to the next, and the restart that makes a node run the
//! installed program. Every release supports all levels from 0 up to its own highest.

use mail_model::{Level, LevelMark};
use serde::{Deserialize, Serialize};

use super::{Call, Done};

/// Gets the allowed level, the level that each node supports, and each group's current level from the directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetUpgrade {}
call!(GetUpgrade, "upgrade", UpgradeReport);

/// The reply to [`GetUpgrade`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpgradeReport {
    /// The level that groups may adopt. Only [`RaiseLevel`] raises it, and nothing lowers it.
    pub allowed: LevelRow,
    /// Every node, with the version and level that it reported at its last start.
    pub nodes: Vec<NodeVersionRow>,
    /// Every group, the system group first.
    pub groups: Vec<GroupLevelRow>,
    /// The level after the allowed one, if the responding node supports it.
    #[serde(default)]
    pub next: Option<NextLevelRow>,
}

/// A level with the release that it needs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LevelRow {
    /// Its number.
    pub level: u32,
    /// The first release that supports it; absent for level 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub program: Option<String>,
}

impl From<LevelMark> for LevelRow {
    fn from(mark: LevelMark) -> Self {
        Self {
            level: mark.level.0,
            program: Some(mark.program).filter(|program| !program.is_empty()),
        }
    }
}

/// The version and level that a node reported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeVersionRow {
    /// Name of the node.
    pub node: String,
    /// The highest level that the node supports; absent if it has not reported one.
    #[serde(default)]
    pub knows: Option<u32>,
    /// Version of its program; absent like `knows`.
    #[serde(default)]
    pub program: Option<String>,
}

/// The current level of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupLevelRow {
    /// The group.
    pub group: u32,
    /// Its level.
    pub level: u32,
}

/// A level that the cluster may not use yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NextLevelRow {
    /// Its number.
    pub level: u32,
    /// The first release that supports it.
    pub program: String,
    /// What it changes: the end of a sentence that begins with "it brings".
    pub brings: String,
}

impl NextLevelRow {
    /// Describes a level. Returns `None` if the level is newer than this program.
    #[must_use]
    pub fn of(level: Level) -> Option<Self> {
        let info = level.info()?;
        Some(Self {
            level: level.0,
            program: info.program.to_owned(),
            brings: info.brings.to_owned(),
        })
    }
}

/// Allows the groups to adopt the next level. Older programs cannot run in the cluster after that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaiseLevel {
    /// The level after the allowed one.
    pub to: u32,
}
call!(change RaiseLevel, "upgrade/raise", Done);

/// Shuts the called node down gracefully. systemd then starts the installed program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestartNode {}
call!(change RestartNode, "node/restart", Done);
