//! Checks that a group exists.

use cluster_directory::Rejection;
use mail_model::GroupId;

use super::CallContext;
use super::failure::ApiError;

/// Refuses the number of a group that the cluster lacks. A read of it would time out, and count as a temporary failure.
pub(super) async fn ensure_exists(node: &CallContext, number: u32) -> Result<(), ApiError> {
    let group = GroupId(number);
    let is_known = node.local.directory_view.borrow().groups.contains_key(&group);
    if is_known {
        return Ok(());
    }
    let topology = Box::pin(crate::plan::topology(node)).await?;
    if topology.groups.iter().any(|info| info.id == group) {
        return Ok(());
    }
    Err(ApiError::not_found(Rejection::NoSuchGroup { group }))
}
