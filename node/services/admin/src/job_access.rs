//! Detects that the caller of a running job, such as a restore, has lost the access with which the job was started.
//!
//! Invariants
//! - A new token with the name of a revoked one does not keep its jobs running.
//! - A failed read of the directory stops no job. The next check repeats it.

use cluster_directory::{ApiToken, Read};
use futures::future::{BoxFuture, pending};
use node_base::clock::now_ms;
use tokio::time::sleep;

use crate::caller::{Caller, Identity};
use crate::failure::ApiError;
use crate::limits::JOB_ACCESS_CHECK_INTERVAL;
use crate::{CallContext, privileges, tokens};

/// Returns a future that completes when the caller has lost any of the privileges that the authorized call `node` has.
pub async fn watch(node: &CallContext) -> Result<BoxFuture<'static, ()>, ApiError> {
    // Only a restart of the node ends the access of a certificate.
    if node.caller.is_certificate() {
        return Ok(Box::pin(pending()));
    }
    let token_created_ms = find_token(node).await?.map(|token| token.created_ms);
    let node = node.clone();
    Ok(Box::pin(async move {
        while has_access(&node, token_created_ms).await.unwrap_or(true) {
            sleep(JOB_ACCESS_CHECK_INTERVAL).await;
        }
    }))
}

async fn has_access(node: &CallContext, token_created_ms: Option<u64>) -> Result<bool, ApiError> {
    let mut caller = Caller::clone(&node.caller);
    if let Identity::Token { privileges, .. } = &mut caller.identity {
        let is_valid = |token: &ApiToken| Some(token.created_ms) == token_created_ms && token.expires_ms > now_ms();
        let Some(token) = find_token(node).await?.filter(is_valid) else {
            return Ok(false);
        };
        *privileges = tokens::remaining_privileges(node, &token).await?.unwrap_or_default();
    }
    Ok(privileges::of_caller(node, &caller).await?.covers(&node.privileges))
}

async fn find_token(node: &CallContext) -> Result<Option<ApiToken>, ApiError> {
    let Some(name) = node.caller.token_name() else {
        return Ok(None);
    };
    let mut tokens = node.directory.api_tokens(Read::Fresh).await?.into_iter();
    Ok(tokens.find(|token| token.name == name))
}
