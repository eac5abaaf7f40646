//! Per-listener settings that are common to all protocols.

/// The TLS state of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tls {
    /// Not in use and not available.
    Absent,
    /// A command starts it: STARTTLS (RFC 3207), or STLS (RFC 2595).
    Offered,
    /// In use, from the first byte or by that command.
    Active,
}

/// When authentication is offered. The creator of the state machine decides which networks may send passwords in clear text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AuthPolicy {
    /// Offered now.
    Offered,
    /// Hidden until TLS is in use, then offered.
    AfterTls,
    /// Hidden throughout.
    Hidden,
}

impl AuthPolicy {
    /// Whether authentication is offered on a connection in state `tls`.
    #[must_use]
    pub fn is_offered(self, tls: Tls) -> bool {
        match self {
            Self::Offered => true,
            Self::AfterTls => tls == Tls::Active,
            Self::Hidden => false,
        }
    }
}
