//! The state of the cluster's backup. Times are in milliseconds since 1970. A run is identified by its start time.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The backup in brief, for `holdfast status`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupSummary {
    /// The backup destination; absent if backup is off.
    pub place: Option<String>,
    /// When the oldest of the groups' latest base snapshots began; absent while some group has none.
    pub complete_ms: Option<u64>,
}

/// The archive's state for one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupGroupRow {
    /// The group's number.
    pub group: u32,
    /// The index of the entry at which the archived log continues.
    pub archived_index: Option<u64>,
    /// The time of that entry.
    pub archived_ms: Option<u64>,
    /// How long later entries have waited to be archived, in seconds. A node without a replica reports 0.
    pub behind_s: u64,
    /// The group's latest base snapshot.
    pub base: Option<BackupBaseRow>,
    /// The group's latest gap.
    pub gap: Option<BackupGapRow>,
    /// The base snapshot that a node is writing now.
    pub running: Option<BackupRunningRow>,
    /// Why a node cannot archive the group.
    pub error: Option<BackupErrorRow>,
}

/// A base snapshot: the full state of a group in the archive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupBaseRow {
    /// When writing the snapshot began.
    pub began_ms: u64,
    /// The start time of the latest run when the snapshot began.
    pub run_ms: u64,
    /// Bytes that the snapshot added to the destination.
    pub added_bytes: u64,
    /// Pieces of message bodies that are missing because no replica had an intact copy.
    #[serde(default)]
    pub missing_pieces: u64,
    /// Whether the node has not yet read the base snapshot back from the archive, or has failed to. If so, `missing_pieces` is
    /// meaningless. `None` from a node of release 0.11.0, which does not verify base snapshots.
    #[serde(default)]
    pub is_unverified: Option<bool>,
}

/// A period for which the archive has no log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupGapRow {
    /// The time of the last archived state before the gap.
    pub after_ms: u64,
    /// The time of the base snapshot that ends the gap; absent while the gap is open.
    pub until_ms: Option<u64>,
}

/// A base snapshot that is being written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupRunningRow {
    /// The node that writes the snapshot.
    pub node: String,
    /// Bytes that the snapshot has added to the destination so far.
    pub added_bytes: u64,
}

/// A failure of one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupErrorRow {
    /// The node that failed.
    pub node: String,
    /// The start time of the latest run when the failed attempt began.
    pub run_ms: u64,
    /// What failed.
    pub text: String,
}
