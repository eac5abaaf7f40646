//! Lists and ends the sessions that are logged in at this node, and ends web sessions.

use ::accounts::web_sessions;
use admin_api::{EndSessions, EndWebSessions, ListSessions, Page, SessionRow, SessionsEnded};
use auth::Access;
use auth::limits::SESSIONS_LISTED_MAX;
use mail_model::AccountId;
use mailstore::command::WebSessionChange;

use super::CallContext;
use super::accounts::find;
use super::failure::ApiError;

pub(super) async fn list(node: CallContext, call: ListSessions) -> Result<Page<SessionRow>, ApiError> {
    let after = call.after.map(|(account, number)| (AccountId(account), number));
    let rows = local_rows(&node.access, call.account.map(AccountId), after);
    let more = rows.len() == SESSIONS_LISTED_MAX;
    Ok(Page { rows, more })
}

/// A page of the sessions at this node.
pub(super) fn local_rows(
    access: &Access,
    account: Option<AccountId>,
    after: Option<(AccountId, u64)>,
) -> Vec<SessionRow> {
    let holders = access.holders(account, after).into_iter();
    let rows = holders.map(|((account, number), holder)| SessionRow {
        number,
        account: account.0,
        address: holder.address.to_string(),
        protocol: holder.protocol.to_owned(),
        peer: holder.peer,
        since_ms: holder.since_ms,
        logged_in_as: holder.logged_in_as.map(|address| address.to_string()),
    });
    rows.collect()
}

pub(super) async fn end(node: CallContext, call: EndSessions) -> Result<SessionsEnded, ApiError> {
    let account = AccountId(call.account);
    let ended = node.access.end(account, call.number);
    tracing::info!(%account, ended, "sessions ended");
    Ok(SessionsEnded { ended })
}

pub(super) async fn end_web(node: CallContext, call: EndWebSessions) -> Result<SessionsEnded, ApiError> {
    let (account, record) = find(&node, &call.address).await?;
    if !node.store.supports_web_sessions(record.group) {
        return Ok(SessionsEnded { ended: 0 });
    }
    let mail = node.store.account(account, record.group);
    let version = record.credential_version;
    // First, because this also works while the account's group is down.
    let at_console = web_sessions::end_at_console(&node.directory, account, None).await;
    let mut at_console = at_console.map_err(ApiError::uncertain)?;
    at_console.retain(|(_, session)| web_sessions::is_complete_and_valid(session, version));
    let in_group = async {
        let sessions = web_sessions::list(&node.directory, &mail, version).await?;
        mail.change_web_sessions(WebSessionChange::EndAll(None)).await?;
        Ok::<_, ApiError>(sessions.len())
    };
    let ended = match Box::pin(in_group).await {
        Ok(count) => count + at_console.len(),
        Err(error) if at_console.is_empty() => return Err(error),
        Err(error) => {
            return Err(ApiError::uncertain(format_args!(
                "the sessions of the console are ended, but not the others: {error}"
            )));
        }
    };
    tracing::info!(%account, ended, "web sessions ended");
    Ok(SessionsEnded { ended })
}
