//! A script of level 10: the cluster writes a backup.

use cluster_directory::limits::{BACKUP_ERROR_BYTES_MAX, BACKUP_PLACE_BYTES_MAX};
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

fn place(address: &str, bytes: usize) -> BackupDestination {
    let (address, wrapped) = (address.to_owned(), vec![7; bytes]);
    BackupDestination { address, wrapped }
}

fn set(replaces: Option<BackupDestination>, place: BackupDestination, begins_run: bool) -> SetBackupDestination {
    SetBackupDestination {
        replaces,
        place,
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

fn at(number: u64) -> LogPosition {
    let (term, leader, index) = (2, ReplicaId(3), LogIndex(number));
    let (entry, time_ms) = (EntryId { term, leader, index }, 1_000 * number);
    LogPosition { entry, time_ms }
}

fn files(archived: u64, base: Option<u64>) -> BackupProgress {
    let base = base.map(|index| BackupBase {
        position: at(index),
        level: Level::BACKUP,
        run_ms: 4,
        began_ms: 5,
        added_bytes: 6,
    });
    BackupProgress {
        archived: Some(at(archived)),
        base,
        ..BackupProgress::default()
    }
}

fn backup(log: &mut Recorder) {
    log.changed(bootstrap_command());
    log.unchanged(StopBackup {});
    log.unchanged(BeginBackupRun { after_ms: None });
    log.changed(schedule([None, None, Some(1)]));
    log.changed(schedule([Some(1_439), Some(365), None]));
    log.unchanged(schedule([Some(1_440), None, None]));
    log.unchanged(schedule([None, Some(0), None]));
    log.unchanged(schedule([Some(0), None, Some(3_601)]));
    log.about("a place is set, and runs begin");
    log.unchanged(set(None, place("/a", BACKUP_PLACE_BYTES_MAX), true));
    log.changed(set(None, place("/a", 1), true));
    let epoch_ms = log.now_ms();
    log.unchanged(set(None, place("/b", 1), true));
    let after_ms = Some(epoch_ms);
    log.changed(BeginBackupRun { after_ms });
    log.unchanged(BeginBackupRun { after_ms });
    log.changed(BeginBackupRun { after_ms: None });

    let report = |node, news: BackupProgress| ReportBackup {
        epoch_ms,
        node: NodeId([node; 16]),
        groups: vec![(GroupId(999), news.clone()), (GroupId(1), news)],
    };
    let resume = |after: Option<u64>, index| ResumeBackupLog {
        epoch_ms,
        group: GroupId(1),
        after: after.map(at),
        at: at(index),
    };
    log.about("the log begins, and no position goes back");
    log.changed(resume(None, 10));
    log.unchanged(resume(None, 11));
    log.changed(report(1, files(20, Some(10))));
    log.changed(report(2, files(15, Some(9))));
    log.about("a node takes back only what it has said itself");
    let busy = BackupProgress {
        running_bytes: Some(8),
        error: Some((4, "€".repeat(BACKUP_ERROR_BYTES_MAX))),
        ..BackupProgress::default()
    };
    log.changed(report(1, busy));
    log.changed(report(2, BackupProgress::default()));
    log.changed(report(1, BackupProgress::default()));
    log.about("a gap is open until a base from its end on is complete");
    log.unchanged(resume(Some(20), 20));
    log.changed(resume(Some(20), 30));
    log.changed(resume(Some(35), 40));
    log.changed(report(1, files(50, Some(30))));
    log.changed(report(2, files(50, Some(45))));
    log.about("a new credential keeps the rows, and another place does not");
    log.changed(set(Some(place("/a", 1)), place("/a", 2), false));
    log.changed(report(1, files(60, None)));
    log.changed(set(Some(place("/a", 2)), place("/b", 2), true));
    log.unchanged(report(1, files(70, None)));
    log.unchanged(resume(None, 70));
    log.changed(StopBackup {});
}
