//! Parses the arguments of a data response into atoms, strings and lists (RFC 3501 section 4).
//!
//! The parser is more tolerant than the grammar: an atom may contain any byte except a space or a parenthesis, and spaces between
//! values may be missing or repeated.

use std::str::FromStr;

use crate::connection::number;
use crate::error::{ClientError, Result, ensure_at_most};
use crate::limits::{OLD_SERVER_NESTING_MAX, OLD_SERVER_VALUES_MAX};

pub(super) enum Value {
    /// An atom, a number, a flag or NIL.
    Atom(Vec<u8>),
    /// A quoted string or a literal.
    String(Vec<u8>),
    List(Vec<Value>),
}

impl Value {
    /// The content of an atom or a string. A folder may be named NIL, so that is text too.
    pub(super) fn text(&self) -> Option<&[u8]> {
        match self {
            Self::Atom(text) | Self::String(text) => Some(text),
            Self::List(_) => None,
        }
    }

    /// The content of a string. `None` for NIL.
    pub(super) fn string(&self) -> Option<&[u8]> {
        match self {
            Self::String(text) => Some(text),
            Self::Atom(_) | Self::List(_) => None,
        }
    }

    /// The items of a list. NIL has none.
    pub(super) fn items(&self) -> &[Self] {
        match self {
            Self::List(items) => items,
            Self::Atom(_) | Self::String(_) => &[],
        }
    }

    pub(super) fn number<T: FromStr>(&self) -> Option<T> {
        number(self.text()?)
    }

    pub(super) fn is(&self, name: &str) -> bool {
        self.text()
            .is_some_and(|text| text.eq_ignore_ascii_case(name.as_bytes()))
    }

    /// In a list of names and values, the value that follows `name`.
    pub(super) fn get(&self, name: &str) -> Option<&Self> {
        let (pairs, _) = self.items().as_chunks();
        pairs.iter().find(|[key, _]| key.is(name)).map(|[_, value]| value)
    }
}

/// Parses all values in `input`. A literal has the form `{length}`, directly followed by its bytes.
pub(super) fn parse_values(input: &[u8]) -> Result<Vec<Value>> {
    Parser { rest: input, count: 0 }.values(0)
}

struct Parser<'a> {
    rest: &'a [u8],
    count: usize,
}

impl<'a> Parser<'a> {
    /// Parses values up to the end of the list, or at depth 0 up to the end of the input.
    fn values(&mut self, depth: usize) -> Result<Vec<Value>> {
        ensure_at_most(depth, OLD_SERVER_NESTING_MAX, "nested lists")?;
        let mut values = Vec::new();
        loop {
            self.take_while(|byte| byte == b' ');
            let value = if self.skip(b'(') {
                Value::List(self.values(depth + 1)?)
            } else if self.skip(b'"') {
                Value::String(self.quoted()?)
            } else if self.skip(b'{') {
                Value::String(self.literal()?)
            } else if let atom @ [_, ..] = self.take_while(|byte| !b" ()".contains(&byte)) {
                Value::Atom(atom.to_vec())
            } else if self.skip(b')') == (depth > 0) {
                return Ok(values);
            } else {
                return Err(ClientError::protocol("unbalanced parentheses"));
            };
            values.push(value);
            self.count += 1;
            ensure_at_most(self.count, OLD_SERVER_VALUES_MAX, "values in a response")?;
        }
    }

    fn quoted(&mut self) -> Result<Vec<u8>> {
        let mut text = Vec::new();
        while !self.skip(b'"') {
            self.skip(b'\\');
            let byte = self.rest.split_off_first();
            text.push(*byte.ok_or_else(|| ClientError::protocol("a quoted string has no end"))?);
        }
        Ok(text)
    }

    fn literal(&mut self) -> Result<Vec<u8>> {
        let length: Option<usize> = number(self.take_while(|byte| byte.is_ascii_digit()));
        let length = length.filter(|_| self.skip(b'}'));
        let content = length.and_then(|length| self.rest.split_off(..length));
        content
            .map(<[u8]>::to_vec)
            .ok_or_else(|| ClientError::protocol("malformed literal"))
    }

    /// Consumes `expected` if it is next.
    fn skip(&mut self, expected: u8) -> bool {
        self.rest.first() == Some(&expected) && self.rest.split_off_first().is_some()
    }

    fn take_while(&mut self, is_wanted: impl Fn(u8) -> bool) -> &'a [u8] {
        let length = self.rest.iter().take_while(|byte| is_wanted(**byte)).count();
        let (taken, rest) = self.rest.split_at(length);
        self.rest = rest;
        taken
    }
}
