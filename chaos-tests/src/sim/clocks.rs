//! Skews one clock at a time, so that the median stays correct. A node with a wrong clock must not lead, and log time must not
//! reflect the skew (DESIGN D5).

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use replication::simulation;
use shelf::Crash;

use super::oracle::Violation;
use super::world::{Machine, World};

/// The minimum skew.
const SKEW_MS_MIN: i64 = 6_000;
/// A running node follows a skew below one hour. A larger skew counts as a clock jump.
const HOUR_MS: i64 = 3_600_000;
/// Time within which a leader with a wrong clock must hand over its group.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(3);

/// Skews clocks for `duration`.
///
/// # Errors
/// When a node with a wrong clock leads.
pub async fn inject_faults(world: &Arc<World>, duration: Duration) -> Result<BTreeMap<&'static str, usize>, Violation> {
    let deadline = simulation::elapsed() + duration;
    let mut faults = BTreeMap::new();
    while simulation::elapsed() < deadline {
        simulation::sleep(Duration::from_millis(500 + world.random(4_000))).await;
        let machine = world.pick(&world.machines);
        let direction = if world.random(2) == 0 { 1 } else { -1 };
        let (kind, skew_ms) = match world.random(2) {
            0 => ("wrong clock", SKEW_MS_MIN + random(world, HOUR_MS - 2 * SKEW_MS_MIN)),
            _ => ("clock that jumps", HOUR_MS + SKEW_MS_MIN + random(world, 9 * HOUR_MS)),
        };
        machine.skew(direction * skew_ms);
        let restarts = world.random(3) == 0;
        if restarts {
            world.crash(machine, Crash::KeepAll);
            world.start(machine).await?;
        }
        simulation::sleep(HANDOVER_TIMEOUT).await;
        // A running node ignores a clock jump, so its time stays correct.
        let has_wrong_time = skew_ms < HOUR_MS || restarts;
        if has_wrong_time {
            check_not_leading(machine)?;
        }
        simulation::sleep(Duration::from_millis(world.random(3_000))).await;
        machine.skew(0);
        *faults.entry(kind).or_default() += 1;
    }
    Ok(faults)
}

fn random(world: &World, bound: i64) -> i64 {
    let bound = u64::try_from(bound).unwrap_or(1);
    i64::try_from(world.random(bound)).unwrap_or(0)
}

fn check_not_leading(machine: &Machine) -> Result<(), Violation> {
    let Some((_, replicator)) = machine.replicator() else {
        return Ok(());
    };
    let led = replicator.status().into_iter().find(|status| status.leads);
    led.map_or(Ok(()), |status| {
        Err(Violation::WrongClockLeads {
            group: status.group,
            ahead_ms: replicator.clock().ahead_ms,
        })
    })
}
