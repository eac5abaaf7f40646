//! The number of groups, and the number of replicas in each group.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The targets that administrators have set. A target that was never set is absent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SeatGoalRow {
    /// Replicas of each mail group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicas: Option<usize>,
    /// Voters of the directory.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub directory: Option<usize>,
    /// Mail groups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub groups: Option<usize>,
}

impl From<placement::SeatGoal> for SeatGoalRow {
    fn from(goal: placement::SeatGoal) -> Self {
        Self {
            replicas: goal.replicas,
            directory: goal.directory,
            groups: goal.groups,
        }
    }
}

/// A node's view of the directory of a resized cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SeatsReport {
    /// The targets.
    pub goal: SeatGoalRow,
    /// The numbers of all groups except those that are still being created. The sequence may have gaps.
    pub groups: Vec<u32>,
    /// This node's applied index in the directory's log. The report with the highest index wins.
    pub as_of: u64,
}
