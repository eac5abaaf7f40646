//! The reasons for rejecting a change to a hold, and the erasure of a held account.

use mail_model::AccountId;
use minicbor::{Decode, Encode};

/// Why a hold cannot be changed, or what it forbids.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
#[allow(missing_docs, reason = "the messages say it")]
pub enum HoldRejection {
    #[n(0)]
    #[error("there is no hold {name:?}: holdfast hold list shows all")]
    NoSuchHold {
        #[n(0)]
        name: String,
    },
    #[n(1)]
    #[error("the hold {name:?} exists with another number of days, which cannot be changed: choose another name")]
    OtherDays {
        #[n(0)]
        name: String,
    },
    #[n(2)]
    #[error("names that begin with \"recovered\" are reserved: choose another name")]
    ReservedName,
    #[n(3)]
    #[error("a new hold needs a reason, and an account, a team or a domain")]
    Incomplete,
    #[n(4)]
    #[error("the number of days must be from {least} to {most}")]
    BadDays {
        #[n(0)]
        least: u32,
        #[n(1)]
        most: u32,
    },
    #[n(5)]
    #[error("account {account} is not under the hold {name:?}")]
    NotHeld {
        #[n(0)]
        account: AccountId,
        #[n(1)]
        name: String,
    },
    #[n(6)]
    #[error("account {account} still belongs to {scope}, so it cannot be released alone")]
    StillInScope {
        #[n(0)]
        account: AccountId,
        #[n(1)]
        scope: String,
    },
    #[n(7)]
    #[error("account {account} cannot be erased while it is under the hold {name:?}")]
    AccountHeld {
        #[n(0)]
        account: AccountId,
        #[n(1)]
        name: String,
    },
    #[n(8)]
    #[error("there is no such rule: holdfast expiry list shows all")]
    NoSuchExpiryRule,
}
