//! The simulator: real replication on in-memory shelves and an in-memory network, in virtual time. All randomness comes from one
//! seed.
//!
//! A run has four phases: load under faults, healing, one more write to every group, and a scan of every replica. [`oracle`] has
//! the invariants, and [`nemesis`] the faults. Releases and levels also change ([`levels`]). [`rules`] and [`level_rules`] test
//! the oracle by disabling safety rules.

pub mod account_moves;
pub mod client;
pub mod clocks;
pub mod directory;
mod disks;
pub mod filtering;
pub mod growth;
pub mod hang;
pub mod journal;
pub mod level_rules;
pub mod levels;
pub mod lost_tail;
pub mod nemesis;
pub mod network;
pub mod oracle;
pub mod placement;
mod redundancy;
pub mod rules;
pub mod scale;
pub mod seats;
pub(crate) mod sessions;
pub mod sites;
mod smtp;
pub mod unfit;
pub mod world;

use std::sync::Arc;
use std::time::Duration;

use mail_model::Level;
use replication::simulation;

pub use oracle::Violation;
pub use world::Shape;

/// How long the faults go on, in virtual time.
pub const FAULT_DURATION: Duration = Duration::from_secs(40);
/// How long a healed cluster may take until every group accepts writes again, in virtual time.
pub const HEAL_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a healed cluster may take until every group has all its replicas, in virtual time. It allows for a replica comparison
/// that began while one replica could not answer.
pub const REPLICATION_TIMEOUT: Duration = Duration::from_secs(90);

/// Statistics of a run, which show that it did real work.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// Appends that were acknowledged.
    pub acknowledged: usize,
    /// Appends that were reported as not done.
    pub not_done: usize,
    /// Appends with an unknown outcome.
    pub unknown: usize,
    /// Reads that were answered.
    pub reads: usize,
    /// Faults by kind.
    pub faults: std::collections::BTreeMap<&'static str, usize>,
    /// Successors that have replaced another replica.
    pub successions: usize,
    /// The level of the cluster at the end.
    pub level: Level,
    /// A hash over everything that the replicas held at the end; equal for equal runs.
    pub digest: u64,
}

/// Runs one seed on three nodes with only wrong clocks, one at a time.
///
/// # Errors
/// The first violation.
pub fn run_clocks(seed: u64) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(world::World::new(seed, Shape::THREE_NODES));
        world.start_all().await?;
        let load = client::start(&world);
        let faults = clocks::inject_faults(&world, FAULT_DURATION).await?;
        load.stop().await;
        nemesis::heal(&world).await?;
        oracle::check_log_times(&world).await?;
        let mut report = oracle::scan(&world).await?;
        report.faults = faults;
        Ok(report)
    })
}

/// Runs one seed with disks that hang, one at a time.
///
/// # Errors
/// The first violation.
pub fn run_hanging_disks(seed: u64, shape: Shape) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(world::World::new(seed, shape));
        world.start_all().await?;
        nemesis::heal(&world).await?;
        let faults = hang::hang_each(&world).await?;
        nemesis::heal(&world).await?;
        let mut report = oracle::scan(&world).await?;
        report.faults = faults;
        Ok(report)
    })
}

/// Runs one seed under load with shelves that are unfit to lead.
///
/// # Errors
/// The first violation.
pub fn run_unfit_shelves(seed: u64, shape: Shape) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(world::World::new(seed, shape));
        world.start_all().await?;
        nemesis::heal(&world).await?;
        let load = client::start(&world);
        let faults = unfit::mark_each_then_all_unfit(&world).await?;
        load.stop().await;
        nemesis::heal(&world).await?;
        let mut report = oracle::scan(&world).await?;
        report.faults = faults;
        Ok(report)
    })
}

/// Runs one seed, with releases that support different levels. Depending on the seed, all machines are upgraded at the end.
///
/// # Errors
/// The first violation.
pub fn run(seed: u64, shape: Shape) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(world::World::new(seed, shape));
        levels::assign_mixed_releases(&world);
        world.start_all().await?;
        // New groups adopt one level after the other, which takes longer than the faults last. Until they have finished, the
        // cluster's level cannot be raised. The other runs have faults from the very start.
        if world.random(4) > 0 {
            nemesis::heal(&world).await?;
        }
        let load = client::start_with_lulls(&world);
        let faults = nemesis::inject_faults(&world, FAULT_DURATION).await?;
        load.stop().await;
        if world.random(2) == 0 {
            levels::upgrade(&world);
        }
        nemesis::heal(&world).await?;
        let mut report = oracle::scan(&world).await?;
        report.faults = faults;
        report.successions = world.directory.successions();
        Ok(report)
    })
}
