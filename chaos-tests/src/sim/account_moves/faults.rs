//! Requests moves, and crashes the worker's node once in each of their states. Other faults hit steps that are in flight.
//!
//! Invariant: a proposal is released only after the state was read while it waited.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster_directory::{AccountMoveStep, ChangeAccountMove};
use mail_model::{GroupId, MailboxName};
use replication::simulation;
use tokio::sync::mpsc;

use super::Report;
use super::cluster::{Cluster, GROUPS, Handles};
use super::gate::HeldProposal;
use super::state::{COPYING, Route, State, StateName};
use crate::sim::nemesis;
use crate::sim::world::lock;

/// How often the state is read while no proposal arrives.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// A call must not delay the healing of the fault that blocks it.
const CALL_TIMEOUT: Duration = Duration::from_secs(1);
/// How long one move may take with all its faults.
const MOVE_TIMEOUT: Duration = Duration::from_secs(200);
const FAULT_MS_MAX: u64 = 3_000;

pub(super) struct FaultyMoves<'a> {
    cluster: &'a Cluster,
    proposals: mpsc::UnboundedReceiver<HeldProposal>,
    /// The group of each account.
    homes: Vec<GroupId>,
    /// When the current fault ends.
    heal_at: Option<Duration>,
    created_folders: usize,
    pub(super) report: Report,
}

impl<'a> FaultyMoves<'a> {
    pub(super) fn new(cluster: &'a Cluster, proposals: mpsc::UnboundedReceiver<HeldProposal>) -> Self {
        Self {
            cluster,
            proposals,
            homes: cluster.accounts.iter().map(|new| new.group).collect(),
            heal_at: None,
            created_folders: 0,
            report: Report::default(),
        }
    }

    /// From an account's group to the other one.
    fn route(&self, user: usize) -> Route {
        let from = self.homes[user];
        Route {
            account: self.cluster.accounts[user].account,
            from,
            to: GROUPS[usize::from(from == GROUPS[0])],
        }
    }

    /// Moves an account to the other group, and stops the move in the state `stop_at`. Ends with all faults healed.
    pub(super) async fn run(&mut self, user: usize, stop_at: Option<StateName>) -> Result<(), String> {
        let (route, deadline) = (self.route(user), simulation::elapsed() + MOVE_TIMEOUT);
        let (mut held, mut crashed_in) = (Vec::<HeldProposal>::new(), BTreeSet::<StateName>::new());
        let mut is_started = false;
        while simulation::elapsed() < deadline {
            if self.heal_at.is_some_and(|time| time <= simulation::elapsed()) {
                self.heal().await;
            }
            held.extend(within(POLL_INTERVAL, self.proposals.recv()).await.flatten());
            held.extend(std::iter::from_fn(|| self.proposals.try_recv().ok()));
            if !is_started {
                is_started = self.request(route, AccountMoveStep::Start(route.to)).await;
                continue;
            }
            let Some(state) = self.read_state(route).await else {
                continue;
            };
            state.check()?;
            if state.has_ended() {
                self.heal().await;
                // A later stop comes too late.
                self.homes[user] = if stop_at == Some(COPYING) { route.from } else { route.to };
                return state.check_settled_in(self.homes[user]);
            }
            held.retain(HeldProposal::is_waiting);
            let Some(node) = held.first().map(|proposal| proposal.node) else {
                continue;
            };
            let name = state.name();
            if stop_at == Some(name) {
                self.request(route, AccountMoveStep::Stop).await;
            } else if crashed_in.insert(name) {
                *self.report.crashes.entry(name).or_default() += 1;
                self.crash_worker(node).await;
            } else if name != COPYING || self.change_account(user).await {
                held.clear();
                self.maybe_inject_fault().await;
            }
        }
        Err(format!("a move does not end; its states were {crashed_in:?}"))
    }

    /// Checks all accounts and bodies, after the last move.
    pub(super) async fn audit(&self) -> Result<(), String> {
        for (user, home) in self.homes.iter().enumerate() {
            let state = self.read_state(self.route(user)).await;
            state.ok_or("a group does not answer")?.check_settled_in(*home)?;
        }
        let checked = self.cluster.at_any_node(|handles| async move {
            let mut findings = Vec::<String>::new();
            for account in &handles.accounts {
                findings.extend(account.check().await?.findings);
            }
            for group in GROUPS {
                findings.extend(handles.store.check_bodies(group).await?.findings);
            }
            Ok::<_, mailstore::StoreError>(findings)
        });
        let checked = checked.await.expect("all nodes are running");
        let mut findings = checked.map_err(|error| format!("the check fails: {error}"))?;
        findings.append(&mut lock(&self.cluster.events));
        if findings.is_empty() {
            Ok(())
        } else {
            Err(findings.join("; "))
        }
    }

    async fn call<F: Future>(&self, call: impl FnOnce(Handles) -> F) -> Option<F::Output> {
        within(CALL_TIMEOUT, self.cluster.at_any_node(call)).await.flatten()
    }

    async fn read_state(&self, route: Route) -> Option<State> {
        let state = self.call(|handles| State::read(handles.directory, handles.store, route));
        state.await.flatten()
    }

    /// Returns whether the directory has acknowledged the administrator's step.
    async fn request(&self, route: Route, step: AccountMoveStep) -> bool {
        let account = route.account;
        let command = ChangeAccountMove { account, step };
        let changed = self.call(|handles| async move { handles.directory.change(command).await.is_ok() });
        changed.await == Some(true)
    }

    /// Keeps the copy from catching up, so that the worker has to pause the account. Returns whether the change is acknowledged.
    async fn change_account(&mut self, user: usize) -> bool {
        self.created_folders += 1;
        let name = MailboxName::new(&format!("f{}", self.created_folders)).expect("a valid name");
        let created = self.call(|handles| async move { handles.accounts[user].create(name).await.is_ok() });
        created.await == Some(true)
    }

    async fn heal(&mut self) {
        self.cluster.heal().await;
        self.heal_at = None;
    }

    /// Crashes the worker's node. Sometimes the others crash too, or are partitioned.
    async fn crash_worker(&mut self, node: usize) {
        self.heal().await;
        let cluster = self.cluster;
        let (world, nodes) = (&cluster.world, cluster.world.machines.len());
        cluster.crash(node);
        let further_fault = match world.random(6) {
            0 => {
                (0..nodes).for_each(|other| cluster.crash(other));
                Some("power cut")
            }
            1 | 2 => {
                nemesis::partition(world, &world.machines[(node + 1) % nodes]);
                Some("partition")
            }
            _ => None,
        };
        self.begin_fault(further_fault);
    }

    /// Sometimes injects a fault while the released proposals are in flight, unless the last one still lasts.
    async fn maybe_inject_fault(&mut self) {
        let cluster = self.cluster;
        let world = &cluster.world;
        if self.heal_at.is_some() || world.random(3) != 0 {
            return;
        }
        simulation::sleep(Duration::from_millis(world.random(80))).await;
        let node = world.random(world.machines.len() as u64) as usize;
        let kind = match world.random(4) {
            0 => {
                cluster.crash(node);
                "crash"
            }
            1 => {
                world.network.disturb(10, Duration::from_millis(30));
                "bad network"
            }
            _ => {
                nemesis::partition(world, &world.machines[node]);
                "partition"
            }
        };
        self.begin_fault(Some(kind));
    }

    /// Sets the time of the healing, and counts `kind`.
    fn begin_fault(&mut self, kind: Option<&'static str>) {
        let duration = Duration::from_millis(self.cluster.world.random(FAULT_MS_MAX));
        self.heal_at = Some(simulation::elapsed() + duration);
        if let Some(kind) = kind {
            *self.report.faults.entry(kind).or_default() += 1;
        }
    }
}

/// Like [`simulation::timeout`], for a future that is not `Send`.
async fn within<F: Future>(limit: Duration, future: F) -> Option<F::Output> {
    tokio::select! {
        biased;
        value = future => Some(value),
        () = simulation::sleep(limit) => None,
    }
}
