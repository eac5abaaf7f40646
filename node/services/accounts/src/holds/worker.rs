//! Keeps the holds of the groups that this node leads equal to the directory's, and reports what needs an administrator.
//! The directory's leader also carries out the scheduled releases.
//!
//! A comparison follows each change of holds, each recovery of the directory and each change of leader, so also each recovery,
//! promotion and restore of a group. It is repeated at intervals only in a cluster that has had a hold.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_config::admin::{HoldWarning, group_list};
use cluster_directory::{ChangeHolds, Directory, Hold, HoldsVersion, Read, Subject, Unavailable};
use futures::future::BoxFuture;
use inspect::amounts::bytes;
use mail_model::GroupId;
use mailstore::Mailstore;
use membership::context::NodeContext;
use metrics::{describe_gauge, gauge};
use node_base::clock::now_ms;
use node_base::events::EventKind;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::{Comparison, compare_groups, covered_bytes};
use crate::limits::{
    HELD_SHARE_WARNING_PERCENT, HELD_SHELF_WARNING_PERCENT, HOLD_COMPARISON_INTERVAL, HOLD_POLL_INTERVAL,
    HOLD_REST_FACTOR, HOLD_RETRY_DELAY,
};
use crate::scan_interval::scan_interval;

/// The worker that carries holds to the groups.
pub struct HoldWorker {
    /// The groups.
    pub store: Mailstore,
    /// The source of the holds.
    pub directory: Directory,
    /// This node's shelves and journal.
    pub local: Arc<NodeContext>,
    /// Where the problems are published. They name no account, because operators see them.
    pub warnings: watch::Sender<Vec<HoldWarning>>,
}

impl Worker for HoldWorker {
    const NAME: &'static str = "holds";

    /// Runs forever. Cancel safe: every step may be repeated.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            describe_gauges();
            let mut compared: Option<(HoldsVersion, Vec<GroupId>)> = None;
            let (mut due, mut has_failed) = (None::<Instant>, false);
            loop {
                next_poll(HOLD_POLL_INTERVAL).await;
                let Ok(version) = self.directory.holds_version(Read::Local).await else {
                    continue;
                };
                let mut groups = self.store.led_groups();
                groups.retain(|group| self.store.supports_holds(*group));
                let current = (version, groups);
                if compared.as_ref() == Some(&current) && due.is_none_or(|at| Instant::now() < at) {
                    continue;
                }
                let started = Instant::now();
                let outcome = Box::pin(self.run_round(version, &current.1, has_failed)).await;
                has_failed = !outcome.as_ref().is_ok_and(is_complete);
                let pause = match outcome {
                    Ok(_) if has_failed => Some(HOLD_RETRY_DELAY),
                    Ok(round) => version
                        .is_in_use()
                        .then(|| scan_interval(HOLD_COMPARISON_INTERVAL, round.held_accounts)),
                    Err(error) => {
                        tracing::debug!(%error, "failed to read the holds, will retry");
                        Some(HOLD_RETRY_DELAY)
                    }
                };
                (compared, due) = (Some(current), pause.map(|pause| Instant::now() + pause));
                // Many changes in a row must not keep a node busy with a large domain.
                sleep((started.elapsed() * HOLD_REST_FACTOR).min(HOLD_RETRY_DELAY)).await;
            }
        })
    }
}

fn is_complete(round: &Comparison) -> bool {
    round.pending.is_empty() && round.failed_groups.is_empty()
}

fn describe_gauges() {
    describe_gauge!(
        "holdfast_held_accounts",
        "accounts under a legal hold or retention, in the groups that this node leads"
    );
    describe_gauge!(
        "holdfast_held_bytes",
        "size of the data that only a hold keeps, in the groups that this node leads"
    );
}

impl HoldWorker {
    /// A difference is a problem only if the previous round has failed too, so that a failover raises none.
    async fn run_round(
        &self,
        version: HoldsVersion,
        groups: &[GroupId],
        has_failed: bool,
    ) -> Result<Comparison, Unavailable> {
        if version.is_in_use() && self.store.leads(GroupId::SYSTEM) {
            Box::pin(self.release_due()).await?;
        }
        let round = compare_groups(&self.directory, &self.store, groups).await?;
        gauge!("holdfast_held_accounts").set(round.held_accounts as f64);
        gauge!("holdfast_held_bytes").set(round.held_bytes as f64);
        if round.recovered > 0 {
            let text = format!(
                "the directory has lost holds that the groups still have, so they stay as recovered holds (accounts: {})",
                round.recovered
            );
            let subject = Subject::Node(self.local.id);
            self.local.journal.record(EventKind::HoldRecovered, subject, text);
        }
        let mut warnings = Vec::from_iter(difference_warning(&self.local.name, &round).filter(|_| has_failed));
        if version.is_in_use() {
            let holds = self.directory.holds(Read::Local).await?;
            warnings.extend(holds.iter().any(Hold::is_recovered).then(recovered_warning));
            for shelf in self.local.shelf_rows() {
                if let Some((percent, total)) = shelf.used_percent.zip(shelf.total_bytes)
                    && u16::from(percent) >= HELD_SHELF_WARNING_PERCENT
                {
                    let held = self.held_bytes_on(&shelf.name).await;
                    let name = format!("{}/{}", self.local.name, shelf.name);
                    warnings.extend(space_warning(&name, percent, total, held));
                }
            }
        }
        self.warnings.send_replace(warnings);
        Ok(round)
    }

    /// This node's clock only selects the candidates: the log time decides.
    async fn release_due(&self) -> Result<(), Unavailable> {
        for hold in self.directory.holds(Read::Local).await? {
            if hold.has_due_release(now_ms())
                && let Err(error) = self.directory.change(ChangeHolds::ReleaseDue(hold.name)).await
            {
                tracing::debug!(%error, "failed to release a hold, will retry");
            }
        }
        Ok(())
    }

    /// Leaves out the groups that do not answer.
    async fn held_bytes_on(&self, shelf: &str) -> u64 {
        let mut groups = BTreeSet::new();
        for row in self.local.replica_rows() {
            if (row.members.iter()).any(|member| member.replica == row.replica && member.shelf == shelf) {
                groups.insert(GroupId(row.group));
            }
        }
        groups.remove(&GroupId::SYSTEM);
        let mut total = 0;
        for group in groups {
            let statuses = self.store.list_holds(group).await.unwrap_or_default();
            let sizes = covered_bytes(&self.store, group, &statuses).await.unwrap_or_default();
            total += sizes.values().sum::<u64>();
        }
        total
    }
}

fn difference_warning(node: &str, round: &Comparison) -> Option<HoldWarning> {
    let error = round.pending.values().next()?;
    let place = if round.failed_groups.is_empty() {
        format!("groups that node {node} leads")
    } else {
        group_list(round.failed_groups.iter().map(|group| group.0))
    };
    let count = round.pending.len();
    Some(HoldWarning {
        subject: node.to_owned(),
        description: format!("the holds of up to {count} accounts in {place} differ from the directory's ({error})"),
        advice: "fix the cause; the cluster retries by itself".to_owned(),
    })
}

fn recovered_warning() -> HoldWarning {
    HoldWarning {
        subject: String::new(),
        description: "a restore or a recovery has lost holds, whose accounts stay held".to_owned(),
        advice: "add those holds again, then release the recovered ones that holdfast hold list shows".to_owned(),
    }
}

/// A full shelf drops deleted mail, but not held data, so this warns before the first watermark.
pub(super) fn space_warning(name: &str, percent: u8, total: u64, held: u64) -> Option<HoldWarning> {
    let is_large = held > 0 && held >= total / 100 * HELD_SHARE_WARNING_PERCENT;
    (u16::from(percent) >= HELD_SHELF_WARNING_PERCENT && is_large).then(|| HoldWarning {
        description: format!(
            "shelf {name} is {percent}% full, and cannot drop up to {} of held data",
            bytes(held)
        ),
        subject: name.to_owned(),
        advice: "add a shelf, or release holds; a full shelf refuses new mail".to_owned(),
    })
}
