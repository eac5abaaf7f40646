//! Checks the cluster's level before a call whose new fields an older node would ignore.

use admin_api::{FailureCode, GetUpgrade, level_needed};
use anyhow::ensure;
use mail_model::Level;

use crate::admin_client::{AdminClient, CallError};

/// Whether the cluster has reached `level`.
pub(crate) async fn has_reached(client: &AdminClient, level: Level) -> Result<bool, CallError> {
    // Tokens exist from that level on, and need not be allowed to ask.
    if client.has_token() && level <= Level::ADMIN_ROLES {
        return Ok(true);
    }
    Ok(client.call_any(&GetUpgrade {}).await?.allowed.level >= level.0)
}

/// Like [`has_reached`], but true for a token that may not ask. For a change that the node itself refuses below `level`.
pub(super) async fn may_have_reached(client: &AdminClient, level: Level) -> Result<bool, CallError> {
    match has_reached(client, level).await {
        Err(CallError::Failed { failure }) if failure.code == FailureCode::Forbidden => Ok(true),
        answer => answer,
    }
}

/// Fails unless the cluster has reached `level`.
pub(super) async fn ensure_reached(client: &AdminClient, level: Level) -> anyhow::Result<()> {
    ensure!(has_reached(client, level).await?, level_needed(level));
    Ok(())
}
