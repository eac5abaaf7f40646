//! How the lines of a SASL exchange reach the session (RFC 4954 4, RFC 5034 4).
//!
//! Must not know: the contents of a mechanism's messages. The session parses responses and creates challenges.

use std::fmt;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use crate::lines::Fault;

/// A client's SASL response, decoded from base64. Never printed.
#[derive(Clone, PartialEq, Eq)]
pub struct Response(pub Vec<u8>);

impl fmt::Debug for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Response(..)")
    }
}

impl Response {
    /// Parses the initial response sent with the command, where `=` means empty. Returns `None` for invalid base64.
    #[must_use]
    pub fn initial(word: &[u8]) -> Option<Self> {
        STANDARD.decode(if word == b"=" { &[] } else { word }).ok().map(Self)
    }

    /// Reads the line that answers a challenge.
    pub(crate) fn from_line(line: &[u8]) -> Result<Self, Fault> {
        if line == b"*" {
            return Err(Fault::Cancelled);
        }
        STANDARD.decode(line).map(Self).map_err(|_| Fault::NotBase64)
    }
}

/// One client step of a SASL exchange.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SaslStep {
    /// The client starts an exchange with an offered mechanism and an optional initial response. This ends any earlier exchange.
    Begin(&'static str, Option<Response>),
    /// The client answers the last challenge.
    Response(Response),
}
