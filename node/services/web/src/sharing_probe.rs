//! Tells the self-test whether this node serves sharing. It needs no login, and reveals nothing about any account.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use cluster_directory::Read;
use mail_model::{AccountId, Grantee};
use tokio::time::timeout;

use crate::Site;
use crate::limits::SHARING_PROBE_TIMEOUT;

/// Reads one share as a reader's request does. Whether that share exists does not matter.
pub(crate) async fn answer(State(site): State<Arc<Site>>) -> StatusCode {
    let directory = &site.context.directory;
    let reading = Box::pin(directory.share(AccountId(0), Grantee::Everyone, Read::Local));
    if directory.has_sharing() && matches!(timeout(SHARING_PROBE_TIMEOUT, reading).await, Ok(Ok(_))) {
        StatusCode::NO_CONTENT
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    }
}
