//! Sets the number of groups, and of replicas in each.

use cluster_config::admin::{ResizeGroups, SeatGoalRow};
use directory::{ChangeError, Read, Rejection, SetSeats};
use mail_model::{GroupId, Level};
use placement::{SeatGoal, voter_count};

use super::Node;
use super::failure::Fail;

pub(super) async fn resize(node: Node, call: ResizeGroups) -> Result<SeatGoalRow, Fail> {
    let directory = &node.services.directory;
    let topology = directory.topology(Read::Fresh).await?;
    let topology = topology.ok_or_else(|| Fail::unavailable("the directory is not founded yet"))?;
    if topology.cluster.level < Level::GROWTH {
        return Err(Fail::refused(format_args!(
            "resizing groups needs level {}: holdfast upgrade status says how to get there",
            Level::GROWTH
        )));
    }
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
        Ok(_) => Ok(goal.or(before).into()),
        Err(error @ ChangeError::Rejected(Rejection::FewerVoters)) => Err(Fail::refused(format_args!(
            "{error}. Nothing was changed. To do it anyway, add --accept-risk"
        ))),
        Err(error) => Err(error.into()),
    }
}
