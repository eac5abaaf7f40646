//! Calls about the certificates that the cluster orders by ACME.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the service's host names, and every other name with an issued or missing ACME certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListCertificates {}

/// Orders new certificates now. The reply lists the names, spelled as in [`CertificateRow`](crate::CertificateRow).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RenewCertificates {
    /// The host names; empty for all names of the service.
    pub names: Vec<String>,
}
