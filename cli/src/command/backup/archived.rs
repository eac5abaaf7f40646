//! Compares an archive with the log positions that the cluster reports as archived. This detects a loss of the newest files when
//! their receipts are missing too.

use admin_api::{BackupGroupRow, GetBackup};
use backup_archive::destination::Address;
use backup_archive::{CheckReport, Fault, FaultKind};
use mail_model::GroupId;
use tokio::time::timeout;

use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::limits::STATUS_TIMEOUT;

/// The archived log position of each group, fetched before the archive is read.
pub(super) struct ArchivedPositions(Vec<BackupGroupRow>);

impl ArchivedPositions {
    /// Fetches the positions from the cluster. Returns an empty list if the cluster does not answer, or writes to another
    /// destination.
    pub(super) async fn fetch(global: &Global, destination: &Address) -> Self {
        let query = async {
            let client = AdminClient::new(global.cluster().ok()?).ok()?;
            let report = timeout(STATUS_TIMEOUT, client.call_any(&GetBackup {}))
                .await
                .ok()?
                .ok()?;
            (report.place? == destination.without_versions().to_string()).then_some(report.groups)
        };
        Self(query.await.unwrap_or_default())
    }

    /// Adds a fault for each group whose archived log ends too early, unless another fault or an open gap explains the early end.
    pub(super) fn compare(&self, report: &mut CheckReport) {
        for row in &self.0 {
            let latest = report.latest.get(&GroupId(row.group));
            let (Some(latest), Some(archived_index)) = (latest, row.archived_index) else {
                continue;
            };
            let folder = format!("groups/{}/", row.group);
            let is_explained = row.gap.is_some_and(|gap| gap.until_ms.is_none())
                || report.faults.iter().any(|fault| fault.file.starts_with(&folder));
            // After a recovery a later state may have a lower index.
            if !is_explained && latest.entry.index.0 < archived_index && Some(latest.time_ms) <= row.archived_ms {
                let (file, first) = (format!("{folder}log"), latest.entry.index.0 + 1);
                let flaw = FaultKind::LacksEntries {
                    first,
                    last: archived_index,
                };
                report.faults.push(Fault { file, kind: flaw });
            }
        }
    }
}
