//! What a sender asks to be told about a message (RFC 3461), and the codes in which it is told (RFC 3463).
//!
//! Mail groups store these values, so their field numbers never change.
//!
//! Must not know: how a protocol writes them. Texts are decoded from xtext.

use std::fmt;

use minicbor::{Decode, Encode};

/// The parameters of MAIL.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct MessageDsn {
    /// `RET`.
    #[n(0)]
    pub returned: Option<Returned>,
    /// `ENVID`: the sender's own name for the transaction.
    #[n(1)]
    pub envelope_id: Option<String>,
}

/// How much of a message the notice of a failure has.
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
    /// `NOTIFY`, if the sender gave it. The next server must not get one that the sender did not give (RFC 3461 5.2.1).
    #[n(0)]
    pub notify: Option<Notify>,
    /// `ORCPT` with its type, as in `rfc822;ann@example.org`.
    #[n(1)]
    pub original: Option<String>,
}

impl RecipientDsn {
    /// What the sender is told of. Without `NOTIFY` that is failure and delay (RFC 3461 4.1).
    #[must_use]
    pub fn wanted(&self) -> Notify {
        self.notify.unwrap_or(Notify {
            success: false,
            failure: true,
            delay: true,
        })
    }
}

/// The events of which a sender wants a notice. `NEVER` has none.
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
