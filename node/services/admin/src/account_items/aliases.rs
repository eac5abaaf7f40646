//! The aliases that lead to an account. Only an administrator can say where their mail goes instead, so no event changes them.

use cluster_directory::Reference;
use futures::future::BoxFuture;
use mail_model::Address;

use super::kind::{Event, Item, ItemKind, Person, Step, shell_word};
use super::references::{Referrer, referrers};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct Aliases;

impl ItemKind for Aliases {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let item = |(alias, referrer): (Address, Referrer)| Item::new(alias, describe(&referrer));
            Ok(aliases(node, person).await?.into_iter().map(item).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let step: fn(String) -> Step<'a> = match event {
                // Aliases follow a rename, and none leads to a removed account.
                Event::Rename { .. } | Event::Secure { .. } | Event::Erase => return Ok(Vec::new()),
                Event::Leave { .. } => Step::review,
                Event::Remove => Step::blocker,
            };
            let text = |(alias, referrer): (Address, Referrer)| {
                format!(
                    "the alias {alias} {}: holdfast alias remove {} {}",
                    describe(&referrer),
                    shell_word(&alias),
                    shell_word(&referrer.target)
                )
            };
            Ok(aliases(node, person).await?.into_iter().map(text).map(step).collect())
        })
    }
}

async fn aliases(node: &CallContext, person: &Person) -> Result<Vec<(Address, Referrer)>, ApiError> {
    let as_alias = |referrer: Referrer| match referrer.reference.clone() {
        Reference::Alias(alias) => Some((alias, referrer)),
        Reference::CatchAll(_) | Reference::Postmaster | Reference::Forwarding(_) => None,
    };
    Ok(referrers(node, person)
        .await?
        .into_iter()
        .filter_map(as_alias)
        .collect())
}

fn describe(referrer: &Referrer) -> String {
    if referrer.is_own_alias {
        format!("leads only to {}", referrer.target)
    } else {
        format!("leads to {} and others", referrer.target)
    }
}
