//! Faults strike a cluster round by round, while mail comes in and is worked on; then every message is asked for at every
//! node. [`work_during`] does the same around anything else that is done to a cluster.
//!
//! What may strike is in [`Harm`]. Meanwhile clients deliver over SMTP at n1, over LMTP at n2 and append over IMAP at n3, or
//! where they find a node that is up; others flag, move and remove messages over IMAP and POP3. What must hold is in
//! [`ledger`].
//!
//! Everything random is drawn from one seed; when what happens is up to the machine, so that a seed makes a schedule and
//! not a run.
//!
//! Must not know: what is inside a node.

mod curator;
mod harm;
mod ledger;
mod limits;
mod look;
mod message;
mod sender;
mod strike;
mod witness;
mod world;

use std::collections::BTreeMap;
use std::fmt;
use std::ops::AddAssign;
use std::thread;
use std::time::Duration;

pub use self::harm::Harm;
use self::limits::{ACCOUNTS, GROUPS, NODES, SHELVES};
use self::strike::{Load, Rounds};
pub use self::world::Counts;
use self::world::Visit;
pub(crate) use self::world::World;
use crate::fault_fs::Lost;
use crate::process::{Cluster, OwnNetwork, Shape};

/// The clusters that clients work on.
pub(crate) const SHAPE: Shape = Shape {
    nodes: NODES,
    shelves: SHELVES,
    groups: GROUPS,
    accounts: ACCOUNTS,
};

/// What must never be, and was. The text says what, where and when.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Violation(String);

/// What one or more runs did, to be sure that they did something.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// How often each harm struck, and the longest that a session then waited for a reply whose own node was not struck.
    pub harms: BTreeMap<Harm, (u32, Duration)>,
    /// What power cuts took.
    pub lost: Lost,
    /// What clients did and met.
    pub counts: Counts,
    /// The longest that a node took from its start until it served and every group was led.
    pub longest_restart: Duration,
    /// The longest that a shelf was not in use, or a node put its clients off, after what was wrong with it had ended.
    pub longest_return: Duration,
    /// The longest that it took until a shelf with a rotten file was read whole and every group had all its replicas.
    pub longest_repair: Duration,
}

impl Report {
    /// Sees that a run was not about nothing.
    ///
    /// # Panics
    /// When one of `counts` is ten or less.
    pub fn assert_has_done(&self, counts: &[u32]) {
        assert!(
            counts.iter().all(|count| *count > 10),
            "next to nothing was done: {self}"
        );
    }
}

impl AddAssign for Report {
    fn add_assign(&mut self, other: Self) {
        for (harm, (times, pause)) in other.harms {
            let (all, longest) = self.harms.entry(harm).or_default();
            (*all, *longest) = (*all + times, pause.max(*longest));
        }
        self.lost += other.lost;
        self.counts += other.counts;
        self.longest_restart = self.longest_restart.max(other.longest_restart);
        self.longest_return = self.longest_return.max(other.longest_return);
        self.longest_repair = self.longest_repair.max(other.longest_repair);
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (harm, (times, pause)) in &self.harms {
            write!(f, "{times} {harm} (pause {} ms), ", pause.as_millis())?;
        }
        write!(
            f,
            "{} blocks and {} names lost; {}",
            self.lost.blocks, self.lost.names, self.counts
        )?;
        for (what, longest) in [
            ("restart", self.longest_restart),
            ("return", self.longest_return),
            ("repair", self.longest_repair),
        ] {
            write!(f, "; longest {what} {} ms", longest.as_millis())?;
        }
        Ok(())
    }
}

/// [`run`] as a part of the suite: clients send less between the strikes, and the report is printed.
///
/// # Panics
/// When something was that must never be, or the cluster cannot be run at all.
#[must_use]
pub fn run_in_suite(seed: u64, rounds: u32, harms: &[Harm]) -> Report {
    println!("seed {seed}, {rounds} rounds of {harms:?}");
    let report = run_under(Load::AroundStrikes, seed, rounds, harms).unwrap_or_else(|violation| panic!("{violation}"));
    println!("{report}");
    report
}

/// Runs `rounds` rounds on a cluster of its own, each with one of `harms`.
///
/// # Errors
/// The first thing that did not hold. The cluster's directory is kept then, and the text names it.
///
/// # Panics
/// When the cluster cannot be run at all, or there are no harms.
pub fn run(seed: u64, rounds: u32, harms: &[Harm]) -> Result<Report, Violation> {
    run_under(Load::Always, seed, rounds, harms)
}

fn run_under(load: Load, seed: u64, rounds: u32, harms: &[Harm]) -> Result<Report, Violation> {
    if !harms.contains(&Harm::Partition) {
        return run_here(load, seed, rounds, harms, None);
    }
    // On a thread of its own, since there is no way back from such a network.
    let run = || run_here(load, seed, rounds, harms, Some(&OwnNetwork::enter()));
    thread::scope(|scope| scope.spawn(run).join()).unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

fn run_here(
    load: Load,
    seed: u64,
    rounds: u32,
    harms: &[Harm],
    network: Option<&OwnNetwork>,
) -> Result<Report, Violation> {
    let mut cluster = match harms.iter().any(|harm| harm.needs_mounts()) {
        false => Cluster::start(SHAPE),
        true => Cluster::start_on_mounts(SHAPE, seed),
    };
    let mut report = Report::default();
    let may_rebuild = harms.contains(&Harm::Rot);
    report.counts = work_during(&mut cluster, seed, may_rebuild, |world, cluster| {
        Rounds::new(world, cluster, network, &mut report, load).run(rounds, harms)
    })?;
    Ok(report)
}

/// Has clients work on a cluster of [`SHAPE`] while `act` does something to it, and compares every message at every node
/// afterwards. Returns what the clients did.
///
/// `act` tells the world before a node falls, and when it serves again. Where it damages nothing, `may_rebuild` is false: then
/// no replica may be given up.
///
/// # Errors
/// The first thing that did not hold. The cluster's directory is kept then, and the text names it.
pub(crate) fn work_during(
    cluster: &mut Cluster,
    seed: u64,
    may_rebuild: bool,
    act: impl FnOnce(&World, &mut Cluster) -> Result<(), Violation>,
) -> Result<Counts, Violation> {
    let world = World::new(cluster, seed);
    let acted = thread::scope(|scope| {
        let workers = sender::start(scope, &world)
            .into_iter()
            .chain(curator::start(scope, &world));
        let workers: Vec<_> = workers.collect();
        let clients_end = EndOfClients(&world);
        let acted = act(&world, cluster);
        drop(clients_end);
        let panicked = workers.into_iter().filter_map(|worker| worker.join().err()).count();
        acted.and_then(|()| match panicked {
            0 => Ok(()),
            _ => Err(Violation("a client of the test panicked".to_owned())),
        })
    });
    let outcome = acted
        .and_then(|()| world.verdict())
        .and_then(|()| scan(&world, cluster))
        .and_then(|()| match may_rebuild {
            true => Ok(()),
            false => check_nothing_rebuilt(cluster),
        });
    outcome.map_err(|Violation(what)| {
        cluster.show();
        let dir = cluster.keep().display();
        Violation(format!(
            "seed {seed}, round {}: {what}; the cluster is kept in {dir}",
            world.round()
        ))
    })?;
    Ok(world.counts())
}

/// Tells all clients to end, also when a panic ends the rounds: the scope waits for them.
struct EndOfClients<'a>(&'a World);

impl Drop for EndOfClients<'_> {
    fn drop(&mut self) {
        self.0.stop();
    }
}

/// Nothing but damage is a reason to give a copy up.
fn check_nothing_rebuilt(cluster: &Cluster) -> Result<(), Violation> {
    let events = cluster.events(&[]);
    let is_rebuilding = |kind: &&String| ["shelf-damaged", "replica-planned"].contains(&kind.as_str());
    match events.iter().find(is_rebuilding) {
        None => Ok(()),
        Some(kind) => Err(Violation(format!("{kind} though nothing was damaged: {events:?}"))),
    }
}

/// Asks every node for everything, all at once, and then the cluster for its own opinion.
fn scan(world: &World, cluster: &Cluster) -> Result<(), Violation> {
    cluster.wait_until_delivered();
    world.ledger.note_all_delivered();
    thread::scope(|scope| {
        let scans = cluster.nodes().map(|node| {
            scope.spawn(move || {
                (1..=ACCOUNTS).try_for_each(|account| look::scan(world, Visit::at(world, node), account))
            })
        });
        let scans: Vec<_> = scans.collect();
        scans.into_iter().try_for_each(|scan| match scan.join() {
            Ok(outcome) => outcome,
            Err(_) => Err(Violation("a scan panicked".to_owned())),
        })
    })?;
    let check = cluster.tool(&["check"]);
    match check.status.success() {
        true => Ok(()),
        false => Err(Violation(format!(
            "holdfast check: {}{}",
            String::from_utf8_lossy(&check.stdout),
            String::from_utf8_lossy(&check.stderr)
        ))),
    }
}
