//! Sets the number of groups, and the number of replicas in each group.

use std::collections::BTreeSet;

use admin_api::{ResizeGroups, SeatGoalRow};
use cluster_config::excessive_replicas_per_node;
use cluster_config::limits::REPLICAS_PER_NODE_MAX;
use cluster_directory::limits::{BOOTSTRAP_ROWS_MAX, MAIL_GROUPS_MAX};
use cluster_directory::{ChangeError, Rejection, SetSeats, Topology};
use mail_model::{GroupId, Level};
use membership::guard::{self, Change};
use membership::limits::PLACEMENT_INTERVAL;
use placement::{SeatGoal, by_group, voter_count};
use tokio::time::timeout;

use super::failure::ApiError;
use super::level::ensure_level;
use super::{CallContext, inventory};

pub(super) async fn resize(node: CallContext, call: ResizeGroups) -> Result<SeatGoalRow, ApiError> {
    if call.goal.groups.is_some_and(is_large) {
        ensure_level(&node, Level::LARGE_CLUSTERS).await?;
    }
    let directory = &node.directory;
    let topology = inventory::changeable_topology(&node).await?;
    let (requested, current_goal) = (call.goal, topology.seats.goal);
    let voters = current_goal
        .directory
        .unwrap_or_else(|| voter_count(&topology.assignments(), GroupId::SYSTEM));
    let goal = SeatGoal {
        replicas: requested.replicas,
        // A cluster survives only the failures that its directory survives.
        directory: requested
            .directory
            .or(requested.replicas.filter(|replicas| *replicas > voters)),
        groups: requested.groups,
    };
    let mut shrinking = by_group(&topology.assignments());
    shrinking.retain(|group, rows| {
        goal.voters(*group)
            .is_some_and(|voters| voters < voter_count(rows, *group))
    });
    let change = Change::Reduce(shrinking.into_keys().collect());
    guard::check(&node.local.replicator, &topology, change).await?;
    let accept_risk = call.accept_risk;
    if !accept_risk {
        ensure_growth_continues(&topology, goal)?;
        ensure_enough_nodes(&topology, goal.or(current_goal))?;
    }
    match directory.change(SetSeats { goal, accept_risk }).await {
        Ok(_) => {
            // The next `holdfast status` should show the new goal.
            let (goal, mut topology_rx) = (goal.or(current_goal), node.local.directory_view.subscribe());
            let _ = timeout(
                2 * PLACEMENT_INTERVAL,
                topology_rx.wait_for(|topology_rx| topology_rx.seats.goal == goal.or(topology_rx.seats.goal)),
            )
            .await;
            Ok(goal.into())
        }
        Err(ChangeError::Rejected(Rejection::FewerVoters)) => Err(fewer_voters()),
        Err(error) => Err(error.into()),
    }
}

/// Whether a cluster can have this many mail groups only from [`Level::LARGE_CLUSTERS`] on.
fn is_large(groups: usize) -> bool {
    (BOOTSTRAP_ROWS_MAX..=MAIL_GROUPS_MAX).contains(&groups)
}

/// After a promotion each group has one voter until it has grown again. A goal of one then takes no voter away, so the directory
/// would accept it.
pub fn ensure_growth_continues(topology: &Topology, goal: SeatGoal) -> Result<(), ApiError> {
    let ends_growth = |new: Option<usize>, old: Option<usize>| new == Some(1) && old > new;
    let old = topology.seats.goal;
    let is_lowered = ends_growth(goal.replicas, old.replicas) || ends_growth(goal.directory, old.directory);
    if is_lowered && !topology.site_roles.is_initial() {
        return Err(fewer_voters());
    }
    Ok(())
}

fn fewer_voters() -> ApiError {
    ApiError::refused(format_args!(
        "{}. Nothing was changed. To do it anyway, add --accept-risk",
        Rejection::FewerVoters
    ))
}

/// Refuses a goal that adds replicas beyond what the nodes should run.
pub fn ensure_enough_nodes(topology: &Topology, goal: SeatGoal) -> Result<(), ApiError> {
    let last_group = topology.open_mail_groups().last();
    let voters = last_group.map_or(1, |group| voter_count(&topology.assignments(), group.id));
    let size = |goal: SeatGoal| {
        let groups = goal.groups.unwrap_or_else(|| topology.open_mail_groups().count());
        (groups, goal.replicas.unwrap_or(voters))
    };
    let ((groups, replicas), (former_groups, former_replicas)) = (size(goal), size(topology.seats.goal));
    // The directory refuses more groups than any cluster can have, with a better reason.
    if groups > MAIL_GROUPS_MAX || groups.saturating_mul(replicas) <= former_groups * former_replicas {
        return Ok(());
    }
    let active = topology.active_site();
    let shelves = topology
        .shelves
        .iter()
        .filter(|info| !info.record.drained && active.contains(info.record.node));
    let nodes = BTreeSet::from_iter(shelves.map(|info| info.record.node)).len();
    match excessive_replicas_per_node(groups, replicas, nodes) {
        None => Ok(()),
        Some(per_node) => Err(ApiError::refused(format_args!(
            "each node would run {per_node} replicas, which may overload it, and no group can be removed. Nothing was changed. \
             Stay within {REPLICAS_PER_NODE_MAX} replicas for each node, or add --accept-risk"
        ))),
    }
}
