//! One change to what LDAP and the address book of people show.

use mail_model::AccountId;
use minicbor::{Decode, Encode};

/// Index and time together identify its log entry, even if a recovery of the directory has reused the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PeopleChange {
    /// The index of the log entry.
    #[n(0)]
    pub index: u64,
    /// Its log time, in milliseconds since 1970.
    #[n(1)]
    pub time_ms: u64,
    /// The only account that it may have changed; `None` if it has changed only teams, aliases or applications.
    #[n(2)]
    pub account: Option<AccountId>,
}
