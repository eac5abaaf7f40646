//! Splits a client's bytes into messages, and decodes them.

use bytes::{Buf, BytesMut};
use mail_model::Secret;

use crate::ber::{BOOLEAN, ENUMERATED, Header, INTEGER, Malformed, Reader, SEQUENCE, number, text};
use crate::filter::FilterReader;
use crate::limits::ATTRIBUTES_MAX;
use crate::{Assertion, Bind, Code, Compare, Message, Operation, Outcome, PasswordModify, Request};
use crate::{Scope, Search, SearchControls, oid};

const UNBIND: u8 = 0x42;
const ABANDON: u8 = 0x50;

/// Input that cannot be answered. The server sends a notice of disconnection, and closes (RFC 4511 section 4.1.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FramingError {
    /// The input is not an LDAP request.
    NotLdap,
    /// The message announces more bytes than the limit allows.
    TooLarge,
}

impl From<Malformed> for FramingError {
    fn from(_: Malformed) -> Self {
        Self::NotLdap
    }
}

impl From<FramingError> for Outcome {
    fn from(error: FramingError) -> Self {
        Code::ProtocolError.because(match error {
            FramingError::NotLdap => "the input is not an LDAP request",
            FramingError::TooLarge => "the request is too large",
        })
    }
}

/// The input of one connection that is not decoded yet.
#[derive(Default)]
pub struct Decoder {
    input: BytesMut,
}

impl Decoder {
    /// Appends bytes from the client.
    pub fn push(&mut self, bytes: &[u8]) {
        self.input.extend_from_slice(bytes);
    }

    /// The number of bytes that wait to be decoded.
    #[must_use]
    pub fn buffered_bytes(&self) -> usize {
        self.input.len()
    }

    /// Takes the next message if it is complete.
    ///
    /// # Errors
    /// When the input is not LDAP, or the message is longer than `bytes_max`.
    pub fn next_message(&mut self, bytes_max: usize) -> Result<Option<Message>, FramingError> {
        if self.input.first().is_some_and(|tag| *tag != SEQUENCE) {
            return Err(FramingError::NotLdap);
        }
        let Some(Header { start, end, .. }) = Header::read(&self.input)? else {
            return Ok(None);
        };
        if end > bytes_max {
            return Err(FramingError::TooLarge);
        }
        let Some(content) = self.input.get(start..end) else {
            return Ok(None);
        };
        let message = read_message(Reader(content))?;
        self.input.advance(end);
        if self.input.is_empty() {
            // An idle connection holds no buffer.
            self.input = BytesMut::new();
        }
        Ok(Some(message))
    }

    /// Whether a waiting message abandons the operation `id`, or unbinds.
    #[must_use]
    pub fn abandons(&self, id: u32) -> bool {
        let mut messages = Reader(&self.input);
        std::iter::from_fn(|| messages.sequence().ok()).any(|mut message| {
            match message.number(INTEGER).and_then(|_| message.any()) {
                Ok((ABANDON, content)) => number(content).is_ok_and(|abandoned| abandoned == id),
                Ok((tag, _)) => tag == UNBIND,
                Err(Malformed) => false,
            }
        })
    }
}

fn read_message(mut reader: Reader<'_>) -> Result<Message, Malformed> {
    let id = reader.number(INTEGER)?;
    let (tag, content) = reader.any()?;
    let with_id = |request| Ok(Message { id, request });
    let operation = match tag {
        UNBIND => return with_id(Request::Unbind),
        ABANDON => return with_id(Request::Abandon(number(content)?)),
        // A response with this id would be an unsolicited notification.
        _ if id == 0 => return Err(Malformed),
        0x60 => Operation::Bind,
        0x63 => Operation::Search,
        0x66 => Operation::Modify,
        0x68 => Operation::Add,
        0x4a => Operation::Delete,
        0x6c => Operation::ModifyDn,
        0x6e => Operation::Compare,
        0x77 => Operation::Extended,
        _ => return Err(Malformed),
    };
    let request = read_request(operation, Reader(content), reader);
    with_id(request.unwrap_or_else(|outcome| Request::Refused(operation, outcome)))
}

fn read_request(operation: Operation, mut content: Reader<'_>, mut rest: Reader<'_>) -> Result<Request, Outcome> {
    let controls = SearchControls::read(Reader(rest.optional(0xa0)?.unwrap_or_default()), operation)?;
    Ok(match operation {
        Operation::Bind => Request::Bind(read_bind(content)?),
        Operation::Search => Request::Search(Box::new(read_search(content, controls)?)),
        Operation::Compare => Request::Compare(Compare {
            entry: content.text()?,
            assertion: Assertion::read(content.sequence()?)?,
        }),
        Operation::Extended => read_extended(content)?,
        Operation::Modify | Operation::Add | Operation::Delete | Operation::ModifyDn => Request::Write(operation),
    })
}

fn read_bind(mut reader: Reader<'_>) -> Result<Bind, Outcome> {
    if reader.number(INTEGER)? != 3 {
        return Err(Code::ProtocolError.because("only LDAP version 3 is supported"));
    }
    let name = reader.text()?;
    match reader.any()? {
        (0x80, password) => Ok(Bind {
            name,
            password: Secret::new(text(password)),
        }),
        _ => Err(Code::AuthMethodNotSupported.because("only simple binds are supported")),
    }
}

fn read_search(mut reader: Reader<'_>, controls: SearchControls) -> Result<Search, Outcome> {
    let base = reader.text()?;
    let scopes = [Scope::Base, Scope::OneLevel, Scope::Subtree, Scope::Descendants];
    let scope = *scopes.get(reader.number(ENUMERATED)? as usize).ok_or(Malformed)?;
    // There are no aliases to dereference.
    reader.number(ENUMERATED)?;
    Ok(Search {
        base,
        scope,
        size_limit: reader.number(INTEGER)?,
        time_limit_seconds: reader.number(INTEGER)?,
        types_only: reader.flag(BOOLEAN)?,
        filter: FilterReader::default().read(&mut reader, 0)?,
        attributes: read_attributes(reader.sequence()?)?,
        controls,
    })
}

fn read_attributes(mut reader: Reader<'_>) -> Result<Vec<String>, Outcome> {
    let mut attributes = Vec::new();
    while !reader.is_empty() {
        if attributes.len() == ATTRIBUTES_MAX {
            return Err(Code::AdminLimitExceeded.because("the search names too many attributes"));
        }
        attributes.push(reader.text()?);
    }
    Ok(attributes)
}

fn read_extended(mut reader: Reader<'_>) -> Result<Request, Outcome> {
    match (text(reader.required(0x80)?).as_str(), reader.optional(0x81)?) {
        (oid::START_TLS, _) => Ok(Request::StartTls),
        (oid::WHO_AM_I, _) => Ok(Request::WhoAmI),
        (oid::PASSWORD_MODIFY, None) => Ok(Request::PasswordModify(PasswordModify::default())),
        (oid::PASSWORD_MODIFY, Some(value)) => read_password_modify(Reader(value).sequence()?),
        _ => Err(Code::ProtocolError.because("this extended operation is not supported")),
    }
}

fn read_password_modify(mut fields: Reader<'_>) -> Result<Request, Outcome> {
    let user = fields.optional(0x80)?.map(text);
    let old = fields.optional(0x81)?.map(|old| Secret::new(text(old)));
    let new = fields.optional(0x82)?.map(str::from_utf8).transpose();
    let new = new.map_err(|_| Code::ConstraintViolation.because("the new password is not UTF-8"))?;
    let new = new.map(|new| Secret::new(new.to_owned()));
    Ok(Request::PasswordModify(PasswordModify { user, old, new }))
}
