//! The backup status as this node sees it, for administrators and metrics.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use cluster_config::admin::{
    BackupBaseRow, BackupErrorRow, BackupGapRow, BackupGroupRow, BackupRunningRow, BackupSummary, group_list,
};
use cluster_directory::{BackupState, GroupBackup};
use mail_model::{GroupId, LogPosition};
use membership::context::NodeContext;
use metrics::gauge;
use node_base::names::Names;

use super::limits::{BACKUP_CLAIM_TTL, BACKUP_LOG_LAG_MAX, BACKUP_RUN_LAG_MAX};
use super::readback::ReadbackResults;

/// A snapshot of the backup status on this node.
#[derive(Clone, Debug, Default)]
pub struct BackupSnapshot {
    /// The backup settings and the progress of every group.
    pub state: BackupState,
    /// How long entries of the local replicas have waited to be archived, in seconds.
    pub behind_s: BTreeMap<GroupId, u64>,
    /// The latest results of reading the base snapshots back.
    pub(super) readback_results: ReadbackResults,
    /// Since when this node has seen a group without a base snapshot, in milliseconds since 1970.
    lacks_base_since_ms: Option<u64>,
}

/// Drops the errors and claims of dead or removed nodes, which cannot withdraw them.
pub fn without_absent_nodes(local: &NodeContext, mut state: BackupState, now_ms: u64) -> BackupState {
    let (health, inventory) = (local.replicator.health(), local.machines.current());
    let is_absent = |node| health.dead.contains(&node) || inventory.has_removed(node);
    let is_old = |reported_ms| Duration::from_millis(now_ms.saturating_sub(reported_ms)) >= BACKUP_CLAIM_TTL;
    for row in state.groups.values_mut() {
        row.error.take_if(|error| is_absent(error.node));
        row.running_base
            .take_if(|running| is_absent(running.node) || is_old(running.reported_ms));
    }
    state
}

impl BackupSnapshot {
    /// Returns the snapshot that follows this one.
    pub fn next_snapshot(&self, state: BackupState, behind_s: BTreeMap<GroupId, u64>, now_ms: u64) -> Self {
        let lacks_base = state.groups.values().any(|row| row.base.is_none());
        let since_ms = self.lacks_base_since_ms.unwrap_or(now_ms).max(state.backup.epoch_ms);
        Self {
            state,
            behind_s,
            readback_results: self.readback_results.clone(),
            lacks_base_since_ms: lacks_base.then_some(since_ms),
        }
    }

    /// How many body pieces the latest base snapshot of a group lacks, or why it cannot be read. `None` until this node has tried
    /// to read it.
    fn readback_result(&self, group: GroupId) -> Option<&Result<u64, String>> {
        let (reading, base) = (self.readback_results.get(&group)?, self.state.groups.get(&group)?.base?);
        (reading.base == base).then_some(&reading.missing_pieces)
    }

    /// Whether this node has tried to read back the base snapshots that `state` names, or later ones.
    pub fn has_read_back(&self, state: &BackupState) -> bool {
        state.groups.iter().all(|(group, row)| {
            let read = self.readback_results.get(group).map(|reading| reading.base);
            read.map(|base| (base.position, base.run_ms)) >= row.base.map(|base| (base.position, base.run_ms))
        })
    }

    /// Describes the problems of the latest base snapshots.
    fn base_problems(&self) -> impl Iterator<Item = String> {
        let readings = || {
            self.state
                .groups
                .keys()
                .filter_map(|group| Some((group.0, self.readback_result(*group)?)))
        };
        let unreadable = readings().find_map(|(group, reading)| {
            let reason = reading.as_ref().err()?;
            Some(format!(
                "the latest backup of group {group} fails verification: {reason}"
            ))
        });
        let lacking = readings().filter(|(_, reading)| matches!(reading, Ok(1..)));
        let lacking = Vec::from_iter(lacking.map(|(group, _)| group));
        let lacking = (!lacking.is_empty()).then(|| {
            format!(
                "the backup of {} lacks message bodies that no replica has whole: holdfast check --mail names the messages",
                group_list(lacking)
            )
        });
        unreadable.into_iter().chain(lacking)
    }

    /// The groups whose archived log lags far behind the schedule.
    pub fn late_groups(&self) -> BTreeSet<GroupId> {
        let allowed_s = self.log_interval_s() + BACKUP_LOG_LAG_MAX.as_secs();
        let late = self.behind_s.iter().filter(|(_, behind_s)| **behind_s > allowed_s);
        late.map(|(group, _)| *group).collect()
    }

    /// The last archived position of each group whose archived log is late or cannot be written.
    pub fn stalled_groups(&self) -> BTreeMap<GroupId, LogPosition> {
        let (late, rows) = (self.late_groups(), self.state.groups.iter());
        let stalled = rows.filter(|(group, row)| late.contains(group) || row.error.is_some());
        stalled
            .filter_map(|(group, row)| Some((*group, row.archived?)))
            .collect()
    }

    /// Describes each problem in one sentence. Nodes that see the same problem produce the same text.
    pub fn problems(&self, names: &Names, now_ms: u64) -> Vec<String> {
        let rows = || self.state.groups.values();
        let failing = rows()
            .filter_map(|row| row.error.as_ref())
            .max_by_key(|error| error.run_ms);
        let failing = failing.map(|error| {
            format!(
                "node {} cannot write the backup: {}",
                names.node(error.node),
                error.text
            )
        });
        let others = [
            (
                self.age_s(now_ms) > self.run_interval_s() + BACKUP_RUN_LAG_MAX.as_secs(),
                "the backup is older than its schedule allows",
            ),
            (!self.late_groups().is_empty(), "the backup lacks the latest changes"),
            (
                rows().any(GroupBackup::has_open_gap),
                "the backup has a gap that no base has ended yet",
            ),
        ];
        let others = others.into_iter().filter(|(applies, _)| *applies);
        failing
            .into_iter()
            .chain(self.base_problems())
            .chain(others.map(|(_, text)| text.to_owned()))
            .collect()
    }

    /// The backup in brief.
    pub fn summary(&self) -> BackupSummary {
        let bases = self.state.groups.values().map(|row| row.base.map(|base| base.began_ms));
        BackupSummary {
            place: self
                .state
                .backup
                .destination
                .as_ref()
                .map(|place| place.address.clone()),
            // `None` sorts first.
            complete_ms: bases.min().flatten(),
        }
    }

    /// One row for each group.
    pub fn rows(&self, names: &Names) -> Vec<BackupGroupRow> {
        let row = |(group, row): (&GroupId, &GroupBackup)| BackupGroupRow {
            group: group.0,
            archived_index: row.archived.map(|position| position.entry.index.0),
            archived_ms: row.archived.map(|position| position.time_ms),
            behind_s: self.behind_s.get(group).copied().unwrap_or(0),
            base: row.base.map(|base| BackupBaseRow {
                began_ms: base.began_ms,
                run_ms: base.run_ms,
                added_bytes: base.added_bytes,
                missing_pieces: self
                    .readback_result(*group)
                    .and_then(|read| read.clone().ok())
                    .unwrap_or(0),
                is_unverified: Some(!matches!(self.readback_result(*group), Some(Ok(_)))),
            }),
            gap: row.gap.map(|gap| BackupGapRow {
                after_ms: gap.after_ms,
                until_ms: gap.until_ms,
            }),
            running: row.running_base.map(|running| BackupRunningRow {
                node: names.node(running.node),
                added_bytes: running.added_bytes,
            }),
            error: row.error.as_ref().map(|error| BackupErrorRow {
                node: names.node(error.node),
                run_ms: error.run_ms,
                text: error.text.clone(),
            }),
        };
        self.state.groups.iter().map(row).collect()
    }

    /// Sets the gauges. All are 0 without a backup.
    #[allow(clippy::cast_precision_loss, reason = "a level is shown, not counted with")]
    pub fn update_metrics(&self, now_ms: u64) {
        let rows = || self.state.groups.values();
        let is_set_up = u64::from(self.state.backup.destination.is_some());
        gauge!("holdfast_backup_age_seconds").set(self.age_s(now_ms) as f64);
        gauge!("holdfast_backup_every_seconds").set((is_set_up * self.run_interval_s()) as f64);
        gauge!("holdfast_backup_log_behind_seconds").set(self.log_behind_s() as f64);
        gauge!("holdfast_backup_log_every_seconds").set((is_set_up * self.log_interval_s()) as f64);
        gauge!("holdfast_backup_groups_failing").set(rows().filter(|row| row.error.is_some()).count() as f64);
        gauge!("holdfast_backup_gaps_open").set(rows().filter(|row| row.has_open_gap()).count() as f64);
        // Use the last readback results, so that a new base snapshot does not clear an alert before it is verified.
        let readings = || self.readback_results.values().map(|reading| &reading.missing_pieces);
        gauge!("holdfast_backup_missing_pieces").set(readings().flatten().sum::<u64>() as f64);
        gauge!("holdfast_backup_bases_unreadable").set(readings().filter(|read| read.is_err()).count() as f64);
    }

    /// The age of the oldest of the groups' latest base snapshots. For a group without a snapshot, the age counts from when this
    /// node noticed the lack, or from the backup's setup if no group has a snapshot.
    fn age_s(&self, now_ms: u64) -> u64 {
        let (backup, rows) = (&self.state.backup, || self.state.groups.values());
        let has_no_base = rows().all(|row| row.base.is_none());
        let lacking_since_ms = self
            .lacks_base_since_ms
            .filter(|_| !has_no_base)
            .unwrap_or(backup.epoch_ms);
        let oldest_ms = rows().map(|row| row.base.map_or(lacking_since_ms, |base| base.began_ms));
        now_ms.saturating_sub(oldest_ms.min().unwrap_or(now_ms)) / 1_000
    }

    fn log_behind_s(&self) -> u64 {
        self.behind_s.values().copied().max().unwrap_or(0)
    }

    fn run_interval_s(&self) -> u64 {
        u64::from(self.state.backup.schedule.every_days) * 86_400
    }

    fn log_interval_s(&self) -> u64 {
        self.state.backup.schedule.log_every_s.into()
    }
}

#[cfg(test)]
mod tests {
    use cluster_directory::BackupBase;
    use mail_model::Level;

    use super::*;
    use crate::readback::ReadbackResult;

    const DAY_MS: u64 = 86_400_000;

    /// Returns a state in which group 0 has a base snapshot of the run at `run_ms`, and group 1 has none.
    fn after_run(run_ms: u64) -> BackupState {
        let (mut state, mut row) = (BackupState::default(), GroupBackup::default());
        let base = BackupBase {
            position: LogPosition::default(),
            level: Level::BACKUP,
            run_ms,
            began_ms: run_ms,
            added_bytes: 0,
        };
        row.advance(Some(base.position), Some(base));
        state.backup.run_ms = run_ms;
        state.groups = [(GroupId(0), row), (GroupId(1), GroupBackup::default())].into();
        state
    }

    #[test]
    fn age_of_a_group_without_a_base_grows_across_runs() {
        let mut snapshot = BackupSnapshot::default();
        for days in 0..3 {
            let now_ms = (10 + days) * DAY_MS;
            snapshot = snapshot.next_snapshot(after_run(now_ms), BTreeMap::new(), now_ms);
            assert_eq!(snapshot.age_s(now_ms), days * 86_400);
        }
    }

    #[test]
    fn readback_problem_applies_only_to_the_base_that_was_read() {
        let (state, later) = (after_run(1), after_run(2));
        let base = state.groups[&GroupId(0)].base.unwrap();
        for (found, expected_text) in [
            (Ok(2), "the backup of group 0 lacks message bodies"),
            (
                Err("a is damaged".to_owned()),
                "the latest backup of group 0 fails verification: a is damaged",
            ),
        ] {
            let mut snapshot = BackupSnapshot::default().next_snapshot(state.clone(), BTreeMap::new(), 0);
            assert!(!snapshot.has_read_back(&state));
            snapshot
                .readback_results
                .insert(GroupId(0), ReadbackResult::new(base, found));
            assert!(snapshot.has_read_back(&state) && !snapshot.has_read_back(&later));
            assert!(snapshot.base_problems().collect::<String>().starts_with(expected_text));
            assert_eq!(
                snapshot
                    .next_snapshot(later.clone(), BTreeMap::new(), 0)
                    .base_problems()
                    .count(),
                0
            );
        }
    }

    #[test]
    fn a_log_is_late_some_minutes_after_its_schedule() {
        let state = after_run(0);
        let allowed_s = u64::from(state.backup.schedule.log_every_s) + BACKUP_LOG_LAG_MAX.as_secs();
        let snapshot =
            |behind_s| BackupSnapshot::default().next_snapshot(state.clone(), [(GroupId(0), behind_s)].into(), 0);
        assert_eq!(
            [allowed_s, allowed_s + 1].map(|s| snapshot(s).stalled_groups().len()),
            [0, 1]
        );
    }
}
