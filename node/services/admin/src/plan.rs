//! Shows the planner's moves and controls the rebalance. Any node can answer, because it computes the moves from the directory,
//! as the leader of the system group does.

use std::collections::BTreeMap;

use admin_api::{ControlRebalance, GetPlan, MoveRow, PlanReport, ProposalRow, ShareRow, StuckRow, group_list};
use cluster_directory::{BalanceByBytes, Read, RecordUsage, SteerRebalance, Topology};
use mail_model::{Address, GroupId, Level};
use membership::capacity::with_planner_input;
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::names::Names;
use placement::{
    AccountMove, AccountSize, BalanceBlocker, Capacity, Forecast, MoveReason, Pace, PlannerInput, Rebalance,
    RebalanceCommand, RebalanceState, ShelfLocation,
};

use super::CallContext;
use super::drain::unavailable_reason;
use super::failure::ApiError;

pub(super) async fn get(node: CallContext, call: GetPlan) -> Result<PlanReport, ApiError> {
    let mut topology = topology(&node).await?;
    let (counts_bytes, mut accounts, mut unmeasured) = (topology.capacity.counts_bytes, Vec::new(), Vec::new());
    if call.is_dry_run && topology.cluster.level >= Level::CAPACITY {
        let measurement = Box::pin(node.meter.measure(&topology)).await?;
        (topology.capacity.usage, topology.capacity.counts_bytes) = (measurement.usage, true);
        (accounts, unmeasured) = (measurement.accounts, measurement.unmeasured);
    }
    let report = tokio::task::spawn_blocking(move || {
        let report = with_planner_input(&node.local, &topology, |input| report(&node.local, input, &accounts));
        with_progress(report, topology.rebalance.unwrap_or_default(), now_ms())
    });
    Ok(PlanReport {
        counts_bytes,
        unmeasured,
        ..report.await.map_err(ApiError::unavailable)?
    })
}

pub(super) async fn control_rebalance(node: CallContext, call: ControlRebalance) -> Result<PlanReport, ApiError> {
    let topology = topology(&node).await?;
    if topology.cluster.level < Level::GROWTH {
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
    let mut unmeasured = Vec::new();
    if let ControlRebalance::Start { pace } = call
        && topology.cluster.level >= Level::CAPACITY
    {
        // The planner then has the sizes that a dry run has just shown.
        let measurement = Box::pin(node.meter.measure(&topology)).await?;
        let usage = measurement.usage;
        unmeasured = measurement.unmeasured;
        let groups_without_size = Vec::from_iter(
            (topology.open_mail_groups())
                .filter(|info| !usage.groups.contains_key(&info.id))
                .map(|info| info.id.0),
        );
        let state = topology.rebalance.unwrap_or_default().state;
        let switches = !topology.capacity.counts_bytes && switches_to_bytes(state, pace, groups_without_size)?;
        node.directory.change(RecordUsage { usage }).await?;
        if switches {
            node.directory.change(BalanceByBytes {}).await?;
        }
    }
    node.directory.change(SteerRebalance { command: steer }).await?;
    let report = get(node, GetPlan { is_dry_run: false }).await;
    Ok(PlanReport {
        unmeasured,
        // Any other kind of failure would imply that nothing changed.
        ..report.map_err(ApiError::uncertain)?
    })
}

/// Whether a start makes a cluster that counts replicas count bytes. That cannot be undone, so a change of pace does not do it, and
/// it is refused while a group would count as empty.
pub fn switches_to_bytes(
    state: RebalanceState,
    pace: Option<Pace>,
    groups_without_size: Vec<u32>,
) -> Result<bool, ApiError> {
    let changes_pace = pace.is_some() && matches!(state, RebalanceState::Running | RebalanceState::Paused);
    if changes_pace || groups_without_size.is_empty() {
        return Ok(!changes_pace);
    }
    Err(ApiError::refused(format_args!(
        "balancing by bytes needs the size of {}, which did not answer: see holdfast status, and try again",
        group_list(groups_without_size)
    )))
}

pub(super) async fn topology(node: &CallContext) -> Result<Topology, ApiError> {
    let topology = node.directory.topology(Read::Fresh).await?;
    topology.ok_or_else(|| ApiError::unavailable("the directory is not bootstrapped yet"))
}

fn report(local: &NodeContext, input: &PlannerInput<'_>, accounts: &[(AccountSize, Address)]) -> PlanReport {
    let (names, capacity) = (&local.names, input.capacity);
    let nearly_full = local.nearly_full_shelves.borrow().clone();
    let forecast = input.forecast(&nearly_full, now_ms());
    let sizes = Vec::from_iter(accounts.iter().map(|(size, _)| *size));
    let proposals = input.propose_account_moves(&forecast, &nearly_full, &sizes);
    let bytes = capacity.mail_bytes_by_shelf(input.sites, input.groups);
    let planned_bytes = capacity.mail_bytes_by_shelf(input.sites, &forecast.groups);
    let proposed_bytes =
        after_proposals(capacity.clone(), &proposals).mail_bytes_by_shelf(input.sites, &forecast.groups);
    // The planner's weights are derived from those of the cluster file.
    let sites = local.machines.current().shelf_sites();
    let shelves = sites.iter().filter_map(|&ShelfLocation { shelf, weight, .. }| {
        let (condition, (replicas, planned)) = (input.shelves.get(&shelf)?, *forecast.loads.get(&shelf)?);
        let was_full = nearly_full.contains(&shelf).then_some("was too full lately");
        Some(ShareRow {
            shelf: names.qualified_shelf(shelf),
            weight,
            replicas,
            planned,
            closed: unavailable_reason(condition).or(was_full).map(str::to_owned),
            class: capacity.shelf_classes.get(&shelf).cloned(),
            size_bytes: capacity.usage.shelves.get(&shelf).map(|usage| usage.size_bytes),
            bytes: bytes[&shelf],
            planned_bytes: planned_bytes[&shelf],
            proposed_bytes: proposed_bytes[&shelf],
        })
    });
    let is_stretched = input.site_rule().is_stretched();
    let required_site = |shelf, votes: bool| {
        let location = sites.iter().find(|location| location.shelf == shelf)?;
        let is_bound = if votes { is_stretched } else { !location.is_active() };
        location.site_name().filter(|_| is_bound).map(str::to_owned)
    };
    let stuck = forecast.unplaceable.iter().map(|row| StuckRow {
        group: row.group.0,
        shelf: names.qualified_shelf(row.place.shelf),
        site: required_site(row.place.shelf, row.votes),
    });
    let addresses = BTreeMap::from_iter(accounts.iter().map(|(size, address)| (size.account, address)));
    let account_moves = proposals.iter().map(|AccountMove { from, to }| ProposalRow {
        address: addresses[&from.account].to_string(),
        bytes: from.bytes,
        from_group: from.group.0,
        to_group: to.0,
    });
    let mut report = PlanReport {
        waits: forecast.blocker.map(|wait| wait_text(names, wait)),
        moves: move_rows(names, &forecast, capacity),
        stuck: stuck.collect(),
        shelves: shelves.collect(),
        account_moves: account_moves.collect(),
        ..PlanReport::default()
    };
    report.shelves.sort_by(|one, other| one.shelf.cmp(&other.shelf));
    report
}

fn after_proposals(mut capacity: Capacity, proposals: &[AccountMove]) -> Capacity {
    for AccountMove { from, to } in proposals {
        let groups = &mut capacity.usage.groups;
        groups
            .entry(from.group)
            .and_modify(|group| group.bytes = group.bytes.saturating_sub(from.bytes));
        groups.entry(*to).and_modify(|group| group.bytes += from.bytes);
    }
    capacity
}

/// Adds the state of the rebalancing, its rate and the estimated time left to `report`.
pub fn with_progress(report: PlanReport, rebalance: Rebalance, now_ms: u64) -> PlanReport {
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

fn move_rows(names: &Names, forecast: &Forecast, capacity: &Capacity) -> Vec<MoveRow> {
    let bytes_of = |group: GroupId| capacity.usage.groups.get(&group).map(|usage| usage.bytes);
    let under_way = forecast.in_progress.iter().map(|shelf_move| MoveRow {
        group: shelf_move.group.0,
        from: shelf_move.from.map(|from| names.qualified_shelf(from.shelf)),
        to: names.qualified_shelf(shelf_move.to.shelf),
        under_way: true,
        reason: None,
        bytes: bytes_of(shelf_move.group),
    });
    let reason = |move_reason| match move_reason {
        MoveReason::Lost => "lost",
        MoveReason::Crowded => "safety",
        MoveReason::Drained => "drain",
        MoveReason::Away => "away",
        MoveReason::Filling => "room",
        MoveReason::Class => "class",
        MoveReason::Spread => "balance",
    };
    let planned = forecast.moves.iter().map(|shelf_move| MoveRow {
        group: shelf_move.from.group.0,
        from: Some(names.qualified_shelf(shelf_move.from.place.shelf)),
        to: names.qualified_shelf(shelf_move.to),
        under_way: false,
        reason: Some(reason(shelf_move.reason).to_owned()),
        bytes: bytes_of(shelf_move.from.group),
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
