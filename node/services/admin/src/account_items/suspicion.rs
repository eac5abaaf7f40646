//! The suspicion that an account is stolen, and the counts that lead to it.

use cluster_directory::{ChangeSuspicion, Read, SuspicionChange, SuspicionState};
use delivery::theft::TheftDetector;
use futures::future::BoxFuture;
use mail_model::Level;
use node_base::clock::now_ms;

use super::kind::{Event, Item, ItemKind, Person, Step};
use super::login::old_password_survives_secure;
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct Suspicion;

impl ItemKind for Suspicion {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let state = state(node, person).await?;
            let item = match &state.suspicion {
                Some(suspicion) => Some(Item::new("may be stolen", &suspicion.reason)),
                None => is_trusted(&state).then(|| Item::new("trusted", "for up to a day, no mail raises a suspicion")),
            };
            Ok(Vec::from_iter(item))
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let step = match event {
                Event::Secure { .. } => secure(node, person).await?,
                Event::Leave { .. } => state(node, person).await?.suspicion.map(|_| {
                    Step::warning(
                        "the account stays suspected of being stolen until holdfast account secure or trust".to_owned(),
                    )
                }),
                // The suspicion belongs to the account id. The removal deletes it, and the erasure deletes the known recipients.
                Event::Rename { .. } | Event::Remove | Event::Erase => None,
            };
            Ok(Vec::from_iter(step))
        })
    }
}

/// The thief's counts go too, or the owner's next message could reach a limit.
async fn secure<'a>(node: &'a CallContext, person: &Person) -> Result<Option<Step<'a>>, ApiError> {
    let (account, state) = (person.id, state(node, person).await?);
    let detector = TheftDetector::new(&node.delivery);
    if !is_trusted(&state) && old_password_survives_secure(&person.account, now_ms()) {
        let text = "the account stays suspected: reset its password or lock it, and repeat the command";
        return Ok(state.suspicion.map(|_| Step::warning(text.to_owned())));
    }
    let text = if state.suspicion.is_some() {
        "end the suspicion, so that the owner can send again; held mail stays held"
    } else if is_trusted(&state) {
        "end the trust, so that the account can be suspected again"
    } else if detector.has_counts(account, &state).await.unwrap_or(true) {
        "reset the count of first-time recipients"
    } else {
        return Ok(None);
    };
    Ok(Some(Step::change(text.to_owned(), async move {
        let change = SuspicionChange::Secure;
        node.directory.change(ChangeSuspicion { account, change }).await?;
        Ok(())
    })))
}

async fn state(node: &CallContext, person: &Person) -> Result<SuspicionState, ApiError> {
    if node.directory.level(Read::Local).await? < Level::THEFT_DETECTION {
        return Ok(SuspicionState::default());
    }
    Ok(node.directory.suspicion(person.id, Read::Fresh).await?)
}

fn is_trusted(state: &SuspicionState) -> bool {
    now_ms() < state.trusted_until_ms
}
