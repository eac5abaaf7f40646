//! The number of groups, and of replicas in each.

use serde::{Deserialize, Serialize};

use super::Call;

/// Sets the numbers that it names. The cluster then works towards them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResizeGroups {
    /// The new numbers.
    #[serde(flatten)]
    pub goal: SeatGoalRow,
    /// The administrator accepts that groups lose voters.
    #[serde(default)]
    pub accept_risk: bool,
}
call!(change ResizeGroups, "group/resize", SeatGoalRow);

/// What administrators have asked for. A number that nobody has set is absent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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

/// What a node has read in the directory of a cluster that was resized.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatsReport {
    /// The goal.
    pub goal: SeatGoalRow,
    /// The numbers of all groups but the forming ones. Some numbers may be left out.
    pub groups: Vec<u32>,
    /// How far this node had applied the directory's log. The report with the highest number counts.
    pub as_of: u64,
}
