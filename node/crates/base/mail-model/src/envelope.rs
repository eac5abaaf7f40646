//! The envelope of a message (RFC 5321 2.3.1): its sender and recipients. Local parts are unquoted, domains are normalised, and
//! source routes are removed.
//!
//! Invariant: a mailbox has no control characters, so untrusted input cannot terminate a reply line or a header line.
//!
//! Must not know: which addresses exist, how a protocol writes a path.

use std::fmt;
use std::net::IpAddr;

use crate::address::{Address, Domain, split};
use crate::limits::LOCAL_BYTES_MAX;

/// The part of a mailbox after the `@`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Host {
    /// A domain name.
    Domain(Domain),
    /// An address literal, as in `[192.0.2.1]` or `[IPv6:2001:db8::1]`.
    Literal(IpAddr),
}

/// Local part and host of one mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Mailbox {
    /// Unquoted, with the client's case preserved.
    local: String,
    host: Host,
}

impl Mailbox {
    /// Builds a mailbox from its two parts. `local` is unquoted. Returns `None` unless it has 1 to [`LOCAL_BYTES_MAX`] octets and
    /// no control characters or line separators.
    #[must_use]
    pub fn new(local: String, host: Host) -> Option<Self> {
        let breaks_line = |c: char| c.is_control() || matches!(c, '\u{2028}' | '\u{2029}');
        let is_legal = (1..=LOCAL_BYTES_MAX).contains(&local.len()) && !local.contains(breaks_line);
        is_legal.then_some(Self { local, host })
    }

    /// Reads `local@domain` as [`Address::new`] does, but keeps the case of the local part (RFC 5321 2.4).
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (local, domain) = split(text).ok()?;
        Self::new(local, Host::Domain(domain))
    }

    /// The local part, unquoted, in the client's spelling.
    #[must_use]
    pub fn local(&self) -> &str {
        &self.local
    }

    /// The domain or address literal.
    #[must_use]
    pub fn host(&self) -> &Host {
        &self.host
    }

    /// The address as the directory compares it; `None` for an address literal, which the directory does not hold.
    #[must_use]
    pub fn address(&self) -> Option<Address> {
        match &self.host {
            Host::Domain(domain) => Address::of(&self.local, domain.clone()).ok(),
            Host::Literal(_) => None,
        }
    }
}

/// The envelope sender, who receives bounces.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ReversePath {
    /// `<>`: the null sender. Such a message is itself a notification, and never triggers another (RFC 5321 4.5.5).
    Null,
    /// The sender.
    Mailbox(Mailbox),
}

/// An envelope recipient.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ForwardPath {
    /// `<postmaster>` without a domain, which every server must accept (RFC 5321 4.5.1).
    Postmaster,
    /// Any mailbox, including `postmaster` at a domain.
    Mailbox(Mailbox),
}

impl fmt::Display for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Domain(domain) => domain.fmt(f),
            Self::Literal(IpAddr::V4(address)) => write!(f, "[{address}]"),
            Self::Literal(IpAddr::V6(address)) => write!(f, "[IPv6:{address}]"),
        }
    }
}

/// Writes a local part, quoted where it must be.
pub(crate) fn write_local(local: &str, f: &mut impl fmt::Write) -> fmt::Result {
    if is_dot_string(local) {
        return f.write_str(local);
    }
    f.write_str("\"")?;
    for c in local.chars() {
        if matches!(c, '"' | '\\') {
            f.write_str("\\")?;
        }
        f.write_char(c)?;
    }
    f.write_str("\"")
}

/// As in an envelope, the local part quoted where it must be.
impl fmt::Display for Mailbox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_local(&self.local, f)?;
        write!(f, "@{}", self.host)
    }
}

/// With its angle brackets.
impl fmt::Display for ReversePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => f.write_str("<>"),
            Self::Mailbox(mailbox) => write!(f, "<{mailbox}>"),
        }
    }
}

/// Without angle brackets.
impl fmt::Display for ForwardPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Postmaster => f.write_str("postmaster"),
            Self::Mailbox(mailbox) => mailbox.fmt(f),
        }
    }
}

/// Whether an atom may have `byte` (RFC 5322 3.2.3, `atext`; RFC 6532 3.2 adds UTF-8).
#[must_use]
pub fn is_atom_byte(byte: u8) -> bool {
    !byte.is_ascii() || byte.is_ascii_alphanumeric() || b"!#$%&'*+-/=?^_`{|}~".contains(&byte)
}

fn is_dot_string(local: &str) -> bool {
    local
        .split('.')
        .all(|atom| !atom.is_empty() && atom.bytes().all(is_atom_byte))
}
