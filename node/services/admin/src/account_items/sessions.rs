//! The sessions of mail clients at all nodes, the sessions of browsers, and OAuth tokens.

use ::accounts::web_sessions;
use admin_api::{ListAccountSessions, SessionRow};
use cluster_config::NodeConfig;
use cluster_directory::RevokeSessions;
use futures::future::{BoxFuture, join, join_all};
use inspect::amounts::time;
use mail_model::AccountId;
use mailstore::record::WebSession;
use node_base::clock::now_ms;
use tokio::time::timeout;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::CallContext;
use crate::failure::ApiError;
use crate::limits::NODE_SESSIONS_TIMEOUT;
use crate::sessions::local_rows;

pub(super) struct Sessions;

impl ItemKind for Sessions {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let cluster = node.local.cluster();
            let at_nodes = join_all(cluster.nodes.iter().map(|other| mail_sessions(node, other, person.id)));
            let (at_nodes, in_browsers) = join(at_nodes, browser_sessions(node, person)).await;
            Ok(at_nodes.into_iter().flatten().chain(in_browsers?).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            // The directory ends the sessions, so this needs neither the other nodes nor the account's group.
            let (account, rules) = (person.id, person.account.login_rules);
            let text = "end all sessions, and revoke all tokens".to_owned();
            let revoke = Step::command(text, node, RevokeSessions { account });
            Ok(match event {
                Event::Secure { .. } if node.auth.issuer().is_some() => {
                    let advice = "the OAuth issuer can give the thief new tokens: reset the password and end the sessions there, too";
                    vec![revoke, Step::warning(advice.to_owned())]
                }
                Event::Secure { .. } => vec![revoke],
                Event::Leave { .. } if !rules.is_locked || rules.tokens_revoked_ms.is_none() => vec![revoke],
                // Nobody can log in to a locked or removed account.
                Event::Leave { .. } | Event::Rename { .. } | Event::Remove | Event::Erase => Vec::new(),
            })
        })
    }
}

/// The sessions at the node `other`. If it does not answer, one item says so.
async fn mail_sessions(node: &CallContext, other: &NodeConfig, account: AccountId) -> Vec<Item> {
    let name = other.name.as_str();
    let unknown = || vec![Item::new(name, "unknown: the node did not list its sessions")];
    let rows = if name == node.local.name {
        local_rows(&node.access, Some(account), None)
    } else if crate::forward::is_dead(node, name) {
        return unknown();
    } else {
        let call = ListAccountSessions { account: account.0 };
        let answer = Box::pin(node.meter.reports.calls.call(other, &call));
        match timeout(NODE_SESSIONS_TIMEOUT, answer).await {
            Ok(Ok(rows)) => rows,
            _ => return unknown(),
        }
    };
    let item = |row: SessionRow| {
        let detail = format!("{} from {} since {} UTC", row.protocol, row.peer, time(row.since_ms));
        Item::new(format!("{name}/{}", row.number), detail)
    };
    rows.into_iter().map(item).collect()
}

async fn browser_sessions(node: &CallContext, person: &Person) -> Result<Vec<Item>, ApiError> {
    let account = &person.account;
    // The sessions of a locked account stay stored, but are never valid again.
    if !node.store.supports_web_sessions(account.group) || !account.allows_sessions(now_ms()) {
        return Ok(Vec::new());
    }
    let sessions = web_sessions::list(&node.directory, &person.mail(node), account.credential_version).await?;
    let item = |(_, session): (String, WebSession)| {
        let (since, used) = (time(session.created_ms), time(session.used_ms));
        let (device, client) = (session.device, session.client);
        Item::new(
            "web",
            format!("{device} from {client} since {since} UTC; last used {used} UTC"),
        )
    };
    Ok(sessions.into_iter().map(item).collect())
}
