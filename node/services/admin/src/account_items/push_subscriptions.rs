//! The JMAP push subscriptions of an account. Their URLs and keys are never shown.
//!
//! A subscription ends with its login, which the directory decides. So no event depends on the account's group for that.

use cluster_directory::Account;
use futures::future::BoxFuture;
use inspect::amounts::time;
use mailstore::command::PushChange;
use mailstore::record::{LoginCredential, PushId, PushSubscription};
use node_base::clock::now_ms;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct PushSubscriptions;

impl ItemKind for PushSubscriptions {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            // The record of a removed account has the version 0.
            if !person.account.allows_sessions(now_ms()) || person.account.credential_version == 0 {
                return Ok(Vec::new());
            }
            let stored = person.mail(node).push_subscriptions().await?;
            Ok(Vec::from_iter(stored.iter().filter_map(|(id, subscription)| {
                item(&person.account, *id, subscription)
            })))
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            match event {
                Event::Leave { .. } | Event::Secure { .. } => {}
                Event::Rename { .. } | Event::Remove | Event::Erase => return Ok(Vec::new()),
            }
            let account = person.mail(node);
            let stored = account.push_subscriptions().await.unwrap_or_default();
            if stored.is_empty() {
                return Ok(Vec::new());
            }
            Ok(vec![Step::change(
                "end all push subscriptions".to_owned(),
                async move {
                    for (id, _) in stored {
                        account.change_push(id, PushChange::Remove).await?;
                    }
                    Ok(())
                },
            )])
        })
    }
}

/// `None` if the subscription has ended.
fn item(account: &Account, id: PushId, subscription: &PushSubscription) -> Option<Item> {
    let login = &subscription.login;
    let app_password = login.credential.app_password();
    let is_valid = account.allows_stored_login(login.credential_version, app_password, login.missing_ms, now_ms());
    if !is_valid || subscription.expires_ms <= now_ms() {
        return None;
    }
    let credential = match &login.credential {
        LoginCredential::Password => "the password".to_owned(),
        LoginCredential::AppPassword(id) => {
            let app = account.app_passwords.iter().find(|app| app.id == *id)?;
            format!("the app password {:?}", app.name)
        }
        LoginCredential::WebSession(_) => "a web session".to_owned(),
        LoginCredential::Token => "a token".to_owned(),
    };
    let state = if subscription.is_verified() {
        ""
    } else {
        "; not verified"
    };
    let (device, created, expires) = (
        &subscription.device_client_id,
        time(subscription.created_ms),
        time(subscription.expires_ms),
    );
    let detail = format!("device {device:?}; created with {credential} {created} UTC; expires {expires} UTC{state}");
    Some(Item::new(id, detail))
}
