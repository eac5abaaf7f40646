//! A dry run of mail screening.

use std::net::IpAddr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Runs each screening step on a message. Nothing is delivered or counted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TestScreening {
    /// The message with CR LF line ends, in base64. At most [`FILTER_TEST_BYTES_MAX`](cluster_config::limits::FILTER_TEST_BYTES_MAX)
    /// octets.
    #[schemars(extend("x-secret" = true))]
    pub message: String,
    /// The sending host. `None` means a relay of the site.
    pub client: Option<IpAddr>,
    /// That host's HELO name.
    pub hello: Option<String>,
    /// The reverse path, empty for `<>`. `None` means the address in Return-Path, or else in From.
    pub sender: Option<String>,
    /// Local addresses. Empty means the postmaster.
    pub recipients: Vec<String>,
}

/// The reply to [`TestScreening`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ScreeningTestReport {
    /// The reverse path that was assumed, empty for `<>`.
    pub sender: String,
    /// The results of the steps.
    pub findings: Vec<FindingRow>,
    /// One verdict for each account and each remote address that the recipients expand to.
    pub verdicts: Vec<VerdictRow>,
}

/// The result of one step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindingRow {
    /// The name of the step, such as `sender`, or the name of a filter.
    pub step: String,
    /// `allow`, `pass`, `junk`, `defer` or `refuse`.
    pub action: String,
    /// The reason for the action.
    pub reason: String,
    /// The recipients that the result applies to. Empty if the result applies to all recipients.
    pub recipients: Vec<String>,
    /// The header lines that the step adds.
    pub fields: String,
}

/// The outcome that the message would have for one recipient, if received over SMTP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct VerdictRow {
    /// The local address.
    pub recipient: String,
    /// Whether this row is about the recipient's forwarding to another site.
    pub is_forwarded: bool,
    /// `inbox`, `junk`, `deferred` or `refused`.
    pub verdict: String,
    /// The steps' findings for this recipient. The deciding finding comes first.
    pub found: String,
}
