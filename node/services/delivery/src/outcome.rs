//! What became of each addressee of a message, and why somebody is refused.

use mailstore::command::Enqueued;
use mailstore::front::{Accepted, ErrorClass};
use mailstore::{DeliveryId, LimitKind, Rejection, StoreError};
use screening::Ground;

/// Why a sender, a recipient or a message is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The sender is none of the account's addresses. For good.
    SenderNotOwned,
    /// The account may not send as an address in the From field. For good.
    FromNotOwned,
    /// A submitted message has a header that is too large to be completed. For good.
    HeaderTooLarge,
    /// Nobody has this address. For good.
    NoSuchRecipient,
    /// The domain is not of this cluster, and the client may not send elsewhere. For good.
    NotOurDomain,
    /// It may, but no mail leaves this cluster. For good.
    NoWayOut,
    /// It may, but the recipient has no domain name that another site could have. For good.
    NoSuchSite,
    /// The message was forwarded from here before. For good.
    Loop,
    /// The recipient is an SRS address, and the message is no bounce. Permanent.
    OnlyBounces,
    /// Screening keeps the message out, on this ground. For good.
    Screened(Ground),
    /// Screening has no verdict yet.
    Unscreened,
    /// The allowance for mail to other sites is used up, and holds all the mail that it may.
    TooMuchHeld,
    /// The account takes no mail. For good.
    RecipientDisabled,
    /// The message has as many recipients as it may have: the others need a message of their own.
    TooManyRecipients,
    /// The recipient has no room, until its owner makes some.
    Full,
    /// The message is larger than all that the recipient may ever have. For good.
    TooLarge,
    /// The shelves have no room.
    NoSpace,
    /// Nothing was committed, or nobody can say in time whether it was.
    Later,
}

/// What became of one addressee.
pub(super) type Outcome = Result<Kept, Failure>;

/// Where the message is for an addressee.
#[derive(Clone, Copy, Debug)]
pub(super) enum Kept {
    /// In the mailbox of an account, or on its way there.
    Here(Accepted),
    /// In the queue for other sites.
    Outbound(Enqueued),
}

impl Kept {
    /// The transaction that brought it, if that is known to be another one than `own`.
    pub(super) fn brought_before(&self, own: DeliveryId) -> Option<DeliveryId> {
        match self {
            Self::Here(accepted) => Some(accepted.delivery()).filter(|first| *first != own),
            Self::Outbound(Enqueued::Repeated(first)) => Some(*first).filter(|first| *first != own),
            Self::Outbound(Enqueued::Leaves | Enqueued::Held(_)) => None,
        }
    }
}

/// Why an addressee does not have the message, as far as anybody can say.
#[derive(Clone, Debug)]
pub(super) enum Failure {
    /// It has no room.
    Full,
    /// It never has so much.
    TooSmall,
    /// Too much mail of its originator is held.
    TooMuchHeld,
    /// The store said so.
    Store(StoreError),
    /// The store said nothing in time.
    Late,
}

impl Failure {
    pub(super) fn refusal(&self) -> Refusal {
        match self {
            Self::Full => Refusal::Full,
            Self::TooSmall => Refusal::TooLarge,
            Self::TooMuchHeld => Refusal::TooMuchHeld,
            Self::Store(error) if error.rejection() == Some(Rejection::OverQuota) => Refusal::Full,
            // A submitted message grows when it is encoded anew.
            Self::Store(error) if error.rejection() == Some(Rejection::Limit(LimitKind::Size)) => Refusal::TooLarge,
            Self::Store(StoreError::NoSpace(_)) => Refusal::NoSpace,
            Self::Store(_) | Self::Late => Refusal::Later,
        }
    }

    /// Says it where somebody may have to look.
    pub(super) fn trace(&self, id: &str) {
        match self {
            Self::Store(error) if error.class() == ErrorClass::Server => {
                tracing::error!(id, %error, "a message cannot be stored");
            }
            Self::Store(error) => tracing::debug!(id, %error, "a message is deferred"),
            Self::Full | Self::TooSmall | Self::TooMuchHeld => {}
            Self::Late => tracing::debug!(id, "a message was not stored in time"),
        }
    }
}
