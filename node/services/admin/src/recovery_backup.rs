//! Decides whether a mail group is recovered from its backup (DESIGN D31). `recovery.rs` runs the recovery.
//!
//! Invariants
//! - The backup is used only if its state is newer than every copy that answers.
//! - It is replayed before any replica is given up. If it has lost the newest archived changes, the caller has to accept that.
//! - The backup key exists only in the memory of the call and of its copy.

use admin_api::RecoverGroupFromBackup;
use backup::{ArchivedCopy, check_archived_state};
use backup_archive::Reader;
use cluster_directory::Read;
use mail_model::{EntryId, GroupId, LogPosition};
use replication::CopySource;

use super::failure::ApiError;
use super::{CallContext, restore};

/// A group's backup that is newer than all its replicas.
pub(super) struct BackupSource {
    reader: Reader,
    group: GroupId,
    /// The latest state, going by the names of the archive's files.
    pub(super) latest: LogPosition,
    /// The state that the replay has to reach. `None` if the caller accepts an older one.
    required: Option<LogPosition>,
}

impl BackupSource {
    /// Returns `None` if the copy that ends at `newest_copy` has everything that the archive has.
    pub(super) async fn find(
        node: &CallContext,
        call: &RecoverGroupFromBackup,
        newest_copy: Option<EntryId>,
    ) -> Result<Option<Self>, ApiError> {
        let (group, place) = (GroupId(call.recover.group), &call.archive.place);
        // The tool takes a refusal to mean that the group needs no recovery.
        let archive = restore::open(node, &call.archive)
            .await
            .map_err(ApiError::unavailable)?;
        if archive.label().cluster != node.local.plan.cluster {
            return Err(ApiError::unavailable(format!(
                "{place} is the backup of another cluster"
            )));
        }
        let latest = archive.history(group).await.map_err(ApiError::unavailable)?.latest();
        if latest.is_none() && newest_copy.is_none() && !call.recover.allow_empty {
            return Err(ApiError::unavailable(format!(
                "no copy of group {group} answers, and {place} has no backup of it"
            )));
        }
        let Some(latest) = latest.filter(|latest| Some(latest.entry) > newest_copy) else {
            return Ok(None);
        };
        let state = node.directory.backup(Read::Local).await?;
        let archived = state.groups.get(&group).and_then(|row| row.archived);
        let required = if call.accept_gap {
            None
        } else {
            archived.max(Some(latest))
        };
        check_archived_state(latest, required, newest_copy).map_err(ApiError::unavailable)?;
        let key = call.key_password.0.parse().map_err(ApiError::unavailable)?;
        let reader = Reader::new(archive, key).map_err(ApiError::unavailable)?;
        Ok(Some(Self {
            reader,
            group,
            latest,
            required,
        }))
    }

    /// Replays the archive, and changes nothing. Damaged files may leave an older state than their names promised.
    pub(super) async fn replay(&self, node: &CallContext) -> Result<ArchivedCopy, String> {
        let copy = node.restores.replay_latest(&self.reader, self.group).await;
        let copy = copy.map_err(|error| format!("its backup cannot be replayed: {error}"))?;
        // A replica may have come back meanwhile.
        let newest_copy = node.local.replicator.survey_copies(self.group).await.newest();
        check_archived_state(copy.last(), self.required, newest_copy)?;
        Ok(copy)
    }
}
