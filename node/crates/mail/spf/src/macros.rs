//! Parses and expands macros (RFC 7208 section 7).

use std::net::IpAddr;

use mail_model::DOMAIN_BYTES_MAX;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::Sender;

/// A `macro-string`.
pub(crate) struct MacroString<'t>(Vec<Piece<'t>>);

enum Piece<'t> {
    Literal(&'t str),
    /// The expansion of `%%`, `%_` or `%-`.
    Escape(&'static str),
    Macro(Macro<'t>),
}

/// The content of `%{...}`.
struct Macro<'t> {
    variable: Variable,
    /// An upper-case letter requests URL escaping.
    is_escaped: bool,
    /// How many parts are kept, from the right.
    parts: usize,
    is_reversed: bool,
    delimiters: &'t str,
}

/// The macro letters. `c`, `r` and `t` are legal only in the text of an explanation, never in a record.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Variable {
    Sender,
    LocalPart,
    SenderDomain,
    Domain,
    Address,
    ValidatedName,
    Family,
    Hello,
}

/// The values of the variables.
pub(crate) struct Values<'a> {
    pub(crate) sender: Sender<'a>,
    /// The domain of the current record.
    pub(crate) domain: &'a str,
    pub(crate) validated_name: &'a str,
}

impl<'t> MacroString<'t> {
    /// `None` for a syntax error.
    pub(crate) fn parse(mut text: &'t str) -> Option<Self> {
        if !text.bytes().all(|byte| byte.is_ascii_graphic()) {
            return None;
        }
        let mut pieces = Vec::new();
        while !text.is_empty() {
            let (piece, rest) = match text.split_at_checked(2) {
                Some(("%%", rest)) => (Piece::Escape("%"), rest),
                Some(("%_", rest)) => (Piece::Escape(" "), rest),
                Some(("%-", rest)) => (Piece::Escape("%20"), rest),
                Some(("%{", rest)) => {
                    let (inner, rest) = rest.split_once('}')?;
                    (Piece::Macro(Macro::parse(inner)?), rest)
                }
                _ if text.starts_with('%') => return None,
                _ => {
                    let (literal, rest) = text.split_at(text.find('%').unwrap_or(text.len()));
                    (Piece::Literal(literal), rest)
                }
            };
            pieces.push(piece);
            text = rest;
        }
        Some(Self(pieces))
    }

    /// Parses a `domain-spec`, which ends with a macro or a top-level label.
    pub(crate) fn domain(text: &'t str) -> Option<Self> {
        let parsed = Self::parse(text)?;
        if let Piece::Literal(end) = parsed.0.last()? {
            let (_, label) = end.strip_suffix('.').unwrap_or(end).rsplit_once('.')?;
            return is_top_label(label).then_some(parsed);
        }
        Some(parsed)
    }

    pub(crate) fn uses(&self, variable: Variable) -> bool {
        let uses_variable = |piece: &Piece<'_>| matches!(piece, Piece::Macro(item) if item.variable == variable);
        self.0.iter().any(uses_variable)
    }

    /// Returns the name to look up: in lower case, without a final dot, and truncated from the left to fit (section 7.3).
    pub(crate) fn expand(&self, values: &Values<'_>) -> String {
        let mut text = String::new();
        for piece in &self.0 {
            match piece {
                Piece::Literal(literal) => text.push_str(literal),
                Piece::Escape(meaning) => text.push_str(meaning),
                Piece::Macro(item) => text.push_str(&item.expand(values)),
            }
        }
        let mut name = text.strip_suffix('.').unwrap_or(&text);
        while name.len() > DOMAIN_BYTES_MAX {
            name = name.split_once('.').map_or("", |(_, rest)| rest);
        }
        name.to_ascii_lowercase()
    }
}

fn is_top_label(label: &str) -> bool {
    label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
        && label.contains(|c: char| !c.is_ascii_digit())
        && !label.starts_with('-')
        && !label.ends_with('-')
}

impl<'t> Macro<'t> {
    fn parse(text: &'t str) -> Option<Self> {
        let (letter, rest) = text.split_at_checked(1)?;
        let variable = match letter.to_ascii_lowercase().as_str() {
            "s" => Variable::Sender,
            "l" => Variable::LocalPart,
            "o" => Variable::SenderDomain,
            "d" => Variable::Domain,
            "i" => Variable::Address,
            "p" => Variable::ValidatedName,
            "v" => Variable::Family,
            "h" => Variable::Hello,
            _ => return None,
        };
        let (digits, rest) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
        // A missing or overflowing number keeps all parts.
        let parts = digits.parse().unwrap_or(usize::MAX);
        let delimiters = rest.strip_prefix(['r', 'R']).unwrap_or(rest);
        (parts > 0 && delimiters.chars().all(|c| ".-+,/_=".contains(c))).then(|| Self {
            variable,
            is_escaped: letter.bytes().all(|letter| letter.is_ascii_uppercase()),
            parts,
            is_reversed: delimiters.len() < rest.len(),
            delimiters: if delimiters.is_empty() { "." } else { delimiters },
        })
    }

    fn expand(&self, values: &Values<'_>) -> String {
        let value = values.get(self.variable);
        let mut parts = Vec::from_iter(value.split(|c| self.delimiters.contains(c)));
        if self.is_reversed {
            parts.reverse();
        }
        let joined = parts[parts.len().saturating_sub(self.parts)..].join(".");
        if self.is_escaped { url_escaped(&joined) } else { joined }
    }
}

impl Values<'_> {
    fn get(&self, variable: Variable) -> String {
        let sender = &self.sender;
        match (variable, sender.client) {
            (Variable::Sender, _) => format!("{}@{}", sender.local, sender.domain),
            (Variable::LocalPart, _) => sender.local.to_owned(),
            (Variable::SenderDomain, _) => sender.domain.to_owned(),
            (Variable::Domain, _) => self.domain.to_owned(),
            (Variable::ValidatedName, _) => self.validated_name.to_owned(),
            (Variable::Hello, _) => sender.hello.to_owned(),
            (Variable::Family, IpAddr::V4(_)) => "in-addr".to_owned(),
            (Variable::Family, IpAddr::V6(_)) => "ip6".to_owned(),
            (Variable::Address, IpAddr::V4(client)) => client.to_string(),
            (Variable::Address, IpAddr::V6(client)) => {
                let nibbles = client
                    .octets()
                    .map(|octet| format!("{:x}.{:x}", octet >> 4, octet & 0xf));
                nibbles.join(".")
            }
        }
    }
}

/// Escapes all but the unreserved characters of RFC 3986.
fn url_escaped(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(text, ESCAPED).to_string()
}
