//! Where the mail of an account is forwarded, and how much the account may send to other sites. From
//! [`mail_model::Level::MAIL_OUT`] on.
//!
//! Invariant: the row exists only while its account does, and only if it holds something.

use minicbor::{Decode, Encode};

use super::Target;

/// See the module.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Outward {
    /// Who gets the mail of the account, each once; empty if it is not forwarded.
    #[n(0)]
    pub forwarded_to: Vec<Target>,
    /// Whether the account gets forwarded mail, too.
    #[n(1)]
    pub keeps_copy: bool,
    /// `None` where the numbers of the cluster file hold.
    #[n(2)]
    pub allowance: Option<Allowance>,
}

/// How many recipients at other sites somebody may write to, before further mail is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Allowance {
    /// In one hour.
    #[n(0)]
    pub per_hour: u32,
    /// In one day.
    #[n(1)]
    pub per_day: u32,
}
