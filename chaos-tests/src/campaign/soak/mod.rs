//! The soak test: one cluster with full shelves serves all protocols for hours, through faults, backups and a careless administrator.
//!
//! The run repeats a cycle: one round of each fault that loses no shelf, a backup, at times a round that may lose a shelf, a purge,
//! and a quiet period in which the nodes are measured. The clients and their checks are those of a [campaign](super), and
//! [`other_protocols`] adds the rest.
//!
//! Invariants
//! - The amount of mail stays the same, because old messages are expunged and undelete is off. So the nodes' use of resources must
//!   stop growing too, which [`usage`] checks. That takes an hour, for which the nodes keep expunged bodies for open sessions.
//! - The process of [`MEASURED_NODE`] never ends, because a restart would hide a leak. Its shelves and its network fail like the
//!   others.

mod other_protocols;
#[doc(hidden)]
pub mod usage;

use std::fmt;
use std::process::Output;
use std::thread;
use std::time::{Duration, Instant};

use self::other_protocols::OtherProtocols;
use self::usage::{Sample, Usage};
use super::limits::{
    NODES, SHORT_CAMPAIGN_PACE_MS_MAX, SOAK_CACHE_MIB, SOAK_LOSS_INTERVAL, SOAK_LOSSES_PER_ROT, SOAK_SAMPLE_INTERVAL,
    SOAK_SAMPLES_PER_CYCLE,
};
use super::old_mail::OldMail;
use super::rounds::Rounds;
use super::{FaultKind, FilledClusters, Load, Violation, World, careless, mutator, run_with_clients};
use crate::command_counts::CommandCounts;
use crate::process::{Cluster, PrivateNetwork};

/// The node whose memory, files and threads are judged.
const MEASURED_NODE: u16 = 1;
/// Gets the cluster's own notices, which no client expects in its account.
const POSTMASTER: &str = "postmaster@demo.test";

/// What a run has done and measured.
#[derive(Default)]
pub struct Report {
    faults: super::Report,
    commands: CommandCounts,
    other_protocols: String,
    cycles: u32,
    usage: Usage,
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{} cycles, each with a backup; {}", self.cycles, self.faults)?;
        write!(f, "{}{}\n{}", self.other_protocols, self.commands, self.usage)
    }
}

/// Begins cycles until `duration` has passed, and then verifies all mail, the backup and the use of resources.
///
/// # Errors
/// The first violation. The cluster's directory is then preserved, and the text names it.
///
/// # Panics
/// When the cluster cannot be run at all.
pub fn run(
    network: &PrivateNetwork,
    filled: FilledClusters,
    seed: u64,
    duration: Duration,
) -> Result<Report, Violation> {
    let (mut cluster, old_mail) = filled.copy(NODES, 1);
    drop(filled);
    cluster.add_setting("limits", &format!("cache_mib = {SOAK_CACHE_MIB}"));
    cluster.link_mounts_and_start(seed);
    old_mail.size_and_measure_shelves(&cluster);
    for account in [POSTMASTER, other_protocols::ACCOUNT] {
        require_success(&cluster.tool_with_stdin("demo", &["account", "add", account, "--password-stdin"]))?;
    }
    require_success(&cluster.tool(&["policy", "set", "--undelete-days", "0", "--postmaster", POSTMASTER]))?;
    cluster.wait_until_applied();

    let mut report = Report::default();
    let counts = run_with_clients(&mut cluster, seed, true, |world, cluster| {
        let soak = Soak {
            world,
            other_protocols: OtherProtocols::start(cluster),
            cluster,
            network,
            old_mail,
            report: &mut report,
            started_at: Instant::now(),
            losses: 0,
            last_loss_at: None,
        };
        thread::scope(|scope| {
            mutator::start_trimming(scope, world);
            let _stop_clients = super::StopClientsGuard(world);
            soak.run(duration)
        })
    })?;
    report.faults.counts = counts;
    Ok(report)
}

struct Soak<'s> {
    world: &'s World,
    cluster: &'s mut Cluster,
    network: &'s PrivateNetwork,
    old_mail: OldMail,
    other_protocols: OtherProtocols,
    report: &'s mut Report,
    started_at: Instant,
    /// The rounds that may have lost a shelf.
    losses: u32,
    last_loss_at: Option<Instant>,
}

impl Soak<'_> {
    fn run(mut self, duration: Duration) -> Result<(), Violation> {
        self.world.set_pace(SHORT_CAMPAIGN_PACE_MS_MAX);
        let pid = self.cluster.pid(MEASURED_NODE);
        let mut faults = FaultKind::ALL.to_vec();
        faults.retain(|fault| *fault != FaultKind::Rot);
        while self.started_at.elapsed() < duration {
            self.report.cycles += 1;
            println!("cycle {}", self.report.cycles);
            self.back_up()?;
            self.run_rounds(&faults)?;
            if self.last_loss_at.is_none_or(|at| at.elapsed() > SOAK_LOSS_INTERVAL) {
                self.risk_a_shelf()?;
            }
            self.purge()?;
            self.measure()?;
        }
        if self.cluster.pid(MEASURED_NODE) != pid {
            return Err(Violation(format!("n{MEASURED_NODE} has restarted")));
        }
        self.back_up()?;
        let (archive, key) = (self.path("archive"), self.path("admin/backup.key"));
        require_success(&self.cluster.tool(&["backup", "check", &archive, "--key", &key]))?;
        self.old_mail
            .verify(self.cluster, &Vec::from_iter(self.cluster.nodes()), false)?;
        self.report.other_protocols = self.other_protocols.stop()?;
        self.report.usage.check()
    }

    /// The seed of the faults, which differs in each cycle.
    fn seed(&self) -> u64 {
        self.world.seed ^ (u64::from(self.report.cycles) << 32)
    }

    fn path(&self, name: &str) -> String {
        self.cluster.dir().join(name).to_string_lossy().into_owned()
    }

    fn back_up(&self) -> Result<(), Violation> {
        let archive = self.path("archive");
        if self.report.cycles == 1 {
            std::fs::create_dir_all(&archive).expect("a directory can be made");
        }
        require_success(&self.cluster.tool(&["backup", "run", "--to", &archive]))
    }

    fn run_rounds(&mut self, faults: &[FaultKind]) -> Result<(), Violation> {
        let (seed, count) = (self.seed(), faults.len().try_into().expect("a few faults"));
        let rounds = Rounds::new(
            self.world,
            self.cluster,
            Some(self.network),
            &mut self.report.faults,
            Some(&mut self.old_mail),
            Load::AroundFaults,
        );
        rounds.for_soak(seed, MEASURED_NODE).run(count, faults, self.started_at)
    }

    /// Corrupts a shelf, or lets the careless administrator act during a fault.
    fn risk_a_shelf(&mut self) -> Result<(), Violation> {
        self.losses += 1;
        if self.losses.is_multiple_of(SOAK_LOSSES_PER_ROT) {
            self.run_rounds(&[FaultKind::Rot])?;
        } else {
            let (seed, commands) = (self.seed(), &mut self.report.commands);
            careless::run_soak_round(self.world, self.cluster, self.network, commands, seed, MEASURED_NODE)?;
        }
        self.last_loss_at = Some(Instant::now());
        let enlarge_shelves = || drop(self.old_mail.size_shelves(self.cluster));
        self.cluster.wait_until_fully_replicated_with(enlarge_shelves);
        Ok(())
    }

    /// Frees the bodies of deleted mail. The nodes do that by themselves only every six hours, or once a shelf is fuller than here.
    fn purge(&self) -> Result<(), Violation> {
        let output = self.cluster.tool(&["shelf", "purge"]);
        // After a corruption, the command names the data in quarantine, and needs attention.
        if output.status.code() == Some(3) {
            return Ok(());
        }
        require_success(&output)
    }

    /// Lets the clients work without faults, and takes samples.
    fn measure(&mut self) -> Result<(), Violation> {
        self.world.reduce_load();
        let mut last = Sample::default();
        for _ in 0..SOAK_SAMPLES_PER_CYCLE {
            thread::sleep(SOAK_SAMPLE_INTERVAL);
            last = Sample::take(self.cluster, MEASURED_NODE);
            self.report.usage.add(self.started_at.elapsed(), last);
        }
        println!("after {} s: {last}", self.started_at.elapsed().as_secs());
        self.other_protocols.check_running()?;
        self.world.verdict()
    }
}

fn require_success(output: &Output) -> Result<(), Violation> {
    if output.status.success() {
        return Ok(());
    }
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    Err(Violation(format!(
        "holdfast failed with {}: {stdout}{stderr}",
        output.status
    )))
}
