//! The reasons for rejecting a share, or a change to a shared account.

use minicbor::{Decode, Encode};

/// Why a share or a shared account cannot be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
#[cbor(index_only)]
#[allow(missing_docs, reason = "the messages say it")]
pub enum ShareRejection {
    #[n(0)]
    #[error("a shared account has no login of its own: people open it with their own passwords")]
    HasNoLogin,
    #[n(1)]
    #[error("a mailing list has no mailbox to share")]
    OwnerIsList,
    #[n(2)]
    #[error("only a person or a team can be given access, not a mailing list or a shared account")]
    GranteeIsNoPerson,
    #[n(3)]
    #[error("an account cannot be shared with its owner")]
    GranteeIsOwner,
    #[n(4)]
    #[error("the team does not exist any more")]
    NoSuchTeam,
    #[n(5)]
    #[error("another team has the same UUID, so the team cannot be given access")]
    AmbiguousTeam,
}
