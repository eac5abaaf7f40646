//! The passkeys of an account.

use cluster_directory::{ChangePasskeys, Passkey, PasskeyStep, Read};
use futures::future::BoxFuture;
use inspect::amounts::time;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct Passkeys;

impl ItemKind for Passkeys {
    fn list<'a>(&'a self, _: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let item = |passkey: &Passkey| {
                let mut detail = format!("for {}; added {} UTC", passkey.domain, time(passkey.created_ms));
                detail.extend(
                    passkey
                        .last_used_ms
                        .map(|used_ms| format!("; last used {} UTC", time(used_ms))),
                );
                Item::new(&passkey.name, detail)
            };
            Ok(person.account.passkeys().iter().map(item).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let passkeys = person.account.passkeys();
            let is_needed = match event {
                // A passkey signs in without the password. The thief can add one until the new password is set.
                Event::Secure { .. } => {
                    let is_on = node.directory.policy(Read::Local).await?.enabled_passkeys().is_some();
                    is_on || !passkeys.is_empty()
                }
                Event::Leave { .. } => !passkeys.is_empty(),
                // A removal drops them with the account's record.
                Event::Rename { .. } | Event::Remove | Event::Erase => false,
            };
            if !is_needed {
                return Ok(Vec::new());
            }
            let describe = |passkey: &Passkey| format!("{:?} (added {} UTC)", passkey.name, time(passkey.created_ms));
            let text = match passkeys {
                [] => "remove any passkey that is added meanwhile".to_owned(),
                _ => format!(
                    "remove all passkeys: {}",
                    Vec::from_iter(passkeys.iter().map(describe)).join(", ")
                ),
            };
            let (account, step) = (person.id, PasskeyStep::Revoke { id: None });
            Ok(vec![Step::command(text, node, ChangePasskeys { account, step })])
        })
    }
}
