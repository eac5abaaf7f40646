//! Queues a rebuild of this node's search index, at an administrator's request.

use admin_api::{Done, RebuildIndex};

use super::CallContext;
use super::accounts::find;
use super::failure::ApiError;

pub(super) async fn rebuild(node: CallContext, call: RebuildIndex) -> Result<Done, ApiError> {
    if !node.local.config.search_index {
        let name = &node.local.name;
        return Err(ApiError::refused(format_args!(
            "node {name} has no search index: it runs with search_index = false"
        )));
    }
    let account = match &call.address {
        Some(address) => {
            let (id, record) = find(&node, address).await?;
            Some((id, record.group))
        }
        None => None,
    };
    node.indexer.rebuild(account);
    tracing::info!(?account, "rebuild of the search index queued");
    Ok(Done {})
}
