//! The certificates that the cluster orders by ACME.

use serde::{Deserialize, Serialize};

use super::Call;

/// Lists the service's host names, and every other name with an issued or missing ACME certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListCertificates {}
call!(ListCertificates, "certificate/list", Vec<CertificateRow>);

/// The ordered certificate of one host name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateRow {
    /// The name.
    pub name: String,
    /// Its state.
    pub state: CertificateState,
    /// Expiry of its certificate, in milliseconds since 1970; absent without one.
    pub end_ms: Option<u64>,
    /// When its next order is due, in milliseconds since 1970; absent if it is due now.
    pub next_ms: Option<u64>,
    /// Why its last order has failed, if it has.
    pub failure: Option<String>,
}

/// The state in a [`CertificateRow`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CertificateState {
    /// It has a certificate.
    Valid,
    /// It has none, and its order has not begun.
    Waiting,
    /// An order is under way, or an administrator has asked for one.
    Ordering,
    /// Its last order has failed. An earlier certificate stays in use.
    Failing,
}

/// Orders new certificates now. The reply lists the names, spelled as in [`CertificateRow`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RenewCertificates {
    /// The host names; empty for all names of the service.
    pub names: Vec<String>,
}
call!(change RenewCertificates, "certificate/renew", Vec<String>);
