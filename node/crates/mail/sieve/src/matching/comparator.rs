//! Comparators (RFC 4790 9, RFC 5051), and the relations of `:value` and `:count` (RFC 5231).

use std::cmp::Ordering;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Comparator {
    Octet,
    AsciiCasemap,
    AsciiNumeric,
    UnicodeCasemap,
}

impl Comparator {
    /// Orders two folded strings.
    pub(super) fn compare(self, value: &[u8], key: &[u8]) -> Ordering {
        match self {
            Self::Octet | Self::AsciiCasemap | Self::UnicodeCasemap => value.cmp(key),
            Self::AsciiNumeric => numeric_key(value).cmp(&numeric_key(key)),
        }
    }
}

/// A string that does not begin with a digit is positive infinity (RFC 4790 9.1.1).
fn numeric_key(text: &[u8]) -> (bool, usize, &[u8]) {
    let digits = &text[..text.iter().take_while(|byte| byte.is_ascii_digit()).count()];
    let significant = &digits[digits.iter().take_while(|digit| **digit == b'0').count()..];
    (digits.is_empty(), significant.len(), significant)
}

/// A relation, as the test that an ordering has to pass.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Relation(pub(super) fn(Ordering) -> bool);

impl Relation {
    pub(crate) const EQUAL: Self = Self(Ordering::is_eq);

    pub(crate) fn parse(name: &str) -> Option<Self> {
        Some(Self(match name.to_ascii_lowercase().as_str() {
            "gt" => Ordering::is_gt,
            "ge" => Ordering::is_ge,
            "lt" => Ordering::is_lt,
            "le" => Ordering::is_le,
            "eq" => Ordering::is_eq,
            "ne" => Ordering::is_ne,
            _ => return None,
        }))
    }
}
