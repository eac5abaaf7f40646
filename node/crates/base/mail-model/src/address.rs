//! Mail addresses as the directory compares them (DESIGN M12): local part and domain in ASCII lower case, international
//! domains as A-labels.
//!
//! Must not know: how envelopes and headers are parsed. That belongs to the wire crates and to `mail-message`.

use std::fmt;

use minicbor::{Decode, Encode};

use crate::envelope::write_local;
use crate::limits::{DOMAIN_BYTES_MAX, LOCAL_BYTES_MAX};

/// Why a string is not a valid address or domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidAddress {
    /// No `@`, or nothing before it.
    #[error("an address must have a local part, @ and a domain")]
    NoLocalPart,
    /// Over [`LOCAL_BYTES_MAX`], or with control characters.
    #[error("the local part must have at most {LOCAL_BYTES_MAX} octets and no control characters")]
    LocalPart,
    /// Not a domain name.
    #[error("the domain is not a domain name")]
    Domain,
    /// Typed text that is not one address, with the cause.
    #[error("{0}")]
    Syntax(&'static str),
}

/// A domain name: A-labels in lower case, no dot at its end.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct Domain(#[n(0)] String);

impl Domain {
    /// Reads a domain, normalising it.
    ///
    /// # Errors
    /// Fails if `text` is not a valid domain name.
    pub fn new(text: &str) -> Result<Self, InvalidAddress> {
        let text = text.strip_suffix('.').unwrap_or(text);
        let ascii = idna::domain_to_ascii(text).map_err(|_| InvalidAddress::Domain)?;
        let is_label = |label: &str| {
            (1..=63).contains(&label.len())
                && label
                    .bytes()
                    .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'))
                && !label.starts_with('-')
                && !label.ends_with('-')
        };
        if ascii.len() > DOMAIN_BYTES_MAX || !ascii.split('.').all(is_label) {
            return Err(InvalidAddress::Domain);
        }
        Ok(Self(ascii))
    }

    /// The normalized form, as used for comparison.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Domain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// An address of the form that the directory holds.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct Address {
    #[n(0)]
    local: String,
    #[n(1)]
    domain: Domain,
}

impl Address {
    /// Builds an address from its two parts. `local` is unquoted.
    ///
    /// # Errors
    /// When the local part is empty, too long or has control characters.
    pub fn of(local: &str, domain: Domain) -> Result<Self, InvalidAddress> {
        if local.is_empty() {
            return Err(InvalidAddress::NoLocalPart);
        }
        if local.len() > LOCAL_BYTES_MAX || local.chars().any(char::is_control) {
            return Err(InvalidAddress::LocalPart);
        }
        let local = local.to_ascii_lowercase();
        Ok(Self { local, domain })
    }

    /// Parses `local@domain`, splitting at the last `@`. `local` may be a quoted string (RFC 5321 4.1.2), which equals its
    /// unquoted form. It checks no syntax: text that a person has typed goes through [`crate::TypedAddress`].
    ///
    /// # Errors
    /// Fails if either part is invalid.
    pub fn new(text: &str) -> Result<Self, InvalidAddress> {
        let (local, domain) = split(text)?;
        Self::of(&local, domain)
    }

    /// The local part, unquoted and in lower case.
    #[must_use]
    pub fn local(&self) -> &str {
        &self.local
    }

    /// The domain.
    #[must_use]
    pub fn domain(&self) -> &Domain {
        &self.domain
    }

    /// The form for envelopes and header fields, with the local part quoted if necessary.
    #[must_use]
    pub fn quoted(&self) -> String {
        let mut text = String::new();
        write_local(&self.local, &mut text).expect("writing to a string succeeds");
        text.push('@');
        text.push_str(self.domain.as_str());
        text
    }

    /// Splits off the `+detail`. Returns `None` if there is no `+`, or nothing before it.
    #[must_use]
    pub fn split_detail(&self) -> Option<(Self, &str)> {
        let (base, detail) = self.local.split_once('+').filter(|(base, _)| !base.is_empty())?;
        let local = base.to_owned();
        let domain = self.domain.clone();
        Some((Self { local, domain }, detail))
    }
}

/// The unquoted local part of `local@domain` as it is written, and the domain.
pub(crate) fn split(text: &str) -> Result<(String, Domain), InvalidAddress> {
    let (local, domain) = text.rsplit_once('@').ok_or(InvalidAddress::NoLocalPart)?;
    let quoted = local.strip_prefix('"').and_then(|local| local.strip_suffix('"'));
    Ok((quoted.map_or_else(|| local.to_owned(), unescaped), Domain::new(domain)?))
}

/// Removes the backslash escapes from the content of a quoted string.
fn unescaped(quoted: &str) -> String {
    let mut chars = quoted.chars();
    let next = || match chars.next() {
        Some('\\') => chars.next(),
        letter => letter,
    };
    std::iter::from_fn(next).collect()
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.local, self.domain)
    }
}
