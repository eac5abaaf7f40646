//! Prepares what the node reports about a failure: the accounts that it affects, and the repairs that have not started.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use cluster_directory::Read;
use mail_model::GroupId;
use node_base::clock::now_ms;
use placement::{Assignment, FreeSpaceClass, Groups, Outlooks, Planner, PlannerInput, seat_holders};
use replication::{GroupClient, Health};
use tokio::time::timeout;

use super::Upkeep;
use crate::limits::{FAILURE_REPORT_INTERVAL_MIN, FAILURE_REPORT_PAUSE_FACTOR};

/// Empty in a healthy cluster.
#[derive(Default)]
pub struct FailureReport {
    /// The groups that lack a majority of working voters or the space for new mail, each with the number of its accounts.
    pub accounts: BTreeMap<GroupId, u64>,
    /// When the missing replicas will be replaced. Empty unless this node plans.
    pub outlooks: Outlooks,
    /// When this is due to be computed again.
    due_at: Option<Instant>,
}

/// Whether so many voters of a group are on full shelves that it refuses new mail.
pub fn is_group_full(groups: &Groups, group: GroupId, health: &Health) -> bool {
    affects_half(groups, group, |row| {
        health.free_space(row.place) >= FreeSpaceClass::NoGrowth
    })
}

fn affects_half(groups: &Groups, group: GroupId, is_affected: impl Fn(&Assignment) -> bool) -> bool {
    let rows = groups.get(&group).map_or(&[][..], Vec::as_slice);
    let voters = || seat_holders(rows, group).filter(|row| row.votes);
    let affected = voters().filter(|row| is_affected(row)).count();
    affected > 0 && 2 * affected >= voters().count()
}

impl Upkeep {
    /// Updates [`super::DirectoryView::failure`], if that is due. `now` is the planner's time.
    pub(super) async fn update_failure_report(&self, planner: &Planner, input: &PlannerInput<'_>, now: Duration) {
        let (started, health) = (Instant::now(), self.replicator.health());
        if self.view.borrow().failure.due_at.is_some_and(|due_at| started < due_at) {
            return;
        }
        let mut report = FailureReport::default();
        if self.replicator.leads(GroupId::SYSTEM) {
            report.outlooks = planner.outlooks(input, now, now_ms());
        }
        let is_at_risk = |group: GroupId| {
            is_group_full(input.groups, group, &health)
                || affects_half(input.groups, group, |row| row.retired || health.is_bad(row.place))
        };
        // The shared topology has outdated numbers of accounts. A disk that hangs must not hold up the planner.
        if input.groups.keys().copied().any(is_at_risk)
            && let Ok(Ok(Some(topology))) = timeout(
                FAILURE_REPORT_INTERVAL_MIN,
                Box::pin(self.directory.topology(Read::Local)),
            )
            .await
        {
            let at_risk = topology.groups.iter().filter(|group| is_at_risk(group.id));
            report.accounts = at_risk.map(|group| (group.id, group.record.accounts)).collect();
        }
        let pause = FAILURE_REPORT_INTERVAL_MIN.max(started.elapsed() * FAILURE_REPORT_PAUSE_FACTOR);
        report.due_at = Some(Instant::now() + pause);
        // Only the node's report reads it, so nobody is woken.
        self.view.send_if_modified(|view| {
            view.failure = Arc::new(report);
            false
        });
    }
}
