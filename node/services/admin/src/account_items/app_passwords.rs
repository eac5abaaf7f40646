//! The app passwords of an account.

use cluster_directory::{AppPassword, RemoveAppPasswords};
use futures::future::BoxFuture;
use inspect::amounts::time;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct AppPasswords;

impl ItemKind for AppPasswords {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let item = |app: &AppPassword| {
                let scopes = Vec::from_iter(app.scopes().iter().map(|scope| scope.name())).join(", ");
                let mut parts = vec![format!("for {scopes}"), format!("created {} UTC", time(app.created_ms))];
                parts.extend(
                    app.last_used_ms
                        .map(|used_ms| format!("last used {} UTC", time(used_ms))),
                );
                let end_date = app.expires_ms.map(|end_ms| node.delivery.zone.day_ending_at(end_ms));
                parts.extend(end_date.map(|day| format!("valid until {day}")));
                let is_suspended = person.account.source.iter().any(|link| link.suspends_app_password(app));
                parts.extend(is_suspended.then(|| "suspended by the LDAP source".to_owned()));
                Item::new(&app.name, parts.join("; "))
            };
            Ok(person.account.app_passwords.iter().map(item).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let apps = &person.account.app_passwords;
            Ok(match event {
                Event::Leave { .. } | Event::Secure { .. } if !apps.is_empty() => {
                    let names = Vec::from_iter(apps.iter().map(|app| format!("{:?}", app.name))).join(", ");
                    let (account, id) = (person.id, None);
                    vec![Step::command(
                        format!("revoke all app passwords: {names}"),
                        node,
                        RemoveAppPasswords { account, id },
                    )]
                }
                // A removal drops them with the account's record.
                Event::Leave { .. } | Event::Secure { .. } | Event::Rename { .. } | Event::Remove | Event::Erase => {
                    Vec::new()
                }
            })
        })
    }
}
