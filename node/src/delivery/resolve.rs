//! Whom a recipient stands for: accounts here, and addresses at other sites.
//!
//! Invariants
//! - A recipient is elsewhere only on the word of a fresh read of the directory (DESIGN D16).
//! - Only its domain decides that. A local part is never read as a route, except one that [`srs`](super::srs) has made.
//! - A stranger reaches only addresses elsewhere that an administrator has named, and by a bounce the sender of forwarded mail.

use directory::{Forward, Read, Route, Unresolved};
use mail_model::{Address, ForwardPath, Host, Mailbox, ReversePath};

use super::{Refusal, Transaction, is_site, srs};
use crate::clock::now_ms;

/// Where the mail of a recipient goes. Every step looks at the kind, so that the compiler shows what a further one needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Destination {
    /// An account of this cluster.
    Account(directory::Recipient),
    /// An address at another site.
    Elsewhere(Mailbox, Way),
}

/// Why a message goes to an address elsewhere.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Way {
    /// The client has named it.
    Named,
    /// This address here leads there.
    Forwarded(Address),
    /// The message is a bounce of forwarded mail, and came to a rewritten sender. This address stands for all those of its domain.
    Returned(Address),
}

impl Way {
    /// The address here by which the message leaves.
    pub(super) fn by(&self) -> Option<&Address> {
        match self {
            Self::Named => None,
            Self::Forwarded(by) | Self::Returned(by) => Some(by),
        }
    }
}

impl Destination {
    pub(super) fn account(&self) -> Option<&directory::Recipient> {
        match self {
            Self::Account(account) => Some(account),
            Self::Elsewhere(..) => None,
        }
    }
}

impl Transaction {
    /// All destinations of `given`, one at least.
    pub(super) async fn resolve(&self, given: &ForwardPath) -> Result<Vec<Destination>, Refusal> {
        let ForwardPath::Mailbox(mailbox) = given else {
            return self.along(self.services.directory.resolve_postmaster().await).await;
        };
        match self.way_back(mailbox).await? {
            Some((sender, by)) => self.find(&sender, Some(Way::Returned(by))).await,
            None => self.find(mailbox, self.origin.relayer.map(|_| Way::Named)).await,
        }
    }

    /// The destinations of `mailbox`. With a `way`, it may itself be elsewhere.
    async fn find(&self, mailbox: &Mailbox, way: Option<Way>) -> Result<Vec<Destination>, Refusal> {
        let resolved = match mailbox.address() {
            Some(address) => self.services.directory.resolve(&address).await,
            // An address literal: the domain is none of ours.
            None => Err(Unresolved::NoSuchDomain),
        };
        let (Err(Unresolved::NoSuchDomain), Some(way)) = (&resolved, way) else {
            return self.along(resolved).await;
        };
        if !self.is_way_out_open().await? {
            return Err(Refusal::NoWayOut);
        }
        match mailbox.host() {
            Host::Domain(domain) if is_site(domain) => Ok(vec![Destination::Elsewhere(mailbox.clone(), way)]),
            Host::Domain(_) | Host::Literal(_) => Err(Refusal::NoSuchSite),
        }
    }

    async fn along(&self, route: Result<Route, Unresolved>) -> Result<Vec<Destination>, Refusal> {
        let Route { accounts, elsewhere } = route.map_err(|error| refusal(&error))?;
        if !elsewhere.is_empty() && !self.is_way_out_open().await? {
            tracing::warn!("a recipient is deferred: it leads to another site, and the cluster file has no [outbound]");
            return Err(Refusal::Later);
        }
        let forwarded = elsewhere
            .into_iter()
            .filter_map(|Forward { to, by }| Some(Destination::Elsewhere(mailbox_of(&to)?, Way::Forwarded(by))));
        Ok(accounts
            .into_iter()
            .map(Destination::Account)
            .chain(forwarded)
            .collect())
    }

    /// The first sender of forwarded mail, if this message is a bounce to the address that stood in for it.
    async fn way_back(&self, recipient: &Mailbox) -> Result<Option<(Mailbox, Address)>, Refusal> {
        let is_bounce = self.sender == ReversePath::Null && srs::is_rewritten(recipient.local());
        if !is_bounce || !self.is_way_out_open().await? {
            return Ok(None);
        }
        let keys = self.services.way_out.srs_keys().ok_or(Refusal::Later)?;
        let by = recipient
            .address()
            .and_then(|address| Address::of("srs", address.domain().clone()).ok());
        Ok(keys.way_back(recipient, now_ms()).zip(by))
    }

    async fn is_way_out_open(&self) -> Result<bool, Refusal> {
        let is_open = self.services.way_out.is_open(&self.services.directory, Read::Fresh);
        is_open.await.map_err(|error| refusal(&error.into()))
    }
}

/// An address of the directory, as an envelope has it.
pub(super) fn mailbox_of(address: &Address) -> Option<Mailbox> {
    Mailbox::new(address.local().to_owned(), Host::Domain(address.domain().clone()))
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
