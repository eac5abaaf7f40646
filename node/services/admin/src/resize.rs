//! Sets the number of groups, and of replicas in each.

use cluster_config::admin::{ResizeGroups, SeatGoalRow};
use cluster_directory::{ChangeError, Rejection, SetSeats};
use mail_model::GroupId;
use membership::limits::PLACEMENT_EVERY;
use placement::{SeatGoal, voter_count};
use tokio::time::timeout;

use super::failure::Fail;
use super::{Node, inventory};

pub(super) async fn resize(node: Node, call: ResizeGroups) -> Result<SeatGoalRow, Fail> {
    let directory = &node.directory;
    let topology = inventory::changeable(&node).await?;
    let (asked, before) = (call.goal, topology.seats.goal);
    let voters = before
        .directory
        .unwrap_or_else(|| voter_count(&topology.assignments(), GroupId::SYSTEM));
    let goal = SeatGoal {
        replicas: asked.replicas,
        // A cluster survives only what its directory survives.
        directory: asked.directory.or(asked.replicas.filter(|replicas| *replicas > voters)),
        groups: asked.groups,
    };
    let accept_risk = call.accept_risk;
    match directory.change(SetSeats { goal, accept_risk }).await {
        Ok(_) => {
            // The next `holdfast status` should show the new goal.
            let (goal, mut known) = (goal.or(before), node.local.known.subscribe());
            let _ = timeout(
                2 * PLACEMENT_EVERY,
                known.wait_for(|known| known.seats.goal == goal.or(known.seats.goal)),
            )
            .await;
            Ok(goal.into())
        }
        Err(error @ ChangeError::Rejected(Rejection::FewerVoters)) => Err(Fail::refused(format_args!(
            "{error}. Nothing was changed. To do it anyway, add --accept-risk"
        ))),
        Err(error) => Err(error.into()),
    }
}
