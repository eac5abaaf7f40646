//! Send-as rights, and the accounts that send as an address without having the right.

use admin_api::{Done, ForeignFromRow, ListForeignFrom, ListSendAs, SendAsRow, SetSendAs};
use cluster_directory::{Read, SendAs, SendAsState, SetSendAs as SetInDirectory};
use delivery::is_send_as_host;
use delivery::security_notice::SecurityChange;
use mail_model::{AccountId, Address};

use super::CallContext;
use super::accounts::find_person;
use super::failure::{ApiError, address, domain, typed_address};
use super::owner_notice::tell_owner;

pub(super) async fn set(node: CallContext, call: SetSendAs) -> Result<Done, ApiError> {
    let (directory, allowed) = (&node.directory, call.allowed);
    let (account, _) = find_person(&node, &call.account).await?;
    let right = match call.from.strip_prefix('@') {
        Some(name) => SendAs::Domain(domain(name)?),
        None if allowed => SendAs::Address(typed_address(&call.from)?.address),
        None => SendAs::Address(address(&call.from)?),
    };
    // A typo must not look like a successful revocation.
    if !allowed
        && !directory
            .send_as_state(account, Read::Fresh)
            .await?
            .rights
            .contains(&right)
    {
        return Err(ApiError::refused(format_args!(
            "{} has no send-as right {right}: holdfast account send-as list shows all",
            call.account
        )));
    }
    let holder = match &right {
        SendAs::Address(from) if allowed => directory.holder_of(from, Read::Local).await?,
        SendAs::Address(_) | SendAs::Domain(_) => None,
    };
    directory
        .change(SetInDirectory {
            account,
            right,
            allowed,
        })
        .await?;
    tracing::info!(%account, from = call.from, allowed, "send-as right set");
    if let Some(holder) = holder.filter(|holder| *holder != account) {
        tell_owner(&node, holder, SecurityChange::SendAs(call.account)).await;
    }
    Ok(Done {})
}

pub(super) async fn list(node: CallContext, _: ListSendAs) -> Result<Vec<SendAsRow>, ApiError> {
    let mut rows = Vec::new();
    for (_, address, state) in senders(&node).await? {
        rows.extend(state.rights.iter().map(|right| SendAsRow {
            address: address.clone(),
            from: right.to_string(),
        }));
    }
    Ok(rows)
}

pub(super) async fn missing(node: CallContext, _: ListForeignFrom) -> Result<Vec<ForeignFromRow>, ApiError> {
    let directory = &node.directory;
    let policy = directory.policy(Read::Fresh).await?;
    let mut rows = Vec::new();
    for (account, address, state) in senders(&node).await? {
        for note in state.foreign_froms {
            let has_right = match Address::new(&note.from) {
                Ok(from) => directory.may_send_as(account, &from).await?,
                Err(_) => false,
            };
            if !has_right && !note.peer.parse().is_ok_and(|peer| is_send_as_host(&policy, peer)) {
                rows.push(ForeignFromRow {
                    address: address.clone(),
                    from: note.from,
                    peer: note.peer,
                    seen_ms: note.recorded_ms,
                });
            }
        }
    }
    Ok(rows)
}

/// The accounts that have send-as rights or recorded foreign From addresses, each with its primary address.
async fn senders(node: &CallContext) -> Result<Vec<(AccountId, String, SendAsState)>, ApiError> {
    let directory = &node.directory;
    let (mut accounts, mut after) = (Vec::new(), None);
    loop {
        let page = directory.send_as_states(after, Read::Fresh).await?;
        for (id, state) in page.rows {
            after = Some(id);
            if let Some(account) = directory.account(id, Read::Fresh).await?
                && node.view.has_addresses(&account.addresses)
            {
                accounts.extend(account.primary().map(|address| (id, address.to_string(), state)));
            }
        }
        if !page.has_more {
            return Ok(accounts);
        }
    }
}
