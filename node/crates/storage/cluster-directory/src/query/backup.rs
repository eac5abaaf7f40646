//! Reads all backup rows from one view.

use std::collections::BTreeMap;

use mail_model::GroupId;
use minicbor::{Decode, Encode};
use replication::{KeyRange, ShelfError};

use crate::key;
use crate::record::{Backup, Group, GroupBackup, ReportEntries};
use crate::rows::{self, Rows};

/// The backup settings and the progress of every group, read from one view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct BackupState {
    /// The settings.
    #[n(0)]
    pub backup: Backup,
    /// Every group that has finished forming. Empty without a destination.
    #[n(1)]
    pub groups: BTreeMap<GroupId, GroupBackup>,
    /// See [`ReportEntries`].
    #[n(2)]
    pub reports: ReportEntries,
    /// When the directory was last recovered from one replica, in milliseconds since 1970. The recovery may have lost backup
    /// reports.
    #[n(3)]
    pub recovered_ms: Option<u64>,
}

/// `None` on a replica that has not applied the bootstrap entry yet.
pub(crate) fn backup(rows: &dyn Rows) -> Result<Option<BackupState>, ShelfError> {
    let Some(cluster) = rows::cluster(rows)? else {
        return Ok(None);
    };
    let mut state = BackupState {
        backup: rows::read(rows, key::BACKUP)?.unwrap_or_default(),
        groups: BTreeMap::new(),
        reports: rows::read(rows, key::BACKUP_REPORTS)?.unwrap_or_default(),
        recovered_ms: cluster.recovered_ms,
    };
    if state.backup.destination.is_some() {
        let forming = rows::seats(rows)?.forming;
        let groups = rows::list::<Group>(rows, &KeyRange::prefix(key::GROUPS), usize::MAX)?;
        let groups = groups.iter().filter_map(|(row, _)| key::last_u32(row).map(GroupId));
        let open_groups = groups.filter(|group| !forming.contains(group));
        state.groups = open_groups.map(|group| (group, GroupBackup::default())).collect();
        // One scan is much faster than a lookup for each of thousands of groups.
        for (row, progress) in rows::list(rows, &KeyRange::prefix(key::GROUP_BACKUPS), usize::MAX)? {
            if let Some(slot) = key::last_u32(&row).and_then(|group| state.groups.get_mut(&GroupId(group))) {
                *slot = progress;
            }
        }
    }
    Ok(Some(state))
}
