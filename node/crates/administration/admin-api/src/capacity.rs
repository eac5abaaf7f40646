//! Calls about the use of space, and about the classes of shelves.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::CapacityReport;

/// Measures the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetCapacity {
    /// How many of the largest accounts to list.
    pub accounts: usize,
}

/// Lists the classes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListClasses {}

/// Sets or removes the class of shelves, groups and domains: of all, or of none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetClass {
    /// The class; `None` removes it.
    pub class: Option<String>,
    /// The shelves.
    pub shelves: Vec<String>,
    /// The mail groups.
    pub groups: Vec<u32>,
    /// The domains.
    pub domains: Vec<String>,
}

/// One class.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClassRow {
    /// Its name.
    pub class: String,
    /// The shelves that have it.
    pub shelves: Vec<String>,
    /// The groups that are bound to it.
    pub groups: Vec<u32>,
    /// The domains whose new accounts go to those groups.
    pub domains: Vec<String>,
}

/// Gets the measurement that the cluster has recorded last, if there is one. Unlike a new one, it takes no time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetRecordedCapacity {}

/// A recorded measurement.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RecordedCapacity {
    /// When it was made, in milliseconds since 1970.
    pub measured_ms: u64,
    /// The figures. They name no accounts.
    pub report: CapacityReport,
}
