//! The table `[reports]`: DMARC aggregate reports (RFC 9990) and TLS reports (RFC 8460), from and to other sites.

use mail_model::{Address, Domain};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::dns::is_within_zone;

/// The label of the record that asks for TLS reports (RFC 8460 section 3).
pub const TLS_REPORT_LABEL: &str = "_smtp._tls";
/// The text of the record at [`report_authorization_name`].
pub const REPORT_AUTHORIZATION: &str = "v=DMARC1";

/// The settings for reports. Without the table, none are read or sent.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportsConfig {
    /// The address of the shared account that receives the reports of other sites; `None` if none are read.
    pub address: Option<Address>,
    /// Whether nodes send DMARC aggregate reports.
    pub send_dmarc: bool,
    /// Whether nodes send TLS reports.
    pub send_tls: bool,
    /// The sender of our reports; if `None`, the postmaster of the default domain.
    pub from: Option<Address>,
}

/// The value of the tag `rua` that sends reports to `address`.
#[must_use]
pub fn report_uri(address: &Address) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'.').remove(b'-').remove(b'_').remove(b'+');
    let local = utf8_percent_encode(address.local(), ESCAPED);
    format!("mailto:{local}@{}", address.domain())
}

/// The text of the record at [`TLS_REPORT_LABEL`].
#[must_use]
pub fn tls_report_record(address: &Address) -> String {
    format!("v=TLSRPTv1; rua={}", report_uri(address))
}

/// The name of the record by which the domain of `address` agrees to get the DMARC reports about `domain` (RFC 7489 section 7.1).
/// `None` if one of both is within the other, so that they belong to one organisation.
#[must_use]
pub fn report_authorization_name(domain: &Domain, address: &Address) -> Option<String> {
    let target = address.domain();
    let is_related = is_within_zone(domain.as_str(), target) || is_within_zone(target.as_str(), domain);
    (!is_related).then(|| format!("{domain}._report._dmarc.{target}"))
}
