//! Parses command lines (RFC 5321 4.1.1). Each command with its own argument syntax has a file.
//!
//! Must not know: whether a command is allowed now.

mod auth;
mod bdat;
mod dsn;
mod hello;
mod mail;
mod rcpt;

pub(crate) use auth::AuthCommand;
pub use hello::{Hello, HelloVerb};
pub use mail::{BodyType, MailRequest};

use mail_model::{ForwardPath, RecipientDsn};

use crate::replies;
use crate::reply::Reply;

/// One command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Command {
    Hello(Hello),
    Mail(MailRequest),
    Rcpt {
        recipient: ForwardPath,
        dsn: RecipientDsn,
        needs_utf8: bool,
    },
    Data,
    Bdat {
        bytes: u64,
        is_last: bool,
    },
    Reset,
    Noop,
    Quit,
    Verify,
    Expand,
    Help,
    StartTls,
    Auth(AuthCommand),
}

/// Why a line is not a valid command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BadCommand {
    Unknown,
    /// The line belongs to another protocol, and was perhaps sent by a web page. The following input must not be read.
    OtherProtocol,
    ControlCharacter,
    HelloArgument,
    NoArgumentAllowed,
    /// Invalid arguments. Holds the usage text for the reply.
    Usage(&'static str),
    /// The chunk size is unknown, so no further input can be parsed.
    Bdat,
    Sender,
    Recipient,
    /// A non-ASCII address in a transaction without SMTPUTF8.
    NeedsUtf8,
    ParameterValue,
    UnknownParameter,
    BinaryBody,
    Base64,
}

impl BadCommand {
    pub(crate) fn reply(self) -> Reply {
        match self {
            Self::Unknown => replies::unknown_command(),
            Self::OtherProtocol => replies::other_protocol(),
            Self::ControlCharacter => replies::control_character(),
            Self::HelloArgument => replies::bad_hello(),
            Self::NoArgumentAllowed => replies::no_argument_allowed(),
            Self::Usage(usage) => replies::usage(usage),
            Self::Bdat => replies::usage("BDAT size [LAST]"),
            Self::Sender => replies::bad_sender(),
            Self::Recipient => replies::bad_recipient(),
            Self::NeedsUtf8 => replies::no_smtputf8(),
            Self::ParameterValue => replies::bad_parameter(),
            Self::UnknownParameter => replies::unknown_parameter(),
            Self::BinaryBody => replies::no_binarymime(),
            Self::Base64 => replies::bad_base64(),
        }
    }
}

/// Verbs that HTTP requests begin with.
const OTHER_PROTOCOLS: [&[u8]; 6] = [b"GET", b"POST", b"PUT", b"HEAD", b"OPTIONS", b"CONNECT"];

impl Command {
    /// Reads a line without its CR LF.
    pub(crate) fn read(line: &[u8]) -> Result<Self, BadCommand> {
        if line.iter().any(u8::is_ascii_control) {
            return Err(BadCommand::ControlCharacter);
        }
        let line = line.trim_ascii_end();
        let end = line.iter().position(|byte| *byte == b' ').unwrap_or(line.len());
        let (verb, argument) = line.split_at(end);
        let argument = argument.trim_ascii_start();
        let verb = verb.to_ascii_uppercase();
        match verb.as_slice() {
            b"HELO" => hello::read(HelloVerb::Helo, argument),
            b"EHLO" => hello::read(HelloVerb::Ehlo, argument),
            b"LHLO" => hello::read(HelloVerb::Lhlo, argument),
            b"MAIL" => mail::read(argument),
            b"RCPT" => rcpt::read(argument),
            b"DATA" => without_argument(Self::Data, argument),
            b"BDAT" => bdat::read(argument),
            b"RSET" => without_argument(Self::Reset, argument),
            b"NOOP" => Ok(Self::Noop),
            b"QUIT" => without_argument(Self::Quit, argument),
            b"VRFY" if argument.is_empty() => Err(BadCommand::Usage("VRFY name")),
            b"VRFY" => Ok(Self::Verify),
            b"EXPN" => Ok(Self::Expand),
            b"HELP" => Ok(Self::Help),
            b"STARTTLS" => without_argument(Self::StartTls, argument),
            b"AUTH" => auth::read(argument),
            other if OTHER_PROTOCOLS.contains(&other) => Err(BadCommand::OtherProtocol),
            _ => Err(BadCommand::Unknown),
        }
    }
}

fn without_argument(command: Command, argument: &[u8]) -> Result<Command, BadCommand> {
    if argument.is_empty() {
        Ok(command)
    } else {
        Err(BadCommand::NoArgumentAllowed)
    }
}

/// The text after `prefix` and a colon. Ignores the case of `prefix`, and the spaces that some clients put around the colon.
fn after_prefix<'a>(argument: &'a [u8], prefix: &[u8]) -> Option<&'a [u8]> {
    let (found, rest) = argument.split_at_checked(prefix.len())?;
    let rest = rest.trim_ascii_start().strip_prefix(b":")?;
    found.eq_ignore_ascii_case(prefix).then(|| rest.trim_ascii_start())
}

/// `KEY` or `KEY=value` pairs after a path (RFC 5321 4.1.2). `None` if they do not begin with a space.
fn parameters(rest: &[u8]) -> Option<impl Iterator<Item = (Vec<u8>, Option<&[u8]>)>> {
    if !rest.is_empty() && !rest.starts_with(b" ") {
        return None;
    }
    let tokens = rest.split(|byte| *byte == b' ').filter(|word| !word.is_empty());
    Some(tokens.map(|word| match word.iter().position(|byte| *byte == b'=') {
        Some(at) => (word[..at].to_ascii_uppercase(), Some(&word[at + 1..])),
        None => (word.to_ascii_uppercase(), None),
    }))
}

/// Parses a number of decimal digits only.
fn number(text: &[u8]) -> Option<u64> {
    if text.is_empty() || !text.iter().all(u8::is_ascii_digit) {
        return None;
    }
    std::str::from_utf8(text).ok()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn verbs_are_case_insensitive_and_allow_trailing_spaces() {
        assert_eq!(Command::read(b"daTa  "), Ok(Command::Data));
        assert_eq!(Command::read(b"NOOP and so on"), Ok(Command::Noop));
        assert_eq!(Command::read(b"RSET now"), Err(BadCommand::NoArgumentAllowed));
        assert_eq!(Command::read(b"VRFY"), Err(BadCommand::Usage("VRFY name")));
        assert_eq!(Command::read(b""), Err(BadCommand::Unknown));
        assert_eq!(Command::read(b"POST / HTTP/1.1"), Err(BadCommand::OtherProtocol));
        assert_eq!(Command::read(b"NOOP \0"), Err(BadCommand::ControlCharacter));
        assert_eq!(Command::read(b"MAIL\rFROM:<>"), Err(BadCommand::ControlCharacter));
    }
}
