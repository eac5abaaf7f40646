//! Distinguished names: parsing, comparing and escaping (RFC 4514).
//!
//! Like slapd, the parser also accepts what older standards allowed: spaces around separators, `;` for `,`, and quoted values.

use std::fmt;
use std::hash::{Hash, Hasher};

use crate::fold;
use crate::limits::DN_BYTES_MAX;
use crate::schema::Attribute;

/// A distinguished name. Two are equal if they name the same entry, however they are spelled.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Dn {
    /// The entry's own RDN comes first.
    pub(crate) rdns: Vec<Rdn>,
}

/// The parts of an RDN, ordered by attribute and folded value. Nearly all have one.
pub(crate) type Rdn = Vec<Part>;

/// An attribute and its value in an RDN.
#[derive(Clone, Debug)]
pub(crate) struct Part {
    /// The attribute's first name, in lower case.
    pub(crate) attribute: String,
    pub(crate) value: String,
    pub(crate) folded: String,
}

/// Why a text is not a DN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidDn {
    /// The text is longer than the limit.
    #[error("the DN is too long")]
    TooLong,
    /// An attribute type or its `=` is missing or malformed.
    #[error("each part of a DN must have the form attribute=value")]
    BadAttribute,
    /// A value is empty, is escaped wrongly, or is not UTF-8.
    #[error("a value in the DN is empty or is not escaped correctly")]
    BadValue,
}

impl Dn {
    /// Parses a DN. The empty text is the DN of the root DSE.
    ///
    /// # Errors
    /// When the text is not a DN.
    pub fn parse(text: &str) -> Result<Self, InvalidDn> {
        if text.len() > DN_BYTES_MAX {
            return Err(InvalidDn::TooLong);
        }
        let (mut rest, mut rdns, mut rdn) = (text.trim_start_matches(' '), Vec::new(), Rdn::new());
        let mut expects_part = !rest.is_empty();
        while expects_part {
            let (attribute, after) = rest.split_once('=').ok_or(InvalidDn::BadAttribute)?;
            let attribute = parse_attribute(attribute)?;
            let (value, after) = parse_value(after.trim_start_matches(' ')).ok_or(InvalidDn::BadValue)?;
            rdn.push(Part::new(attribute, value));
            if !after.starts_with('+') {
                rdn.sort_by(|a, b| a.key().cmp(&b.key()));
                rdns.push(std::mem::take(&mut rdn));
            }
            (expects_part, rest) = (!after.is_empty(), after.get(1..).unwrap_or_default());
        }
        Ok(Self { rdns })
    }

    /// The attribute type, in lower case, and the unescaped value of the first RDN. `None` for the empty DN.
    #[must_use]
    pub fn first(&self) -> Option<(&str, &str)> {
        let part = self.rdns.first()?.first()?;
        Some((&part.attribute, &part.value))
    }

    /// A text that two DNs share exactly if they are equal. As a key it takes far less memory than the DN.
    #[must_use]
    pub fn normalized(&self) -> String {
        self.spell(|part| &part.folded)
    }

    fn spell(&self, value: fn(&Part) -> &String) -> String {
        let spell = |part: &Part| format!("{}={}", part.attribute, escape_dn_value(value(part)));
        let rdns = self
            .rdns
            .iter()
            .map(|rdn| Vec::from_iter(rdn.iter().map(spell)).join("+"));
        Vec::from_iter(rdns).join(",")
    }

    /// The DN of the child `attribute=value`.
    pub(crate) fn child(&self, attribute: &str, value: &str) -> Self {
        let mut rdns = vec![vec![Part::new(attribute.to_owned(), value.to_owned())]];
        rdns.extend_from_slice(&self.rdns);
        Self { rdns }
    }

    /// The RDNs that precede `ancestor`, if this DN is `ancestor` or lies below it.
    pub(crate) fn below(&self, ancestor: &Self) -> Option<&[Rdn]> {
        self.rdns.strip_suffix(ancestor.rdns.as_slice())
    }
}

impl fmt::Display for Dn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.spell(|part| &part.value))
    }
}

impl Part {
    fn new(attribute: String, value: String) -> Self {
        let folded = fold::case_ignore(&value);
        Self {
            attribute,
            value,
            folded,
        }
    }

    fn key(&self) -> (&str, &str) {
        (&self.attribute, &self.folded)
    }
}

impl PartialEq for Part {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl Eq for Part {}

impl Hash for Part {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.key().hash(state);
    }
}

fn parse_attribute(text: &str) -> Result<String, InvalidDn> {
    let text = text.trim_matches(' ');
    let is_name = text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    let is_number = |number: &str| !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit());
    if !is_name && !text.split('.').all(is_number) {
        return Err(InvalidDn::BadAttribute);
    }
    Ok(Attribute::named(text)
        .map_or(text, |attribute| attribute.name())
        .to_ascii_lowercase())
}

/// Returns the value at the start of `text`, and the rest, which is empty or starts with a separator.
fn parse_value(text: &str) -> Option<(String, &str)> {
    let (value, rest) = match text.as_bytes().first()? {
        b'#' => parse_ber(&text[1..])?,
        b'"' => {
            let (value, rest) = parse_string(&text[1..], b"\"", b"")?;
            (value, rest.strip_prefix('"')?)
        }
        _ => parse_string(text, b",;+", b"\"<>\0")?,
    };
    let rest = rest.trim_start_matches(' ');
    let is_valid = !value.is_empty() && (rest.is_empty() || rest.starts_with([',', ';', '+']));
    Some((String::from_utf8(value).ok().filter(|_| is_valid)?, rest))
}

/// Unescapes `text` up to one of the bytes `ends`, without trailing spaces that are not escaped.
fn parse_string<'a>(text: &'a str, ends: &[u8], forbidden: &[u8]) -> Option<(Vec<u8>, &'a str)> {
    let (mut rest, mut value, mut significant) = (text.as_bytes(), Vec::new(), 0);
    while let Some(&first) = rest.first().filter(|byte| !ends.contains(byte)) {
        let (byte, length) = match *rest {
            [b'\\', special, ..] if b" \"#+,;<=>\\".contains(&special) => (special, 2),
            [b'\\', ..] => (hex::decode(rest.get(1..3)?).ok()?[0], 3),
            _ if forbidden.contains(&first) => return None,
            _ => (first, 1),
        };
        value.push(byte);
        if first != b' ' {
            significant = value.len();
        }
        rest = &rest[length..];
    }
    value.truncate(significant);
    Some((value, &text[text.len() - rest.len()..]))
}

/// Decodes the hex form of a short OCTET STRING, UTF8String, PrintableString or IA5String.
fn parse_ber(text: &str) -> Option<(Vec<u8>, &str)> {
    let (digits, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_hexdigit).count());
    let bytes = hex::decode(digits).ok()?;
    match &bytes[..] {
        [0x04 | 0x0c | 0x13 | 0x16, length @ 0..0x80, value @ ..] if value.len() == usize::from(*length) => {
            Some((value.to_vec(), rest))
        }
        _ => None,
    }
}

/// Escapes an attribute value for use in a DN.
#[must_use]
pub fn escape_dn_value(value: &str) -> String {
    let mut escaped = Vec::with_capacity(value.len());
    push_escaped(&mut escaped, value.as_bytes());
    String::from_utf8_lossy(&escaped).into_owned()
}

/// Escapes in hex, as slapd does, so that clients which split a DN at commas still work.
pub(crate) fn push_escaped(out: &mut Vec<u8>, value: &[u8]) {
    for (index, &byte) in value.iter().enumerate() {
        let is_special = match byte {
            b'"' | b'+' | b',' | b';' | b'<' | b'=' | b'>' | b'\\' | 0..0x20 => true,
            b'#' => index == 0,
            b' ' => index == 0 || index + 1 == value.len(),
            _ => false,
        };
        if is_special {
            out.extend_from_slice(format!("\\{byte:02X}").as_bytes())
        } else {
            out.push(byte)
        }
    }
}
