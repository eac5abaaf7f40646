//! Calls about the cluster's backup. Times are in milliseconds since 1970. A run is identified by its start time.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{BackupGroupRow, Password, Unanswered};

/// Gets the backup status known to one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetBackup {}

/// The reply to [`GetBackup`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupReport {
    /// The backup destination; absent if backup is off.
    pub place: Option<String>,
    /// The schedule.
    pub schedule: BackupScheduleRow,
    /// The start time of the latest run.
    pub run_ms: Option<u64>,
    /// When the next run is due.
    pub next_run_ms: Option<u64>,
    /// All groups; empty without a destination.
    pub groups: Vec<BackupGroupRow>,
    /// Problems, one sentence each.
    pub troubles: Vec<String>,
}

impl BackupReport {
    /// Merges the reports of several nodes. Only nodes with a replica of a group know that group's log lag. A base snapshot counts
    /// as verified if any node has read it back.
    pub fn merged(mut reports: impl Iterator<Item = Self>) -> Option<Self> {
        let mut merged = reports.next()?;
        for other in reports {
            for (row, other_row) in merged.groups.iter_mut().zip(other.groups) {
                row.behind_s = row.behind_s.max(other_row.behind_s);
                if let Some((base, other)) = row
                    .base
                    .as_mut()
                    .zip(other_row.base)
                    .filter(|(a, b)| a.began_ms == b.began_ms)
                {
                    base.missing_pieces = base.missing_pieces.max(other.missing_pieces);
                    base.is_unverified = base.is_unverified.into_iter().chain(other.is_unverified).min();
                }
            }
            merged.troubles.extend(other.troubles);
        }
        merged.troubles.sort();
        merged.troubles.dedup();
        Some(merged)
    }
}

/// Gets the backup status from all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetBackupStatus {}

/// The reply to [`GetBackupStatus`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupStatusReport {
    /// What the nodes know together.
    pub report: BackupReport,
    /// The nodes that did not answer.
    pub unanswered: Vec<Unanswered>,
}

/// The backup schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupScheduleRow {
    /// When a run begins, in minutes after midnight.
    pub at_minute: u32,
    /// The time zone of `at_minute`.
    pub time_zone: String,
    /// Days between two runs.
    pub every_days: u32,
    /// Seconds between two log segments of a group that is being changed.
    pub log_every_s: u32,
}

/// The credential for a backup destination, in base64.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct BackupAccess(pub Password);

/// Gets the archive that this node finds at a destination. Fails if the archive belongs to this cluster and the node cannot write
/// to the archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ProbeArchive {
    /// The address of the destination.
    pub place: String,
    /// The credential for the destination.
    pub secret: BackupAccess,
}

/// The reply to [`ProbeArchive`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ArchiveRow {
    /// Whether the archive belongs to this cluster.
    pub is_ours: bool,
    /// The fingerprint of the archive's backup key.
    pub key: u64,
    /// The archive's unique id, which differs even between archives with the same key.
    pub mark: String,
    /// Whether the destination overwrites files, as an S3 server does that ignores conditional writes.
    #[serde(default)]
    pub replaces_files: bool,
}

/// Creates an archive at an empty destination.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CreateArchive {
    /// The address of the destination.
    pub place: String,
    /// The credential for the destination.
    pub secret: BackupAccess,
    /// The fingerprint of the backup key.
    pub key: u64,
    /// The backup key, sealed to the cluster's CA, in base64.
    pub secret_key: Password,
}

/// Sets the backup destination to an existing archive and starts a run. The reply identifies the run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetBackupDestination {
    /// The address of the destination.
    pub place: String,
    /// The credential for the destination.
    pub secret: BackupAccess,
    /// The key for appending to the archive, in base64.
    pub secret_key: Password,
    /// The cluster's previous destination, as known to the caller.
    pub replaces: Option<String>,
}

/// Starts a run. The reply identifies the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RunBackup {}

/// Changes the given fields of the [`BackupScheduleRow`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ScheduleBackup {
    /// When a run begins, in minutes after midnight.
    pub at_minute: Option<u32>,
    /// Days between two runs.
    pub every_days: Option<u32>,
    /// Seconds between two log segments.
    pub log_every_s: Option<u32>,
}

/// Turns backup off. The archive is not deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StopBackup {}
