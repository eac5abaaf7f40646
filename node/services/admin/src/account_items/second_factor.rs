//! The second factor of the web sign-in.

use futures::future::BoxFuture;
use inspect::amounts::time;

use super::kind::{Event, Item, ItemKind, Person, Step, shell_word};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct SecondFactor;

impl ItemKind for SecondFactor {
    fn list<'a>(&'a self, _: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let items = person.account.second_factor.iter().map(|factor| {
                let (created, codes) = (time(factor.created_ms), factor.recovery_hashes.len());
                let name = factor.key.map_or("recovery codes", |_| "authenticator app");
                Item::new(name, format!("set up {created} UTC; unused recovery codes: {codes}"))
            });
            Ok(items.collect())
        })
    }

    fn plan<'a>(
        &'a self,
        _: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let Some(factor) = &person.account.second_factor else {
                return Ok(Vec::new());
            };
            Ok(match event {
                Event::Secure { .. } if factor.key.is_none() => vec![Step::review(format!(
                    "the second factor stays on, with the recovery codes that came with a passkey {} UTC. If the owner does not \
                 have them, the owner cannot sign in until you run holdfast account second-factor remove {}",
                    time(factor.created_ms),
                    shell_word(&person.address())
                ))],
                // If it is the owner's, removing it would help the thief.
                Event::Secure { .. } => vec![Step::review(format!(
                    "an authenticator app was set up {} UTC. If it is not the owner's, the owner cannot sign in until you run \
                 holdfast account second-factor remove {}",
                    time(factor.created_ms),
                    shell_word(&person.address())
                ))],
                Event::Rename { .. } | Event::Leave { .. } | Event::Remove | Event::Erase => Vec::new(),
            })
        })
    }
}
