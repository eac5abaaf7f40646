//! The DMARC and TLS reports that nodes send, and the list of those who get none.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the reports of a node: those that are not sent yet, and the latest that are done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListOutgoingReports {}

/// The reports of one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OutgoingReports {
    /// The node.
    pub node: String,
    /// Whether its cluster file has `send_dmarc` or `send_tls`.
    pub is_on: bool,
    /// The number of reports that count or wait. `reports` may list fewer.
    pub unsent: usize,
    /// Why the node cannot send the reports that are due.
    pub problem: Option<String>,
    /// The reports.
    pub reports: Vec<OutgoingReportRow>,
}

/// One report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OutgoingReportRow {
    /// `dmarc` or `tls`.
    pub kind: String,
    /// The domain that it is about.
    pub domain: String,
    /// The start of its period, in milliseconds since 1970.
    pub begin_ms: u64,
    /// Its messages or sessions.
    pub count: u64,
    /// `counting`, `waiting`, `queued` or `skipped`.
    pub state: String,
    /// Who gets it, or why not. May be empty.
    pub detail: String,
}

/// Makes a node send all its reports now, without waiting for the end of the day. The reply is their number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SendReports {}

/// Adds an address or a domain to the suppression list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SuppressReports {
    /// An address that gets no reports; or a domain, with its subdomains, about which and to which none are sent.
    pub target: String,
    /// A comment.
    #[serde(default)]
    pub reason: String,
}

/// Removes an entry from the suppression list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnsuppressReports {
    /// The address or domain.
    pub target: String,
}

/// Lists the suppression list, ordered by target.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListSuppressions {
    /// The last target of the previous page.
    #[serde(default)]
    pub after: Option<String>,
}

/// An entry of the suppression list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SuppressionRow {
    /// An address or a domain.
    pub target: String,
    /// An administrator's comment, or why a report has bounced.
    pub reason: String,
    /// When it was added, in milliseconds since 1970.
    pub since_ms: u64,
    /// When the entry for a bounce ends; null for that of an administrator.
    pub until_ms: Option<u64>,
}
