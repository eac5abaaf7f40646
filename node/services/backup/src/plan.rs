//! Decides what a node does for the backup of one group. No I/O, no clock.
//!
//! It is safe for two nodes to write at once, so the delays here only avoid duplicate work. The exception is [`LogLoss::Purged`],
//! where the delay stops a replica from leaving a gap while another replica still has the entries.

use std::time::Duration;

use cluster_directory::{Backup, GroupBackup, ReportEntries};
use mail_model::{Level, LogIndex, NodeId};
use replication::timeline_of;

use super::limits::{BACKUP_BACKLOG_ENTRIES_MAX, BACKUP_GAP_DELAY, BACKUP_RANKS_MAX, BACKUP_TAKEOVER_DELAY};

/// Why the replicas of this node cannot continue the archived log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LogLoss {
    /// Another replica may still have the entries.
    Purged,
    /// No replica has the entries.
    Recovered,
}

/// The planning inputs for one group that has a replica here.
pub(super) struct PlanInputs<'a> {
    pub(super) backup: &'a Backup,
    /// Includes what this node has written but not yet reported.
    pub(super) row: &'a GroupBackup,
    /// The range of log entries that are backup reports. Set only for the system group.
    pub(super) reports: Option<ReportEntries>,
    pub(super) node: NodeId,
    pub(super) rank: usize,
    /// Whether no other node has a replica.
    pub(super) is_single_node: bool,
    pub(super) applied: LogIndex,
    /// Whether a local replica started after the archived position. It may lack that log, and may replace a replica that has it.
    pub(super) has_new_replica: bool,
    pub(super) level: Level,
    /// Why the log cannot be continued here, and the time since this node detected that.
    pub(super) log_loss: Option<(LogLoss, Duration)>,
}

/// How long each condition has lasted.
#[derive(Clone, Copy, Debug)]
pub(super) struct WaitTimes {
    /// How long entries have been pending while the archived position has not moved.
    pub(super) log: Duration,
    /// How long a base snapshot has been due while no other node has worked on it.
    pub(super) base: Duration,
    /// The time since this node last archived the log.
    pub(super) since_log: Duration,
}

impl PlanInputs<'_> {
    /// Whether the replica has entries that are worth a segment. After a recovery its index may be lower than the archived one.
    pub(super) fn has_entries(&self) -> bool {
        let Some(archived) = self.row.archived.map(|position| position.entry.index) else {
            return false;
        };
        let are_reports = self.reports.is_some_and(|reports| {
            reports.first.0 <= archived.0 + 1 && archived < self.applied && self.applied <= reports.last
        });
        self.applied != archived && (!are_reports || self.is_urgent())
    }

    fn is_urgent(&self) -> bool {
        let archived = self.row.archived.map_or(self.applied, |position| position.entry.index);
        self.has_new_replica || self.applied.0.saturating_sub(archived.0) >= BACKUP_BACKLOG_ENTRIES_MAX
    }

    /// Whether the archive needs a new base snapshot.
    pub(super) fn is_base_due(&self) -> bool {
        let (Some(base), Some(archived)) = (self.row.base, self.row.archived) else {
            return true;
        };
        self.row.needs_base.is_some()
            || self.log_loss.is_some_and(|(lost, _)| lost == LogLoss::Recovered)
            || base.run_ms < self.backup.run_ms
            || base.level < self.level
            || timeline_of(base.position.entry) < timeline_of(archived.entry)
    }

    /// Whether another node is writing a base snapshot.
    pub(super) fn is_claimed(&self) -> bool {
        self.row.running_base.is_some_and(|running| running.node != self.node)
    }

    /// Whether this node accepts a gap for entries that it has purged. By then every other node has had a chance to archive them.
    /// A node that reports an error may have the entries and only be unable to write them.
    pub(super) fn accepts_gap(&self) -> bool {
        let is_other_failing = self.row.error.as_ref().is_some_and(|error| error.node != self.node);
        let takeover_time = self.log_interval() + takeover_delay(BACKUP_RANKS_MAX) + BACKUP_TAKEOVER_DELAY;
        let gap_delay = match (self.is_single_node, is_other_failing) {
            (true, _) => Duration::ZERO,
            (false, false) => takeover_time,
            (false, true) => takeover_time + BACKUP_GAP_DELAY,
        };
        self.log_loss
            .is_some_and(|(lost, since)| lost == LogLoss::Purged && since >= gap_delay)
    }

    /// Whether this node archives the log now.
    pub(super) fn wants_log(&self, waited: WaitTimes) -> bool {
        let interval = if self.is_urgent() {
            Duration::ZERO
        } else {
            self.log_interval()
        };
        let may_start = self.is_first_rank() || waited.log >= interval + takeover_delay(self.rank);
        self.has_entries() && self.log_loss.is_none() && may_start && waited.since_log >= interval
    }

    /// Whether this node should start a base snapshot now.
    pub(super) fn wants_base(&self, waited: WaitTimes) -> bool {
        let may_start = self.is_first_rank() || waited.base >= takeover_delay(self.rank);
        !self.is_claimed()
            && match self.log_loss {
                Some((LogLoss::Purged, _)) => self.accepts_gap(),
                _ => self.is_base_due() && may_start,
            }
    }

    fn is_first_rank(&self) -> bool {
        self.rank == 0 || self.is_single_node
    }

    fn log_interval(&self) -> Duration {
        Duration::from_secs(self.backup.schedule.log_every_s.into())
    }
}

/// How long a replica of this rank waits for those ranked before it.
fn takeover_delay(rank: usize) -> Duration {
    BACKUP_TAKEOVER_DELAY.saturating_mul(u32::try_from(rank.min(BACKUP_RANKS_MAX)).unwrap_or(u32::MAX))
}

#[cfg(test)]
mod tests {
    use cluster_directory::{BackupBase, BackupError, RunningBase};
    use mail_model::{EntryId, LogPosition};
    use replication::limits::RECOVERY_TERM_GAP;

    use super::*;

    const OTHER: NodeId = NodeId([2; 16]);

    /// A group that is archived up to entry 100, with a base snapshot of the latest run. Times are in seconds.
    struct Case {
        run_ms: u64,
        row: GroupBackup,
        reports: Option<(u64, u64)>,
        rank: usize,
        is_alone: bool,
        applied: u64,
        has_newcomer: bool,
        level: Level,
        lost: Option<(LogLoss, u64)>,
        waited: u64,
        since_log: u64,
    }

    fn position_at(term: u64, index: u64) -> LogPosition {
        let entry = EntryId {
            term,
            index: LogIndex(index),
            ..EntryId::default()
        };
        LogPosition { entry, time_ms: 0 }
    }

    fn other_fails(case: &mut Case) {
        let (node, run_ms, text) = (OTHER, 0, String::new());
        case.row.error = Some(BackupError { node, run_ms, text });
    }

    fn other_writes(case: &mut Case) {
        case.row.running_base = Some(RunningBase {
            node: OTHER,
            added_bytes: 0,
            reported_ms: 0,
        });
    }

    fn decision(change: fn(&mut Case)) -> &'static str {
        let mut case = Case {
            run_ms: 1,
            row: GroupBackup::default(),
            reports: None,
            rank: 0,
            is_alone: false,
            applied: 100,
            has_newcomer: false,
            level: Level(10),
            lost: None,
            waited: 0,
            since_log: 30,
        };
        let base = BackupBase {
            position: position_at(1, 50),
            level: Level(10),
            run_ms: 1,
            began_ms: 0,
            added_bytes: 0,
        };
        case.row.advance(Some(position_at(1, 100)), Some(base));
        change(&mut case);
        let reports = case.reports.map(|(first, last)| (LogIndex(first), LogIndex(last)));
        let inputs = PlanInputs {
            backup: &Backup {
                run_ms: case.run_ms,
                ..Backup::default()
            },
            row: &case.row,
            reports: reports.map(|(first, last)| ReportEntries { first, last }),
            node: NodeId([1; 16]),
            rank: case.rank,
            is_single_node: case.is_alone,
            applied: LogIndex(case.applied),
            has_new_replica: case.has_newcomer,
            level: case.level,
            log_loss: case.lost.map(|(lost, since)| (lost, Duration::from_secs(since))),
        };
        let [log, base, since_log] = [case.waited, case.waited, case.since_log].map(Duration::from_secs);
        let waited = WaitTimes { log, base, since_log };
        match (
            inputs.wants_log(waited),
            inputs.wants_base(waited),
            inputs.accepts_gap(),
        ) {
            (false, false, _) => "",
            (true, false, _) => "log",
            (true, true, _) => "both",
            (false, true, false) => "base",
            (false, true, true) => "gap",
        }
    }

    type Row = (&'static str, fn(&mut Case));

    fn check(cases: &[Row]) {
        for (number, (expected, change)) in cases.iter().enumerate() {
            assert_eq!(decision(*change), *expected, "case {number}");
        }
    }

    #[test]
    fn first_rank_archives_on_schedule_and_others_after_their_delay() {
        check(&[
            ("", |_| {}),
            ("log", |it| it.applied = 101),
            ("log", |it| it.applied = 99),
            ("", |it| (it.applied, it.since_log) = (101, 29)),
            ("log", |it| (it.applied, it.since_log, it.has_newcomer) = (101, 0, true)),
            ("log", |it| {
                (it.applied, it.since_log) = (100 + BACKUP_BACKLOG_ENTRIES_MAX, 0)
            }),
            ("", |it| (it.applied, it.rank, it.waited) = (101, 1, 39)),
            ("log", |it| (it.applied, it.rank, it.waited) = (101, 1, 40)),
            ("", |it| (it.applied, it.rank, it.waited) = (101, 2, 49)),
            ("log", |it| (it.applied, it.rank, it.waited) = (101, 60, 80)),
            ("log", |it| (it.applied, it.rank, it.is_alone) = (101, 1, true)),
        ]);
    }

    #[test]
    fn report_entries_alone_start_no_segment_until_there_are_many() {
        check(&[
            ("", |it| (it.applied, it.reports) = (105, Some((101, 105)))),
            ("", |it| (it.applied, it.reports) = (105, Some((90, 106)))),
            ("log", |it| (it.applied, it.reports) = (105, Some((102, 105)))),
            ("log", |it| (it.applied, it.reports) = (106, Some((101, 105)))),
            ("log", |it| (it.applied, it.reports) = (95, Some((90, 95)))),
            ("log", |it| (it.applied, it.reports) = (9_000, Some((101, 9_000)))),
        ]);
    }

    #[test]
    fn new_run_level_or_recovery_triggers_a_base_on_one_node() {
        check(&[
            ("base", |it| it.row = GroupBackup::default()),
            ("base", |it| it.run_ms = 2),
            ("both", |it| (it.run_ms, it.applied) = (2, 101)),
            ("base", |it| it.level = Level(11)),
            ("", |it| it.level = Level(9)),
            ("base", |it| {
                it.row.archived = Some(position_at(RECOVERY_TERM_GAP + 1, 100))
            }),
            ("base", |it| it.row.needs_base = Some(position_at(1, 100).entry)),
            ("base", |it| (it.applied, it.lost) = (90, Some((LogLoss::Recovered, 0)))),
            ("", |it| (it.run_ms, it.rank, it.waited) = (2, 1, 9)),
            ("base", |it| (it.run_ms, it.rank, it.waited) = (2, 1, 10)),
            ("", |it| (it.run_ms, ()) = (2, other_writes(it))),
        ]);
    }

    #[test]
    fn purged_replica_accepts_a_gap_only_after_all_takeover_delays() {
        check(&[
            ("", |it| {
                (it.applied, it.run_ms, it.lost) = (900, 2, Some((LogLoss::Purged, 89)))
            }),
            ("gap", |it| it.lost = Some((LogLoss::Purged, 90))),
            ("gap", |it| (it.is_alone, it.lost) = (true, Some((LogLoss::Purged, 0)))),
            ("", |it| {
                (it.lost, ()) = (Some((LogLoss::Purged, 3_000)), other_fails(it))
            }),
            ("gap", |it| {
                (it.lost, ()) = (Some((LogLoss::Purged, 4_000)), other_fails(it))
            }),
        ]);
    }
}
