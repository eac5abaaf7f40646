//! Injects faults into a cluster round by round while clients deliver and change mail, then verifies every message at three nodes.
//! [`run_with_clients`] runs the same load and checks around any other operation on a cluster.
//!
//! [`FaultKind`] lists the faults. Clients deliver over SMTP at n1 and over LMTP at n2, and append over IMAP at n3, or fail over
//! to a node that is up. Other clients flag, move and remove messages over IMAP and POP3. [`ledger`] lists the checked
//! properties.
//!
//! All randomness comes from one seed. Timing depends on the machine, so a seed reproduces a schedule but not an exact run.
//!
//! Must not know: the internals of a node.

pub mod careless;
mod fault_kind;
mod filled_clusters;
#[doc(hidden)]
pub mod ledger;
#[doc(hidden)]
pub mod limits;
#[doc(hidden)]
pub mod message;
mod mutator;
mod old_mail;
mod rounds;
mod sender;
pub mod soak;
mod verify;
mod witness;
#[doc(hidden)]
pub mod world;

use std::collections::BTreeMap;
use std::fmt;
use std::ops::AddAssign;
use std::thread;
use std::time::{Duration, Instant};

pub use self::fault_kind::FaultKind;
pub use self::filled_clusters::FilledClusters;
use self::limits::{ACCOUNTS, GROUPS, PACE_MS_MAX, SHELVES, SHORT_CAMPAIGN_PACE_MS_MAX};
pub use self::limits::{NODES, SHELF_MEGABYTES, SOAK_MINUTES};
pub(crate) use self::rounds::Load;
use self::rounds::Rounds;
pub use self::world::Counts;
use self::world::NodeSession;
pub(crate) use self::world::World;
use crate::fault_fs::LostData;
use crate::process::{Cluster, PrivateNetwork, Shape};

/// The shape of the clusters under test.
pub const SHAPE: Shape = Shape {
    nodes: NODES,
    shelves: SHELVES,
    groups: GROUPS,
    accounts: ACCOUNTS,
};

/// [`SHAPE`] for any number of nodes. There are no more groups than accounts that get mail, since a fault that hits an empty group
/// shows little. Each node has an account for its idle session.
pub fn shape_of(nodes: u16) -> Shape {
    Shape {
        nodes,
        groups: (GROUPS * u32::from(nodes) / u32::from(NODES)).min(ACCOUNTS),
        accounts: ACCOUNTS.max(u32::from(nodes)),
        ..SHAPE
    }
}

/// A violated invariant. The text says what, where and when.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Violation(String);

/// Statistics of one or more runs, which show that the runs did real work.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// For each fault: how often it was injected, and the longest wait for a reply in a session at an unaffected node.
    pub faults: BTreeMap<FaultKind, (u32, Duration)>,
    /// The data lost in power cuts.
    pub lost_data: LostData,
    /// Counts of client operations and outcomes.
    pub counts: Counts,
    /// The longest time from a node's start until it served and every group had a leader.
    pub longest_restart: Duration,
    /// The longest time after a fault ended that a shelf stayed unused or a node returned temporary failures.
    pub longest_recovery: Duration,
    /// The longest time until a shelf with a corrupt file was fully read and every group had all its replicas.
    pub longest_repair: Duration,
}

impl Report {
    /// Asserts that a run did real work.
    ///
    /// # Panics
    /// When one of `counts` is ten or less.
    pub fn assert_did_work(&self, counts: &[u32]) {
        assert!(
            counts.iter().all(|count| *count > 10),
            "the run did almost no work: {self}"
        );
    }
}

impl AddAssign for Report {
    fn add_assign(&mut self, other: Self) {
        for (fault, (times, pause)) in other.faults {
            let (total_times, longest) = self.faults.entry(fault).or_default();
            (*total_times, *longest) = (*total_times + times, pause.max(*longest));
        }
        self.lost_data += other.lost_data;
        self.counts += other.counts;
        self.longest_restart = self.longest_restart.max(other.longest_restart);
        self.longest_recovery = self.longest_recovery.max(other.longest_recovery);
        self.longest_repair = self.longest_repair.max(other.longest_repair);
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (fault, (times, pause)) in &self.faults {
            write!(f, "{times} {fault} (pause {} ms), ", pause.as_millis())?;
        }
        write!(
            f,
            "{} blocks and {} names lost; {}",
            self.lost_data.blocks, self.lost_data.names, self.counts
        )?;
        for (label, longest) in [
            ("restart", self.longest_restart),
            ("return", self.longest_recovery),
            ("repair", self.longest_repair),
        ] {
            write!(f, "; longest {label} {} ms", longest.as_millis())?;
        }
        Ok(())
    }
}

/// A [`Campaign`] for the test suite: the shelves begin empty, clients send less between faults, and the report is printed.
///
/// # Panics
/// When an invariant is violated, or the cluster cannot be run at all.
#[must_use]
pub fn run_in_suite(seed: u64, rounds: u32, faults: &[FaultKind]) -> Report {
    run_and_print(PACE_MS_MAX, seed, rounds, faults)
}

/// Like [`run_in_suite`], with one round of each fault, and with slower clients.
///
/// # Panics
/// As [`run_in_suite`].
#[must_use]
pub fn run_short(seed: u64, faults: &[FaultKind]) -> Report {
    let rounds = faults.len().try_into().expect("a few faults");
    run_and_print(SHORT_CAMPAIGN_PACE_MS_MAX, seed, rounds, faults)
}

fn run_and_print(pace_ms_max: u64, seed: u64, rounds: u32, faults: &[FaultKind]) -> Report {
    println!("seed {seed}, {rounds} rounds of {faults:?}");
    let campaign = Campaign {
        nodes: NODES,
        filled: None,
        seed,
        rounds,
        faults,
    };
    let report = campaign.run_with_load(Load::AroundFaults, pace_ms_max);
    let report = report.unwrap_or_else(|violation| panic!("{violation}"));
    println!("{report}");
    report
}

/// One run on a dedicated cluster.
#[derive(Clone, Copy)]
pub struct Campaign<'c> {
    /// The nodes of the cluster.
    pub nodes: u16,
    /// Provides the cluster, with old mail. Without it, the shelves are large and begin empty.
    pub filled: Option<&'c FilledClusters>,
    /// The seed for the faults and the messages.
    pub seed: u64,
    /// The number of rounds.
    pub rounds: u32,
    /// Each round has one of these.
    pub faults: &'c [FaultKind],
}

impl Campaign<'_> {
    /// Runs the rounds. Clients of a larger cluster are slower, because all its nodes share one machine.
    ///
    /// # Errors
    /// The first violation. The cluster's directory is then preserved, and the text names it.
    ///
    /// # Panics
    /// When the cluster cannot be run at all, or `faults` is empty.
    pub fn run(self) -> Result<Report, Violation> {
        self.run_with_load(Load::Always, PACE_MS_MAX * u64::from(self.nodes) / u64::from(NODES))
    }

    fn run_with_load(self, load: Load, pace_ms_max: u64) -> Result<Report, Violation> {
        // A large cluster needs nearly all ports.
        if !self.faults.contains(&FaultKind::Partition) && self.nodes == NODES {
            return self.run_on_this_thread(load, pace_ms_max, None);
        }
        // Use a separate thread, because a thread cannot leave the private network again.
        let run = || self.run_on_this_thread(load, pace_ms_max, Some(&PrivateNetwork::enter()));
        thread::scope(|scope| scope.spawn(run).join()).unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }

    fn run_on_this_thread(
        self,
        load: Load,
        pace_ms_max: u64,
        network: Option<&PrivateNetwork>,
    ) -> Result<Report, Violation> {
        let (started_at, Self { seed, faults, .. }, shape) = (Instant::now(), self, shape_of(self.nodes));
        let (mut cluster, mut old_mail) = match self.filled {
            Some(filled) => {
                let (mut cluster, old_mail) = filled.copy(self.nodes, 1);
                cluster.mount_and_start(seed);
                old_mail.size_and_measure_shelves(&cluster);
                (cluster, Some(old_mail))
            }
            None if faults.iter().any(|fault| fault.needs_mounts()) => (Cluster::start_on_mounts(shape, seed), None),
            None => (Cluster::start(shape), None),
        };
        let mut report = Report::default();
        let may_rebuild = faults.contains(&FaultKind::Rot);
        report.counts = run_with_clients(&mut cluster, seed, may_rebuild, |world, cluster| {
            world.set_pace(pace_ms_max);
            Rounds::new(world, cluster, network, &mut report, old_mail.as_mut(), load).run(
                self.rounds,
                faults,
                started_at,
            )?;
            let Some(old_mail) = &mut old_mail else { return Ok(()) };
            world.reduce_load();
            old_mail.size_shelves(cluster);
            old_mail.verify(
                cluster,
                &Vec::from_iter(cluster.nodes()),
                !may_rebuild && !faults.contains(&FaultKind::LyingLink),
            )
        })?;
        Ok(report)
    }
}

/// Runs clients on a cluster like [`SHAPE`] while `operation` acts on the cluster, then verifies every message at three nodes.
/// Returns the clients' counts.
///
/// `operation` must notify the `World` before a node goes down and when the node serves again. Pass false for `may_rebuild` if
/// `operation` damages nothing: no replica may then be discarded.
///
/// # Errors
/// The first violation. The cluster's directory is then preserved, and the text names it.
pub(crate) fn run_with_clients(
    cluster: &mut Cluster,
    seed: u64,
    may_rebuild: bool,
    operation: impl FnOnce(&World, &mut Cluster) -> Result<(), Violation>,
) -> Result<Counts, Violation> {
    let world = World::new(cluster, seed);
    let operation_result = thread::scope(|scope| {
        let workers = sender::start(scope, &world)
            .into_iter()
            .chain(mutator::start(scope, &world));
        let workers: Vec<_> = workers.collect();
        let stop_clients = StopClientsGuard(&world);
        let operation_result = operation(&world, cluster);
        drop(stop_clients);
        let panicked = workers.into_iter().filter_map(|worker| worker.join().err()).count();
        operation_result.and_then(|()| match panicked {
            0 => Ok(()),
            _ => Err(Violation("a client of the test panicked".to_owned())),
        })
    });
    let outcome = operation_result
        .and_then(|()| world.verdict())
        .and_then(|()| scan(&world, cluster))
        .and_then(|()| {
            if may_rebuild {
                Ok(())
            } else {
                check_nothing_rebuilt(cluster)
            }
        });
    outcome.map_err(|Violation(description)| {
        cluster.print_log_tails();
        let dir = cluster.preserve_dir().display();
        Violation(format!(
            "seed {seed}, round {}: {description}; the cluster is kept in {dir}",
            world.round()
        ))
    })?;
    Ok(world.counts())
}

/// Stops all clients when dropped, including on a panic, because the thread scope waits for them.
struct StopClientsGuard<'a>(&'a World);

impl Drop for StopClientsGuard<'_> {
    fn drop(&mut self) {
        self.0.stop();
    }
}

/// Checks that no replica was rebuilt. Only damage justifies discarding one.
///
/// A shelf that was full is reopened a moment before it reports free space. The planner may move a replica away in between.
fn check_nothing_rebuilt(cluster: &Cluster) -> Result<(), Violation> {
    let events = cluster.tool_json(&["events"]);
    for event in events.as_array().expect("a list") {
        let is_for_space = event["text"].as_str().expect("a text").contains(" fills up: ");
        if event["kind"] == "shelf-damaged" || event["kind"] == "replica-planned" && !is_for_space {
            return Err(Violation(format!("{event} though nothing was damaged: {events}")));
        }
    }
    Ok(())
}

/// Scans all nodes concurrently, and each account at [`NODES`] or more of them. Then runs `holdfast check`.
fn scan(world: &World, cluster: &Cluster) -> Result<(), Violation> {
    cluster.wait_until_delivered();
    world.ledger.record_all_delivered();
    let stride = (cluster.nodes().count() / usize::from(NODES)).max(1);
    thread::scope(|scope| {
        let scans = cluster.nodes().filter(|node| world.is_up(*node)).map(|node| {
            scope.spawn(move || {
                let mut accounts = (1..=ACCOUNTS).skip(usize::from(node) % stride).step_by(stride);
                accounts.try_for_each(|account| verify::scan(world, NodeSession::at(world, node), account))
            })
        });
        let scans: Vec<_> = scans.collect();
        scans.into_iter().try_for_each(|scan| match scan.join() {
            Ok(outcome) => outcome,
            Err(_) => Err(Violation("a scan panicked".to_owned())),
        })
    })?;
    let check = cluster.tool(&["check"]);
    let is_partial = String::from_utf8_lossy(&check.stderr).contains("Nothing is wrong with the rest");
    if check.status.success() || is_partial && world.may_lack_replicas() {
        Ok(())
    } else {
        Err(Violation(format!(
            "holdfast check: {}{}",
            String::from_utf8_lossy(&check.stdout),
            String::from_utf8_lossy(&check.stderr)
        )))
    }
}
