//! The outcome of a copy while it runs. All its lists and texts are bounded and printable.

use cluster_config::admin::{SyncChange, SyncOutcome};
use parking_lot::{Mutex, MutexGuard};

use crate::limits::SYNC_LINES_MAX;
use crate::plan::Plan;
use crate::snapshot::Snapshot;
use crate::text::line;

#[derive(Default)]
pub(crate) struct Tally(Mutex<SyncOutcome>);

impl Tally {
    pub(crate) fn outcome(&self) -> MutexGuard<'_, SyncOutcome> {
        self.0.lock()
    }

    pub(crate) fn found(&self, snapshot: &Snapshot) {
        let mut outcome = self.outcome();
        (outcome.people, outcome.teams) = (snapshot.people.len() as u64, snapshot.group_ids.len() as u64);
        outcome.without_password_time = snapshot.without_password_time();
    }

    pub(crate) fn planned(&self, plan: &Plan) {
        plan.skipped.iter().for_each(|reason| self.skipped(reason));
        let mut outcome = self.outcome();
        outcome.planned = (plan.people.len() + plan.teams.len()) as u64;
        (outcome.ignored, outcome.held_removals) = (plan.ignored as u64, plan.held_removals as u64);
        outcome.held = plan.held.iter().take(SYNC_LINES_MAX).map(shortened).collect();
    }

    pub(crate) fn changed(&self, change: &SyncChange) {
        let mut outcome = self.outcome();
        outcome.changed += 1;
        if outcome.changes.len() < SYNC_LINES_MAX {
            outcome.changes.push(shortened(change));
        }
    }

    pub(crate) fn skipped(&self, reason: &str) {
        let mut outcome = self.outcome();
        outcome.skipped += 1;
        if outcome.skip_reasons.len() < SYNC_LINES_MAX {
            outcome.skip_reasons.push(line(reason));
        }
    }
}

fn shortened(change: &SyncChange) -> SyncChange {
    SyncChange {
        details: line(&change.details),
        ..change.clone()
    }
}
