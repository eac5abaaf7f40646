//! Strings with `${...}` in them: encoded characters (RFC 5228 2.4.2.4) and variables (RFC 5229 3).

use std::borrow::Cow;
use std::fmt;

use crate::octets;

/// A string of a script.
#[derive(Debug)]
pub(crate) enum Template {
    Constant(Vec<u8>),
    Pieces(Vec<Piece>),
}

#[derive(Debug)]
pub(crate) enum Piece {
    Text(Vec<u8>),
    Variable(Variable),
    /// A match variable, such as `${1}`.
    Match(usize),
}

/// A variable, by its name in lower case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Variable {
    Local(String),
    /// Shared by a script and those that it includes (RFC 6609 3.4).
    Global(String),
}

impl Template {
    /// Finds the variable references in `text`. `resolve` maps a name in lower case, with its namespace, to a variable.
    pub(crate) fn parse(text: &[u8], resolve: impl Fn(&str) -> Result<Variable, String>) -> Result<Self, String> {
        let (start, parts) = split_at_sequences(text);
        let (mut pieces, mut literal) = (Vec::new(), start.to_vec());
        for part in parts {
            let (piece, rest) = match split_sequence(part) {
                Some((name, rest)) if is_number(name) => (Piece::Match(name.parse().unwrap_or(usize::MAX)), rest),
                Some((name, rest)) if is_name(name) => (Piece::Variable(resolve(&name.to_ascii_lowercase())?), rest),
                _ => {
                    literal.extend_from_slice(part);
                    continue;
                }
            };
            pieces.extend([Piece::Text(std::mem::replace(&mut literal, rest.to_vec())), piece]);
        }
        if pieces.is_empty() {
            return Ok(Self::Constant(literal));
        }
        pieces.push(Piece::Text(literal));
        Ok(Self::Pieces(pieces))
    }

    /// Its octets, unless it has variables.
    pub(crate) fn constant_octets(&self) -> Option<&[u8]> {
        match self {
            Self::Constant(text) => Some(text),
            Self::Pieces(_) => None,
        }
    }

    /// Its text, unless it has variables.
    pub(crate) fn constant(&self) -> Option<Cow<'_, str>> {
        self.constant_octets().map(octets::text)
    }
}

/// Splits `text` before each `${`. Returns what precedes the first one, and the other parts.
fn split_at_sequences(text: &[u8]) -> (&[u8], Vec<&[u8]>) {
    let mut starts = Vec::from_iter(memchr::memmem::find_iter(text, b"${"));
    starts.push(text.len());
    let parts = starts.windows(2).map(|pair| &text[pair[0]..pair[1]]);
    (&text[..starts[0]], parts.collect())
}

/// Splits a part that begins with `${` into what its braces enclose, and the rest.
fn split_sequence(part: &[u8]) -> Option<(&str, &[u8])> {
    let end = memchr::memchr(b'}', part)?;
    Some((str::from_utf8(&part[2..end]).ok()?, &part[end + 1..]))
}

impl fmt::Display for Template {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Constant(text) => f.write_str(&octets::text(text)),
            Self::Pieces(pieces) => pieces.iter().try_for_each(|piece| match piece {
                Piece::Text(text) => f.write_str(&octets::text(text)),
                Piece::Variable(variable) => write!(f, "${{{}}}", variable.name()),
                Piece::Match(number) => write!(f, "${{{number}}}"),
            }),
        }
    }
}

impl Variable {
    pub(crate) fn name(&self) -> &str {
        let (Self::Local(name) | Self::Global(name)) = self;
        name
    }
}

pub(crate) fn is_identifier(text: &str) -> bool {
    text.starts_with(|first: char| !first.is_ascii_digit())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether `text` is the name of a variable, with or without a namespace.
fn is_name(text: &str) -> bool {
    let mut parts = text.split('.');
    parts.next().is_some_and(is_identifier) && parts.all(|part| is_identifier(part) || is_number(part))
}

/// Replaces `${hex:..}` and `${unicode:..}`. A sequence that does not follow the grammar stays as it is.
pub(crate) fn decode_characters(text: &[u8]) -> Result<Vec<u8>, String> {
    let (start, parts) = split_at_sequences(text);
    let mut bytes = start.to_vec();
    for part in parts {
        match split_sequence(part).and_then(|(inner, rest)| Some((decode(inner)?, rest))) {
            Some((decoded, rest)) => {
                bytes.extend(decoded?);
                bytes.extend_from_slice(rest);
            }
            None => bytes.extend_from_slice(part),
        }
    }
    Ok(bytes)
}

fn decode(sequence: &str) -> Option<Result<Vec<u8>, String>> {
    let (kind, numbers) = sequence.split_once(':')?;
    let numbers = Vec::from_iter(numbers.split_ascii_whitespace());
    let is_hex = |number: &&str| number.bytes().all(|byte| byte.is_ascii_hexdigit());
    if numbers.is_empty() || !numbers.iter().all(is_hex) {
        return None;
    }
    if kind.eq_ignore_ascii_case("hex") {
        let octet = |number: &&str| u8::from_str_radix(number, 16).ok().filter(|_| number.len() <= 2);
        return numbers.iter().map(octet).collect::<Option<_>>().map(Ok);
    }
    let character = |number: &&str| u32::from_str_radix(number, 16).ok().and_then(char::from_u32);
    let text: Option<String> = numbers.iter().map(character).collect();
    let text = text.ok_or_else(|| "${unicode:...} has a number that is not a character".to_owned());
    kind.eq_ignore_ascii_case("unicode")
        .then(|| text.map(String::into_bytes))
}
