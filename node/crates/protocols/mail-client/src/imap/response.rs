//! Reads one response with its literals (RFC 3501 section 7).
//!
//! The arguments of a data response are parsed only on request, so a malformed response that nobody needs does no harm.

use std::ops::RangeInclusive;

use mail_model::limits::MESSAGE_BYTES_MAX;
use tokio::io::{AsyncRead, AsyncWrite};

use super::value::{Value, parse_values};
use crate::connection::{Connection, Sink, number, split_word};
use crate::error::{ClientError, Result, ensure_at_most};
use crate::limits::{OLD_SERVER_RESPONSE_BYTES_MAX, OLD_SERVER_VALUES_MAX};

/// The FETCH item that holds a whole message.
pub(super) const MESSAGE_ITEM: &str = "BODY[]";
/// The FETCH item that holds the header of a message.
pub(super) const HEADER_ITEM: &str = "BODY[HEADER]";

pub(super) enum Response {
    Tagged(Vec<u8>, Status),
    Untagged(Status),
    Data(Data),
    Continue,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Condition {
    Ok,
    No,
    Bad,
    Preauth,
    Bye,
}

pub(super) struct Status {
    pub(super) condition: Condition,
    /// The text, including its response code.
    pub(super) text: Vec<u8>,
}

/// A response such as `* LIST ...` or `* 7 FETCH ...`.
pub(super) struct Data {
    pub(super) number: Option<u32>,
    name: Vec<u8>,
    arguments: Vec<u8>,
    /// The item whose literal went to the sink. An empty string takes its place in the arguments.
    pub(super) streamed_item: Option<&'static str>,
}

impl Response {
    /// The capabilities, if this response lists them.
    pub(super) fn capabilities(&self) -> Option<Vec<String>> {
        let list = match self {
            Self::Tagged(_, status) | Self::Untagged(status) => status.code("CAPABILITY")?,
            Self::Data(data) if data.is("CAPABILITY") => &data.arguments,
            Self::Data(_) | Self::Continue => return None,
        };
        let words = list.split(|byte| *byte == b' ').take(OLD_SERVER_VALUES_MAX);
        let names = words.filter(|word| !word.is_empty() && word.iter().all(u8::is_ascii_graphic));
        Some(names.map(|name| String::from_utf8_lossy(name).into_owned()).collect())
    }
}

impl Status {
    fn parse(line: &[u8]) -> Option<Self> {
        let (word, text) = split_word(line);
        let condition = match word.to_ascii_uppercase().as_slice() {
            b"OK" => Condition::Ok,
            b"NO" => Condition::No,
            b"BAD" => Condition::Bad,
            b"PREAUTH" => Condition::Preauth,
            b"BYE" => Condition::Bye,
            _ => return None,
        };
        let text = text.to_vec();
        Some(Self { condition, text })
    }

    /// The arguments of the response code, if it has this name.
    pub(super) fn code(&self, name: &str) -> Option<&[u8]> {
        let code = self.text.strip_prefix(b"[")?.split(|byte| *byte == b']').next()?;
        let (word, arguments) = split_word(code);
        word.eq_ignore_ascii_case(name.as_bytes()).then_some(arguments)
    }
}

impl Data {
    pub(super) fn is(&self, name: &str) -> bool {
        self.name.eq_ignore_ascii_case(name.as_bytes())
    }

    pub(super) fn values(&self) -> Result<Vec<Value>> {
        parse_values(&self.arguments)
    }

    /// The expunged UIDs, if this is a VANISHED response. It replaces EXPUNGE after UIDONLY is enabled (RFC 9586).
    pub(super) fn vanished(&self) -> Vec<RangeInclusive<u32>> {
        if !self.is("VANISHED") || self.arguments.starts_with(b"(") {
            return Vec::new();
        }
        let range = |text: &[u8]| {
            let ends = text.split(|byte| *byte == b':').filter_map(number::<u32>);
            Some(ends.clone().min()?..=ends.max()?)
        };
        self.arguments.split(|byte| *byte == b',').filter_map(range).collect()
    }

    /// The sequence number and the list of items, if this is a FETCH response. With UIDONLY, the number is the UID.
    pub(super) fn fetched(&self) -> Result<Option<(u32, Value)>> {
        match self.number {
            Some(number) if self.is("FETCH") => Ok(self.values()?.into_iter().next().map(|items| (number, items))),
            _ => Ok(None),
        }
    }
}

/// Reads a response. The literal of a message or a header goes to `sink`, and is never held in memory.
pub(super) async fn read_response<S>(connection: &mut Connection<S>, sink: &mut Sink<'_>) -> Result<Response>
where
    S: AsyncRead + AsyncWrite + Unpin + Send,
{
    let line = connection.read_line().await?;
    let (tag, rest) = split_word(&line);
    match (tag, Status::parse(rest)) {
        ([b'+', ..], _) => Ok(Response::Continue),
        (b"*", Some(status)) => Ok(Response::Untagged(status)),
        (b"*", None) => Ok(Response::Data(read_data(connection, rest, sink).await?)),
        (_, Some(status)) => Ok(Response::Tagged(tag.to_vec(), status)),
        (_, None) => Err(ClientError::unexpected(&line)),
    }
}

/// Reads the literals and further lines of the data response that begins with `first_line`.
async fn read_data<S>(connection: &mut Connection<S>, first_line: &[u8], sink: &mut Sink<'_>) -> Result<Data>
where
    S: AsyncRead + AsyncWrite + Unpin + Send,
{
    let (number, name, arguments) = split_data(first_line);
    let mut data = Data {
        number,
        name: name.to_vec(),
        arguments: Vec::new(),
        streamed_item: None,
    };
    let mut line = arguments.to_vec();
    // UIDFETCH is a FETCH that has its UID before the name (RFC 9586).
    if data.is("UIDFETCH")
        && let (Some(uid), Some(items)) = (number, arguments.strip_prefix(b"("))
    {
        data.name = b"FETCH".to_vec();
        line = [format!("(UID {uid} ").as_bytes(), items].concat();
    }
    while let Some((before, length)) = announced_literal(&line) {
        if let Some(item) = last_message_item(before).filter(|_| data.is("FETCH")) {
            ensure_at_most(length, MESSAGE_BYTES_MAX as usize, "bytes in a message")?;
            if data.streamed_item.replace(item).is_some() {
                return Err(ClientError::protocol("two messages in one response"));
            }
            data.arguments.extend([before, b"\"\""].concat());
            connection.copy_to(sink, length).await?;
        } else {
            data.arguments.extend(&line);
            let total = data.arguments.len().saturating_add(length);
            ensure_at_most(total, OLD_SERVER_RESPONSE_BYTES_MAX, "bytes in a response")?;
            connection.copy_to(&mut data.arguments, length).await?;
        }
        line = connection.read_line().await?;
    }
    data.arguments.extend(line);
    Ok(data)
}

/// Splits the first line of a data response into its number, name and arguments.
fn split_data(line: &[u8]) -> (Option<u32>, &[u8], &[u8]) {
    let (first_word, rest) = split_word(line);
    let number = number(first_word);
    let (name, arguments) = split_word(if number.is_some() { rest } else { line });
    (number, name, arguments)
}

/// If `line` ends with `{length}`, returns the text before that, and the length.
fn announced_literal(line: &[u8]) -> Option<(&[u8], usize)> {
    let line = line.strip_suffix(b"}")?;
    let brace = line.iter().rposition(|byte| *byte == b'{')?;
    Some((&line[..brace], number(&line[brace + 1..])?))
}

/// The item with which `text` ends, if its value is a message or a header.
fn last_message_item(text: &[u8]) -> Option<&'static str> {
    let word = text.trim_ascii_end().rsplit(|byte| b" ()".contains(byte)).next()?;
    [MESSAGE_ITEM, HEADER_ITEM]
        .into_iter()
        .find(|item| word.eq_ignore_ascii_case(item.as_bytes()))
}
