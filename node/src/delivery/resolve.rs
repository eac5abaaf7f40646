//! Whom a recipient stands for.

use directory::{self, Directory, Unresolved};
use mail_model::ForwardPath;

use super::Refusal;

/// Where the mail of a recipient goes. Every step looks at the kind, so that the compiler shows what a further one needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Destination {
    /// An account of this cluster.
    Account(directory::Recipient),
}

/// All destinations of `given`, one at least.
pub(super) async fn resolve(directory: &Directory, given: &ForwardPath) -> Result<Vec<Destination>, Refusal> {
    let resolved = match given {
        ForwardPath::Postmaster => directory.resolve_postmaster().await,
        ForwardPath::Mailbox(mailbox) => match mailbox.address() {
            Some(address) => directory.resolve(&address).await,
            // An address literal: the domain is none of ours.
            None => Err(Unresolved::NoSuchDomain),
        },
    };
    let accounts = resolved.map_err(|error| refusal(&error))?;
    Ok(accounts.accounts.into_iter().map(Destination::Account).collect())
}

fn refusal(error: &Unresolved) -> Refusal {
    match error {
        Unresolved::NoSuchUser => Refusal::NoSuchRecipient,
        Unresolved::NoSuchDomain => Refusal::NotOurDomain,
        Unresolved::Disabled => Refusal::RecipientDisabled,
        Unresolved::NotReady => Refusal::Later,
        Unresolved::TooMany | Unresolved::NoPostmaster | Unresolved::Unavailable(_) => {
            tracing::warn!(%error, "a recipient is deferred");
            Refusal::Later
        }
    }
}
