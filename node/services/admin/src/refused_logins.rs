//! Lists the logins that this node has refused, and lifts its blocks.

use admin_api::{ListRefusedLogins, RefusedLoginRow, UnblockLogins, Unblocked};
use auth::RefusedClient;
use node_base::clock::now_ms;

use crate::CallContext;
use crate::accounts::find_person;
use crate::failure::ApiError;

pub(super) async fn list(node: CallContext, call: ListRefusedLogins) -> Result<Vec<RefusedLoginRow>, ApiError> {
    let (account, record) = find_person(&node, &call.address).await?;
    let row = |refused: RefusedClient| RefusedLoginRow {
        client: refused.client,
        count: refused.count,
        last_ms: now_ms().saturating_sub(refused.age.as_secs() * 1_000),
        is_blocked: refused.is_blocked,
    };
    let clients = node.auth.refused_clients(account, record.credential_version);
    Ok(clients.into_iter().map(row).collect())
}

pub(super) async fn unblock(node: CallContext, call: UnblockLogins) -> Result<Unblocked, ApiError> {
    let (account, record) = find_person(&node, &call.address).await?;
    let was_blocked = node.auth.unblock(account, record.credential_version, call.client);
    tracing::info!(%account, client = %call.client, was_blocked, "logins unblocked");
    Ok(Unblocked { was_blocked })
}
