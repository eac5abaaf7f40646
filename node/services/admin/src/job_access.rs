//! Detects that the caller of a running job, such as a restore, has lost the access with which the job was started.
//!
//! Invariants
//! - Whatever ends all sessions of a person, such as a new password, also ends that person's jobs.
//! - A new token with the name of a revoked one does not keep its jobs running.
//! - A failed read of the directory stops no job. The next check repeats it.

use admin_api::Privileges;
use cluster_directory::Read;
use futures::future::{BoxFuture, pending};
use mail_model::AccountId;
use node_base::clock::now_ms;
use tokio::time::sleep;

use crate::caller::{Caller, Identity};
use crate::failure::ApiError;
use crate::limits::JOB_ACCESS_CHECK_INTERVAL;
use crate::{CallContext, privileges, tokens};

#[derive(Default)]
struct Access {
    privileges: Privileges,
    /// The version of a person's credentials, or the creation time of a token.
    credential: Option<u64>,
}

/// Returns a future that completes when the caller has lost any of the privileges that the authorized call `node` has, or the
/// credential that the caller has now. So call it before anything that takes time.
pub async fn watch(node: &CallContext) -> Result<BoxFuture<'static, ()>, ApiError> {
    // Only a restart of the node ends the access of a certificate.
    if node.caller.is_certificate() {
        return Ok(Box::pin(pending()));
    }
    let (node, credential) = (node.clone(), current_access(node).await?.credential);
    Ok(Box::pin(async move {
        let has_ended = |access: Access| access.credential != credential || !access.privileges.covers(&node.privileges);
        while !current_access(&node).await.is_ok_and(has_ended) {
            sleep(JOB_ACCESS_CHECK_INTERVAL).await;
        }
    }))
}

async fn current_access(node: &CallContext) -> Result<Access, ApiError> {
    let mut caller = Caller::clone(&node.caller);
    let credential = match &mut caller.identity {
        Identity::Certificate => None,
        Identity::Person { account } => {
            let record = node.directory.account(AccountId(*account), Read::Fresh).await?;
            record.map(|record| record.credential_version)
        }
        Identity::Token { privileges, .. } => {
            let mut all_tokens = node.directory.api_tokens(Read::Fresh).await?.into_iter();
            let token = all_tokens.find(|token| Some(token.name.as_str()) == node.caller.token_name());
            let Some(token) = token.filter(|token| token.expires_ms > now_ms()) else {
                return Ok(Access::default());
            };
            *privileges = tokens::remaining_privileges(node, &token).await?.unwrap_or_default();
            Some(token.created_ms)
        }
    };
    let privileges = privileges::of_caller(node, &caller).await?;
    Ok(Access { privileges, credential })
}
