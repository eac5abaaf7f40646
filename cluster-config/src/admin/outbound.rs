//! An account's outbound mail: forwarding, and the rate limit for sending to other sites.

use serde::{Deserialize, Serialize};

use super::{Call, Done};

/// Sets the forwarding of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetForwarding {
    /// An address of the account.
    pub address: String,
    /// Local or remote addresses; empty turns forwarding off.
    pub targets: Vec<String>,
    /// Whether the account gets the mail, too.
    pub keeps_copy: bool,
}
call!(change SetForwarding, "account/forward", Done);

/// Sets the sending rate limit of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetAllowance {
    /// An address of the account.
    pub address: String,
    /// Absent for the default from the cluster file.
    pub allowance: Option<Allowance>,
}
call!(change SetAllowance, "account/allowance", Done);

/// A sending rate limit: the number of remote recipients after which further mail is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allowance {
    /// In one hour.
    pub per_hour: u32,
    /// In one day.
    pub per_day: u32,
}

/// Lists the accounts that forward their mail or have their own rate limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListOutboundSettings {}
call!(ListOutboundSettings, "account/outward", Vec<OutboundSettingsRow>);

/// One row of [`ListOutboundSettings`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutboundSettingsRow {
    /// Its first address.
    pub address: String,
    /// The forwarding targets; empty if its mail is not forwarded.
    pub forwarded_to: Vec<String>,
    /// Whether it gets forwarded mail, too.
    pub keeps_copy: bool,
    /// Absent if the default from the cluster file applies.
    pub allowance: Option<Allowance>,
}
