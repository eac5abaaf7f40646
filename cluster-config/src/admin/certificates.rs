//! The certificates that the cluster orders by ACME.

use serde::{Deserialize, Serialize};

use super::Call;

/// Asks for the names of the service, and for every other name that has or lacks an ordered certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListCertificates {}
call!(ListCertificates, "certificate/list", Vec<CertificateRow>);

/// The ordered certificate of one host name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateRow {
    /// The name.
    pub name: String,
    /// How it is.
    pub state: CertificateState,
    /// When its certificate ends, in milliseconds since 1970; absent without one.
    pub end_ms: Option<u64>,
    /// When its next order is due, in milliseconds since 1970; absent for now.
    pub next_ms: Option<u64>,
    /// Why its last order has failed, if it has.
    pub failure: Option<String>,
}

/// See [`CertificateRow`].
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

/// Has the cluster order new certificates now. The reply has the names, as [`CertificateRow`] spells them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RenewCertificates {
    /// For which names; none for all names of the service.
    pub names: Vec<String>,
}
call!(change RenewCertificates, "certificate/renew", Vec<String>);
