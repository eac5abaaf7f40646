//! The guard against two primary sites. It postpones the start of replicas until this node is cleared, and retires the replicas of
//! a former primary. `state.rs` decides, and `docs/developer/sites.md` has the rules.
//!
//! Invariants
//! - A node answers only after it has stored its layout and its fence.
//! - An answer counts only if it arrives within [`SITE_QUERY_TIMEOUT_MS`].
//! - A running replica stops only when this node learns that the other site was promoted.
//! - A node that knows of no sites asks nothing and stores nothing.

mod promotion;
mod state;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use mail_model::{LogIndex, NodeId, ReplicaId};
use openraft::EntryPayload;
use openraft::type_config::TypeConfigExt;
use parking_lot::{Mutex, MutexGuard};
use placement::SiteRole;
use shelf::ShelfError;

pub use self::promotion::SiteGuardError;
use self::state::{Answers, GuardRecord, GuardState, LayoutSource};
use super::{ReplicaSpec, Replicas};
use crate::api::BoxFuture;
use crate::limits::{
    READ_BYTES_MAX, SITE_QUERY_INTERVAL_MS, SITE_QUERY_NODES, SITE_QUERY_TIMEOUT_MS, SITE_WAIT_LOG_ROUNDS,
};
use crate::raft::state_rows;
use crate::record::{Record, decode_record, encode_record};
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::site_layout::{Fence, SiteLayout};
use crate::transport::Class;
use crate::types::{Entry, GroupTypes};

/// Keeps the guard's record across restarts of a node.
pub trait SiteGuardStore: Send + Sync + 'static {
    /// Replaces the record atomically and durably. Calls do not overlap.
    fn save(&self, record: Vec<u8>) -> BoxFuture<'_, io::Result<()>>;
}

/// The state of a node's guard.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SiteGuardStatus {
    /// Replicas wait for a clearance.
    pub is_waiting: bool,
    /// A promotion of this node's site has begun and not finished.
    pub is_fenced: bool,
    /// That promotion may have recovered the directory on this node.
    pub is_recovering: bool,
    /// The epoch of the roles on the node's disk.
    pub saved_epoch: u64,
}

/// When another node last asked, as this node's uptime.
#[derive(Clone, Copy, Default)]
struct Contact {
    asked_at: Duration,
    /// The last time that it waited for a clearance while this node had no fence.
    cleared_at: Option<Duration>,
}

/// The guard's state, and the replicas that wait for it.
pub(crate) struct SiteGuard {
    state: Mutex<GuardState>,
    store: OnceLock<Arc<dyn SiteGuardStore>>,
    /// The record on disk.
    saved: Mutex<GuardRecord>,
    /// Locked while the record is written.
    saving: tokio::sync::Mutex<()>,
    waiting: Mutex<BTreeMap<ReplicaId, ReplicaSpec>>,
    contacts: Mutex<BTreeMap<NodeId, Contact>>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock()
}

impl SiteGuard {
    pub(super) fn new(node: NodeId) -> Self {
        Self {
            state: Mutex::new(GuardState::new(node, GuardRecord::default())),
            store: OnceLock::new(),
            saved: Mutex::default(),
            saving: tokio::sync::Mutex::new(()),
            waiting: Mutex::default(),
            contacts: Mutex::default(),
        }
    }

    /// See [`crate::Replicator::restore_site_guard`].
    pub(crate) fn restore(
        &self,
        store: Arc<dyn SiteGuardStore>,
        saved: Option<Vec<u8>>,
        layout: SiteLayout,
    ) -> Result<(), String> {
        let decoded = saved.map(|bytes| decode_record::<GuardRecord>("site guard", &Bytes::from(bytes)));
        let decoded = decoded.transpose().map_err(|error| error.to_string())?;
        let record = decoded.map(|(record, _)| record).unwrap_or_default();
        lock(&self.saved).clone_from(&record);
        let mut state = lock(&self.state);
        state.record = record;
        state.adopt(layout, LayoutSource::Copy);
        let _ = self.store.set(store);
        Ok(())
    }

    /// Takes over the layout of the directory that this node follows.
    pub(crate) fn set_layout(&self, layout: SiteLayout) {
        lock(&self.state).adopt(layout, LayoutSource::Directory);
    }

    pub(crate) fn layout(&self) -> SiteLayout {
        lock(&self.state).record.layout.clone()
    }

    pub(crate) fn status(&self) -> SiteGuardStatus {
        let fence = self.fence();
        let is_waiting = !lock(&self.waiting).is_empty();
        SiteGuardStatus {
            is_waiting,
            is_fenced: fence != Fence::Open,
            is_recovering: fence == Fence::Recovering,
            saved_epoch: lock(&self.saved).layout.roles.epoch,
        }
    }

    fn fence(&self) -> Fence {
        lock(&self.state).record.fence
    }

    pub(crate) fn is_pending(&self) -> bool {
        lock(&self.state).is_pending()
    }

    /// Whether a local replica is from before a promotion of the other site.
    pub(super) fn is_former(&self, replica: ReplicaId) -> bool {
        lock(&self.state).is_former(replica)
    }

    /// Writes the record if it has changed.
    pub(crate) async fn save(&self) -> io::Result<()> {
        let _saving = self.saving.lock().await;
        let record = lock(&self.state).record.clone();
        let is_saved = *lock(&self.saved) == record;
        if !is_saved {
            if let Some(store) = self.store.get() {
                // A write that fails or is cancelled may still reach the disk, so the next call must write in any case.
                lock(&self.saved).layout.sites.clear();
                store.save(encode_record(&record, &[]).to_vec()).await?;
            }
            *lock(&self.saved) = record;
        }
        Ok(())
    }

    /// The replicas that wait for a clearance.
    pub(crate) fn waiting_replicas(&self) -> Vec<ReplicaSpec> {
        lock(&self.waiting).values().cloned().collect()
    }

    pub(super) fn forget_replica(&self, replica: ReplicaId) {
        lock(&self.waiting).remove(&replica);
    }

    /// Forgets waiting replicas, so that their shelf can be closed.
    pub(crate) fn forget_replicas(&self, is_unwanted: impl Fn(&ReplicaSpec) -> bool) {
        lock(&self.waiting).retain(|_, spec| !is_unwanted(spec));
    }
}

impl<C: GroupTypes> Replicas<C> {
    /// Postpones the start of a replica if it needs a clearance. Returns whether it does.
    pub(super) async fn postpone_until_cleared(&self, spec: &ReplicaSpec) -> Result<bool, ShelfError> {
        if !self.site_guard.is_pending() {
            return Ok(false);
        }
        let is_standby = self.site_guard.layout().role_of(self.peers.node()) == Some(SiteRole::Standby);
        let task_spec = spec.clone();
        let check = move || needs_clearance(&task_spec, is_standby);
        let must_wait = spec.store.shelf().run_io(check).await?;
        if must_wait {
            lock(&self.site_guard.waiting).insert(spec.store.id(), spec.clone());
        }
        Ok(must_wait)
    }

    /// Asks all nodes before replicas start. A node that knows of no standby asks too, because it may have missed one.
    pub(super) async fn request_clearance(&self) {
        let is_cleared = lock(&self.site_guard.state).is_cleared;
        if !is_cleared && !self.site_guard.layout().sites.is_empty() {
            self.ask_all_guards().await;
        }
    }

    async fn ask_all_guards(&self) -> Answers {
        let mut nodes = self.peers.others();
        nodes.extend(self.site_guard.layout().sites.into_keys());
        self.ask_guards(nodes).await.0
    }

    /// Asks `nodes`, and learns from their answers. Also returns all nodes that replied, even with a refusal.
    async fn ask_guards(&self, nodes: BTreeSet<NodeId>) -> (Answers, BTreeSet<NodeId>) {
        let (layout, is_pending) = (self.site_guard.layout(), self.site_guard.is_pending());
        let row = RequestRow::SiteGuard {
            revision: layout.revision,
            pending_layout: is_pending.then_some(layout),
        };
        let frame = rpc::write_request(&row, &[]);
        let timeout = Duration::from_millis(SITE_QUERY_TIMEOUT_MS);
        let mut calls = Vec::new();
        for node in nodes {
            let call = self.peers.call(node, Class::Vote, frame.clone(), timeout);
            calls.push(async move { (node, C::timeout(timeout, call).await) });
        }
        let (mut answers, mut replied) = (Answers::new(), BTreeSet::new());
        for (node, outcome) in join_all(calls).await {
            let Ok(Ok(reply)) = outcome else { continue };
            replied.insert(node);
            if let Ok((ReplyRow::SiteGuard { answer }, _)) = rpc::read_reply(&reply) {
                answers.insert(node, answer);
            }
        }
        lock(&self.site_guard.state).learn(&answers);
        (answers, replied)
    }

    /// Answers [`Replicas::ask_guards`].
    pub(crate) async fn answer_site_guard(
        &self,
        from: NodeId,
        revision: (u64, u64),
        pending_layout: Option<SiteLayout>,
    ) -> Bytes {
        let (is_pending, now) = (pending_layout.is_some(), self.peers.timeline().uptime());
        let answer = {
            let mut state = lock(&self.site_guard.state);
            if let Some(layout) = pending_layout {
                state.adopt(layout, LayoutSource::Copy);
            }
            let mut contacts = lock(&self.site_guard.contacts);
            let contact = contacts.entry(from).or_default();
            contact.asked_at = now;
            if is_pending && state.record.fence == Fence::Open {
                contact.cleared_at = Some(now);
            }
            state.answer(revision)
        };
        match self.site_guard.save().await {
            Ok(()) => rpc::write_reply(&ReplyRow::SiteGuard { answer }, &[]),
            Err(error) => rpc::refused(error),
        }
    }

    /// Asks what this node has to know in its present state. Round `number` picks the nodes if it asks only some.
    async fn run_guard_round(&self, number: usize) {
        let (layout, node) = (self.site_guard.layout(), self.peers.node());
        if !layout.is_guarded(node) {
            return;
        }
        if !self.site_guard.is_pending() && self.site_guard.fence() == Fence::Open {
            // This node only has to hear of a promotion.
            let others = Vec::from_iter(layout.other_site_nodes(node));
            let first = number.wrapping_mul(SITE_QUERY_NODES).checked_rem(others.len());
            let chosen = others.iter().cycle().skip(first.unwrap_or(0)).take(SITE_QUERY_NODES);
            let chosen: BTreeSet<NodeId> = chosen.copied().collect();
            self.ask_guards(chosen).await;
            return;
        }
        let answers = self.ask_all_guards().await;
        let is_lifting = lock(&self.site_guard.state).begin_lifting(&answers);
        if is_lifting {
            let (answers, _) = self.ask_guards(layout.own_site_nodes(node)).await;
            lock(&self.site_guard.state).end_lifting(&answers);
        }
    }

    /// Stops the replicas of a former primary, and starts or retires those that no longer wait.
    async fn apply_guard(self: &Arc<Self>) {
        let guard = &self.site_guard;
        let mut stops = Vec::new();
        for replica in self.all() {
            if guard.is_former(replica.id()) {
                stops.push(async move { self.stop_permanently(&replica).await });
            }
        }
        join_all(stops).await;
        guard.forget_replicas(|spec| spec.store.shelf().failure().is_some());
        if guard.is_pending() {
            return;
        }
        let released = std::mem::take(&mut *lock(&guard.waiting));
        let specs: Vec<ReplicaSpec> = released.into_values().collect();
        if !specs.is_empty() {
            tracing::info!("this node no longer waits for the other site");
        }
        for outcome in self.start(specs).await {
            if let Err(error) = outcome {
                tracing::warn!(%error, "a replica that waited for the other site does not run");
            }
        }
    }
}

/// Runs the guard until the node is dropped.
pub(crate) async fn watch_site_guard<C: GroupTypes>(replicas: Weak<Replicas<C>>) {
    for number in 0_usize.. {
        let Some(replicas) = replicas.upgrade() else { return };
        if !replicas.site_guard.layout().sites.is_empty() || replicas.site_guard.status().is_waiting {
            replicas.run_guard_round(number).await;
            replicas.apply_guard().await;
        }
        let is_log_due = number.is_multiple_of(SITE_WAIT_LOG_ROUNDS);
        if let Err(error) = replicas.site_guard.save().await
            && is_log_due
        {
            tracing::error!(%error, "failed to save the roles of the sites");
        }
        if is_log_due && replicas.site_guard.status().is_waiting {
            tracing::warn!(
                "this node runs no voter until half of the other site's nodes confirm that their site was not promoted. \
                 If that site is down and was not promoted, run holdfast site start"
            );
        }
        drop(replicas);
        C::sleep(Duration::from_millis(SITE_QUERY_INTERVAL_MS)).await;
    }
}

/// Whether a replica must wait for a clearance. An empty replica need not, nor a learner at the standby. Blocks on the disk.
fn needs_clearance(spec: &ReplicaSpec, is_standby: bool) -> Result<bool, ShelfError> {
    let (store, id) = (&spec.store, spec.store.id());
    let Some(last) = state_rows::durable_position(store)?.last else {
        return Ok(false);
    };
    if !is_standby {
        return Ok(true);
    }
    let stored = spec.machine()?.membership()?;
    if stored.membership().voter_ids().any(|voter| voter == id) {
        return Ok(true);
    }
    // A membership takes effect as soon as it is in the log.
    let applied = state_rows::applied(store, &store.state_view()?)?;
    let mut next = applied.map_or(0, |applied| applied.index + 1);
    while next <= last.index {
        let entries = store.read_log(LogIndex(next)..LogIndex(last.index + 1), READ_BYTES_MAX, false)?;
        let Some(last_read) = entries.last() else { break };
        next = last_read.index.0 + 1;
        for row in &entries {
            let entry = Entry::from_record(&row.head).map_err(|error| state_rows::damaged_row(store, &error))?;
            if let EntryPayload::Membership(membership) = &entry.payload
                && membership.voter_ids().any(|voter| voter == id)
            {
                return Ok(true);
            }
        }
    }
    Ok(false)
}
