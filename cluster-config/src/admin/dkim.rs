//! The keys that sign outgoing mail.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::sending::Algorithm;

/// The reply to `GetDkim`. Empty below level 7.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DkimReport {
    /// The keys, oldest first.
    pub keys: Vec<DkimKeyRow>,
    /// Whether an administrator's request for new keys is pending.
    pub is_asked: bool,
    /// All domains and domain aliases, by name.
    pub domains: Vec<DkimDomainRow>,
}

/// One key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DkimKeyRow {
    /// The key's DKIM selector.
    pub selector: String,
    /// The key's signing algorithm.
    pub algorithm: Algorithm,
    /// The text of the key's TXT record.
    pub record: String,
    /// Whether the key belongs to the newest pair.
    pub is_newest: bool,
    /// Creation time, in milliseconds since 1970.
    pub made_ms: u64,
    /// How many domains sign with the key.
    pub domains: u64,
    /// When the key will be removed, in milliseconds since 1970; absent for the newest pair, and while a domain signs with the
    /// key's pair.
    pub end_ms: Option<u64>,
}

/// How the mail of one domain is signed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DkimDomainRow {
    /// The domain name.
    pub domain: String,
    /// The selectors of the keys that sign for the domain.
    pub selectors: Vec<String>,
    /// Why a key of the newest pair is not used for this domain; absent if the whole pair is used.
    pub lack: Option<String>,
}
