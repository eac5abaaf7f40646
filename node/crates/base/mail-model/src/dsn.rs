//! A sender's requests for delivery status notifications (DSNs, RFC 3461), and enhanced status codes (RFC 3463).
//!
//! Mail groups store these values, so their field numbers never change.
//!
//! Must not know: their wire format. Strings are already decoded from xtext.

use std::fmt;

use minicbor::{Decode, Encode};

/// The parameters of MAIL.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct MessageDsn {
    /// `RET`.
    #[n(0)]
    pub returned: Option<Returned>,
    /// `ENVID`: the sender's identifier for the transaction.
    #[n(1)]
    pub envelope_id: Option<String>,
}

/// How much of a message a bounce returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Returned {
    /// `HDRS`.
    #[n(0)]
    Header,
    /// `FULL`.
    #[n(1)]
    Full,
}

/// The parameters of RCPT.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct RecipientDsn {
    /// `NOTIFY`, if the sender specified it. A `NOTIFY` that the sender did not specify must not be passed to the next server
    /// (RFC 3461 5.2.1).
    #[n(0)]
    pub notify: Option<Notify>,
    /// `ORCPT` with its type, as in `rfc822;ann@example.org`.
    #[n(1)]
    pub original: Option<String>,
}

impl RecipientDsn {
    /// The events that the sender is notified of. Without `NOTIFY`, these are failure and delay (RFC 3461 4.1).
    #[must_use]
    pub fn effective_notify(&self) -> Notify {
        self.notify.unwrap_or(Notify {
            success: false,
            failure: true,
            delay: true,
        })
    }
}

/// The type of an address and its ASCII form, for `ORCPT` and the fields of a DSN (RFC 6533 3).
#[must_use]
pub fn typed_address(address: &str) -> (&'static str, String) {
    if address.is_ascii() {
        return ("rfc822", address.to_owned());
    }
    let encode_char = |letter: char| {
        if letter.is_ascii_graphic() && !matches!(letter, '+' | '=' | '\\') {
            letter.to_string()
        } else {
            format!("\\x{{{:X}}}", u32::from(letter))
        }
    };
    ("utf-8", address.chars().map(encode_char).collect())
}

/// The address in a [`RecipientDsn::original`], in human-readable form. `None` if it is not a mail address.
#[must_use]
pub fn original_address(original: &str) -> Option<String> {
    let (kind, address) = original.split_once(';')?;
    if !kind.eq_ignore_ascii_case("utf-8") {
        return kind.eq_ignore_ascii_case("rfc822").then(|| address.trim().to_owned());
    }
    let mut parts = address.trim().split("\\x{");
    let mut text = parts.next()?.to_owned();
    for part in parts {
        let (digits, rest) = part.split_once('}')?;
        text.push(char::from_u32(u32::from_str_radix(digits, 16).ok()?).filter(|letter| !letter.is_control())?);
        text.push_str(rest);
    }
    Some(text)
}

/// The events for which a sender wants a DSN. For `NEVER`, all are false.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Notify {
    /// `SUCCESS`.
    #[n(0)]
    pub success: bool,
    /// `FAILURE`.
    #[n(1)]
    pub failure: bool,
    /// `DELAY`.
    #[n(2)]
    pub delay: bool,
}

/// An enhanced status code, such as `5.1.1`: class, subject and detail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StatusCode(#[n(0)] pub u8, #[n(1)] pub u16, #[n(2)] pub u16);

impl fmt::Display for StatusCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.0, self.1, self.2)
    }
}
