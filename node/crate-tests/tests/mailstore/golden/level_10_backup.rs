//! A script of level 10: the cluster writes a backup.

use cluster_directory::limits::{BACKUP_DESTINATION_BYTES_MAX, BACKUP_ERROR_BYTES_MAX};
use cluster_directory::testing::bootstrap_command;
use cluster_directory::{
    BackupBase, BackupDestination, BackupProgress, BeginBackupRun, ReportBackup, ResumeBackupLog, ScheduleBackup,
    SetBackupDestination, StopBackup,
};
use mail_model::{EntryId, GroupId, Level, LogIndex, LogPosition, NodeId, ReplicaId};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-10/directory-backup", Directory, backup)];

fn new_destination(address: &str, bytes: usize) -> BackupDestination {
    let (address, wrapped) = (address.to_owned(), vec![7; bytes]);
    BackupDestination {
        address,
        wrapped_secrets: wrapped,
    }
}

fn set(replaces: Option<BackupDestination>, place: BackupDestination, begins_run: bool) -> SetBackupDestination {
    SetBackupDestination {
        previous: replaces,
        destination: place,
        begins_run,
    }
}

fn schedule([at_minute, every_days, log_every_s]: [Option<u32>; 3]) -> ScheduleBackup {
    ScheduleBackup {
        at_minute,
        every_days,
        log_every_s,
    }
}

fn log_position(number: u64) -> LogPosition {
    let (term, leader, index) = (2, ReplicaId(3), LogIndex(number));
    let (entry, time_ms) = (EntryId { term, leader, index }, 1_000 * number);
    LogPosition { entry, time_ms }
}

fn backup_progress(archived: u64, base: Option<u64>) -> BackupProgress {
    let base = base.map(|index| BackupBase {
        position: log_position(index),
        level: Level::BACKUP,
        run_ms: 4,
        began_ms: 5,
        added_bytes: 6,
    });
    BackupProgress {
        archived: Some(log_position(archived)),
        base,
        ..BackupProgress::default()
    }
}

fn backup(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_unchanged(StopBackup {});
    log.expect_unchanged(BeginBackupRun { after_ms: None });
    log.expect_changed(schedule([None, None, Some(1)]));
    log.expect_changed(schedule([Some(1_439), Some(365), None]));
    log.expect_unchanged(schedule([Some(1_440), None, None]));
    log.expect_unchanged(schedule([None, Some(0), None]));
    log.expect_unchanged(schedule([Some(0), None, Some(3_601)]));
    log.describe("a place is set, and runs begin");
    log.expect_unchanged(set(None, new_destination("/a", BACKUP_DESTINATION_BYTES_MAX), true));
    log.expect_changed(set(None, new_destination("/a", 1), true));
    let epoch_ms = log.now_ms();
    log.expect_unchanged(set(None, new_destination("/b", 1), true));
    let after_ms = Some(epoch_ms);
    log.expect_changed(BeginBackupRun { after_ms });
    log.expect_unchanged(BeginBackupRun { after_ms });
    log.expect_changed(BeginBackupRun { after_ms: None });

    let report = |node, news: BackupProgress| ReportBackup {
        epoch_ms,
        node: NodeId([node; 16]),
        groups: vec![(GroupId(999), news.clone()), (GroupId(1), news)],
    };
    let resume = |after: Option<u64>, index| ResumeBackupLog {
        epoch_ms,
        group: GroupId(1),
        after: after.map(log_position),
        resume_position: log_position(index),
    };
    log.describe("the log begins, and no position goes back");
    log.expect_changed(resume(None, 10));
    log.expect_unchanged(resume(None, 11));
    log.expect_changed(report(1, backup_progress(20, Some(10))));
    log.expect_changed(report(2, backup_progress(15, Some(9))));
    log.describe("a node takes back only what it has said itself");
    let busy = BackupProgress {
        running_bytes: Some(8),
        error: Some((4, "€".repeat(BACKUP_ERROR_BYTES_MAX))),
        ..BackupProgress::default()
    };
    log.expect_changed(report(1, busy));
    log.expect_changed(report(2, BackupProgress::default()));
    log.expect_changed(report(1, BackupProgress::default()));
    log.describe("a gap is open until a base from its end on is complete");
    log.expect_unchanged(resume(Some(20), 20));
    log.expect_changed(resume(Some(20), 30));
    log.expect_changed(resume(Some(35), 40));
    log.expect_changed(report(1, backup_progress(50, Some(30))));
    log.expect_changed(report(2, backup_progress(50, Some(45))));
    log.describe("a new credential keeps the rows, and another place does not");
    log.expect_changed(set(Some(new_destination("/a", 1)), new_destination("/a", 2), false));
    log.expect_changed(report(1, backup_progress(60, None)));
    log.expect_changed(set(Some(new_destination("/a", 2)), new_destination("/b", 2), true));
    log.expect_unchanged(report(1, backup_progress(70, None)));
    log.expect_unchanged(resume(None, 70));
    log.expect_changed(StopBackup {});
}
