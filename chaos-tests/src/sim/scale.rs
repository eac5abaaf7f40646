//! Counts the traffic of clusters that are too large to run on one machine: when idle and for a write. Also times a failover.
//!
//! A cluster has one shelf and one group for each node, and a system group. No planner runs, so only replication sends. A request and
//! its reply are two messages, and their bytes exclude QUIC.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures::future::try_join_all;
use mail_model::{GroupId, Level, LevelMark, NodeId};
use replication::{Class, simulation};
use shelf::Crash;

use super::network::Traffic;
use super::world::{Machine, World};
use super::{HEAL_TIMEOUT, Shape, Violation, client};

/// The most nodes of a run. The directory bootstraps about as many.
pub const NODES_MAX: u16 = 1_000;
/// Time for leaders to be balanced and for groups to become quiescent.
const SETTLE_TIME: Duration = Duration::from_secs(10);
/// How long idle traffic is counted.
const IDLE_TIME: Duration = Duration::from_secs(5);
/// Writes of the client at each node.
const WRITES_PER_NODE: u32 = 20;
/// The pause after each of them.
const WRITE_PAUSE: Duration = Duration::from_millis(100);
/// The pause before a failed step is tried again.
const RETRY_DELAY: Duration = Duration::from_millis(10);

/// Messages and their bytes, for one second or for one write.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    /// Requests and replies.
    pub messages: f64,
    /// Their size.
    pub bytes: f64,
}

impl Cost {
    fn of(traffic: Traffic, units: f64) -> Self {
        Self {
            messages: traffic.messages as f64 / units,
            bytes: traffic.bytes as f64 / units,
        }
    }
}

impl fmt::Display for Cost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.1} messages, {:.0} bytes", self.messages, self.bytes)
    }
}

/// The figures of one cluster.
#[derive(Clone, Copy, Debug)]
pub struct Figures {
    /// What an idle node sends in a second, on average.
    pub idle: Cost,
    /// The same for the node that sends the most messages.
    pub busiest_idle: Cost,
    /// What all nodes send for a write, beyond their idle traffic.
    pub write: Cost,
    /// The part of that which carries proposals and log entries.
    pub write_log: Cost,
    /// From the crash of a node until each group that it led has accepted a write.
    pub failover: Duration,
}

impl fmt::Display for Figures {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "  an idle node sends each second: {}", self.idle)?;
        writeln!(f, "  the busiest idle node: {}", self.busiest_idle)?;
        writeln!(f, "  a write, beyond idle traffic: {}", self.write)?;
        writeln!(f, "  its proposal and log entry: {}", self.write_log)?;
        write!(f, "  failover: {} ms", self.failover.as_millis())
    }
}

/// Measures a cluster of three or more nodes.
///
/// # Errors
/// When a node does not start, or a group accepts no write.
pub fn run(seed: u64, nodes: u16) -> Result<Figures, Violation> {
    simulation::run(seed, async move {
        let world = Box::pin(start(seed, nodes)).await?;
        simulation::sleep(SETTLE_TIME).await;

        world.network.take_traffic();
        simulation::sleep(IDLE_TIME).await;
        let mut by_node: BTreeMap<NodeId, Traffic> = BTreeMap::new();
        for ((node, _), traffic) in world.network.take_traffic() {
            *by_node.entry(node).or_default() += traffic;
        }
        let (node_count, idle_s) = (f64::from(nodes), IDLE_TIME.as_secs_f64());
        let idle = Cost::of(total(by_node.values()), node_count * idle_s);
        let busiest = by_node.values().max_by_key(|traffic| traffic.messages);

        let began = simulation::elapsed();
        try_join_all(world.machines.iter().map(|machine| write_steadily(&world, machine))).await?;
        let (sent, writes) = (world.network.take_traffic(), node_count * f64::from(WRITES_PER_NODE));
        let node_seconds_per_write = (simulation::elapsed() - began).as_secs_f64() * node_count / writes;
        let with_idle = Cost::of(total(sent.values()), writes);
        let log = sent.iter().filter(|((_, class), _)| *class == Class::Log);

        Ok(Figures {
            idle,
            busiest_idle: Cost::of(busiest.copied().unwrap_or_default(), idle_s),
            write: Cost {
                messages: with_idle.messages - idle.messages * node_seconds_per_write,
                bytes: with_idle.bytes - idle.bytes * node_seconds_per_write,
            },
            write_log: Cost::of(total(log.map(|(_, traffic)| traffic)), writes),
            failover: fail_over(&world).await?,
        })
    })
}

fn total<'t>(parts: impl Iterator<Item = &'t Traffic>) -> Traffic {
    let mut sum = Traffic::default();
    parts.for_each(|part| sum += *part);
    sum
}

/// Starts a cluster, and raises all its groups to the highest level.
async fn start(seed: u64, nodes: u16) -> Result<Arc<World>, Violation> {
    let shape = Shape {
        nodes: nodes.into(),
        groups: nodes.into(),
        ..Shape::THREE_NODES
    };
    let mut world = World::new(seed, shape).with_system_group();
    for plan in &mut world.groups {
        plan.level = Level::MAX_SUPPORTED;
    }
    let world = Arc::new(world);
    world.start_machines().await?;
    for (_, replicator) in world.machines.iter().filter_map(Machine::replicator) {
        replicator.record_level(&LevelMark::of(Level::MAX_SUPPORTED));
    }
    try_join_all((0..world.groups.len()).map(|index| raise_level(&world, index))).await?;
    Ok(world)
}

async fn raise_level(world: &World, index: usize) -> Result<(), Violation> {
    let (plan, deadline) = (&world.groups[index], simulation::elapsed() + HEAL_TIMEOUT);
    let members = plan.voters.iter().map(|(_, place)| world.machine(place.node));
    let members: Vec<_> = members.filter_map(Machine::replicator).collect();
    while simulation::elapsed() < deadline {
        for (_, replicator) in &members {
            if replicator.raise_level(plan.group, Level::MAX_SUPPORTED).await == Ok(Some(Level::MAX_SUPPORTED)) {
                return Ok(());
            }
        }
        simulation::sleep(RETRY_DELAY).await;
    }
    Err(Violation::NotHealed {
        group: plan.group,
        what: "it does not adopt the cluster's level".to_owned(),
    })
}

/// Writes from one node to random groups.
async fn write_steadily(world: &World, machine: &Machine) -> Result<(), Violation> {
    for _ in 0..WRITES_PER_NODE {
        // The first group is the system group.
        write(machine, world.pick(&world.groups[1..]).group).await?;
        simulation::sleep(WRITE_PAUSE).await;
    }
    Ok(())
}

/// Repeats a write until the group accepts it.
async fn write(machine: &Machine, group: GroupId) -> Result<(), Violation> {
    let (_, replicator) = machine.replicator().expect("the client's node runs");
    let deadline = simulation::elapsed() + HEAL_TIMEOUT;
    while let Err(error) = client::append(&replicator, group, 0, 0, false).await {
        if simulation::elapsed() > deadline {
            let what = error.to_string();
            return Err(Violation::NotHealed { group, what });
        }
        simulation::sleep(RETRY_DELAY).await;
    }
    Ok(())
}

/// Crashes the idle node that leads the most groups, and writes to these from a node that shares as few groups with it as any.
async fn fail_over(world: &World) -> Result<Duration, Violation> {
    simulation::sleep(IDLE_TIME).await;
    let led_groups = |machine: &Machine| -> Vec<GroupId> {
        let replicas = machine.replicator().map(|(_, replicator)| replicator.status());
        let leading = replicas.into_iter().flatten().filter(|replica| replica.leads);
        let groups = leading.map(|replica| replica.group);
        groups.filter(|group| *group != GroupId::SYSTEM).collect()
    };
    let leaders = world.machines.iter().map(led_groups).enumerate();
    let (victim, groups) = leaders.max_by_key(|(_, groups)| groups.len()).expect("there are nodes");
    let survivor = &world.machines[(victim + world.machines.len() / 2) % world.machines.len()];
    let crashed = simulation::elapsed();
    world.crash(&world.machines[victim], Crash::KeepAll);
    try_join_all(groups.into_iter().map(|group| write(survivor, group))).await?;
    Ok(simulation::elapsed() - crashed)
}
