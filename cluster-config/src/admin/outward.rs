//! What leaves an account: where its mail is forwarded, and how much it may send to other sites.

use serde::{Deserialize, Serialize};

use super::{Call, Done};

/// Says who gets the mail of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetForwarding {
    /// An address of the account.
    pub address: String,
    /// Addresses here or elsewhere; empty ends the forwarding.
    pub targets: Vec<String>,
    /// Whether the account gets the mail, too.
    pub keeps_copy: bool,
}
call!(change SetForwarding, "account/forward", Done);

/// Sets the allowance of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetAllowance {
    /// An address of the account.
    pub address: String,
    /// Absent for that of the cluster file.
    pub allowance: Option<Allowance>,
}
call!(change SetAllowance, "account/allowance", Done);

/// How many recipients at other sites somebody may write to, before further mail is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allowance {
    /// In one hour.
    pub per_hour: u32,
    /// In one day.
    pub per_day: u32,
}

/// The accounts that forward their mail, or have an allowance of their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListOutward {}
call!(ListOutward, "account/outward", Vec<OutwardRow>);

/// One such account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutwardRow {
    /// Its first address.
    pub address: String,
    /// Who gets its mail; empty if it is not forwarded.
    pub forwarded_to: Vec<String>,
    /// Whether it gets forwarded mail, too.
    pub keeps_copy: bool,
    /// Absent where that of the cluster file holds.
    pub allowance: Option<Allowance>,
}
