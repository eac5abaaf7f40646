//! The passkeys of an account, and the cluster's settings for them. From level 29 on.
//!
//! Invariants
//! - Passkeys are part of the [`SecondFactor`](super::SecondFactor), so a password alone never opens an account that has one.
//! - A passkey keeps the domain that it was made for. Browsers offer it for no other.

use std::fmt;

use mail_model::Domain;
use minicbor::{Decode, Encode};

/// The one domain without a dot that browsers accept.
const LOCALHOST: &str = "localhost";

/// A WebAuthn credential.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Passkey {
    /// The log index of the command that added it.
    #[n(0)]
    pub id: u64,
    /// Unique within the account.
    #[n(1)]
    pub name: String,
    /// The id of its relying party.
    #[n(2)]
    pub domain: Domain,
    /// The credential's id and public key, in a form that only the nodes read.
    #[n(3)]
    pub credential: String,
    /// The signature counter of its last use. It stays 0 if the authenticator has none.
    #[n(4)]
    pub counter: u32,
    /// The log timestamp of the registration, in milliseconds since 1970.
    #[n(5)]
    pub created_ms: u64,
    /// The log timestamp of the last sign-in, in milliseconds since 1970.
    #[n(6)]
    pub last_used_ms: Option<u64>,
}

/// Identifies a challenge that a node has given to a browser. Older ones sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct PasskeyChallenge {
    /// The time at that node, in milliseconds since 1970.
    #[n(0)]
    pub issued_ms: u64,
    /// Random bytes.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub nonce: [u8; 16],
}

/// The key by which every node recognizes the challenges of the others.
#[derive(Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct ChallengeKey(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 32]);

impl fmt::Debug for ChallengeKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ChallengeKey(..)")
    }
}

/// What the cluster keeps once passkeys have been switched on, also while they are off.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PasskeySettings {
    /// Whether passkeys can be added and used.
    #[n(0)]
    pub is_on: bool,
    /// The id of the relying party.
    #[n(1)]
    pub domain: Domain,
    /// It never changes.
    #[n(2)]
    pub key: ChallengeKey,
}

/// The id of the relying party for a page at `host`, if passkeys of `domain` can work there.
///
/// Browsers treat `localhost` like a top-level domain, so each name below it has passkeys of its own.
#[must_use]
pub fn relying_party_id<'a>(domain: &'a Domain, host: &'a Domain) -> Option<&'a Domain> {
    let prefix = host.as_str().strip_suffix(domain.as_str())?;
    if !prefix.is_empty() && !prefix.ends_with('.') {
        return None;
    }
    if domain.as_str() == LOCALHOST {
        return Some(host);
    }
    let (_, last_label) = domain.as_str().rsplit_once('.')?;
    let is_ip_address = last_label.bytes().all(|byte| byte.is_ascii_digit());
    (!is_ip_address).then_some(domain)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::domain;

    #[test]
    fn domain_covers_the_names_below_it_unless_browsers_refuse_it() {
        for (chosen, host, expected) in [
            ("a.org", "a.org", Some("a.org")),
            ("a.org", "webmail.lab.a.org", Some("a.org")),
            ("a.org", "mail.spa.org", None),
            ("mail.a.org", "a.org", None),
            ("org", "a.org", None),
            ("192.0.2.1", "192.0.2.1", None),
            ("localhost", "localhost", Some("localhost")),
            ("localhost", "webmail.localhost", Some("webmail.localhost")),
        ] {
            let (chosen, host) = (domain(chosen), domain(host));
            assert_eq!(relying_party_id(&chosen, &host).map(Domain::as_str), expected, "{host}");
        }
    }
}
