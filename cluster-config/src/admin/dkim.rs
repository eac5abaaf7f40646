//! The keys that sign outgoing mail.

use serde::{Deserialize, Serialize};

use super::Call;
use crate::sending::Algorithm;

/// Gets the cluster's DKIM keys, and which of them sign for each domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetDkim {}
call!(GetDkim, "dkim/get", DkimReport);

/// The reply to [`GetDkim`]. Empty below level 7.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DkimReport {
    /// Oldest first.
    pub keys: Vec<DkimKeyRow>,
    /// Whether an administrator's request for new keys is pending.
    pub is_asked: bool,
    /// All domains and domain aliases, by name.
    pub domains: Vec<DkimDomainRow>,
}

/// One key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DkimKeyRow {
    /// Its DKIM selector.
    pub selector: String,
    /// Its signing algorithm.
    pub algorithm: Algorithm,
    /// The text of its TXT record.
    pub record: String,
    /// Whether it belongs to the newest pair.
    pub is_newest: bool,
    /// Creation time, in milliseconds since 1970.
    pub made_ms: u64,
    /// How many domains sign with it.
    pub domains: u64,
    /// When it will be removed, in milliseconds since 1970; absent for the newest pair, and while a domain signs with its pair.
    pub end_ms: Option<u64>,
}

/// How the mail of one domain is signed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DkimDomainRow {
    /// Its name.
    pub domain: String,
    /// The keys that sign.
    pub selectors: Vec<String>,
    /// Why a key of the newest pair is not used for this domain, if any is unused.
    pub lack: Option<String>,
}

/// Generates new keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RotateDkim {
    /// Whether to remove all current keys immediately.
    pub revoke: bool,
}
call!(change RotateDkim, "dkim/rotate", ());
