//! Shows the planner's moves and controls the rebalance. Any node can answer, because it computes the moves from the directory,
//! as the leader of the system group does.

use cluster_config::admin::{ControlRebalance, GetPlan, MoveRow, PlanReport, ShareRow, StuckRow};
use cluster_directory::{Read, SteerRebalance, Topology};
use mail_model::Level;
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::names::Names;
use placement::{
    BalanceBlocker, Forecast, MoveReason, PlannerInput, Rebalance, RebalanceCommand, RebalanceState, by_group,
};

use super::CallContext;
use super::drain::unavailable_reason;
use super::failure::ApiError;

pub(super) async fn get(node: CallContext, _: GetPlan) -> Result<PlanReport, ApiError> {
    let topology = topology(&node).await?;
    let report = tokio::task::spawn_blocking(move || report(&node.local, &topology));
    report.await.map_err(ApiError::unavailable)
}

pub(super) async fn control_rebalance(node: CallContext, call: ControlRebalance) -> Result<PlanReport, ApiError> {
    if topology(&node).await?.cluster.level < Level::GROWTH {
        return Err(ApiError::refused(format_args!(
            "this needs level {}: holdfast upgrade status says how to get there. Until then the cluster balances by itself",
            Level::GROWTH
        )));
    }
    let steer = match call {
        ControlRebalance::Start { pace } => RebalanceCommand::Start(pace),
        ControlRebalance::Pause => RebalanceCommand::Pause,
        ControlRebalance::Resume => RebalanceCommand::Resume,
        ControlRebalance::Stop => RebalanceCommand::Stop,
    };
    node.directory.change(SteerRebalance { command: steer }).await?;
    // Any other kind of failure would imply that nothing changed.
    get(node, GetPlan {}).await.map_err(ApiError::uncertain)
}

async fn topology(node: &CallContext) -> Result<Topology, ApiError> {
    let topology = node.directory.topology(Read::Fresh).await?;
    topology.ok_or_else(|| ApiError::unavailable("the directory is not bootstrapped yet"))
}

fn report(local: &NodeContext, topology: &Topology) -> PlanReport {
    let (names, sites) = (&local.names, local.machines.current().shelf_sites());
    let health = local.replicator.health();
    let planner_input = PlannerInput {
        sites: &sites,
        groups: &by_group(&topology.assignments()),
        shelves: health.conditions(&sites, |shelf| topology.drain(shelf)),
    };
    let nearly_full = local.nearly_full_shelves.borrow().clone();
    let forecast = planner_input.forecast(&nearly_full, now_ms());
    let shelves = sites.iter().map(|site| {
        let (replicas, planned) = forecast.loads[&site.shelf];
        let was_full = nearly_full.contains(&site.shelf).then_some("was too full lately");
        ShareRow {
            shelf: names.qualified_shelf(site.shelf),
            weight: site.weight,
            replicas,
            planned,
            closed: unavailable_reason(&planner_input.shelves[&site.shelf])
                .or(was_full)
                .map(str::to_owned),
        }
    });
    let stuck = forecast.unplaceable.iter().map(|row| StuckRow {
        group: row.group.0,
        shelf: names.qualified_shelf(row.place.shelf),
    });
    let mut report = PlanReport {
        waits: forecast.blocker.map(|wait| wait_text(names, wait)),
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
    let is_progressing = state == RebalanceState::Running && report.waits.is_none();
    let remaining_ms = ms_per_move.map(|ms| ms.saturating_mul(report.moves.len() as u64));
    PlanReport {
        state,
        pace,
        moved,
        running_s: running_ms / 1_000,
        moves_per_hour: ms_per_move.map(|ms| 3_600_000.0 / ms as f64),
        left_s: remaining_ms.filter(|_| is_progressing).map(|ms| ms.div_ceil(1_000)),
        ..report
    }
}

fn move_rows(names: &Names, forecast: &Forecast) -> Vec<MoveRow> {
    let under_way = forecast.in_progress.iter().map(|shelf_move| MoveRow {
        group: shelf_move.group.0,
        from: shelf_move.from.map(|from| names.qualified_shelf(from.shelf)),
        to: names.qualified_shelf(shelf_move.to.shelf),
        under_way: true,
        reason: None,
    });
    let reason = |move_reason| match move_reason {
        MoveReason::Lost => "lost",
        MoveReason::Crowded => "safety",
        MoveReason::Drained => "drain",
        MoveReason::Away => "away",
        MoveReason::Filling => "room",
        MoveReason::Spread => "balance",
    };
    let planned = forecast.moves.iter().map(|shelf_move| MoveRow {
        group: shelf_move.from.group.0,
        from: Some(names.qualified_shelf(shelf_move.from.place.shelf)),
        to: names.qualified_shelf(shelf_move.to),
        under_way: false,
        reason: Some(reason(shelf_move.reason).to_owned()),
    });
    under_way.chain(planned).collect()
}

fn wait_text(names: &Names, wait: BalanceBlocker) -> String {
    match wait {
        BalanceBlocker::Away(shelf) => format!("{} is down and has replicas", names.qualified_shelf(shelf)),
        BalanceBlocker::Repair(group) => format!("group {group} lacks a replica"),
        BalanceBlocker::Drain(shelf) => format!("the drain of {} comes first", names.qualified_shelf(shelf)),
        BalanceBlocker::FailedMove(shelf) => format!("a move to {} has just failed", names.qualified_shelf(shelf)),
        BalanceBlocker::Losses => "many shelves were lost within ten minutes".to_owned(),
        BalanceBlocker::Probation(shelf) => {
            let shelf_name = names.qualified_shelf(shelf);
            format!("{shelf_name} is new or had a fault recently; holdfast shelf trust {shelf_name} ends its probation")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_left_is_estimated_from_completed_moves() {
        let progress = |moved, waits: Option<&str>| {
            let report = PlanReport {
                moves: vec![MoveRow::default(); 5],
                waits: waits.map(str::to_owned),
                ..PlanReport::default()
            };
            let started = Rebalance::default().after_command(RebalanceCommand::Start(None), 1_000);
            let report = with_progress(report, Rebalance { moved, ..started }, 61_000);
            (report.moves_per_hour, report.left_s)
        };
        assert_eq!(progress(0, None), (None, None));
        assert_eq!(progress(3, None), (Some(180.0), Some(100)));
        assert_eq!(progress(3, Some("a shelf is down")), (Some(180.0), None));
    }
}
