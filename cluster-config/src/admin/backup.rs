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
    /// The latest run.
    pub run_ms: Option<u64>,
    /// When the next run is due.
    pub next_run_ms: Option<u64>,
    /// All groups; empty without a destination.
    pub groups: Vec<BackupGroupRow>,
    /// Problems, one sentence each.
    pub troubles: Vec<String>,
}

/// The backup schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupScheduleRow {
    /// When a run begins, in minutes after midnight.
    pub at_minute: u32,
    /// The zone of that time.
    pub time_zone: String,
    /// Days between two runs.
    pub every_days: u32,
    /// Seconds between two segments of a group that changes.
    pub log_every_s: u32,
}

/// The archive's state for one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupGroupRow {
    /// Its number.
    pub group: u32,
    /// The index of the entry at which the archived log continues.
    pub archived_index: Option<u64>,
    /// The time of that entry.
    pub archived_ms: Option<u64>,
    /// How long later entries have waited to be archived, in seconds. A node without a replica reports 0.
    pub behind_s: u64,
    /// Its latest base.
    pub base: Option<BackupBaseRow>,
    /// Its latest gap.
    pub gap: Option<BackupGapRow>,
    /// The base that a node is writing now.
    pub running: Option<BackupRunningRow>,
    /// Why a node cannot archive it.
    pub error: Option<BackupErrorRow>,
}

/// A full snapshot of a group in the archive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupBaseRow {
    /// When it began.
    pub began_ms: u64,
    /// The latest run at that time.
    pub run_ms: u64,
    /// Bytes that it added to the destination.
    pub added_bytes: u64,
    /// Pieces of message bodies that are missing because no replica had an intact copy.
    #[serde(default)]
    pub missing_pieces: u64,
    /// Whether the node has not yet read the base back from the archive, or has failed to. If so, `missing_pieces` is
    /// meaningless. `None` from a node of release 0.11.0, which does not verify bases.
    #[serde(default)]
    pub is_unverified: Option<bool>,
}

/// A period for which the archive has no log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupGapRow {
    /// The time of the last archived state before the gap.
    pub after_ms: u64,
    /// The time of the base that ends the gap; absent until there is one.
    pub until_ms: Option<u64>,
}

/// A base that is being written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupRunningRow {
    /// The node that writes it.
    pub node: String,
    /// Bytes that it has added so far.
    pub added_bytes: u64,
}

/// A failure of one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupErrorRow {
    /// That node.
    pub node: String,
    /// The latest run when its attempt began.
    pub run_ms: u64,
    /// What failed.
    pub text: String,
}

/// The credential for a backup destination, in base64.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct BackupAccess(pub Password);

/// Gets the archive that this node finds at a destination. Fails if the archive is this cluster's and the node cannot write to
/// it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeArchive {
    /// The address of the destination.
    pub place: String,
    /// Its credential.
    pub secret: BackupAccess,
}
call!(ProbeArchive, "backup/reach", Option<ArchiveRow>);

/// The reply to [`ProbeArchive`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchiveRow {
    /// Whether it belongs to this cluster.
    pub is_ours: bool,
    /// The fingerprint of its backup key.
    pub key: u64,
    /// Its unique id, which differs even between archives with the same key.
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
    /// Its credential.
    pub secret: BackupAccess,
    /// The fingerprint of the backup key.
    pub key: u64,
    /// That key, sealed to the cluster's CA, in base64.
    pub secret_key: Password,
}
call!(change CreateArchive, "backup/make", ());

/// Sets the backup destination to an existing archive and starts a run. The reply identifies the run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetBackupDestination {
    /// The address of the destination.
    pub place: String,
    /// Its credential.
    pub secret: BackupAccess,
    /// The key for appending to the archive, in base64.
    pub secret_key: Password,
    /// The cluster's previous destination, as known to the caller.
    pub replaces: Option<String>,
}
call!(change SetBackupDestination, "backup/place", u64);

/// Starts a run. The reply identifies it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunBackup {}
call!(change RunBackup, "backup/run", u64);

/// Changes the given fields of the [`BackupScheduleRow`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScheduleBackup {
    /// Minutes after midnight.
    pub at_minute: Option<u32>,
    /// Days between two runs.
    pub every_days: Option<u32>,
    /// Seconds between two segments.
    pub log_every_s: Option<u32>,
}
call!(change ScheduleBackup, "backup/schedule", ());

/// Turns backup off. The archive is not deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StopBackup {}
call!(change StopBackup, "backup/stop", ());
