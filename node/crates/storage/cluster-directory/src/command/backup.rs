//! The backup commands. `docs/developer/backup.md` says who sends them.
//!
//! | command | effect |
//! |---|---|
//! | `SetBackupDestination` with a new address, `StopBackup` | start a new epoch and delete the groups' rows. Reports from another epoch are rejected |
//! | `BeginBackupRun` | makes a base due for every group |
//! | `ResumeBackupLog` | moves a group's position to a frozen state, unless another node got further. A gap is then open if the group was archived before |
//! | `ReportBackup` | records a node's durable segments and bases, running bases and errors |
//!
//! Reports alone produce no segment, so an idle cluster stays idle.
//!
//! Invariants
//! - A node's report about one destination never applies to another destination.
//! - Only [`ResumeBackupLog`] restarts a group's archived log. The group then needs a base snapshot from that point on.

use mail_model::{GroupId, Level, LogIndex, LogPosition, NodeId};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, StateTxn};

use super::ChangeReply;
use crate::limits::{BACKUP_DAYS_MAX, BACKUP_DESTINATION_BYTES_MAX, BACKUP_ERROR_BYTES_MAX, BACKUP_LOG_INTERVAL_S_MAX};
use crate::record::{
    Backup, BackupBase, BackupDestination, BackupError, BackupGap, GroupBackup, ReportEntries, RunningBase,
};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Sets the backup destination. A new address starts a new epoch; the same address only updates the key and credential.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetBackupDestination {
    /// The current destination, as the sender read it.
    #[n(0)]
    pub previous: Option<BackupDestination>,
    /// The new destination.
    #[n(1)]
    pub destination: BackupDestination,
    /// Whether to also start a backup run.
    #[n(2)]
    pub begins_run: bool,
}

/// Turns backup off. The schedule is retained.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StopBackup {}

/// Changes the given fields of the [`crate::BackupSchedule`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ScheduleBackup {
    /// The start time of a run, in minutes after midnight.
    #[n(0)]
    pub at_minute: Option<u32>,
    /// Days between two runs.
    #[n(1)]
    pub every_days: Option<u32>,
    /// Seconds between two log segments.
    #[n(2)]
    pub log_every_s: Option<u32>,
}

/// Begins a backup run.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BeginBackupRun {
    /// For a scheduled run, the time of the latest run that the sender has read. This keeps two leaders from starting two runs.
    #[n(0)]
    pub after_ms: Option<u64>,
}

/// Resumes the archived log of a group at a later state, because no replica has the entries before that state.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ResumeBackupLog {
    /// The [`Backup::epoch_ms`] that the sender is working in.
    #[n(0)]
    pub epoch_ms: u64,
    /// The group.
    #[n(1)]
    pub group: GroupId,
    /// The position at which the sender's archiving stopped; `None` if the archive has nothing of the group. The command is
    /// rejected if another node has archived further.
    #[n(2)]
    pub after: Option<LogPosition>,
    /// The state of which the sender now writes a base snapshot.
    #[n(3)]
    pub resume_position: LogPosition,
}

/// Reports one node's backup progress.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReportBackup {
    /// The [`Backup::epoch_ms`] that the node is working in.
    #[n(0)]
    pub epoch_ms: u64,
    /// The node.
    #[n(1)]
    pub node: NodeId,
    /// The progress of each group. Unknown groups are ignored.
    #[n(2)]
    pub groups: Vec<(GroupId, BackupProgress)>,
}

/// One node's backup progress for one group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct BackupProgress {
    /// The end of the node's latest durable segment.
    #[n(0)]
    pub archived: Option<LogPosition>,
    /// The node's latest durable base snapshot.
    #[n(1)]
    pub base: Option<BackupBase>,
    /// Bytes that the node's running base snapshot has added. `None` clears the node's earlier report.
    #[n(2)]
    pub running_bytes: Option<u64>,
    /// [`BackupError::run_ms`] and the text of the node's failure. `None` clears the node's earlier report.
    #[n(3)]
    pub error: Option<(u64, String)>,
}

impl SetBackupDestination {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut backup = load_settings(txn, applied)?;
        if self.destination.address.len() + self.destination.wrapped_secrets.len() > BACKUP_DESTINATION_BYTES_MAX {
            return Err(
                Rejection::too_many("octets of a place with its credential", BACKUP_DESTINATION_BYTES_MAX).into(),
            );
        }
        if backup.destination != self.previous {
            return Err(Rejection::BackupChanged.into());
        }
        if self
            .previous
            .as_ref()
            .is_none_or(|old| old.address != self.destination.address)
        {
            begin_epoch(txn, &mut backup, applied)?;
        }
        if self.begins_run {
            backup.run_ms = next_timestamp(backup.run_ms, applied);
        }
        backup.destination = Some(self.destination.clone());
        Ok(store(txn, &backup))
    }
}

impl StopBackup {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut backup = load_settings(txn, applied)?;
        backup.destination.take().ok_or(Rejection::NoBackup)?;
        begin_epoch(txn, &mut backup, applied)?;
        Ok(store(txn, &backup))
    }
}

impl ScheduleBackup {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut backup = load_settings(txn, applied)?;
        let schedule = &mut backup.schedule;
        let (minutes, days, seconds) = (0..=24 * 60 - 1, 1..=BACKUP_DAYS_MAX, 1..=BACKUP_LOG_INTERVAL_S_MAX);
        for (field, new, range, what) in [
            (
                &mut schedule.at_minute,
                self.at_minute,
                minutes,
                "minutes after midnight",
            ),
            (&mut schedule.every_days, self.every_days, days, "days between two runs"),
            (
                &mut schedule.log_every_s,
                self.log_every_s,
                seconds,
                "seconds between two segments of the log",
            ),
        ] {
            *field = new.unwrap_or(*field);
            if !range.contains(field) {
                let (what, (least, most)) = (what.to_owned(), range.into_inner());
                return Err(Rejection::BadBackupSchedule { what, least, most }.into());
            }
        }
        Ok(store(txn, &backup))
    }
}

impl BeginBackupRun {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut backup = load_settings(txn, applied)?;
        backup.destination.as_ref().ok_or(Rejection::NoBackup)?;
        if self.after_ms.is_some_and(|after_ms| after_ms != backup.run_ms) {
            return Err(Rejection::BackupChanged.into());
        }
        backup.run_ms = next_timestamp(backup.run_ms, applied);
        Ok(store(txn, &backup))
    }
}

impl ResumeBackupLog {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_epoch(txn, applied, self.epoch_ms)?;
        let row = group_row(txn, self.group)?
            .filter(|row| row.archived <= self.after && self.after < Some(self.resume_position));
        let mut row = row.ok_or(Rejection::BackupChanged)?;
        if let Some(after) = self.after.filter(|_| !row.has_open_gap()) {
            let (after_ms, until_ms) = (after.time_ms, None);
            row.gap = Some(BackupGap { after_ms, until_ms });
        }
        (row.archived, row.needs_base) = (Some(self.resume_position), Some(self.resume_position.entry));
        rows::write(txn, key::group_backup(self.group), &row);
        Ok(ChangeReply::Done)
    }
}

impl ReportBackup {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_epoch(txn, applied, self.epoch_ms)?;
        let node = self.node;
        for (group, progress) in &self.groups {
            let Some(mut row) = group_row(txn, *group)? else {
                continue;
            };
            row.advance(progress.archived, progress.base);
            let running = progress.running_bytes.map(|added_bytes| RunningBase {
                node,
                added_bytes,
                reported_ms: applied.log_time_ms,
            });
            row.running_base = running.or(row.running_base.filter(|old| old.node != node));
            let error = progress.error.as_ref().map(|(run_ms, text)| BackupError {
                node,
                run_ms: *run_ms,
                text: text[..text.floor_char_boundary(BACKUP_ERROR_BYTES_MAX)].to_owned(),
            });
            row.error = error.or(row.error.filter(|old| old.node != node));
            rows::write(txn, key::group_backup(*group), &row);
        }
        let previous_reports: Option<ReportEntries> = rows::read(txn, key::BACKUP_REPORTS)?;
        let previous_reports =
            previous_reports.filter(|previous_reports| LogIndex(previous_reports.last.0 + 1) == applied.index);
        let (first, last) = (
            previous_reports.map_or(applied.index, |previous_reports| previous_reports.first),
            applied.index,
        );
        rows::write(txn, key::BACKUP_REPORTS.to_vec(), &ReportEntries { first, last });
        Ok(ChangeReply::Done)
    }
}

fn load_settings(txn: &StateTxn<'_>, applied: &AppliedAt) -> Result<Backup, CommandError> {
    if applied.level < Level::BACKUP {
        let reason = format!("it needs level {}", Level::BACKUP);
        return Err(Rejection::Unreadable { reason }.into());
    }
    Ok(rows::read(txn, key::BACKUP)?.unwrap_or_default())
}

fn ensure_epoch(txn: &StateTxn<'_>, applied: &AppliedAt, epoch_ms: u64) -> Result<(), CommandError> {
    let backup = load_settings(txn, applied)?;
    if backup.destination.is_some() && backup.epoch_ms == epoch_ms {
        Ok(())
    } else {
        Err(Rejection::BackupChanged.into())
    }
}

/// The group's backup row, or `None` if there is no such group.
fn group_row(txn: &StateTxn<'_>, group: GroupId) -> Result<Option<GroupBackup>, CommandError> {
    let row = rows::read(txn, &key::group_backup(group))?;
    Ok(rows::group(txn, group)?.map(|_| row.unwrap_or_default()))
}

fn begin_epoch(txn: &mut StateTxn<'_>, backup: &mut Backup, applied: &AppliedAt) -> Result<(), CommandError> {
    for (row, _) in rows::list::<GroupBackup>(txn, &KeyRange::prefix(key::GROUP_BACKUPS), usize::MAX)? {
        txn.delete(row);
    }
    backup.epoch_ms = next_timestamp(backup.epoch_ms, applied);
    Ok(())
}

fn next_timestamp(before_ms: u64, applied: &AppliedAt) -> u64 {
    applied.log_time_ms.max(before_ms.saturating_add(1))
}

fn store(txn: &mut StateTxn<'_>, backup: &Backup) -> ChangeReply {
    rows::write(txn, key::BACKUP.to_vec(), backup);
    ChangeReply::Done
}

#[cfg(test)]
mod tests {
    use mail_model::EntryId;

    use super::*;
    use crate::query::{BackupState, backup};
    use crate::testing::Replica;

    const GROUP: GroupId = GroupId(1);

    fn state(replica: &Replica) -> BackupState {
        backup(&replica.view()).unwrap().unwrap()
    }

    fn row(replica: &Replica) -> GroupBackup {
        state(replica).groups[&GROUP].clone()
    }

    fn position(index: u64) -> LogPosition {
        let entry = EntryId {
            index: LogIndex(index),
            ..EntryId::default()
        };
        LogPosition { entry, time_ms: index }
    }

    fn set(replica: &Replica, address: &str, wrapped: u8) -> SetBackupDestination {
        let (address, wrapped) = (address.to_owned(), vec![wrapped]);
        SetBackupDestination {
            previous: state(replica).backup.destination,
            destination: BackupDestination {
                address,
                wrapped_secrets: wrapped,
            },
            begins_run: true,
        }
    }

    fn replica_with_destination() -> Replica {
        let mut replica = Replica::bootstrapped().at_level(Level::BACKUP);
        replica.apply_ok(set(&replica, "/a", 1));
        replica
    }

    fn report(replica: &Replica, node: u8, progress: BackupProgress) -> ReportBackup {
        ReportBackup {
            epoch_ms: state(replica).backup.epoch_ms,
            node: NodeId([node; 16]),
            groups: vec![(GROUP, progress)],
        }
    }

    fn files(archived: u64, base: Option<u64>) -> BackupProgress {
        let base = base.map(|index| BackupBase {
            position: position(index),
            level: Level::BACKUP,
            run_ms: 0,
            began_ms: 0,
            added_bytes: 0,
        });
        BackupProgress {
            archived: Some(position(archived)),
            base,
            ..BackupProgress::default()
        }
    }

    fn resume(replica: &Replica, after: Option<u64>, index: u64) -> ResumeBackupLog {
        ResumeBackupLog {
            epoch_ms: state(replica).backup.epoch_ms,
            group: GROUP,
            after: after.map(position),
            resume_position: position(index),
        }
    }

    #[test]
    fn new_credential_keeps_progress_and_new_destination_rejects_old_reports() {
        let mut replica = replica_with_destination();
        let (late, stale) = (report(&replica, 1, files(9, Some(9))), set(&replica, "/c", 1));
        replica.apply_ok(late.clone());
        replica.apply_ok(report(&replica, 2, files(5, Some(5))));
        replica.apply_ok(set(&replica, "/a", 2));
        let original_row = row(&replica);
        assert_eq!(
            (original_row.archived, original_row.base.unwrap().position),
            (Some(position(9)), position(9))
        );
        assert_eq!(replica.apply_rejected(stale), Rejection::BackupChanged);
        replica.apply_ok(set(&replica, "/b", 2));
        assert_eq!(replica.apply_rejected(late), Rejection::BackupChanged);
        assert_eq!(row(&replica), GroupBackup::default());
        replica.apply_ok(StopBackup {});
        assert_eq!(
            replica.apply_rejected(BeginBackupRun { after_ms: None }),
            Rejection::NoBackup
        );
    }

    #[test]
    fn gap_stays_open_until_a_later_base_completes() {
        let mut replica = replica_with_destination();
        replica.apply_ok(resume(&replica, None, 10));
        assert_eq!(
            replica.apply_rejected(resume(&replica, None, 11)),
            Rejection::BackupChanged
        );
        replica.apply_ok(report(&replica, 1, files(20, Some(10))));
        assert_eq!((row(&replica).gap, row(&replica).needs_base), (None, None));
        assert_eq!(
            replica.apply_rejected(resume(&replica, Some(15), 30)),
            Rejection::BackupChanged
        );
        replica.apply_ok(resume(&replica, Some(20), 30));
        replica.apply_ok(resume(&replica, Some(30), 40));
        replica.apply_ok(report(&replica, 1, files(50, Some(30))));
        assert!(row(&replica).has_open_gap());
        replica.apply_ok(report(&replica, 1, files(50, Some(45))));
        let (after_ms, until_ms) = (20, Some(45));
        assert_eq!(row(&replica).gap, Some(BackupGap { after_ms, until_ms }));
    }

    #[test]
    fn node_clears_only_its_own_error_and_other_entries_end_a_report_run() {
        let mut replica = replica_with_destination();
        let failed = BackupProgress {
            error: Some((0, "é".repeat(BACKUP_ERROR_BYTES_MAX))),
            ..BackupProgress::default()
        };
        replica.apply_ok(report(&replica, 1, failed));
        replica.apply_ok(report(&replica, 2, files(5, None)));
        assert_eq!(row(&replica).error.unwrap().text.len(), BACKUP_ERROR_BYTES_MAX);
        let ReportEntries { first, last } = state(&replica).reports;
        assert_eq!(first.0 + 1, last.0);
        replica.add_domain("a.org");
        replica.apply_ok(report(&replica, 1, BackupProgress::default()));
        assert_eq!(row(&replica).error, None);
        assert_eq!(state(&replica).reports.first.0, last.0 + 2);
    }

    #[test]
    fn backup_commands_are_rejected_below_their_level() {
        let rejection = Replica::bootstrapped()
            .at_level(Level(9))
            .apply_rejected(ScheduleBackup::default());
        assert!(matches!(rejection, Rejection::Unreadable { .. }));
    }
}
