//! The protocol name of a connection, for header fields and logs.

use std::fmt;

/// The protocol of a connection as RFC 3848 names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Protocol {
    /// The connection uses LMTP.
    pub is_lmtp: bool,
    /// The client sent EHLO. LMTP always counts as extended.
    pub is_extended: bool,
    /// The connection uses TLS.
    pub is_encrypted: bool,
    /// The client has logged in with AUTH.
    pub is_authenticated: bool,
    /// The transaction uses SMTPUTF8 (RFC 6531 4.3).
    pub is_utf8: bool,
}

impl fmt::Display for Protocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // RFC 3848 has no name for plain SMTP with TLS or AUTH, both of which require EHLO.
        f.write_str(match (self.is_lmtp, self.is_extended) {
            (true, _) if self.is_utf8 => "UTF8LMTP",
            (false, _) if self.is_utf8 => "UTF8SMTP",
            (true, _) => "LMTP",
            (false, true) => "ESMTP",
            (false, false) => return f.write_str("SMTP"),
        })?;
        f.write_str(if self.is_encrypted { "S" } else { "" })?;
        f.write_str(if self.is_authenticated { "A" } else { "" })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn protocols_have_their_registered_names() {
        let protocol_name = |is_lmtp, is_extended, is_encrypted, is_authenticated| {
            Protocol {
                is_lmtp,
                is_extended,
                is_encrypted,
                is_authenticated,
                is_utf8: false,
            }
            .to_string()
        };
        assert_eq!(protocol_name(false, false, false, false), "SMTP");
        assert_eq!(protocol_name(false, true, false, false), "ESMTP");
        assert_eq!(protocol_name(false, true, false, true), "ESMTPA");
        assert_eq!(protocol_name(false, true, true, true), "ESMTPSA");
        assert_eq!(protocol_name(true, true, false, false), "LMTP");
        assert_eq!(protocol_name(true, true, true, false), "LMTPS");
    }
}
