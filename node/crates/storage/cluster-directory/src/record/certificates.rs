//! Certificates that the cluster orders by ACME, from [`mail_model::Level::SERVICE_ADDRESSES`] on. `docs/developer/acme.md` has the states.
//!
//! Every private key in here is encrypted with the secret [`super::SecretName::CertificateKeys`]. Times are milliseconds since
//! 1970.

use std::collections::BTreeSet;

use mail_model::{Domain, NodeId};
use minicbor::{Decode, Encode};

/// The cluster's ACME state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Orders {
    /// Counts the steps that were taken.
    #[n(0)]
    pub steps: u64,
    /// Counts the changes to any [`NameRecord`].
    #[n(1)]
    pub name_changes: u64,
    /// The ACME account. `None` before the first order, and after the CA has forgotten the account.
    #[n(2)]
    pub account: Option<AcmeAccount>,
    /// The order in progress. There is at most one.
    #[n(3)]
    pub order: Option<Order>,
    /// No order begins before this time.
    #[n(4)]
    pub paused_until_ms: u64,
}

/// An account at a CA (RFC 8555 section 7.1.2).
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AcmeAccount {
    /// The URL of the CA's directory.
    #[n(0)]
    pub authority: String,
    /// The URL of the account.
    #[n(1)]
    pub url: String,
    /// The contact address registered with the CA.
    #[n(2)]
    pub contact: Option<String>,
    /// The account key (PKCS #8), encrypted.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub key: Vec<u8>,
}

/// An order of one certificate.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Order {
    /// The names that the certificate is to cover.
    #[n(0)]
    pub names: Vec<Domain>,
    /// The certificate's private key (PKCS #8), encrypted.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub key: Vec<u8>,
    /// The log timestamp of the order's last step.
    #[n(2)]
    pub last_step_ms: u64,
    /// The order's URL, once the CA has accepted the order.
    #[n(3)]
    pub url: Option<String>,
    /// The challenges that the CA will validate.
    #[n(4)]
    pub challenges: Vec<Challenge>,
    /// The nodes that serve these challenges.
    #[n(5)]
    pub serving_nodes: BTreeSet<NodeId>,
}

/// How the cluster proves that it controls a name.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Challenge {
    /// http-01 (RFC 8555 section 8.3).
    #[n(0)]
    Http {
        /// The end of the path that the CA asks for.
        #[n(0)]
        token: String,
        /// The body of the response.
        #[n(1)]
        answer: String,
    },
    /// dns-01 (RFC 8555 section 8.4).
    #[n(1)]
    Dns {
        /// The name to prove, without `_acme-challenge`.
        #[n(0)]
        name: Domain,
        /// The text of the TXT record.
        #[n(1)]
        answer: String,
    },
}

/// The certificate state of one host name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct NameRecord {
    /// The latest certificate that covers the name.
    #[n(0)]
    pub certificate: Option<Certificate>,
    /// The log timestamp at which that certificate was issued.
    #[n(1)]
    pub issued_ms: u64,
    /// The last failure, if no certificate was issued after it.
    #[n(2)]
    pub failure: Option<OrderFailure>,
    /// Whether an administrator's request for a new order is pending.
    #[n(3)]
    pub is_renewal_requested: bool,
}

/// A certificate with its key.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Certificate {
    /// The directory URL of the CA that issued the certificate.
    #[n(0)]
    pub authority: String,
    /// The certificate, followed by its intermediates, in PEM.
    #[n(1)]
    pub chain: String,
    /// The private key (PKCS #8), encrypted.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub key: Vec<u8>,
    /// When renewal is due.
    #[n(3)]
    pub renew_ms: u64,
    /// When the certificate expires.
    #[n(4)]
    pub expiry_ms: u64,
}

/// Why a name got no certificate.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OrderFailure {
    /// How many orders have failed in a row.
    #[n(0)]
    pub count: u32,
    /// The name is not retried before this time.
    #[n(1)]
    pub retry_ms: u64,
    /// The last error.
    #[n(2)]
    pub reason: String,
}
