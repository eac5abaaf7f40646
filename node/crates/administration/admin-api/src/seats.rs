//! The call that changes the number of groups, and the number of replicas in each group.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::SeatGoalRow;

/// Sets the given targets. The cluster then converges on those targets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ResizeGroups {
    /// The new targets.
    #[serde(flatten)]
    pub goal: SeatGoalRow,
    /// The administrator accepts that groups lose voters.
    #[serde(default)]
    pub accept_risk: bool,
}
