//! A client's side of LDAP for tests: encodes requests, and decodes responses. It panics on anything malformed.

use std::collections::BTreeMap;

use bytes::BytesMut;

use crate::ber::{BOOLEAN, ENUMERATED, Header, INTEGER, Malformed, OCTETS, Reader, SEQUENCE, SET};
use crate::ber::{put_bytes, put_nested, put_number, text};
use crate::response::put_message;
use crate::{Scope, oid};

/// The message `id` with one operation.
pub fn message(id: u32, tag: u8, fill: impl FnOnce(&mut BytesMut)) -> Vec<u8> {
    let mut out = BytesMut::new();
    put_message(&mut out, id, |out| put_nested(out, tag, fill));
    out.to_vec()
}

/// A simple bind.
pub fn bind(id: u32, name: &str, password: impl AsRef<[u8]>) -> Vec<u8> {
    message(id, 0x60, |out| {
        put_number(out, INTEGER, 3);
        put_bytes(out, OCTETS, name);
        put_bytes(out, 0x80, password);
    })
}

/// An extended operation without a value.
pub fn extended(id: u32, name: &str) -> Vec<u8> {
    message(id, 0x77, |out| put_bytes(out, 0x80, name))
}

/// A Password Modify. Empty fields are left out.
pub fn password_modify(id: u32, user: &str, old: &str, new: &str) -> Vec<u8> {
    let fields = [(0x80, user), (0x81, old), (0x82, new)]
        .into_iter()
        .filter(|(_, field)| !field.is_empty());
    message(id, 0x77, |out| {
        put_bytes(out, 0x80, oid::PASSWORD_MODIFY);
        put_nested(out, 0x81, |out| {
            put_nested(out, SEQUENCE, |out| {
                fields.for_each(|(tag, field)| put_bytes(out, tag, field))
            });
        });
    })
}

/// A search with a filter in the syntax of RFC 4515. Each of `controls` is a name, whether it is critical, and a value.
pub fn search(
    id: u32,
    base: &str,
    scope: Scope,
    filter: &str,
    attributes: &[&str],
    controls: &[(&str, bool, &[u8])],
) -> Vec<u8> {
    let mut out = BytesMut::new();
    put_message(&mut out, id, |out| {
        put_nested(out, 0x63, |out| {
            put_bytes(out, OCTETS, base);
            for (tag, number) in [
                (ENUMERATED, scope as u32),
                (ENUMERATED, 0),
                (INTEGER, 0),
                (INTEGER, 0),
                (BOOLEAN, 0),
            ] {
                put_number(out, tag, number);
            }
            assert_eq!(put_filter(out, filter), "");
            put_nested(out, SEQUENCE, |out| {
                attributes.iter().for_each(|name| put_bytes(out, OCTETS, name))
            });
        });
        if !controls.is_empty() {
            put_nested(out, 0xa0, |out| {
                controls.iter().for_each(|control| put_control(out, control))
            });
        }
    });
    out.to_vec()
}

fn put_control(out: &mut BytesMut, &(name, is_critical, value): &(&str, bool, &[u8])) {
    put_nested(out, SEQUENCE, |out| {
        put_bytes(out, OCTETS, name);
        put_number(out, BOOLEAN, is_critical.into());
        put_bytes(out, OCTETS, value);
    });
}

/// Encodes the filter at the start of `filter`, and returns the rest.
fn put_filter<'a>(out: &mut BytesMut, filter: &'a str) -> &'a str {
    let Some(operator) = ["(&", "(|", "(!"].iter().position(|start| filter.starts_with(start)) else {
        let (item, rest) = filter[1..].split_once(')').expect("a closing parenthesis");
        put_item(out, item);
        return rest;
    };
    put_nested(out, 0xa0 + operator as u8, |out| {
        let mut rest = &filter[2..];
        while rest.starts_with('(') {
            rest = put_filter(out, rest);
        }
        &rest[1..]
    })
}

fn put_item(out: &mut BytesMut, item: &str) {
    let (left, value) = item.split_once('=').expect("an equals sign");
    let tag = match left.chars().last() {
        Some('>') => 0xa5,
        Some('<') => 0xa6,
        Some('~') => 0xa8,
        Some(':') => return put_nested(out, 0xa9, |out| put_extensible(out, left, value)),
        _ if value == "*" => return put_bytes(out, 0x87, left),
        _ if value.contains('*') => 0xa4,
        _ => 0xa3,
    };
    put_nested(out, tag, |out| {
        put_bytes(out, OCTETS, left.trim_end_matches(['>', '<', '~']));
        match tag {
            0xa4 => put_nested(out, SEQUENCE, |out| put_substrings(out, value)),
            _ => put_bytes(out, OCTETS, unescape(value)),
        }
    });
}

fn put_substrings(out: &mut BytesMut, pattern: &str) {
    let last = pattern.matches('*').count();
    for (index, part) in pattern.split('*').enumerate().filter(|(_, part)| !part.is_empty()) {
        put_bytes(
            out,
            0x80 + u8::from(index > 0) + u8::from(index == last),
            unescape(part),
        );
    }
}

fn put_extensible(out: &mut BytesMut, left: &str, value: &str) {
    let (attribute, words) = left.split_once(':').expect("a colon");
    if let Some(rule) = words.split(':').find(|word| !["", "dn"].contains(word)) {
        put_bytes(out, 0x81, rule);
    }
    if !attribute.is_empty() {
        put_bytes(out, 0x82, attribute);
    }
    put_bytes(out, 0x83, unescape(value));
    put_number(out, 0x84, words.starts_with("dn:").into());
}

fn unescape(value: &str) -> Vec<u8> {
    let mut parts = value.split('\\');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        bytes.push(u8::from_str_radix(&part[..2], 16).expect("two hex digits"));
        bytes.extend_from_slice(&part.as_bytes()[2..]);
    }
    bytes
}

/// An entry of a search result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// The DN.
    pub dn: String,
    /// The values by attribute name.
    pub attributes: BTreeMap<String, Vec<String>>,
}

/// All responses to one request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reply {
    /// The message id.
    pub id: u32,
    /// The entries that a search has found.
    pub entries: Vec<Entry>,
    /// The result code.
    pub code: u32,
    /// The matched DN.
    pub matched_dn: String,
    /// The diagnostic message.
    pub message: String,
    /// The name or value of an extended response.
    pub extension: String,
}

impl Reply {
    /// Consumes the complete responses of `input` up to one that ends an operation. Returns whether there was one.
    pub fn consume(&mut self, input: &mut BytesMut) -> bool {
        while let Some(header) = Header::read(input)
            .expect("BER")
            .filter(|header| header.end <= input.len())
        {
            let message = input.split_to(header.end);
            if self.read(Reader(&message[header.start..])).expect("a response") {
                return true;
            }
        }
        false
    }

    fn read(&mut self, mut message: Reader<'_>) -> Result<bool, Malformed> {
        self.id = message.number(INTEGER)?;
        let (tag, content) = message.any()?;
        let mut fields = Reader(content);
        if tag == 0x64 {
            self.entries.push(read_entry(fields)?);
            return Ok(false);
        }
        (self.code, self.matched_dn, self.message) = (fields.number(ENUMERATED)?, fields.text()?, fields.text()?);
        self.extension = fields.any().map(|(_, field)| text(field)).unwrap_or_default();
        Ok(true)
    }
}

fn read_entry(mut fields: Reader<'_>) -> Result<Entry, Malformed> {
    let (dn, mut list, mut attributes) = (fields.text()?, fields.sequence()?, BTreeMap::new());
    while !list.is_empty() {
        let mut attribute = list.sequence()?;
        let (name, mut values) = (attribute.text()?, Reader(attribute.required(SET)?));
        let repeated = attributes.insert(name, std::iter::from_fn(|| values.text().ok()).collect());
        assert_eq!(repeated, None);
    }
    Ok(Entry { dn, attributes })
}
