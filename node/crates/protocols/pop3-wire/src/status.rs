//! All status lines that the server sends, in one place for consistent wording (RFC 1939 3, RFC 2449 8, RFC 3206).

use line_wire::Fault;

use crate::command::BadCommand;
use crate::maildrop::{BadNumber, Maildrop};

/// Why the session refuses a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The name or password is wrong.
    Credentials,
    /// The bearer token is not valid.
    Token,
    /// The SCRAM channel binding does not match the connection.
    Binding,
    /// The name and password are correct, but the account is disabled.
    AccountDisabled,
    /// The name and password are correct, but the owner has to set a new password.
    MustChangePassword,
    /// The name and password are correct, but only an app password opens the account.
    NeedsAppPassword,
    /// The maildrop is locked by another session.
    InUse,
    /// The account has reached its connection limit.
    TooManyConnections,
    /// A temporary failure. Nothing has changed, and a retry may succeed.
    Temporary,
    /// Another session deleted the message, and its content is no longer stored.
    Gone,
    /// No copy of the message is intact.
    Damaged,
    /// TLS cannot be started now.
    TlsUnavailable,
}

impl Refusal {
    /// Whether the refusal counts toward the connection's limit of failed logins.
    pub(crate) fn is_failed_log_in(self) -> bool {
        matches!(self, Self::Credentials | Self::Token | Self::Binding)
    }

    pub(crate) fn status(self) -> &'static str {
        match self {
            Self::Credentials => "-ERR [AUTH] name or password is wrong",
            Self::Token => "-ERR [AUTH] the token is not valid",
            Self::Binding => "-ERR [AUTH] the channel binding does not fit this connection",
            Self::AccountDisabled => "-ERR [AUTH] the account is disabled",
            Self::MustChangePassword => "-ERR [AUTH] change your password on the account page first",
            Self::NeedsAppPassword => "-ERR [AUTH] use an app password from the account page",
            Self::InUse => "-ERR [IN-USE] the maildrop is open in another session",
            Self::TooManyConnections => "-ERR [SYS/TEMP] this account has too many connections, close some of them",
            Self::Temporary => "-ERR [SYS/TEMP] not possible for now, try later",
            Self::Gone => "-ERR the message was deleted in another session",
            Self::Damaged => "-ERR [SYS/PERM] the message is damaged and cannot be read",
            Self::TlsUnavailable => "-ERR [SYS/TEMP] TLS cannot be started for now",
        }
    }
}

pub(crate) const NOOP: &str = "+OK";
pub(crate) const CAPABILITIES: &str = "+OK capabilities follow";
pub(crate) const SEND_PASSWORD: &str = "+OK send the password";
pub(crate) const BEGIN_TLS: &str = "+OK begin TLS";
pub(crate) const LIST_FOLLOWS: &str = "+OK list follows";
pub(crate) const TOP_FOLLOWS: &str = "+OK top of message follows";
pub(crate) const GOODBYE: &str = "+OK goodbye";
pub(crate) const NOT_COMMITTED: &str = "-ERR [SYS/TEMP] no message was deleted, try later";

pub(crate) const LOG_IN_FIRST: &str = "-ERR log in first";
pub(crate) const LOGGED_IN: &str = "-ERR already logged in";
pub(crate) const USER_FIRST: &str = "-ERR USER comes first";
pub(crate) const TLS_ABSENT: &str = "-ERR TLS is not offered";
pub(crate) const TLS_ACTIVE: &str = "-ERR TLS is already in use";
pub(crate) const TLS_FIRST: &str = "-ERR passwords are taken over TLS only, send STLS first";
pub(crate) const PASSWORDS_ABSENT: &str = "-ERR passwords are not taken on this connection";
pub(crate) const BAD_BASE64: &str = "-ERR the response is not base64";
pub(crate) const BAD_RESPONSE: &str = "-ERR the response does not have the form of its mechanism";
pub(crate) const LOCKED_OUT: &str = "-ERR [AUTH] the owner or an administrator ended this session, log in again";
pub(crate) const TOO_MANY_ERRORS: &str = "-ERR too many errors";

pub(crate) fn unknown_mechanism(offered: &[&str]) -> String {
    format!("-ERR the mechanisms are {}", offered.join(", "))
}

pub(crate) fn greeting(host: &str) -> String {
    // The greeting has nothing in angle brackets, because that would offer APOP (RFC 1939 7).
    format!("+OK {host} POP3 ready")
}

pub(crate) fn maildrop(maildrop: &Maildrop) -> String {
    format!("+OK {} messages ({} octets)", maildrop.count(), maildrop.octets())
}

pub(crate) fn stat(maildrop: &Maildrop) -> String {
    format!("+OK {} {}", maildrop.count(), maildrop.octets())
}

pub(crate) fn single_entry(number: u64, value: impl std::fmt::Display) -> String {
    format!("+OK {number} {value}")
}

pub(crate) fn octets(octets: u64) -> String {
    format!("+OK {octets} octets")
}

pub(crate) fn deleted(number: u64) -> String {
    format!("+OK message {number} marked as deleted")
}

pub(crate) fn committed(count: usize) -> String {
    format!("+OK {count} messages deleted, goodbye")
}

pub(crate) fn bad_number(error: BadNumber) -> &'static str {
    match error {
        BadNumber::Absent => "-ERR no such message",
        BadNumber::Deleted => "-ERR the message is marked as deleted",
    }
}

pub(crate) fn bad_line(fault: Fault) -> &'static str {
    match fault {
        Fault::BareLineFeed => "-ERR command lines end with CR LF",
        Fault::TooLong { .. } => "-ERR the line is too long",
        Fault::Cancelled => "-ERR authentication cancelled",
        Fault::NotBase64 => BAD_BASE64,
    }
}

pub(crate) fn bad_command(error: BadCommand) -> String {
    let text = match error {
        BadCommand::Unknown => "unknown command",
        BadCommand::ControlCharacter => "a command holds no control characters",
        BadCommand::Usage(usage) => return format!("-ERR expected {usage}"),
        BadCommand::Base64 => return BAD_BASE64.to_owned(),
    };
    format!("-ERR {text}")
}
