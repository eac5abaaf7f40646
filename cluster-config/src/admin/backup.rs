//! Calls about the cluster's backup. Times are in milliseconds since 1970. A run is identified by its start time.

use serde::{Deserialize, Serialize};

use super::{Call, Password};

/// Gets the backup status known to one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetBackup {}
call!(GetBackup, "backup/get", BackupReport);

/// The reply to [`GetBackup`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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

/// The backup in brief, for `holdfast status`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupSummary {
    /// The backup destination; absent if backup is off.
    pub place: Option<String>,
    /// When the oldest of the groups' latest base snapshots began; absent while some group has none.
    pub complete_ms: Option<u64>,
}

/// The backup schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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

/// The archive's state for one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupGapRow {
    /// The time of the last archived state before the gap.
    pub after_ms: u64,
    /// The time of the base snapshot that ends the gap; absent while the gap is open.
    pub until_ms: Option<u64>,
}

/// A base snapshot that is being written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupRunningRow {
    /// The node that writes the snapshot.
    pub node: String,
    /// Bytes that the snapshot has added to the destination so far.
    pub added_bytes: u64,
}

/// A failure of one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupErrorRow {
    /// The node that failed.
    pub node: String,
    /// The start time of the latest run when the failed attempt began.
    pub run_ms: u64,
    /// What failed.
    pub text: String,
}

/// The credential for a backup destination, in base64.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct BackupAccess(pub Password);

/// Gets the archive that this node finds at a destination. Fails if the archive belongs to this cluster and the node cannot write
/// to the archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeArchive {
    /// The address of the destination.
    pub place: String,
    /// The credential for the destination.
    pub secret: BackupAccess,
}
call!(ProbeArchive, "backup/reach", Option<ArchiveRow>);

/// The reply to [`ProbeArchive`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
call!(change CreateArchive, "backup/make", ());

/// Sets the backup destination to an existing archive and starts a run. The reply identifies the run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
call!(change SetBackupDestination, "backup/place", u64);

/// Starts a run. The reply identifies the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunBackup {}
call!(change RunBackup, "backup/run", u64);

/// Changes the given fields of the [`BackupScheduleRow`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScheduleBackup {
    /// When a run begins, in minutes after midnight.
    pub at_minute: Option<u32>,
    /// Days between two runs.
    pub every_days: Option<u32>,
    /// Seconds between two log segments.
    pub log_every_s: Option<u32>,
}
call!(change ScheduleBackup, "backup/schedule", ());

/// Turns backup off. The archive is not deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StopBackup {}
call!(change StopBackup, "backup/stop", ());
