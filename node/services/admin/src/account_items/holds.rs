//! The legal holds and retention rules of an account. Only a caller who may see holds learns of them here.

use admin_api::{Permission, Scope};
use cluster_directory::{Hold, Read};
use futures::future::BoxFuture;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct Holds;

impl ItemKind for Holds {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let holds = visible_holds(node, person).await?;
            let item = |hold: Hold| match hold.days {
                None => Item::new(&hold.name, format!("legal hold: {}", hold.reason)),
                Some(days) => Item::new(&hold.name, format!("retention for {days} days: {}", hold.reason)),
            };
            Ok(holds.into_iter().map(item).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let consequence = match event {
                Event::Leave { .. } => "also outside its teams",
                Event::Remove => "and is not erased while that applies",
                // A hold belongs to the account id, and the directory itself refuses an erasure.
                Event::Rename { .. } | Event::Secure { .. } | Event::Erase => return Ok(Vec::new()),
            };
            let holds = visible_holds(node, person).await?;
            let step = |hold: Hold| {
                Step::review(format!(
                    "the account stays under the hold {:?}, {consequence}",
                    hold.name
                ))
            };
            Ok(holds.into_iter().map(step).collect())
        })
    }
}

async fn visible_holds(node: &CallContext, person: &Person) -> Result<Vec<Hold>, ApiError> {
    if node.privileges.scope(Permission::Holds) != Some(&Scope::Cluster) {
        return Ok(Vec::new());
    }
    Ok(node.directory.holds_of(person.id, Read::Fresh).await?)
}
