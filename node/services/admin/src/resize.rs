//! Sets the number of groups, and the number of replicas in each group.

use cluster_config::admin::{ResizeGroups, SeatGoalRow};
use cluster_directory::{ChangeError, Rejection, SetSeats};
use mail_model::GroupId;
use membership::limits::PLACEMENT_INTERVAL;
use placement::{SeatGoal, voter_count};
use tokio::time::timeout;

use super::failure::ApiError;
use super::{CallContext, inventory};

pub(super) async fn resize(node: CallContext, call: ResizeGroups) -> Result<SeatGoalRow, ApiError> {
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
    let accept_risk = call.accept_risk;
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
        Err(error @ ChangeError::Rejected(Rejection::FewerVoters)) => Err(ApiError::refused(format_args!(
            "{error}. Nothing was changed. To do it anyway, add --accept-risk"
        ))),
        Err(error) => Err(error.into()),
    }
}
