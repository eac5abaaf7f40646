//! The subjects of the OpenID Connect issuer that an account is bound to.

use cluster_directory::{OpenidBinding, Read};
use futures::future::BoxFuture;

use super::kind::{Event, Item, ItemKind, Person, Step, shell_word};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct OpenidSubject;

impl ItemKind for OpenidSubject {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let bindings = node.directory.openid_bindings(person.id, Read::Fresh).await?;
            let item = |OpenidBinding { subject, bound_ms }| {
                let client = match subject.client.as_str() {
                    "" => String::new(),
                    client => format!(" with the client {client}"),
                };
                let day = node.delivery.zone.zoned_datetime(bound_ms).date();
                Item::new(subject.subject, format!("at {}{client}, since {day}", subject.issuer))
            };
            Ok(bindings.into_iter().flatten().map(item).collect())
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
                // A reset would open the account to the next subject that comes, which may be the thief's.
                Event::Secure { .. } => {
                    let review = |item: Item| {
                        Step::review(format!(
                            "the OpenID Connect subject {} ({}) still signs in: secure it at the issuer, or if it is not the \
                         owner's, run holdfast account openid reset {}",
                            item.name,
                            item.detail,
                            shell_word(&person.address())
                        ))
                    };
                    Ok(self.list(node, person).await?.into_iter().map(review).collect())
                }
                // A binding belongs to the account's id. It lets nobody into a locked or removed account, protects a restored one,
                // and is deleted with the tombstone.
                Event::Rename { .. } | Event::Leave { .. } | Event::Remove | Event::Erase => Ok(Vec::new()),
            }
        })
    }
}
