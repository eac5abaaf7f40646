//! Lists and ends the sessions that are logged in at this node.

use auth::limits::SESSIONS_LISTED_MAX;
use cluster_config::admin::{EndSessions, ListSessions, Page, SessionRow, SessionsEnded};
use mail_model::AccountId;

use super::CallContext;
use super::failure::ApiError;

pub(super) async fn list(node: CallContext, call: ListSessions) -> Result<Page<SessionRow>, ApiError> {
    let after = call.after.map(|(account, number)| (AccountId(account), number));
    let holders = node.access.holders(call.account.map(AccountId), after);
    let more = holders.len() == SESSIONS_LISTED_MAX;
    let rows = holders.into_iter().map(|((account, number), holder)| SessionRow {
        number,
        account: account.0,
        address: holder.address.to_string(),
        protocol: holder.protocol.to_owned(),
        peer: holder.peer,
        since_ms: holder.since_ms,
    });
    let rows = rows.collect();
    Ok(Page { rows, more })
}

pub(super) async fn end(node: CallContext, call: EndSessions) -> Result<SessionsEnded, ApiError> {
    let account = AccountId(call.account);
    let ended = node.access.end(account, call.number);
    tracing::info!(%account, ended, "sessions ended");
    Ok(SessionsEnded { ended })
}
