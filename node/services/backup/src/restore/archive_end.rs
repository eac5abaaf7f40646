//! Distinguishes a point in time that is not archived yet from a point after which nothing changed. The archive's files cannot
//! show the difference, because an idle group writes no files.

use cluster_directory::BackupState;
use mail_model::{GroupId, LogPosition};
use mailstore::limits::READ_TIMEOUT;
use node_base::clock::now_ms;
use node_base::replicator::NodeReplicator;
use replication::GroupClient;

use super::job::format_exact_time;
use crate::limits::BACKUP_LOG_LAG_MAX;

/// The archive that the cluster writes to, with its state in the directory when the job was submitted.
pub struct LiveArchive {
    /// The backup settings and the progress of every group when the job was submitted.
    pub state: BackupState,
    /// This node's access to the groups of the running cluster.
    pub replicator: NodeReplicator,
}

impl LiveArchive {
    /// Whether a mail group has changed between its archived `state` and `moment_ms`.
    pub(super) async fn lacks_changes(&self, group: GroupId, state: LogPosition, moment_ms: u64) -> bool {
        let archived = self.state.groups.get(&group).and_then(|row| row.archived);
        if archived.is_some_and(|archived| archived.entry > state.entry) {
            return false;
        }
        // Without a majority the restore fails later, and says why.
        let latest = self.replicator.read_index(group, READ_TIMEOUT).await;
        if !latest.is_ok_and(|latest| latest.0 > state.entry.index.0) {
            return false;
        }
        for reader in self.replicator.backup_readers(group) {
            if let Ok(Some(next)) = reader.entries_after(state, 1).await {
                return next.first_ms <= moment_ms;
            }
        }
        // No local replica knows the time of the next change. An old change would be archived by now.
        let wait_ms = 1_000 * (self.interval_s() + BACKUP_LOG_LAG_MAX.as_secs());
        now_ms() < moment_ms.saturating_add(wait_ms)
    }

    fn interval_s(&self) -> u64 {
        self.state.backup.schedule.log_every_s.into()
    }
}

/// Describes where an archive ends, and when to retry if the cluster writes to it.
pub(super) fn describe_end(end_ms: u64, live: Option<&LiveArchive>) -> String {
    let advice = live.map(|live| format!("; try again in {} s", live.interval_s()));
    format!(
        "the archive ends at {}{}",
        format_exact_time(end_ms),
        advice.unwrap_or_default()
    )
}
