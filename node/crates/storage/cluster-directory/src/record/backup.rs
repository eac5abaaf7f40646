//! Where the cluster writes its backup, and how far each group is archived. `docs/developer/backup.md` describes the states.
//!
//! Invariant: epochs and runs are identified by log timestamps. No identifier is reused, even if a recovered directory has lost
//! some of them.

use mail_model::{EntryId, Level, LogIndex, LogPosition, NodeId};
use minicbor::{Decode, Encode};

/// The settings of the backup. Times are in milliseconds since 1970.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Backup {
    /// `None` while the cluster writes no backup.
    #[n(0)]
    pub destination: Option<BackupDestination>,
    /// When the destination last changed. The rows of the groups belong to this epoch.
    #[n(1)]
    pub epoch_ms: u64,
    /// The schedule.
    #[n(2)]
    pub schedule: BackupSchedule,
    /// When the latest run began. Each group has to write a base snapshot for that run.
    #[n(3)]
    pub run_ms: u64,
}

/// The backup destination.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BackupDestination {
    /// The destination's address, as an administrator writes it.
    #[n(0)]
    pub address: String,
    /// The sealing key and the credential, encrypted in the same way as private keys.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub wrapped_secrets: Vec<u8>,
}

/// The backup schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BackupSchedule {
    /// When a run begins, in minutes after midnight in the time zone of the policy.
    #[n(0)]
    pub at_minute: u32,
    /// Days between two runs.
    #[n(1)]
    pub every_days: u32,
    /// Seconds between two segments of a group that changes.
    #[n(2)]
    pub log_every_s: u32,
}

impl Default for BackupSchedule {
    fn default() -> Self {
        Self {
            at_minute: 3 * 60,
            every_days: 1,
            log_every_s: 30,
        }
    }
}

/// The archive's state for one group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct GroupBackup {
    /// The position at which the archived log continues. It never decreases.
    #[n(0)]
    pub archived: Option<LogPosition>,
    /// The latest base snapshot.
    #[n(1)]
    pub base: Option<BackupBase>,
    /// The entry at which the archived log restarted. Set until a base snapshot from that point on is complete.
    #[n(2)]
    pub needs_base: Option<EntryId>,
    /// The latest gap.
    #[n(3)]
    pub gap: Option<BackupGap>,
    /// The base snapshot that a node is writing now.
    #[n(4)]
    pub running_base: Option<RunningBase>,
    /// Why a node cannot archive the group.
    #[n(5)]
    pub error: Option<BackupError>,
}

/// A complete base snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BackupBase {
    /// The log position of the snapshot's state.
    #[n(0)]
    pub position: LogPosition,
    /// The level of that state.
    #[n(1)]
    pub level: Level,
    /// The start time of the latest backup run when this snapshot began.
    #[n(2)]
    pub run_ms: u64,
    /// When the snapshot began, in milliseconds since 1970.
    #[n(3)]
    pub began_ms: u64,
    /// Bytes that the snapshot added to the destination.
    #[n(4)]
    pub added_bytes: u64,
}

/// A period for which the archive has no log. Both ends are log timestamps, in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BackupGap {
    /// The time of the last archived state before the gap.
    #[n(0)]
    pub after_ms: u64,
    /// The time of the base snapshot that ends the gap; `None` while the gap is open.
    #[n(1)]
    pub until_ms: Option<u64>,
}

/// A base snapshot that is being written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RunningBase {
    /// The node that writes the snapshot.
    #[n(0)]
    pub node: NodeId,
    /// Bytes that the snapshot has added so far.
    #[n(1)]
    pub added_bytes: u64,
    /// Time of the node's last report, in milliseconds since 1970.
    #[n(2)]
    pub reported_ms: u64,
}

/// A backup failure on one node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BackupError {
    /// The node that failed.
    #[n(0)]
    pub node: NodeId,
    /// The start time of the latest backup run when the node's attempt began.
    #[n(1)]
    pub run_ms: u64,
    /// What failed.
    #[n(2)]
    pub text: String,
}

/// The latest consecutive entries of the system group that are all backup reports. Such entries alone do not trigger a new
/// segment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ReportEntries {
    /// The index of the first of these entries.
    #[n(0)]
    pub first: LogIndex,
    /// The index of the last of these entries.
    #[n(1)]
    pub last: LogIndex,
}

impl GroupBackup {
    /// Records newly durable files. Older files change nothing, so a report may be late or duplicated.
    pub fn advance(&mut self, archived: Option<LogPosition>, base: Option<BackupBase>) {
        self.archived = self.archived.max(archived);
        let Some(base) = base else { return };
        let rank = |base: &BackupBase| (base.position, base.run_ms);
        if self.base.is_none_or(|old| rank(&old) < rank(&base)) {
            self.base = Some(base);
        }
        if self.needs_base.take_if(|from| *from <= base.position.entry).is_some()
            && let Some(gap) = &mut self.gap
        {
            gap.until_ms.get_or_insert(base.position.time_ms);
        }
    }

    /// Whether the log has a gap that no base snapshot has ended yet.
    #[must_use]
    pub fn has_open_gap(&self) -> bool {
        self.gap.is_some_and(|gap| gap.until_ms.is_none())
    }
}
