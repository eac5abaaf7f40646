//! The filter of `addressbook-query` (RFC 6352 10.5), with its collations (8.3). It works on any property and parameter.

use std::borrow::Cow;

use dav_wire::{Element, Refusal};
use mail_message::collation_key;
use vcard::{Line, Property, VCard};

use crate::limits::{CARDDAV_FILTER_TESTS_MAX, CARDDAV_SEARCH_TEXT_BYTES_MAX};
use crate::{Result, carddav};

pub(crate) struct Filter {
    needs_all: bool,
    properties: Vec<PropertyFilter>,
}

struct PropertyFilter {
    name: PropertyName,
    is_not_defined: bool,
    needs_all: bool,
    texts: Vec<TextMatch>,
    parameters: Vec<ParameterFilter>,
}

struct ParameterFilter {
    /// In upper case.
    name: String,
    is_not_defined: bool,
    text: Option<TextMatch>,
}

struct TextMatch {
    collation: Collation,
    /// The text in the form of its collation.
    key: String,
    /// Takes a value and the key.
    compare: fn(&str, &str) -> bool,
    is_negated: bool,
}

impl Filter {
    /// `None` for a filter without conditions, which all cards match.
    pub(crate) fn parse(element: &Element) -> Result<Option<Self>> {
        if count_descendants(element) > CARDDAV_FILTER_TESTS_MAX {
            return Err(too_complex(format!(
                "the filter has more than {CARDDAV_FILTER_TESTS_MAX} conditions"
            )));
        }
        let filter = Self {
            needs_all: needs_all(element)?,
            properties: each(element, "prop-filter", PropertyFilter::parse)?,
        };
        Ok(Some(filter).filter(|filter| !filter.properties.is_empty()))
    }

    pub(crate) fn matches(&self, vcard: &str) -> bool {
        let results = |card: VCard| combine(self.needs_all, self.properties.iter().map(|it| it.matches(&card)));
        VCard::parse(vcard).is_ok_and(results)
    }
}

impl PropertyFilter {
    fn parse(element: &Element) -> Result<Self> {
        Ok(Self {
            name: PropertyName::of(element)?,
            is_not_defined: element.child(carddav("is-not-defined")).is_some(),
            needs_all: needs_all(element)?,
            texts: each(element, "text-match", TextMatch::parse)?,
            parameters: each(element, "param-filter", ParameterFilter::parse)?,
        })
    }

    fn matches(&self, card: &VCard) -> bool {
        let mut properties = card
            .lines()
            .iter()
            .map(Line::property)
            .filter(|it| self.name.matches(it));
        if self.is_not_defined {
            return properties.next().is_none();
        }
        let is_empty = self.texts.is_empty() && self.parameters.is_empty();
        properties.any(|property| {
            let texts = self.texts.iter().map(|text| text.matches([&*property.to_text()]));
            let parameters = self.parameters.iter().map(|filter| filter.matches(property));
            is_empty || combine(self.needs_all, texts.chain(parameters))
        })
    }
}

impl ParameterFilter {
    fn parse(element: &Element) -> Result<Self> {
        Ok(Self {
            name: name_attribute(element)?,
            is_not_defined: element.child(carddav("is-not-defined")).is_some(),
            text: element.child(carddav("text-match")).map(TextMatch::parse).transpose()?,
        })
    }

    fn matches(&self, property: &Property) -> bool {
        let values = || property.parameter(&self.name);
        match values().next() {
            None => self.is_not_defined,
            Some(_) => !self.is_not_defined && self.text.as_ref().is_none_or(|text| text.matches(values())),
        }
    }
}

impl TextMatch {
    fn parse(element: &Element) -> Result<Self> {
        if element.text.len() > CARDDAV_SEARCH_TEXT_BYTES_MAX {
            return Err(too_complex(format!(
                "a text has more than {CARDDAV_SEARCH_TEXT_BYTES_MAX} bytes"
            )));
        }
        let compare: fn(&str, &str) -> bool = match element.attribute("match-type") {
            None | Some("contains") => |value, key| value.contains(key),
            Some("equals") => |value, key| value == key,
            Some("starts-with") => |value, key| value.starts_with(key),
            Some("ends-with") => |value, key| value.ends_with(key),
            Some(_) => return Err(invalid("match-type")),
        };
        let collation = Collation::parse(element.attribute("collation"))?;
        Ok(Self {
            collation,
            key: collation.key(&element.text).into_owned(),
            compare,
            is_negated: is_yes(element, "negate-condition")?,
        })
    }

    /// Whether one of the values matches, or none if it is negated.
    fn matches<'v>(&self, values: impl IntoIterator<Item = &'v str>) -> bool {
        let is_match = |value| (self.compare)(&self.collation.key(value), &self.key);
        values.into_iter().any(is_match) != self.is_negated
    }
}

#[derive(Clone, Copy)]
pub(crate) enum Collation {
    Unicode,
    Ascii,
    Octet,
}

impl Collation {
    pub(crate) const ALL: [Self; 3] = [Self::Unicode, Self::Ascii, Self::Octet];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Unicode => "i;unicode-casemap",
            Self::Ascii => "i;ascii-casemap",
            Self::Octet => "i;octet",
        }
    }

    fn parse(name: Option<&str>) -> Result<Self> {
        let Some(name) = name.filter(|name| *name != "default") else {
            return Ok(Self::Unicode);
        };
        let unknown =
            || Refusal::new(403, "the server does not know this collation").violating(carddav("supported-collation"));
        Self::ALL
            .into_iter()
            .find(|known| known.name() == name)
            .ok_or_else(unknown)
    }

    fn key(self, text: &str) -> Cow<'_, str> {
        match self {
            Self::Unicode => collation_key(text).into(),
            Self::Ascii => text.to_ascii_uppercase().into(),
            Self::Octet => text.into(),
        }
    }
}

/// The name of a vCard property. Without a group, it matches the property in any group.
pub(crate) struct PropertyName {
    group: Option<String>,
    name: String,
}

impl PropertyName {
    pub(crate) fn of(element: &Element) -> Result<Self> {
        let text = name_attribute(element)?;
        let (group, name) = text
            .rsplit_once('.')
            .map_or((None, &*text), |(group, name)| (Some(group), name));
        Ok(Self {
            group: group.map(str::to_owned),
            name: name.to_owned(),
        })
    }

    pub(crate) fn matches(&self, property: &Property) -> bool {
        let has_group = |group: &String| property.group.as_ref().is_some_and(|it| it.eq_ignore_ascii_case(group));
        property.name == self.name && self.group.as_ref().is_none_or(has_group)
    }
}

/// Reads an attribute that is `yes` or `no`.
pub(crate) fn is_yes(element: &Element, attribute: &str) -> Result<bool> {
    match element.attribute(attribute) {
        None | Some("no") => Ok(false),
        Some("yes") => Ok(true),
        Some(_) => Err(invalid(attribute)),
    }
}

fn needs_all(element: &Element) -> Result<bool> {
    match element.attribute("test") {
        None | Some("anyof") => Ok(false),
        Some("allof") => Ok(true),
        Some(_) => Err(invalid("test")),
    }
}

fn name_attribute(element: &Element) -> Result<String> {
    let name = element.attribute("name").filter(|name| !name.is_empty());
    name.map(str::to_ascii_uppercase).ok_or_else(|| invalid("name"))
}

fn each<T>(parent: &Element, name: &str, parse: fn(&Element) -> Result<T>) -> Result<Vec<T>> {
    parent.all(carddav(name)).map(parse).collect()
}

fn combine(needs_all: bool, mut results: impl Iterator<Item = bool>) -> bool {
    if needs_all {
        results.all(|it| it)
    } else {
        results.any(|it| it)
    }
}

fn count_descendants(element: &Element) -> usize {
    element.children.iter().map(|child| 1 + count_descendants(child)).sum()
}

fn invalid(attribute: &str) -> Refusal {
    Refusal::bad_request(format!("the attribute {attribute} is absent or has an unknown value"))
}

fn too_complex(text: String) -> Refusal {
    Refusal::new(403, text).violating(carddav("supported-filter"))
}
