//! State shared by all clients of a run: node addresses, the fault history of each node, the ledger, and the stop flag.
//!
//! Invariant: a node's healthy period ends before a fault is injected into it. A session that began in the current healthy period
//! therefore has no reason to break.

use std::fmt;
use std::ops::AddAssign;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::Violation;
use super::ledger::Ledger;
use super::limits::{
    ACCOUNTS, DRAIN_TIMEOUT, OPERATIONS_MIN, PACE_MS_MAX, REDUCED_LOAD_PACE_MS_MAX, TEMPORARY_FAILURE_TIMEOUT,
};
use crate::process::Cluster;
use crate::process::client::{ClientError, Imap, Pop3, Smtp, SmtpProtocol};
use crate::process::limits::{POLL_INTERVAL, WAIT_TIMEOUT};

/// The POP3 response code for a maildrop that another session has locked (RFC 2449).
const MAILDROP_LOCKED: &str = "[IN-USE]";

/// Why a client's session ended early.
pub(super) enum SessionError {
    /// A failure that is allowed when nodes die.
    Client(ClientError),
    /// A violated invariant.
    Violation(Violation),
}

impl From<ClientError> for SessionError {
    fn from(error: ClientError) -> Self {
        Self::Client(error)
    }
}

impl From<Violation> for SessionError {
    fn from(violation: Violation) -> Self {
        Self::Violation(violation)
    }
}

/// The state of one client: its random number generator and its wait timer.
pub struct Client {
    pub(super) rng: StdRng,
    /// Since when the client has made no progress although some node is up.
    pub stalled_since: Instant,
}

impl Client {
    pub fn new(seed: u64) -> Self {
        Self {
            rng: StdRng::seed_from_u64(seed),
            stalled_since: Instant::now(),
        }
    }

    /// Resets the wait timer, after progress or when no node is up.
    pub(super) fn reset_wait(&mut self) {
        self.stalled_since = Instant::now();
    }
}

/// Counts of client operations and outcomes.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// Messages accepted over SMTP, counted per recipient.
    pub smtp: u32,
    /// Messages accepted over LMTP, counted per recipient.
    pub lmtp: u32,
    /// Messages appended.
    pub appended: u32,
    /// Messages moved.
    pub moved: u32,
    /// Messages removed over IMAP.
    pub expunged: u32,
    /// Messages removed over POP3.
    pub deleted: u32,
    /// Flags changed.
    pub flagged: u32,
    /// Resent messages that the server recognized as duplicates.
    pub suppressed: u32,
    /// Commands with an unknown outcome.
    pub unanswered: u32,
    /// Commands that got a temporary failure.
    pub deferred: u32,
}

impl Counts {
    /// How often the rarest kind of operation succeeded.
    #[must_use]
    pub fn rarest_operation(&self) -> u32 {
        let deliveries = self.smtp.min(self.lmtp).min(self.appended);
        let changes = self.moved.min(self.expunged).min(self.deleted).min(self.flagged);
        deliveries.min(changes)
    }
}

impl AddAssign for Counts {
    fn add_assign(&mut self, other: Self) {
        self.smtp += other.smtp;
        self.lmtp += other.lmtp;
        self.appended += other.appended;
        self.moved += other.moved;
        self.expunged += other.expunged;
        self.deleted += other.deleted;
        self.flagged += other.flagged;
        self.suppressed += other.suppressed;
        self.unanswered += other.unanswered;
        self.deferred += other.deferred;
    }
}

impl fmt::Display for Counts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} by SMTP, {} by LMTP, {} appended; {} moved, {} expunged, {} deleted by POP3, {} flags; \
             {} unanswered, {} resent and recognized as duplicates, {} deferred",
            self.smtp,
            self.lmtp,
            self.appended,
            self.moved,
            self.expunged,
            self.deleted,
            self.flagged,
            self.unanswered,
            self.suppressed,
            self.deferred
        )
    }
}

/// A node as clients see it.
struct Node {
    smtp: u16,
    lmtp: u16,
    imap: u16,
    pop3: u16,
    /// How often the node was killed or partitioned.
    fault_count: AtomicU32,
    is_up: AtomicBool,
}

impl Node {
    fn with_ports(port: impl Fn(u16) -> u16) -> Self {
        Self {
            smtp: port(25),
            lmtp: port(24),
            imap: port(143),
            pop3: port(110),
            fault_count: AtomicU32::new(0),
            is_up: AtomicBool::new(true),
        }
    }
}

/// The state shared by all clients of a run.
pub struct World {
    pub(super) seed: u64,
    pub(super) ledger: Ledger,
    nodes: Vec<Node>,
    round: AtomicU32,
    is_load_reduced: AtomicBool,
    has_outage: AtomicBool,
    may_lack_replicas: AtomicBool,
    /// Maximum pause between two messages of a client while the load is not reduced.
    pace_ms_max: AtomicU64,
    last_number: AtomicU32,
    stopped_at: Mutex<Option<Instant>>,
    violation: Mutex<Option<Violation>>,
    counts: Mutex<Counts>,
}

/// A client's session at a node, within one healthy period of that node.
#[derive(Clone, Copy, Debug)]
pub struct NodeSession {
    pub(super) node: u16,
    fault_count_at_start: u32,
}

/// Returns the login name of an account. Accounts are numbered from 1.
pub(super) fn user(account: u32) -> String {
    format!("user{account}@demo.test")
}

impl World {
    pub(super) fn new(cluster: &Cluster, seed: u64) -> Self {
        let node = |node| Node::with_ports(|standard_port| cluster.port(node, standard_port));
        let world = Self::of_nodes(cluster.nodes().map(node).collect(), seed);
        for node in cluster.nodes().filter(|node| !cluster.is_running(*node)) {
            world.mark_down(node);
        }
        world
    }

    /// Creates a world with one node, on whose ports nothing listens.
    pub fn unreachable() -> Self {
        Self::of_nodes(vec![Node::with_ports(|_| 0)], 1)
    }

    fn of_nodes(nodes: Vec<Node>, seed: u64) -> Self {
        Self {
            seed,
            ledger: Ledger::new(ACCOUNTS),
            nodes,
            round: AtomicU32::new(0),
            is_load_reduced: AtomicBool::new(false),
            has_outage: AtomicBool::new(false),
            may_lack_replicas: AtomicBool::new(false),
            pace_ms_max: AtomicU64::new(PACE_MS_MAX),
            last_number: AtomicU32::new(0),
            stopped_at: Mutex::default(),
            violation: Mutex::default(),
            counts: Mutex::default(),
        }
    }

    fn node(&self, node: u16) -> &Node {
        &self.nodes[usize::from(node) - 1]
    }

    pub(super) fn begin_round(&self, round: u32) {
        self.round.store(round, Ordering::SeqCst);
        self.restore_load();
    }

    /// Changes the full pace of the clients.
    pub(super) fn set_pace(&self, pause_ms_max: u64) {
        self.pace_ms_max.store(pause_ms_max, Ordering::SeqCst);
    }

    /// Clients send at their full pace.
    pub(crate) fn restore_load(&self) {
        self.is_load_reduced.store(false, Ordering::SeqCst);
    }

    /// Lets the clients work at their full pace until each kind of operation has run often enough, however slow the machine is.
    pub(crate) fn wait_for_each_operation(&self) {
        self.restore_load();
        let deadline = Instant::now() + WAIT_TIMEOUT;
        while self.counts().rarest_operation() < OPERATIONS_MIN && self.is_running() && Instant::now() < deadline {
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Clients send less until the load is restored.
    pub(crate) fn reduce_load(&self) {
        self.is_load_reduced.store(true, Ordering::SeqCst);
    }

    /// Pauses between two messages of a client.
    pub(super) fn pace(&self, rng: &mut StdRng) {
        let ms_max = if self.is_load_reduced.load(Ordering::SeqCst) {
            REDUCED_LOAD_PACE_MS_MAX
        } else {
            self.pace_ms_max.load(Ordering::SeqCst)
        };
        thread::sleep(Duration::from_millis(rng.random_range(0..ms_max)));
    }

    /// Pauses between two operations of a client that changes messages.
    pub(super) fn pace_changes(&self, rng: &mut StdRng) {
        if self.is_load_reduced.load(Ordering::SeqCst) {
            self.pace(rng);
        } else {
            thread::sleep(POLL_INTERVAL);
        }
    }

    pub(super) fn round(&self) -> u32 {
        self.round.load(Ordering::SeqCst)
    }

    /// Records that a node is about to fail or be stopped.
    pub fn mark_down(&self, node: u16) {
        self.node(node).is_up.store(false, Ordering::SeqCst);
        self.node(node).fault_count.fetch_add(1, Ordering::SeqCst);
    }

    /// Records that a node serves again.
    pub fn mark_up(&self, node: u16) {
        self.node(node).is_up.store(true, Ordering::SeqCst);
    }

    pub(super) fn is_up(&self, node: u16) -> bool {
        self.node(node).is_up.load(Ordering::SeqCst)
    }

    /// From now on groups may lack a quorum for any time, which may end sessions at any node.
    pub(super) fn begin_outage(&self) {
        self.has_outage.store(true, Ordering::SeqCst);
    }

    /// Sessions that begin from now on must be served again.
    pub(super) fn end_outage(&self) {
        for node in &self.nodes {
            node.fault_count.fetch_add(1, Ordering::SeqCst);
        }
        self.has_outage.store(false, Ordering::SeqCst);
    }

    /// Lets the final check pass although lost replicas have no successors yet.
    pub(super) fn allow_missing_replicas(&self) {
        self.may_lack_replicas.store(true, Ordering::SeqCst);
    }

    pub(super) fn may_lack_replicas(&self) -> bool {
        self.may_lack_replicas.load(Ordering::SeqCst)
    }

    /// A number for a new message.
    pub(super) fn next_number(&self) -> u32 {
        self.last_number.fetch_add(1, Ordering::SeqCst) + 1
    }

    /// Signals all clients to stop.
    pub(super) fn stop(&self) {
        *self.stopped_at.lock() = Some(Instant::now());
    }

    /// Whether clients may begin something new.
    pub(super) fn is_running(&self) -> bool {
        self.stopped_at.lock().is_none() && self.verdict().is_ok()
    }

    /// Whether clients that have to finish something still have time.
    pub(super) fn has_time(&self) -> bool {
        let stopped_at = *self.stopped_at.lock();
        stopped_at.is_none_or(|at| at.elapsed() < DRAIN_TIMEOUT) && self.verdict().is_ok()
    }

    /// Records a violation. Only the first one is reported.
    pub(super) fn record_violation(&self, violation: Violation) {
        self.violation.lock().get_or_insert(violation);
    }

    /// Returns the first violation that a client found.
    pub(crate) fn verdict(&self) -> Result<(), Violation> {
        self.violation.lock().clone().map_or(Ok(()), Err)
    }

    pub(super) fn counts(&self) -> Counts {
        self.counts.lock().clone()
    }

    pub(super) fn count(&self, count: impl FnOnce(&mut Counts)) {
        count(&mut self.counts.lock());
    }

    /// Returns a session at the preferred node if that is up, else at another node. Returns `None` when all nodes are down.
    pub(super) fn choose_session(&self, preferred: Option<u16>, rng: &mut StdRng) -> Option<NodeSession> {
        // Create each session before checking that its node is up, so that a node that fails in between counts as failed.
        let sessions = (1..).zip(&self.nodes).map(|(node, _)| NodeSession::at(self, node));
        let is_up = |session: &NodeSession| self.is_up(session.node);
        let live_sessions: Vec<NodeSession> = sessions.filter(is_up).collect();
        let preferred_session = live_sessions.iter().find(|session| Some(session.node) == preferred);
        preferred_session.or_else(|| live_sessions.choose(rng)).copied()
    }

    /// Returns a random account.
    pub(super) fn random_account(rng: &mut StdRng) -> u32 {
        rng.random_range(1..=ACCOUNTS)
    }

    /// Decides whether a client's failure is allowed. A session may break when a fault hits its node. Any client may get
    /// temporary failures for a while, from a group without a quorum or a machine too busy to answer in time. `operation` names
    /// the operation in the error text.
    pub fn tolerate_failure(
        &self,
        client: &mut Client,
        node_session: NodeSession,
        operation: &str,
        error: &ClientError,
    ) -> Result<(), Violation> {
        let has_outage = self.has_outage.load(Ordering::SeqCst);
        if has_outage {
            client.reset_wait();
        }
        let had_fault =
            self.node(node_session.node).fault_count.load(Ordering::SeqCst) != node_session.fault_count_at_start;
        let is_tolerated = match error {
            ClientError::Gone(_) | ClientError::Bye(_) => had_fault || has_outage,
            // The lock of a session whose node died expires after a while.
            ClientError::Refused(text) if text.contains(MAILDROP_LOCKED) => true,
            ClientError::Refused(_) => {
                error.is_temporary() && client.stalled_since.elapsed() < TEMPORARY_FAILURE_TIMEOUT
            }
            ClientError::Nonsense(_) => false,
        };
        if !is_tolerated {
            return Err(Violation(format!(
                "{operation} at n{}, which had no fault injected, with no progress for this client for {} s: {error}",
                node_session.node,
                client.stalled_since.elapsed().as_secs()
            )));
        }
        self.count(|counts| match error {
            ClientError::Refused(_) => counts.deferred += 1,
            _ => counts.unanswered += 1,
        });
        Ok(())
    }
}

impl NodeSession {
    pub fn at(world: &World, node: u16) -> Self {
        let fault_count = world.node(node).fault_count.load(Ordering::SeqCst);
        Self {
            node,
            fault_count_at_start: fault_count,
        }
    }

    pub(super) fn smtp(self, world: &World, protocol: SmtpProtocol) -> Result<Smtp, ClientError> {
        let node = world.node(self.node);
        match protocol {
            SmtpProtocol::Smtp => Smtp::connect(node.smtp, protocol),
            SmtpProtocol::Lmtp => Smtp::connect(node.lmtp, protocol),
        }
    }

    pub(super) fn imap(self, world: &World, account: u32) -> Result<Imap, ClientError> {
        Imap::log_in_once(world.node(self.node).imap, &user(account), "demo")
    }

    pub(super) fn pop3(self, world: &World, account: u32) -> Result<Pop3, ClientError> {
        Pop3::log_in_once(world.node(self.node).pop3, &user(account), "demo")
    }
}
