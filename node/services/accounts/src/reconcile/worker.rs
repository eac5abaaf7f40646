//! Compares the groups that this node leads with the directory, and keeps the results for the node's report.
//!
//! Invariants
//! - A comparison is valid only while the group and the directory are in the Raft terms in which it began. Each recovery,
//!   promotion and restore begins a new term.
//! - A report that shows this node as a group's leader has a valid result for the group, or says that it is unchecked.

use std::collections::BTreeMap;
use std::sync::Arc;

use cluster_config::admin::{MissingAccounts, ReplicaRow, group_list};
use cluster_directory::{Directory, MoveStage, Read};
use futures::future::BoxFuture;
use mail_model::GroupId;
use mailstore::Mailstore;
use node_base::lock;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};

use super::{MissingAccount, compare, erase_queued_again};
use crate::limits::{
    MISSING_ADDRESSES_MAX, RECONCILE_INTERVAL, RECONCILE_MOVE_INTERVAL, RECONCILE_POLL_INTERVAL, RECONCILE_REST_FACTOR,
    RECONCILE_REST_MAX,
};
use crate::scan_interval::scan_interval;

/// The term and the id of this node's replicas of a group and of the directory.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Terms {
    group: (u64, u64),
    directory: Option<(u64, u64)>,
}

/// The last comparison of a group.
#[derive(Default)]
struct Comparison {
    terms: Terms,
    missing: Vec<MissingAccounts>,
    /// Why it is incomplete.
    obstacle: Option<String>,
    /// When to repeat it; `None` for the next round.
    due: Option<Instant>,
}

/// The results of the [`Reconciler`].
#[derive(Default)]
pub struct AccountChecks {
    groups: Mutex<BTreeMap<GroupId, Comparison>>,
    wanted: Notify,
}

impl AccountChecks {
    /// Returns what the groups that `replicas` lead lack, and sentences about the unchecked groups. Wakes the worker if it has yet
    /// to compare one of them, because `holdfast status` waits for that.
    pub fn report(&self, replicas: &[ReplicaRow]) -> (Vec<MissingAccounts>, Vec<String>) {
        let groups = lock(&self.groups);
        let (mut missing, mut unchecked) = (Vec::new(), BTreeMap::<&str, Vec<u32>>::new());
        for (group, terms) in led_groups(replicas) {
            let last = groups.get(&group);
            missing.extend(last.iter().flat_map(|last| last.missing.clone()));
            let obstacle = match last {
                Some(last) if last.terms == terms => last.obstacle.as_deref(),
                _ => {
                    self.wanted.notify_one();
                    Some("the comparison with the directory has not finished")
                }
            };
            if let Some(obstacle) = obstacle {
                unchecked.entry(obstacle).or_default().push(group.0);
            }
        }
        let mut sentences = Vec::new();
        for (obstacle, numbers) in unchecked {
            sentences.push(format!(
                "accounts in {} may be unavailable: {obstacle}",
                group_list(numbers)
            ));
        }
        (missing, sentences)
    }
}

fn led_groups(replicas: &[ReplicaRow]) -> BTreeMap<GroupId, Terms> {
    let system = replicas.iter().filter(|row| row.group == GroupId::SYSTEM.0);
    let directory = system.map(|row| (row.term, row.replica)).max();
    let leaders = replicas
        .iter()
        .filter(|row| row.leads && row.group != GroupId::SYSTEM.0);
    BTreeMap::from_iter(leaders.map(|row| {
        let group = (row.term, row.replica);
        (GroupId(row.group), Terms { group, directory })
    }))
}

/// The worker that compares a group after each election in it or in the directory, while accounts are missing or move, and at intervals.
pub struct Reconciler {
    /// The groups.
    pub store: Mailstore,
    /// Lists the accounts.
    pub directory: Directory,
    /// Returns the replicas of this node.
    pub replicas: Box<dyn Fn() -> Vec<ReplicaRow> + Send + Sync>,
    /// Where the results are published.
    pub checks: Arc<AccountChecks>,
}

impl Worker for Reconciler {
    const NAME: &'static str = "account-check";

    /// Runs forever. Cancel safe: every step may be repeated.
    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut moves_read = Instant::now();
            loop {
                if moves_read.elapsed() >= RECONCILE_MOVE_INTERVAL {
                    self.expire_moving_groups().await;
                    moves_read = Instant::now();
                }
                let (started, replicas) = (Instant::now(), (self.replicas)());
                let pause = if self.run_round(&replicas).await {
                    sleep(
                        (started.elapsed() * RECONCILE_REST_FACTOR).clamp(RECONCILE_POLL_INTERVAL, RECONCILE_REST_MAX),
                    )
                } else {
                    next_poll(RECONCILE_POLL_INTERVAL)
                };
                tokio::select! {
                    () = pause => {}
                    () = self.checks.wanted.notified() => {}
                }
            }
        })
    }
}

impl Reconciler {
    /// Compares those of the groups that `replicas` lead which are due. Returns whether there were any.
    pub(super) async fn run_round(&self, replicas: &[ReplicaRow]) -> bool {
        let due = self.due_groups(replicas);
        let groups = Vec::from_iter(due.keys().copied());
        let Ok(outcomes) = compare(&self.directory, &self.store, &groups).await else {
            return true;
        };
        let accounts: usize = outcomes
            .iter()
            .flat_map(|(_, found)| found)
            .map(|found| found.listed)
            .sum();
        let next = Instant::now() + scan_interval(RECONCILE_INTERVAL, accounts);
        for (group, outcome) in outcomes {
            // The command that recovered the group may have been interrupted.
            if outcome.as_ref().is_ok_and(|found| found.erased_again > 0)
                && let Err(error) = Box::pin(erase_queued_again(&self.directory, &self.store, group)).await
            {
                tracing::warn!(%group, %error, "failed to erase the queued mail of erased accounts");
            }
            let mut results = lock(&self.checks.groups);
            let last = results.entry(group).or_default();
            last.terms = due[&group];
            last.obstacle = match outcome {
                Ok(found) => {
                    last.missing = report_rows(group, &found.missing);
                    found.unfinished_move()
                }
                Err(error) => Some(error.to_string()),
            };
            last.due = (last.missing.is_empty() && last.obstacle.is_none()).then_some(next);
        }
        !groups.is_empty()
    }

    /// Makes the groups of all running moves due, because a move that stalls can leave its account without a group.
    pub(super) async fn expire_moving_groups(&self) {
        if lock(&self.checks.groups).is_empty() {
            return;
        }
        // A directory that cannot be read is reported as a problem of its own.
        let moves = self.directory.account_moves(Read::Local).await.unwrap_or_default();
        let mut results = lock(&self.checks.groups);
        for (_, row) in moves.iter().filter(|(_, row)| row.stage != MoveStage::Failed) {
            for group in [row.from, row.to] {
                results.entry(group).and_modify(|last| last.due = None);
            }
        }
    }

    /// Also forgets the groups that this node no longer leads.
    fn due_groups(&self, replicas: &[ReplicaRow]) -> BTreeMap<GroupId, Terms> {
        let (mut led, mut results) = (led_groups(replicas), lock(&self.checks.groups));
        results.retain(|group, _| led.contains_key(group));
        led.retain(|group, terms| {
            let last = results.get(group);
            last.is_none_or(|last| last.terms != *terms || last.due.is_none_or(|due| due <= Instant::now()))
        });
        led
    }
}

fn report_rows(group: GroupId, missing: &[MissingAccount]) -> Vec<MissingAccounts> {
    let mut rows = Vec::from([false, true].map(|are_erased| {
        let accounts = missing.iter().filter(|account| account.is_erased == are_erased);
        MissingAccounts {
            group: group.0,
            count: accounts.clone().count() as u64,
            addresses: accounts
                .take(MISSING_ADDRESSES_MAX)
                .map(|account| account.address.clone())
                .collect(),
            are_erased,
        }
    }));
    rows.retain(|row| row.count > 0);
    rows
}
