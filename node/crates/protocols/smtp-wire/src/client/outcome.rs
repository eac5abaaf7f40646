//! Per-recipient outcomes, and the reasons why a connection ends.

use super::Reply;

/// The result of one transaction for one recipient.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The server accepted the message with this reply.
    Accepted(Reply),
    /// The server rejected the message, temporarily (4xx) or permanently (5xx).
    Refused(Reply),
    /// The transaction had too many recipients. It decided the outcome of at least one recipient, and this recipient can be
    /// retried in another transaction.
    TooManyRecipients,
    /// The server cannot handle this message.
    Unfit(UnmetRequirement),
    /// The connection ended before the outcome was known.
    Interrupted {
        /// Why the connection ended.
        failure: Failure,
        /// Whether the whole message had been sent. If so, the server may have accepted it.
        is_in_doubt: bool,
    },
}

/// A requirement of the message that the server does not meet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnmetRequirement {
    /// SIZE names a limit, in bytes, and the message is larger (RFC 1870 6).
    #[error("the server takes no message of more than {0} bytes")]
    Room(u64),
    /// A local part is not ASCII (RFC 6531 3.2). Domains are A-labels, and need no extension.
    #[error("an address is not ASCII, and the server lacks SMTPUTF8")]
    Utf8Address,
    /// The message came with SMTPUTF8, and its header is not ASCII.
    #[error("the header is not ASCII, and the server lacks SMTPUTF8")]
    Utf8Header,
}

/// Why a connection can no longer be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// The server refuses service: a negative greeting or reply to EHLO, or 421 at any time.
    #[error("{0}")]
    Refused(Reply),
    /// TLS is required, but not offered.
    #[error("the server does not offer STARTTLS")]
    NoTls,
    /// TLS is required, but the server rejected STARTTLS.
    #[error("the server refuses STARTTLS: {0}")]
    TlsRefused(Reply),
    /// Login is required, but not offered.
    #[error("the server offers neither AUTH PLAIN nor AUTH LOGIN")]
    NoMechanism,
    /// Login with a token is required, but not offered.
    #[error("the server does not offer AUTH XOAUTH2")]
    NoTokenMechanism,
    /// The server rejected the login.
    #[error("the server refuses the log-in: {0}")]
    LogIn(Reply),
    /// A line that is not a valid reply line. Holds the start of the line.
    #[error("the server does not speak SMTP: {0}")]
    Garbled(String),
    /// A reply over [`REPLY_READ_BYTES_MAX`](crate::limits::REPLY_READ_BYTES_MAX).
    #[error("a reply of the server does not end")]
    EndlessReply,
    /// An unsolicited reply, or one that is invalid for its command.
    #[error("the server replies out of turn: {0}")]
    OutOfTurn(Reply),
    /// The server has neither answered nor closed the connection.
    #[error("the server does not answer in time")]
    TimedOut,
    /// The connection broke or was abandoned, for this reason.
    #[error("{0}")]
    Lost(String),
}
