//! SPF (RFC 7208): whether a domain authorizes a client to send its mail. The node uses it to check senders, and the command-line
//! tool to check the site's own records.
//!
//! `record` and `macros` parse, and `check` evaluates. Explanations (`exp=`) are parsed, but not fetched.
//!
//! Invariants
//! - A record is parsed completely before any term is evaluated. One syntax error makes the whole record a permanent error.
//! - `limits` bounds the number of DNS queries in one check, whatever the records contain.
//!
//! Must not know: sockets and clocks. The caller supplies the resolver and its timeout.

mod check;
pub mod limits;
mod macros;
mod record;

use std::net::IpAddr;

pub use self::check::check;
use self::limits::{SPF_HOSTS_MAX, SPF_RECORD_BYTES_MAX, SPF_TERMS_MAX, SPF_VOID_TERMS_MAX};
pub use self::record::Qualifier;

/// A DNS resolver. Names are in lower case, without a final dot. A name that does not exist has no records.
pub trait Dns: Sync {
    /// Why a lookup failed.
    type Error: Send;

    /// The TXT records, each with its strings joined.
    fn txt_records(&self, name: &str) -> impl Future<Output = Result<Vec<String>, Self::Error>> + Send;

    /// The A records, or the AAAA records.
    fn addresses(&self, name: &str, is_ipv6: bool) -> impl Future<Output = Result<Vec<IpAddr>, Self::Error>> + Send;

    /// The hosts in the MX records. A null MX has an empty name.
    fn mx_hosts(&self, name: &str) -> impl Future<Output = Result<Vec<String>, Self::Error>> + Send;

    /// The names in the PTR records of an address.
    fn ptr_names(&self, address: IpAddr) -> impl Future<Output = Result<Vec<String>, Self::Error>> + Send;
}

/// The identity to check.
#[derive(Clone, Copy, Debug)]
pub struct Sender<'a> {
    /// The address of the client.
    pub client: IpAddr,
    /// The name in the client's HELO.
    pub hello: &'a str,
    /// The local part in MAIL FROM; `postmaster` for mail from `<>`.
    pub local: &'a str,
    /// The domain whose record is evaluated, in lower case, without a final dot.
    pub domain: &'a str,
}

/// The SPF result for a sender.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    /// The result.
    pub qualifier: Qualifier,
    /// The term that matched, as written in the record. `None` if no term matched, which gives a neutral result.
    pub term: Option<String>,
    /// Whether a macro used the local part, so that another sender in the domain may get a different result.
    pub depends_on_local_part: bool,
}

/// Why a check has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error<E> {
    /// `temperror`: a DNS lookup failed.
    Temporary(E),
    /// `permerror`: the records are invalid.
    Permanent {
        /// What is wrong.
        invalid: Invalid,
        /// Whether another sender in the domain may get a different result. Always false for a syntax error.
        depends_on_local_part: bool,
    },
}

/// What is wrong with the records. The messages include text from the DNS.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Invalid {
    /// A term violates the grammar, or repeats a modifier that may appear only once.
    #[error("the record of {domain} has the term {term}, which SPF does not allow")]
    Syntax {
        /// The domain of the record.
        domain: String,
        /// The first such term.
        term: String,
    },
    /// This domain has more than one record. Holds their count.
    #[error("{0} has {1} SPF records, and may have one")]
    SeveralRecords(String, usize),
    /// The record of this domain is too long.
    #[error("the record of {0} has more than {SPF_RECORD_BYTES_MAX} bytes")]
    TooLong(String),
    /// `include` or `redirect` names this domain, which has no record.
    #[error("it refers to {0}, which has no SPF record")]
    MissingRecord(String),
    /// The term for this name exceeds the lookup limit.
    #[error("it needs more than {SPF_TERMS_MAX} look-ups, the last for {0}")]
    TooManyLookups(String),
    /// The term for this name exceeds the void lookup limit.
    #[error("more than {SPF_VOID_TERMS_MAX} of its look-ups find nothing, the last for {0}")]
    TooManyVoidLookups(String),
    /// This domain has too many MX records.
    #[error("{0} has more than {SPF_HOSTS_MAX} MX records")]
    TooManyExchanges(String),
}

impl Invalid {
    /// The kind of error, without any text from the DNS.
    #[must_use]
    pub fn summary(&self) -> &'static str {
        match self {
            Self::Syntax { .. } => "a record is malformed",
            Self::SeveralRecords(..) => "a domain has several records",
            Self::TooLong(_) => "a record is too long",
            Self::MissingRecord(_) => "a record refers to a domain without one",
            Self::TooManyLookups(_) => "the records need too many look-ups",
            Self::TooManyVoidLookups(_) => "too many look-ups find nothing",
            Self::TooManyExchanges(_) => "a domain has too many MX records",
        }
    }
}

impl<E> From<Invalid> for Error<E> {
    fn from(invalid: Invalid) -> Self {
        Self::Permanent {
            invalid,
            depends_on_local_part: false,
        }
    }
}
