//! What screening would do with a message.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use super::Call;

/// What would each step of screening say of this message? Nothing is delivered or counted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TryMessage {
    /// Its octets with CR LF, in base64. At most [`TRIED_BYTES_MAX`](crate::limits::TRIED_BYTES_MAX) of them.
    pub message: String,
    /// The host that hands it over. `None` stands for a relay of the site.
    pub client: Option<IpAddr>,
    /// What that host calls itself.
    pub hello: Option<String>,
    /// The reverse path, empty for `<>`. `None` stands for the address in Return-Path, or else in From.
    pub sender: Option<String>,
    /// Addresses of the site. None stands for the postmaster.
    pub recipients: Vec<String>,
}
call!(TryMessage, "filter/test", Trial);

/// See [`TryMessage`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    /// The reverse path that was assumed, empty for `<>`.
    pub sender: String,
    /// What the steps say.
    pub findings: Vec<FindingRow>,
    /// One for each account and each address elsewhere that the recipients stand for.
    pub verdicts: Vec<VerdictRow>,
}

/// What one step says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingRow {
    /// Such as `sender`, or the name of a filter.
    pub step: String,
    /// `allow`, `pass`, `junk`, `defer` or `refuse`.
    pub action: String,
    /// Why.
    pub reason: String,
    /// The recipients for whom it counts. Empty if it counts for all.
    pub recipients: Vec<String>,
    /// The header lines that it adds.
    pub fields: String,
}

/// What would become of the message for one recipient, over SMTP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerdictRow {
    /// The address of the site.
    pub recipient: String,
    /// Whether this row is about its forwarding to another site.
    pub is_forwarded: bool,
    /// `inbox`, `junk`, `deferred` or `refused`.
    pub verdict: String,
    /// What the steps have found for this recipient. The one that has decided stands first.
    pub found: String,
}
