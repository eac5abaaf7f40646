//! The level that a cluster may use.

use mail_model::LevelMark;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A level with the release that it needs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LevelRow {
    /// The level's number.
    pub level: u32,
    /// The first release that supports the level; absent for level 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub program: Option<String>,
}

impl From<LevelMark> for LevelRow {
    fn from(mark: LevelMark) -> Self {
        Self {
            level: mark.level.0,
            program: Some(mark.release).filter(|program| !program.is_empty()),
        }
    }
}
