//! Floating addresses: one node holds them on its network interface, and they fail over to another node when the holder is gone.
//! A term is one node's period as holder. `docs/developer/directory.md` has the states of a term.
//!
//! Invariants
//! - No two machines have the addresses at once. A node gives the addresses a lifetime that ends [`CONTACT_TTL`] after it last
//!   asked a quorum who the holder is. The kernel thus drops them if the node is partitioned, hangs or is killed, and the next
//!   holder waits longer than that lifetime. No clocks are compared.
//! - A holder keeps the addresses as long as it can, even while drained, because every move breaks connections.
//! - A node that does not serve holds none. It still runs this worker, because as the leader it ends the term of a silent holder.
//!
//! [`CONTACT_TTL`]: membership::contact::limits::CONTACT_TTL

mod connections;
mod frames;
mod kernel;
mod orphans;
mod terms;

use std::net::IpAddr;
use std::sync::Arc;

use cluster_config::MailRole;
use cluster_directory::{Directory, FloatingTerm, Read, SetFloatingHolder, Subject};
use futures::future::BoxFuture;
use mail_model::{GroupId, Level, NodeId};
use membership::contact::{ConfirmedTopology, Contact};
use membership::context::NodeContext;
use membership::node_calls::NodeCalls;
use node_base::events::EventKind;
use node_base::worker::Worker;
use replication::GroupClient;
use tokio::sync::{Mutex, watch};
use tokio::time::{Instant, timeout};

pub use self::connections::connections;
use self::kernel::InterfaceBinding;
pub use self::kernel::Kernel;
use self::orphans::OrphanedConnections;
use self::terms::{Fitness, Observation, Step, TermTracker};
use crate::dns::limits::{
    ADDRESS_HANDOVER_TIMEOUT, CLAIM_FAILURE_BACKOFF, INITIAL_ANNOUNCEMENTS, RENEWALS_PER_ANNOUNCEMENT,
};
use crate::dns::public_nodes;

/// The worker that claims, renews and releases the floating addresses.
pub struct Floating {
    local: Arc<NodeContext>,
    directory: Directory,
    kernel: Kernel,
    orphans: OrphanedConnections,
    /// The worker holds this lock until it is aborted.
    state: Mutex<State>,
}

struct State {
    terms: TermTracker,
    /// The addresses that this node has added and not removed. The kernel may have expired them.
    bindings: Vec<InterfaceBinding>,
    /// The lease's expiry, and the number of consecutive renewals.
    lease: Option<(Instant, u64)>,
    /// The last error that kept this node from holding the addresses.
    last_error: Option<String>,
    refused_at: Option<Instant>,
}

impl Floating {
    /// Starts with no address bound and no lease.
    pub fn new(kernel: Kernel, local: &Arc<NodeContext>, directory: &Directory, calls: NodeCalls) -> Arc<Self> {
        Arc::new(Self {
            local: local.clone(),
            directory: directory.clone(),
            kernel,
            orphans: OrphanedConnections::new(local, calls),
            state: Mutex::new(State {
                terms: TermTracker::new(local.id),
                bindings: Vec::new(),
                lease: None,
                last_error: None,
                refused_at: None,
            }),
        })
    }

    /// Drops the addresses and ends this node's term, so that the next holder need not wait. The worker must be aborted first.
    pub async fn leave(&self) {
        let leave = async {
            let state = &mut *self.state.lock().await;
            let has_dropped = self.drop_addresses(state).await;
            let term = self.directory.topology(Read::Fresh).await.ok()??.floating_term?;
            self.propose_term(state.terms.leave(term, Instant::now()).filter(|_| has_dropped)?)
                .await;
            Some(())
        };
        // If this fails, the other nodes take over as after a crash.
        let _ = timeout(ADDRESS_HANDOVER_TIMEOUT, leave).await;
    }

    fn addresses(&self) -> &[IpAddr] {
        &self.local.config.service.floating_addresses
    }

    /// Acts on each response from a quorum, and publishes the current holder. Never returns.
    async fn run_holder_loop(&self, holder: watch::Sender<Option<NodeId>>) {
        let (state, mut contact) = (&mut *self.state.lock().await, Contact::new(&self.local.replicator));
        loop {
            if let Some(confirmed) = contact.next().await {
                holder.send_replace(confirmed.topology.floating_term.and_then(|term| term.holder));
                self.step(state, &confirmed).await;
            }
            let holds = state.lease.is_some_and(|(expires_at, _)| Instant::now() < expires_at);
            metrics::gauge!("holdfast_floating_addresses_held").set(f64::from(u8::from(holds)));
        }
    }

    async fn step(&self, state: &mut State, confirmed: &ConfirmedTopology) {
        let is_serving = confirmed.topology.is_serving(self.local.id);
        let bindings = if is_serving { self.find_interfaces(state) } else { None };
        let observation = self.observe(confirmed, bindings.is_some());
        match (state.terms.step(&observation, Instant::now()), bindings) {
            (Step::Hold, Some(bindings)) => self.hold(state, bindings, confirmed.expires_at()).await,
            (step, _) => {
                if let (true, Step::Propose(next)) = (self.drop_addresses(state).await, step) {
                    self.propose_term(next).await;
                }
            }
        }
    }

    /// Finds the interfaces for the addresses. Returns `None` if this node cannot hold them now.
    fn find_interfaces(&self, state: &mut State) -> Option<Vec<InterfaceBinding>> {
        let mut listeners = self.local.config.node(&self.local.name)?.listeners.keys();
        let serves_clients = listeners.any(|listener| MailRole::for_listener(*listener).is_some_and(MailRole::is_mail));
        if !serves_clients
            || state
                .refused_at
                .is_some_and(|refused_at| refused_at.elapsed() < CLAIM_FAILURE_BACKOFF)
        {
            return None;
        }
        let bindings = Kernel::find_interfaces(self.addresses());
        match &bindings {
            Ok(_) => state.last_error = None,
            Err(error) => self.report_error(state, error),
        }
        bindings.ok()
    }

    fn observe(&self, ConfirmedTopology { topology, .. }: &ConfirmedTopology, can_hold: bool) -> Observation {
        let (health, term) = (
            self.local.replicator.health(),
            topology.floating_term.unwrap_or_default(),
        );
        let mut nodes = public_nodes(topology, &health).into_iter();
        let is_fit = nodes.any(|node| node.name == self.local.name && node.is_healthy && !node.is_drained);
        let is_gone = |holder| health.dead.contains(&holder) || topology.nodes.iter().all(|node| node.id != holder);
        Observation {
            term,
            fitness: match (can_hold, is_fit) {
                (false, _) => Fitness::Unable,
                (true, false) => Fitness::LastResort,
                (true, true) => Fitness::Preferred,
            },
            // Only the leader decides. Otherwise two nodes that cannot reach each other would take the addresses from each other
            // forever.
            is_holder_silent: self.local.replicator.leads(GroupId::SYSTEM) && term.holder.is_some_and(is_gone),
        }
    }

    async fn hold(&self, state: &mut State, bindings: Vec<InterfaceBinding>, expires_at: Instant) {
        if state.bindings != bindings && !self.drop_addresses(state).await {
            return;
        }
        let valid_lease = state.lease.filter(|(end, _)| Instant::now() < *end);
        let renewals = valid_lease.map_or(0, |(_, renewals)| renewals + 1);
        let should_announce = renewals < INITIAL_ANNOUNCEMENTS || renewals.is_multiple_of(RENEWALS_PER_ANNOUNCEMENT);
        state.bindings.clone_from(&bindings);
        for binding in &bindings {
            let added = self.kernel.add(binding, expires_at).await;
            if let Err(error) = added.and_then(|()| {
                if should_announce {
                    self.kernel.announce(binding)
                } else {
                    Ok(())
                }
            }) {
                state.refused_at = Some(Instant::now());
                return self.report_error(state, &error);
            }
        }
        state.lease = Some((expires_at, renewals));
        self.orphans.probe_clients(renewals);
        if renewals == 0 {
            let addresses = Vec::from_iter(self.addresses().iter().map(ToString::to_string)).join(" and ");
            self.record_event(
                EventKind::AddressTaken,
                format!("node {} holds {addresses}", self.local.name),
            );
        }
    }

    /// Removes the addresses. Returns whether this machine certainly has none of them any more.
    async fn drop_addresses(&self, state: &mut State) -> bool {
        state.lease = None;
        while let Some(binding) = state.bindings.last() {
            if let Err(error) = self.kernel.remove(binding).await {
                self.report_error(state, &error);
                return false;
            }
            state.bindings.pop();
        }
        true
    }

    async fn propose_term(&self, next: FloatingTerm) {
        // The next read shows which node won.
        if let Err(error) = self.directory.change(SetFloatingHolder { next }).await {
            tracing::debug!(%error, "failed to change the holder of the floating addresses");
        }
    }

    /// Emits one event for each new error.
    fn report_error(&self, state: &mut State, error: &anyhow::Error) {
        let text = format!("node {} cannot hold the floating addresses: {error:#}", self.local.name);
        if state.last_error.replace(text.clone()).as_ref() != Some(&text) {
            self.record_event(EventKind::AddressFailed, text);
        }
    }

    fn record_event(&self, kind: EventKind, text: String) {
        self.local.journal.record(kind, Subject::Node(self.local.id), text);
    }
}

impl Worker for Floating {
    const NAME: &'static str = "floating-addresses";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.local.machines.wait_for_level(Level::SERVICE_ADDRESSES).await;
            let (holder_tx, holder) = watch::channel(None);
            tokio::join!(self.run_holder_loop(holder_tx), self.orphans.follow(holder));
        })
    }
}
