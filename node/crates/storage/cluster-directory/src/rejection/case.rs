//! The reasons for rejecting a change to a case, or to the account with its copies.

use minicbor::{Decode, Encode};

use super::{CommandError, Rejection};

/// Why a case cannot be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
#[cbor(index_only)]
#[allow(missing_docs, reason = "the messages say it")]
pub enum CaseRejection {
    #[n(0)]
    #[error("cases are switched off: holdfast case enable switches them on")]
    SwitchedOff,
    #[n(1)]
    #[error("there is no case of this name")]
    NoSuchCase,
    #[n(2)]
    #[error("another case has or had this name")]
    NameTaken,
    #[n(3)]
    #[error("the case does not wait for approval")]
    NotRequested,
    #[n(4)]
    #[error("the case is not approved, or is closed")]
    NotApproved,
    #[n(5)]
    #[error(
        "a second person has to approve the case: a token also counts as whoever has created it, and all certificates count as \
         one person"
    )]
    SamePerson,
    #[n(6)]
    #[error("the approver's account or password is newer than the case: ask somebody else, or open a new case")]
    NewCredential,
    #[n(7)]
    #[error("the auditor must be a person with an account")]
    AuditorIsNoPerson,
    #[n(8)]
    #[error("the case has changed since this part of the search began")]
    Outdated,
    #[n(9)]
    #[error("the account holds the copies of a case and cannot be changed: holdfast case close erases it")]
    AccountOfCase,
}

impl From<CaseRejection> for CommandError {
    fn from(rejection: CaseRejection) -> Self {
        Self::Rejection(Rejection::Case(rejection))
    }
}
