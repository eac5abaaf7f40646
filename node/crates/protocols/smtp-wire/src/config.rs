//! Per-listener settings.

pub use line_wire::{AuthPolicy, Tls};

/// Which protocol a listener speaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Profile {
    /// SMTP between servers (RFC 5321).
    Smtp,
    /// LMTP: LHLO instead of EHLO, one reply per recipient after the data (RFC 2033).
    Lmtp,
    /// Submission: MAIL only after AUTH (RFC 6409 4.3).
    Submission,
}

/// The initial settings of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The protocol.
    pub profile: Profile,
    /// The name of this server, for the greeting and the EHLO reply.
    pub host: String,
    /// The maximum message size in octets, as SIZE announces it (RFC 1870).
    pub message_bytes_max: u64,
    /// The initial TLS state.
    pub tls: Tls,
    /// When AUTH is offered.
    pub auth: AuthPolicy,
}
