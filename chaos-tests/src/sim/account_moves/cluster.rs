//! Three nodes with the system group, two mail groups and two accounts. Starts and crashes the nodes.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use account_move::{MoveWorker, Mover};
use cluster_directory::testing::{add_active_account, bootstrap_with_domain};
use cluster_directory::{Directory, NewAccount};
use mail_model::GroupId;
use mailstore::{Account, MailMachine, Mailstore};
use node_base::events::EventKind;
use node_base::worker::Worker;
use parking_lot::Mutex;
use tempfile::TempDir;
use tokio::io::DuplexStream;
use tokio::sync::{mpsc, watch};

use super::gate::{Gate, HeldProposal};
use crate::sim::smtp::{self, SmtpNode};
use crate::sim::world::{Shape, World, lock};
use crate::sim::{nemesis, sessions};

/// The addresses of the accounts.
pub(super) const USERS: [&str; 2] = ["ann@demo.test", "bob@demo.test"];
/// The mail groups.
pub(super) const GROUPS: [GroupId; 2] = [GroupId(1), GroupId(2)];

/// What the clients of one node use.
#[derive(Clone)]
pub(super) struct Handles {
    pub(super) directory: Directory,
    pub(super) store: Mailstore,
    /// In the order of [`USERS`]. Like those of sessions, they last as long as the node, and have to follow the moves.
    pub(super) accounts: Vec<Account>,
}

struct Node {
    smtp: SmtpNode,
    handles: Handles,
}

pub(super) struct Cluster {
    pub(super) world: Arc<World>,
    /// In the order of [`USERS`], with the groups in which they were created.
    pub(super) accounts: Vec<NewAccount>,
    /// What the workers have reported. They report only failures.
    pub(super) events: Arc<Mutex<Vec<String>>>,
    nodes: RefCell<BTreeMap<usize, Node>>,
    proposals: mpsc::UnboundedSender<HeldProposal>,
    stopping: watch::Sender<bool>,
    dir: TempDir,
}

impl Cluster {
    /// The move workers send their proposals to `proposals`.
    pub(super) async fn start(seed: u64, proposals: mpsc::UnboundedSender<HeldProposal>) -> Self {
        let world = World::new(seed, Shape::THREE_NODES).with_state_machine(Arc::new(MailMachine));
        let world = Box::pin(sessions::start_groups(world.with_system_group(), smtp::clock_skew_ms())).await;
        let accounts = Box::pin(add_accounts(&world)).await;
        let cluster = Self {
            world,
            accounts,
            events: Arc::default(),
            nodes: RefCell::default(),
            proposals,
            stopping: watch::Sender::new(false),
            dir: tempfile::tempdir().expect("a directory"),
        };
        cluster.heal().await;
        cluster
    }

    /// Heals the network, and starts the nodes that are down.
    pub(super) async fn heal(&self) {
        self.world.network.heal();
        let started = Box::pin(nemesis::restart_all(&self.world)).await;
        started.expect("nodes start on what their disks hold");
        let mut nodes = self.nodes.borrow_mut();
        for node in 0..self.world.machines.len() {
            nodes.entry(node).or_insert_with(|| self.start_node(node));
        }
    }

    fn start_node(&self, node: usize) -> Node {
        let machine = &self.world.machines[node];
        let (_, replicator) = machine.replicator().expect("the node is running");
        let client = Arc::new(replicator.clone());
        let (directory, store) = (Directory::new(client.clone()), Mailstore::new(client));
        let session = sessions::session_context(node, &directory, self.stopping.subscribe());
        let mut smtp = SmtpNode::start(machine.id, session, store.clone(), directory.clone(), self.dir.path());
        let gate = Gate {
            node,
            replicator,
            proposals: self.proposals.clone(),
        };
        let events = self.events.clone();
        let report = move |_: EventKind, _: GroupId, text: String| lock(&events).push(text);
        let worker = MoveWorker(Mover::new(Arc::new(gate), Arc::new(report)));
        smtp.spawn(async move { worker.work().await });
        let accounts = Vec::from_iter(self.accounts.iter().map(|new| store.account(new.account, new.group)));
        let handles = Handles {
            directory,
            store,
            accounts,
        };
        Node { smtp, handles }
    }

    /// Does nothing if the node is down.
    pub(super) fn crash(&self, node: usize) {
        self.nodes.borrow_mut().remove(&node);
        let world = &self.world;
        world.crash(&world.machines[node], nemesis::random_crash(world));
    }

    /// `None` if all nodes are down.
    fn with_running_node<T>(&self, call: impl FnOnce(&mut Node) -> T) -> Option<T> {
        let mut nodes = self.nodes.borrow_mut();
        let choice = self.world.random(nodes.len().max(1) as u64) as usize;
        nodes.values_mut().nth(choice).map(call)
    }

    /// Opens an SMTP session at a random node.
    pub(super) fn connect(&self) -> Option<DuplexStream> {
        self.with_running_node(|node| node.smtp.connect())
    }

    /// Runs a call at a random node. `None` if that crashes, or all nodes are down.
    pub(super) async fn at_any_node<F: Future>(&self, call: impl FnOnce(Handles) -> F) -> Option<F::Output> {
        let task = self.with_running_node(|node| {
            let task = Box::pin(call(node.handles.clone()));
            node.smtp.until_crash(task)
        })?;
        task.await.ok()
    }
}

async fn add_accounts(world: &World) -> Vec<NewAccount> {
    let (_, replicator) = world.machines[0].replicator().expect("the node is running");
    let client = Arc::new(replicator);
    let (directory, store) = (Directory::new(client.clone()), Mailstore::new(client));
    bootstrap_with_domain(&directory, "demo.test").await;
    let mut accounts = Vec::new();
    for user in USERS {
        let new = add_active_account(&directory, user).await;
        let account = store.account(new.account, new.group);
        account.ensure(None).await.expect("there is no fault yet");
        accounts.push(new);
    }
    accounts
}
