//! Clusters at several sites (`docs/developer/sites.md`), with delays between the sites.
//!
//! The directory is a replicated group, so faults reach it, and a promotion recovers it. Each node acts on its own copy, with the
//! real planners and the real guard. The mail groups run the mail store, so their UIDs are real.
//!
//! | file | job |
//! |---|---|
//! | `layout`, `cluster`, `upkeep`, `guard` | the nodes |
//! | `faults`, `promotion` | what happens to them |
//! | `clients`, `checks`, `diagnosis` | what must hold, and why it does not |
//! | `stretched`, `standby`, `careless` | the scenarios |

mod careless;
mod checks;
mod clients;
mod cluster;
mod diagnosis;
mod faults;
mod guard;
mod layout;
mod promotion;
mod standby;
mod stretched;
mod upkeep;

use std::collections::BTreeMap;
use std::ops::AddAssign;

use futures::future::LocalBoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use replication::simulation;

use self::careless::Careless;
use self::clients::Clients;
use self::cluster::Cluster;
pub use self::guard::Guard;
use self::layout::Layout;
use super::sessions;
use crate::command_counts::CommandCounts;

/// One standby run in this many loses the old primary in the middle of a switch.
const LOSS_DURING_SWITCH_SEED_INTERVAL: u64 = 5;

/// How a cluster uses its sites.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Mode {
    /// Three active sites.
    Stretched,
    /// A primary site and a standby.
    Standby,
}

/// Statistics of runs, which show that they did real work.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// Messages that were acknowledged.
    pub acknowledged: usize,
    /// Those that a promotion has lost, all after its recovery point.
    pub lost: usize,
    /// Faults and administrative steps, by kind.
    pub events: BTreeMap<&'static str, usize>,
    /// The commands of a careless administrator.
    pub commands: CommandCounts,
}

impl AddAssign for Report {
    fn add_assign(&mut self, other: Self) {
        self.acknowledged += other.acknowledged;
        self.lost += other.lost;
        self.commands += other.commands;
        for (kind, count) in other.events {
            *self.events.entry(kind).or_default() += count;
        }
    }
}

#[derive(Clone, Copy)]
enum Scenario {
    Stretched,
    Standby,
    LossDuringSwitch,
    ReturningPrimary,
    Careless(Guard),
    ReplacedLastCopy(Guard),
}

/// Runs one seed. Consecutive seeds take the layouts in turn.
///
/// # Errors
/// The first violation, with the layout and the last events.
pub fn run(mode: Mode, seed: u64) -> Result<Report, String> {
    let (layouts, scenario) = match mode {
        Mode::Stretched => (layout::STRETCHED, Scenario::Stretched),
        Mode::Standby if seed.is_multiple_of(LOSS_DURING_SWITCH_SEED_INTERVAL) => {
            (layout::STANDBY, Scenario::LossDuringSwitch)
        }
        Mode::Standby => (layout::STANDBY, Scenario::Standby),
    };
    simulate(seed, layouts[(seed % layouts.len() as u64) as usize], scenario)
}

/// Promotes a standby, and then starts the old primary without contact to it. Only the guard keeps both from accepting mail.
///
/// # Errors
/// See [`run`].
pub fn run_returning_primary(seed: u64) -> Result<Report, String> {
    simulate(seed, layout::TWO_NODES, Scenario::ReturningPrimary)
}

/// Runs one seed with a careless administrator. Consecutive seeds take one site, three sites and a standby in turn.
///
/// # Errors
/// See [`run`].
pub fn run_careless(seed: u64, guard: Guard) -> Result<Report, String> {
    let layouts = [layout::ONE_SITE, layout::STRETCHED, layout::REDUNDANT_STANDBY][(seed % 3) as usize];
    let layout = layouts[(seed / 3 % layouts.len() as u64) as usize];
    simulate(seed, layout, Scenario::Careless(guard))
}

/// Replaces an unplugged disk that has the last copy of some mail.
///
/// # Errors
/// See [`run`]. Without the guard, every seed loses that mail.
pub fn run_replaced_last_copy(seed: u64, guard: Guard) -> Result<Report, String> {
    simulate(seed, layout::ONE_SITE[0], Scenario::ReplacedLastCopy(guard))
}

fn simulate(seed: u64, layout: Layout, scenario: Scenario) -> Result<Report, String> {
    let copy_guard = match scenario {
        Scenario::Careless(guard) | Scenario::ReplacedLastCopy(guard) => Some(guard),
        _ => None,
    };
    let runtime = sessions::paused_runtime();
    let _timers = runtime.enter();
    simulation::run(seed, async {
        simulation::spawn(sessions::tick(runtime.clone()));
        let cluster = Box::pin(Cluster::new(seed, layout, copy_guard)).await;
        let outcome = Box::pin(run_cluster(&cluster, scenario)).await;
        outcome.map_err(|violation| format!("layout {}: {violation}\n{}", layout.name, cluster.history()))
    })
}

async fn run_cluster(cluster: &Cluster, scenario: Scenario) -> Result<Report, String> {
    Box::pin(cluster.bootstrap()).await?;
    let clients = Box::pin(Clients::new(cluster)).await?;
    // Only the scenario ends without a violation.
    let mut tasks = FuturesUnordered::<LocalBoxFuture<'_, Result<Report, String>>>::new();
    tasks.push(run_scenario(cluster, &clients, scenario).boxed_local());
    tasks.push(checks::watch(cluster).map(Err).boxed_local());
    for index in cluster.all() {
        tasks.push(upkeep::run(cluster, index).map(Err).boxed_local());
    }
    for _ in 0..clients::CLIENTS {
        tasks.push(clients.run().map(Err).boxed_local());
    }
    let outcome = tasks.next().await.expect("there are tasks");
    drop(tasks);
    match outcome {
        Ok(report) => Ok(report),
        Err(violation) => {
            let state = Box::pin(diagnosis::describe(cluster, &clients)).await;
            Err(format!("{violation}\n{state}"))
        }
    }
}

async fn run_scenario(cluster: &Cluster, clients: &Clients<'_>, scenario: Scenario) -> Result<Report, String> {
    Box::pin(faults::heal(cluster, clients)).await?;
    match scenario {
        Scenario::Stretched => Box::pin(stretched::run(cluster, clients)).await?,
        Scenario::Standby => Box::pin(standby::run(cluster, clients)).await?,
        Scenario::LossDuringSwitch => Box::pin(standby::lose_primary_during_switch(cluster, clients)).await?,
        Scenario::ReturningPrimary => Box::pin(standby::return_after_promotion(cluster, clients)).await?,
        Scenario::Careless(guard) => Box::pin(Careless::new(cluster, clients, guard).run()).await?,
        Scenario::ReplacedLastCopy(guard) => {
            Box::pin(Careless::new(cluster, clients, guard).replace_last_copy()).await?
        }
    }
    let (acknowledged, lost) = Box::pin(clients.audit()).await?;
    Ok(Report {
        acknowledged,
        lost,
        events: cluster.event_counts(),
        commands: cluster.commands.take(),
    })
}
