//! The use and growth of space. Shelves are named `node/shelf`.

use placement::NodeLoss;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The reply to `GetCapacity`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CapacityReport {
    /// Every shelf that has ever been measured.
    pub shelves: Vec<ShelfCapacityRow>,
    /// The sums of the shelves of each class.
    pub classes: Vec<ClassCapacityRow>,
    /// The largest domains first.
    pub domains: Vec<DomainCapacityRow>,
    /// The largest accounts first.
    pub accounts: Vec<AccountSizeRow>,
    /// Every node.
    pub nodes: Vec<NodeLossRow>,
    /// What needs attention.
    pub warnings: Vec<CapacityWarning>,
    /// The groups that have more mail than is advised. That is no warning.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub large_groups: Vec<u32>,
    /// The shelves and groups that did not answer. Their figures are older, or missing.
    pub unmeasured: Vec<String>,
}

/// The space of one or several shelves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SpaceRow {
    /// The usable size of the file system.
    pub size_bytes: u64,
    /// The bytes in use there, by anybody.
    pub used_bytes: u64,
    /// The bytes of the replicas' mail, before compression.
    pub mail_bytes: u64,
    /// The usual change of `used_bytes` in a day; absent while the history is too short.
    pub growth_bytes: Option<i64>,
    /// The days until mail is refused at this growth; absent without growth.
    pub days_until_full: Option<u64>,
}

impl SpaceRow {
    /// The used part in percent, rounded up as `df` does.
    #[must_use]
    pub fn used_percent(&self) -> u64 {
        self.used_bytes.saturating_mul(100).div_ceil(self.size_bytes.max(1))
    }
}

/// One shelf.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ShelfCapacityRow {
    /// The shelf.
    pub shelf: String,
    /// Its class.
    pub class: Option<String>,
    /// Its space.
    #[serde(flatten)]
    pub space: SpaceRow,
}

/// The shelves of one class.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClassCapacityRow {
    /// The class; absent for the shelves without one.
    pub class: Option<String>,
    /// Their space.
    #[serde(flatten)]
    pub space: SpaceRow,
}

/// The accounts whose primary address is in one domain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainCapacityRow {
    /// The domain.
    pub domain: String,
    /// The bytes of one copy of their mail.
    pub mail_bytes: u64,
    /// The usual change in a day; absent while the history is too short.
    pub growth_bytes: Option<i64>,
}

/// One account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AccountSizeRow {
    /// Its primary address.
    pub address: String,
    /// Its group.
    pub group: u32,
    /// The bytes of its mail, deleted mail, cards and events.
    pub mail_bytes: u64,
}

/// What the permanent loss of a node would mean.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeLossRow {
    /// The node.
    pub node: String,
    /// Whether the others could rebuild its replicas.
    pub loss: NodeLoss,
}

/// A problem with space or classes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum CapacityWarning {
    /// A shelf will soon be full.
    FullSoon {
        /// The shelf.
        shelf: String,
        /// The days that are left.
        days: u64,
    },
    /// For each of these nodes, the others lack the space to rebuild its replicas.
    NoSpaceForLoss {
        /// The nodes.
        nodes: Vec<String>,
    },
    /// Replicas are lost or unreachable, and no shelf has the space to rebuild them.
    NoSpaceForRebuild {
        /// Their groups.
        groups: Vec<u32>,
        /// The bytes of mail, before compression, for which space is lacking.
        lacking_bytes: u64,
    },
    /// Groups have replicas outside their class, and no shelf of the class can take them.
    ClassUnmet {
        /// The class.
        class: String,
        /// The groups.
        groups: Vec<u32>,
    },
    /// A warning of a later release.
    #[serde(other)]
    Unknown,
}

/// The space of a shelf, as its node measures it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ShelfSpaceRow {
    /// The shelf's name on its node.
    pub name: String,
    /// The usable size of its file system.
    pub size_bytes: u64,
    /// The bytes in use there.
    pub used_bytes: u64,
    /// The bytes that can be added before the shelf stops accepting replicas. Shelves on one file system divide them.
    pub spare_bytes: u64,
    /// The weight that is written in the node's cluster file.
    pub written_weight: Option<u32>,
}
