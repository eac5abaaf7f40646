//! What a server offers in its reply to EHLO (RFC 5321 4.1.1.1).

use std::num::NonZeroU64;

use super::Reply;

/// The extensions that the client uses. After HELO there are none.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Extensions {
    pub(super) starttls: bool,
    pub(super) auth_plain: bool,
    pub(super) auth_login: bool,
    pub(super) auth_xoauth2: bool,
    pub(super) pipelining: bool,
    pub(super) chunking: bool,
    pub(super) eight_bit: bool,
    pub(super) utf8: bool,
    pub(super) dsn: bool,
    pub(super) size: bool,
    /// The maximum message size, if SIZE announces a limit.
    pub(super) bytes_max: Option<NonZeroU64>,
}

impl Extensions {
    pub(super) fn from_reply(reply: &Reply) -> Self {
        let mut offered = Self::default();
        // The first line has the server's name.
        for line in reply.lines().skip(1).map(str::to_ascii_uppercase) {
            // Old servers write `AUTH=LOGIN`.
            let mut tokens = line.split([' ', '=']).filter(|word| !word.is_empty());
            match tokens.next().unwrap_or_default() {
                "STARTTLS" => offered.starttls = true,
                "PIPELINING" => offered.pipelining = true,
                "CHUNKING" => offered.chunking = true,
                "8BITMIME" => offered.eight_bit = true,
                "SMTPUTF8" => offered.utf8 = true,
                "DSN" => offered.dsn = true,
                "SIZE" => (offered.size, offered.bytes_max) = (true, tokens.next().and_then(|max| max.parse().ok())),
                "AUTH" => {
                    offered.auth_plain |= tokens.clone().any(|word| word == "PLAIN");
                    offered.auth_xoauth2 |= tokens.clone().any(|word| word == "XOAUTH2");
                    offered.auth_login |= tokens.any(|word| word == "LOGIN");
                }
                _ => {}
            }
        }
        offered
    }
}
