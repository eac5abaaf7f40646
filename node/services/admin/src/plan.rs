//! Shows the planner's moves and controls the rebalance. Any node can answer: it computes the moves from the directory, as the
//! leader of the system group does.

use cluster_config::admin::{GetPlan, MoveRow, PlanReport, ShareRow, SteerPlan, StuckRow};
use cluster_directory::{Read, SteerRebalance, Topology};
use mail_model::Level;
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::names::Names;
use placement::{Forecast, Rebalance, RebalanceState, Situation, Steer, Wait, Why, by_group};

use super::Node;
use super::drain::why_closed;
use super::failure::Fail;

pub(super) async fn get(node: Node, _: GetPlan) -> Result<PlanReport, Fail> {
    let topology = topology(&node).await?;
    let report = tokio::task::spawn_blocking(move || report(&node.local, &topology));
    report.await.map_err(Fail::unavailable)
}

pub(super) async fn steer(node: Node, call: SteerPlan) -> Result<PlanReport, Fail> {
    if topology(&node).await?.cluster.level < Level::GROWTH {
        return Err(Fail::refused(format_args!(
            "this needs level {}: holdfast upgrade status says how to get there. Until then the cluster balances by itself",
            Level::GROWTH
        )));
    }
    let steer = match call {
        SteerPlan::Start { pace } => Steer::Start(pace),
        SteerPlan::Pause => Steer::Pause,
        SteerPlan::Resume => Steer::Resume,
        SteerPlan::Stop => Steer::Stop,
    };
    node.directory.change(SteerRebalance { steer }).await?;
    // Any other kind of failure would imply that nothing changed.
    get(node, GetPlan {}).await.map_err(Fail::uncertain)
}

async fn topology(node: &Node) -> Result<Topology, Fail> {
    let topology = node.directory.topology(Read::Fresh).await?;
    topology.ok_or_else(|| Fail::unavailable("the directory is not founded yet"))
}

fn report(local: &NodeContext, topology: &Topology) -> PlanReport {
    let (names, spots) = (&local.names, local.machines.now().spots());
    let health = local.replicator.health();
    let situation = Situation {
        spots: &spots,
        groups: &by_group(&topology.assignments()),
        shelves: health.conditions(&spots, |shelf| topology.drain(shelf)),
    };
    let filled = local.filled.borrow().clone();
    let forecast = situation.forecast(&filled, now_ms());
    let shelves = spots.iter().map(|spot| {
        let (replicas, planned) = forecast.loads[&spot.shelf];
        let was_full = filled.contains(&spot.shelf).then_some("was too full lately");
        ShareRow {
            shelf: names.place(spot.shelf),
            weight: spot.weight,
            replicas,
            planned,
            closed: why_closed(&situation.shelves[&spot.shelf])
                .or(was_full)
                .map(str::to_owned),
        }
    });
    let stuck = forecast.homeless.iter().map(|row| StuckRow {
        group: row.group.0,
        shelf: names.place(row.place.shelf),
    });
    let mut report = PlanReport {
        waits: forecast.wait.map(|wait| wait_text(names, wait)),
        moves: move_rows(names, &forecast),
        stuck: stuck.collect(),
        shelves: shelves.collect(),
        ..PlanReport::default()
    };
    report.shelves.sort_by(|one, other| one.shelf.cmp(&other.shelf));
    with_progress(report, topology.rebalance.unwrap_or_default(), now_ms())
}

fn with_progress(report: PlanReport, rebalance: Rebalance, now_ms: u64) -> PlanReport {
    let Rebalance { state, pace, moved, .. } = rebalance;
    let running_ms = rebalance.running_ms(now_ms);
    let ms_per_move = running_ms.checked_div(moved).filter(|ms| *ms > 0);
    let goes_on = state == RebalanceState::Running && report.waits.is_none();
    let left_ms = ms_per_move.map(|ms| ms.saturating_mul(report.moves.len() as u64));
    PlanReport {
        state,
        pace,
        moved,
        running_s: running_ms / 1_000,
        moves_per_hour: ms_per_move.map(|ms| 3_600_000.0 / ms as f64),
        left_s: left_ms.filter(|_| goes_on).map(|ms| ms.div_ceil(1_000)),
        ..report
    }
}

fn move_rows(names: &Names, forecast: &Forecast) -> Vec<MoveRow> {
    let under_way = forecast.under_way.iter().map(|found| MoveRow {
        group: found.group.0,
        from: found.from.map(|from| names.place(from.shelf)),
        to: names.place(found.to.shelf),
        under_way: true,
        reason: None,
    });
    let reason = |why| match why {
        Why::Lost => "lost",
        Why::Crowded => "safety",
        Why::Drained => "drain",
        Why::Away => "away",
        Why::Filling => "room",
        Why::Spread => "balance",
    };
    let planned = forecast.moves.iter().map(|found| MoveRow {
        group: found.from.group.0,
        from: Some(names.place(found.from.place.shelf)),
        to: names.place(found.to),
        under_way: false,
        reason: Some(reason(found.why).to_owned()),
    });
    under_way.chain(planned).collect()
}

fn wait_text(names: &Names, wait: Wait) -> String {
    match wait {
        Wait::Away(shelf) => format!("{} is down and has replicas", names.place(shelf)),
        Wait::Repair(group) => format!("group {group} lacks a replica"),
        Wait::Drain(shelf) => format!("the drain of {} comes first", names.place(shelf)),
        Wait::FailedMove(shelf) => format!("a move to {} has just failed", names.place(shelf)),
        Wait::Losses => "many shelves were lost within ten minutes".to_owned(),
        Wait::Probation(shelf) => {
            let place = names.place(shelf);
            format!("{place} is new or had a fault recently; holdfast shelf trust {place} ends its probation")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_follows_from_the_moves_so_far() {
        let progress = |moved, waits: Option<&str>| {
            let report = PlanReport {
                moves: vec![MoveRow::default(); 5],
                waits: waits.map(str::to_owned),
                ..PlanReport::default()
            };
            let started = Rebalance::default().steered(Steer::Start(None), 1_000);
            let report = with_progress(report, Rebalance { moved, ..started }, 61_000);
            (report.moves_per_hour, report.left_s)
        };
        assert_eq!(progress(0, None), (None, None));
        assert_eq!(progress(3, None), (Some(180.0), Some(100)));
        assert_eq!(progress(3, Some("a shelf is down")), (Some(180.0), None));
    }
}
