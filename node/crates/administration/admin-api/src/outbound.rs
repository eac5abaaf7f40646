//! An account's outbound mail: forwarding, and the rate limit for sending to other sites.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Sets the forwarding of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetForwarding {
    /// An address of the account.
    pub address: String,
    /// Local or remote addresses; empty turns forwarding off.
    pub targets: Vec<String>,
    /// Whether the account also keeps a copy of forwarded mail.
    pub keeps_copy: bool,
}

/// Sets the sending rate limit of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetAllowance {
    /// An address of the account.
    pub address: String,
    /// The rate limit; absent for the default from the cluster file.
    pub allowance: Option<Allowance>,
}

/// A sending rate limit: the number of remote recipients after which further mail is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Allowance {
    /// Remote recipients per hour.
    pub per_hour: u32,
    /// Remote recipients per day.
    pub per_day: u32,
}

impl Allowance {
    /// Checks the limits against each other. The tool does so too, because older nodes do not.
    ///
    /// # Errors
    /// The message for the administrator.
    pub fn check(self) -> Result<(), &'static str> {
        if self.per_hour > self.per_day {
            return Err("the hourly limit must not exceed the daily limit");
        }
        Ok(())
    }
}

/// Ends the suspicion that an account is stolen, releases the mail that it has held, and allows no new suspicion for a day.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrustAccount {
    /// An address of the account.
    pub address: String,
}

/// The reply to [`TrustAccount`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AccountTrusted {
    /// Whether the account was suspected.
    pub was_suspected: bool,
    /// The number of recipients whose mail was released.
    pub released: usize,
}

/// Lists the accounts that forward their mail or have their own rate limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListOutboundSettings {}

/// Gets the row of [`ListOutboundSettings`] for one account, if it has one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetOutboundSettings {
    /// Any address of the account.
    pub address: String,
}

/// One row of [`ListOutboundSettings`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OutboundSettingsRow {
    /// The account's first address.
    pub address: String,
    /// The forwarding targets; empty if the account's mail is not forwarded.
    pub forwarded_to: Vec<String>,
    /// Whether the account also keeps a copy of forwarded mail.
    pub keeps_copy: bool,
    /// The account's own rate limit; absent if the default from the cluster file applies.
    pub allowance: Option<Allowance>,
}
