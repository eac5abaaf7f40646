//! Rejects calls that need a higher level than the cluster has.

use admin_api::{FailureCode, level_needed};
use cluster_directory::Read;
use mail_model::Level;

use super::CallContext;
use super::failure::ApiError;

/// Refuses a call that the cluster's level does not allow yet.
pub(super) async fn ensure_level(node: &CallContext, level: Level) -> Result<(), ApiError> {
    if !level.is_first() && node.directory.level(Read::Fresh).await? < level {
        return Err(ApiError::new(FailureCode::NeedsUpgrade, level_needed(level)));
    }
    Ok(())
}
