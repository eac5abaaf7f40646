//! The search for a text (RFC 4791 9.7.5, RFC 6352 10.5.4), with its collations (RFC 4790).

use std::borrow::Cow;

use mail_model::collation_key;

use crate::limits::DAV_SEARCH_TEXT_BYTES_MAX;
use crate::protocol::{Protocol, invalid_attribute, is_yes};
use crate::{Element, Refusal};

/// Decides which texts count as equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Collation {
    /// Ignores the case and the composition of all letters. The default of CardDAV.
    Unicode,
    /// Ignores the case of ASCII letters. The default of CalDAV.
    Ascii,
    /// Compares bytes.
    Octet,
}

impl Collation {
    /// Every collation, for `supported-collation-set`.
    pub const ALL: [Self; 3] = [Self::Unicode, Self::Ascii, Self::Octet];

    /// Its registered name.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Unicode => "i;unicode-casemap",
            Self::Ascii => "i;ascii-casemap",
            Self::Octet => "i;octet",
        }
    }

    fn parse(name: Option<&str>, protocol: Protocol) -> Result<Self, Refusal> {
        let Some(name) = name.filter(|name| *name != "default") else {
            return Ok(match protocol {
                Protocol::CardDav => Self::Unicode,
                Protocol::CalDav => Self::Ascii,
            });
        };
        let known = Self::ALL.into_iter().find(|known| known.name() == name);
        known.ok_or_else(|| {
            Refusal::new(403, "the server does not know this collation").violating(protocol.name("supported-collation"))
        })
    }

    fn key(self, text: &str) -> Cow<'_, str> {
        match self {
            Self::Unicode => collation_key(text).into(),
            Self::Ascii => text.to_ascii_uppercase().into(),
            Self::Octet => text.into(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MatchType {
    Contains,
    Equals,
    StartsWith,
    EndsWith,
}

impl MatchType {
    fn of(element: &Element) -> Result<Self, Refusal> {
        match element.attribute("match-type") {
            None | Some("contains") => Ok(Self::Contains),
            Some("equals") => Ok(Self::Equals),
            Some("starts-with") => Ok(Self::StartsWith),
            Some("ends-with") => Ok(Self::EndsWith),
            Some(_) => Err(invalid_attribute("match-type")),
        }
    }

    fn holds(self, value: &str, key: &str) -> bool {
        match self {
            Self::Contains => value.contains(key),
            Self::Equals => value == key,
            Self::StartsWith => value.starts_with(key),
            Self::EndsWith => value.ends_with(key),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TextMatch {
    collation: Collation,
    /// The text in the form of its collation.
    key: String,
    match_type: MatchType,
    is_negated: bool,
}

impl TextMatch {
    /// Reads `text-match`.
    pub(crate) fn parse(element: &Element, protocol: Protocol) -> Result<Self, Refusal> {
        ensure_short(element).map_err(|refusal| protocol.too_complex(refusal.text))?;
        let match_type = MatchType::of(element)?;
        let collation = Collation::parse(element.attribute("collation"), protocol)?;
        Ok(Self {
            collation,
            key: collation.key(&element.text).into_owned(),
            match_type,
            is_negated: is_yes(element, "negate-condition")?,
        })
    }

    /// Reads the text of a search for principals, which ignores case (RFC 3744 9.4).
    pub(crate) fn caseless(element: &Element) -> Result<Self, Refusal> {
        ensure_short(element)?;
        Ok(Self {
            collation: Collation::Unicode,
            key: collation_key(element.text.trim()),
            match_type: MatchType::of(element)?,
            is_negated: false,
        })
    }

    /// Whether one of the values matches, or none if it is negated.
    pub(crate) fn matches(&self, values: impl IntoIterator<Item = impl AsRef<str>>) -> bool {
        let mut values = values.into_iter();
        values.any(|value| self.match_type.holds(&self.collation.key(value.as_ref()), &self.key)) != self.is_negated
    }
}

fn ensure_short(element: &Element) -> Result<(), Refusal> {
    let too_long = || Refusal::bad_request(format!("a text has more than {DAV_SEARCH_TEXT_BYTES_MAX} bytes"));
    (element.text.len() <= DAV_SEARCH_TEXT_BYTES_MAX)
        .then_some(())
        .ok_or_else(too_long)
}
