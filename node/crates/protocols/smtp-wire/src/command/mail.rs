//! MAIL (RFC 5321 4.1.1.2) with SIZE (RFC 1870), BODY (RFC 6152), AUTH (RFC 4954 5), SMTPUTF8 (RFC 6531) and DSN (RFC 3461).

use mail_model::{MessageDsn, ReversePath};

use super::{BadCommand, Command, after_prefix, dsn, number, parameters};
use crate::path::{Path, read_path};

/// The body type that a client declares (RFC 6152 3). Both types are stored unchanged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum BodyType {
    /// No byte above 127.
    #[default]
    SevenBit,
    /// Lines that may contain 8-bit bytes.
    EightBitMime,
}

/// The arguments of MAIL, which begins a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MailRequest {
    /// The envelope sender, who receives DSNs.
    pub reverse_path: ReversePath,
    /// The size that the client declares, in octets; an estimate (RFC 1870 6.1).
    pub declared_bytes: Option<u64>,
    /// The declared body type.
    pub body: BodyType,
    /// SMTPUTF8: addresses and header fields may have UTF-8.
    pub is_utf8: bool,
    /// `RET` and `ENVID`, where DSN is offered.
    pub dsn: MessageDsn,
}

pub(super) fn read(argument: &[u8]) -> Result<Command, BadCommand> {
    let path = after_prefix(argument, b"FROM").ok_or(BadCommand::Usage("MAIL FROM:<address>"))?;
    let (path, rest) = read_path(path).map_err(|_| BadCommand::Sender)?;
    let needs_utf8 = !argument[..argument.len() - rest.len()].is_ascii();
    let reverse_path = match path {
        Path::Mailbox(mailbox) => ReversePath::Mailbox(mailbox),
        // Old devices send a name without a domain. No DSN could reach it, so treat it as the null sender.
        Path::Null | Path::Name | Path::Postmaster => ReversePath::Null,
    };
    let mut request = MailRequest {
        reverse_path,
        declared_bytes: None,
        body: BodyType::SevenBit,
        is_utf8: false,
        dsn: MessageDsn::default(),
    };
    for (key, value) in parameters(rest).ok_or(BadCommand::Sender)? {
        match (key.as_slice(), value) {
            (b"SIZE", Some(value)) => {
                request.declared_bytes = Some(number(value).ok_or(BadCommand::ParameterValue)?);
            }
            (b"BODY", Some(value)) => request.body = body_type(value)?,
            // The parameter names who submitted the message at another server. It is not trusted, and is ignored.
            (b"AUTH", Some(value)) if !value.is_empty() => {}
            (b"SMTPUTF8", None) => request.is_utf8 = true,
            (b"RET", value) => dsn::set(&mut request.dsn.returned, value.and_then(dsn::parse_ret))?,
            (b"ENVID", value) => dsn::set(&mut request.dsn.envelope_id, value.and_then(dsn::parse_envid))?,
            (b"SIZE" | b"BODY" | b"AUTH" | b"SMTPUTF8", _) => return Err(BadCommand::ParameterValue),
            _ => return Err(BadCommand::UnknownParameter),
        }
    }
    if needs_utf8 && !request.is_utf8 {
        return Err(BadCommand::NeedsUtf8);
    }
    Ok(Command::Mail(request))
}

fn body_type(value: &[u8]) -> Result<BodyType, BadCommand> {
    match value.to_ascii_uppercase().as_slice() {
        b"7BIT" => Ok(BodyType::SevenBit),
        b"8BITMIME" => Ok(BodyType::EightBitMime),
        b"BINARYMIME" => Err(BadCommand::BinaryBody),
        _ => Err(BadCommand::ParameterValue),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<MailRequest, BadCommand> {
        match Command::read(text.as_bytes())? {
            Command::Mail(request) => Ok(request),
            other => panic!("{other:?} is no MAIL"),
        }
    }

    #[test]
    fn a_sender_is_read_with_its_parameters() {
        let request = read("mail  from : <Ann@example.org> size=12 body=8bitmime AUTH=<>").unwrap();
        assert_eq!(request.reverse_path.to_string(), "<Ann@example.org>");
        assert_eq!(request.declared_bytes, Some(12));
        assert_eq!(request.body, BodyType::EightBitMime);
        for null_sender in ["<>", "<root>", "<postmaster>"] {
            let read = read(&format!("MAIL FROM:{null_sender}")).unwrap();
            assert_eq!(read.reverse_path, ReversePath::Null);
        }
    }

    #[test]
    fn each_syntax_error_has_a_distinct_reply() {
        for (text, expected) in [
            ("MAIL", BadCommand::Usage("MAIL FROM:<address>")),
            ("MAIL <a@b>", BadCommand::Usage("MAIL FROM:<address>")),
            ("MAIL FROM:<a@b>SIZE=1", BadCommand::Sender),
            ("MAIL FROM:root", BadCommand::Sender),
            ("MAIL FROM:<\u{e4}@b>", BadCommand::NeedsUtf8),
            ("MAIL FROM:<a@b> SMTPUTF8=1", BadCommand::ParameterValue),
            ("MAIL FROM:<a@b> SIZE=+1", BadCommand::ParameterValue),
            ("MAIL FROM:<a@b> SIZE", BadCommand::ParameterValue),
            ("MAIL FROM:<a@b> SIZE=99999999999999999999", BadCommand::ParameterValue),
            ("MAIL FROM:<a@b> BODY=9BIT", BadCommand::ParameterValue),
            ("MAIL FROM:<a@b> BODY=BINARYMIME", BadCommand::BinaryBody),
            ("MAIL FROM:<a@b> RET=FULL RET=HDRS", BadCommand::ParameterValue),
            ("MAIL FROM:<a@b> REQUIRETLS", BadCommand::UnknownParameter),
        ] {
            assert_eq!(read(text), Err(expected), "{text}");
        }
    }
}
