//! The tokens in a list's bounce addresses and links. They are in lower case, because servers change the case of addresses.
//!
//! Invariant: a token is valid for one list, one purpose and one member. A bounce address does not work as a link to leave.

use std::fmt;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mail_model::Address;
use minicbor::{Decode, Encode};

use crate::MemberKey;

/// The key with which a list signs its tokens.
#[derive(Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct ListSecret(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 32]);

/// What a token is for. A number in it makes the token invalid once that number has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// The bounce address of a member's copies.
    Bounce,
    /// The bounce address of an owner's copies of mail to the owners.
    OwnerBounce,
    /// The bounce address of the probe that was sent at this time.
    Probe(u64),
    /// The link and the address by which a member leaves.
    Unsubscribe,
    /// Confirms the request that expires at this time.
    Confirm(u64),
    /// A sign-in link that expires at this time.
    SignIn(u64),
    /// A cookie that expires at this time.
    Cookie(u64),
    /// The token in the forms of the visitor whose cookie expires at this time.
    Form(u64),
}

impl ListSecret {
    /// A token of 28 letters and digits: the member's key, and 60 bits of a keyed hash.
    #[must_use]
    pub fn token(&self, purpose: Purpose, member: &MemberKey) -> String {
        format!("{member}{}", &self.signature(purpose, member)[..12])
    }

    /// Whether `token` is the one that [`Self::token`] returns, in any letter case.
    #[must_use]
    pub fn accepts(&self, purpose: Purpose, token: &str) -> bool {
        MemberKey::in_token(token)
            .is_some_and(|member| is_same(&self.token(purpose, &member), &token.to_ascii_lowercase()))
    }

    /// A token that names `address` itself, and expires. `purpose` is one of the variants that have such a time.
    #[must_use]
    pub fn pass(&self, purpose: fn(u64) -> Purpose, address: &Address, expires_ms: u64) -> String {
        let signature = self.signature(purpose(expires_ms), &MemberKey::of(address));
        format!(
            "{expires_ms:x}.{signature}.{}",
            URL_SAFE_NO_PAD.encode(address.quoted())
        )
    }

    /// The address and the expiry of a valid [`Self::pass`].
    #[must_use]
    pub fn read_pass(&self, purpose: fn(u64) -> Purpose, pass: &str, now_ms: u64) -> Option<(Address, u64)> {
        let expires_ms = u64::from_str_radix(pass.split_once('.')?.0, 16).ok()?;
        let address = URL_SAFE_NO_PAD.decode(pass.rsplit_once('.')?.1).ok()?;
        let address = Address::new(std::str::from_utf8(&address).ok()?).ok()?;
        (now_ms < expires_ms && is_same(&self.pass(purpose, &address, expires_ms), pass))
            .then_some((address, expires_ms))
    }

    fn signature(&self, purpose: Purpose, member: &MemberKey) -> String {
        let (name, number) = match purpose {
            Purpose::Bounce => ("bounce", 0),
            Purpose::OwnerBounce => ("owner-bounce", 0),
            Purpose::Probe(number) => ("probe", number),
            Purpose::Unsubscribe => ("unsubscribe", 0),
            Purpose::Confirm(number) => ("confirm", number),
            Purpose::SignIn(number) => ("sign-in", number),
            Purpose::Cookie(number) => ("cookie", number),
            Purpose::Form(number) => ("form", number),
        };
        let hash = blake3::keyed_hash(&self.0, format!("{name} {number} {member}").as_bytes());
        base32(&hash.as_bytes()[..20])
    }
}

impl fmt::Debug for ListSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ListSecret(..)")
    }
}

/// Compares in constant time, as hashes of BLAKE3 do.
fn is_same(one: &str, other: &str) -> bool {
    blake3::hash(one.as_bytes()) == blake3::hash(other.as_bytes())
}

/// RFC 4648 in lower case, for a multiple of five bytes.
pub(crate) fn base32(bytes: &[u8]) -> String {
    const LETTERS: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
    let groups = bytes
        .chunks(5)
        .map(|five| five.iter().fold(0, |bits, byte| bits << 8 | u64::from(*byte)));
    let letters = |bits: u64| {
        (0..8)
            .rev()
            .map(move |place| char::from(LETTERS[(bits >> (5 * place)) as usize % 32]))
    };
    groups.flat_map(letters).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_works_for_one_list_purpose_and_member() {
        let [ann, bob] = ["ann@a.org", "bob@a.org"].map(|text| MemberKey::of(&Address::new(text).unwrap()));
        let (secret, token) = (ListSecret([1; 32]), ListSecret([1; 32]).token(Purpose::Bounce, &ann));
        assert!(secret.accepts(Purpose::Bounce, &token.to_uppercase()));
        assert!(!secret.accepts(Purpose::Unsubscribe, &token));
        assert!(!ListSecret([2; 32]).accepts(Purpose::Bounce, &token));
        assert!(!secret.accepts(Purpose::Bounce, &token.replace(ann.as_str(), bob.as_str())));
        assert!(!secret.accepts(Purpose::Bounce, ann.as_str()));
    }

    #[test]
    fn a_pass_expires_and_cannot_be_extended() {
        let (secret, ann) = (ListSecret([1; 32]), Address::new("ann@a.org").unwrap());
        let pass = secret.pass(Purpose::SignIn, &ann, 0x10);
        assert_eq!(secret.read_pass(Purpose::SignIn, &pass, 15), Some((ann, 16)));
        assert_eq!(secret.read_pass(Purpose::SignIn, &pass, 16), None);
        assert_eq!(secret.read_pass(Purpose::Cookie, &pass, 15), None);
        assert_eq!(secret.read_pass(Purpose::SignIn, &format!("f{pass}"), 15), None);
    }
}
