//! How the lines of a SASL exchange reach the session (RFC 4954 4, RFC 5034 4).
//!
//! Must not know: what a mechanism says. The session reads responses and makes challenges.

use std::fmt;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use crate::lines::Fault;

/// What a client sends in an exchange, freed of base64. Never printed.
#[derive(Clone, PartialEq, Eq)]
pub struct Response(pub Vec<u8>);

impl fmt::Debug for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Response(..)")
    }
}

impl Response {
    /// Reads the response that comes with the command, where `=` is an empty one. `None` when it is no base64.
    #[must_use]
    pub fn initial(word: &[u8]) -> Option<Self> {
        STANDARD.decode(if word == b"=" { &[] } else { word }).ok().map(Self)
    }

    /// Reads the line that answers a challenge.
    pub(crate) fn of_line(line: &[u8]) -> Result<Self, Fault> {
        if line == b"*" {
            return Err(Fault::Cancelled);
        }
        STANDARD.decode(line).map(Self).map_err(|_| Fault::NotBase64)
    }
}

/// One step of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SaslStep {
    /// It begins an exchange by one of the offered mechanisms, perhaps with an initial response. An earlier exchange is over.
    Begin(&'static str, Option<Response>),
    /// It answers the last challenge.
    Response(Response),
}
