//! Lets a call wait for the holds that an account gets with a team or an address.

use std::collections::BTreeSet;

use accounts::holds;
use cluster_directory::Members;
use mail_model::AccountId;

use crate::CallContext;
use crate::failure::ApiError;

/// See [`holds::confirm_joined`].
pub(crate) async fn confirm_joined(node: &CallContext, joined: Members) -> Result<(), ApiError> {
    let outcome = holds::confirm_joined(&node.directory, &node.store, joined).await;
    outcome.map_err(ApiError::uncertain)
}

/// Like [`confirm_joined`], for an account that has got an address.
pub(crate) async fn confirm_new_address(node: &CallContext, account: AccountId) -> Result<(), ApiError> {
    let joined = Members {
        accounts: BTreeSet::from([account]),
        ..Members::default()
    };
    confirm_joined(node, joined).await
}
