//! Where no DMARC or TLS report is sent. From [`mail_model::Level::MAIL_REPORTS`] on.

use minicbor::{Decode, Encode};

/// An entry of the suppression list.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReportSuppression {
    /// An address at another site, or a domain with its subdomains. In lower case.
    #[n(0)]
    pub target: String,
    /// An administrator's comment, or the reply that a report has got.
    #[n(1)]
    pub reason: String,
    /// When it was added, in milliseconds since 1970.
    #[n(2)]
    pub since_ms: u64,
    /// When it ends; `None` if an administrator has added it.
    #[n(3)]
    pub until_ms: Option<u64>,
}
