//! The properties of a vCard or of an iCalendar component, and how a request chooses among them (RFC 4791 9.6.4, RFC 6352 10.4.2).

use crate::limits::DAV_PROPERTIES_MAX;
use crate::protocol::{Protocol, is_yes, name_attribute};
use crate::{Element, Refusal};

/// A property of a vCard or of an iCalendar component.
pub trait ContentLine {
    /// The prefix of its name, as in `item1.EMAIL`.
    fn group(&self) -> Option<&str>;
    /// In upper case.
    fn name(&self) -> &str;
    /// Names in upper case, with unescaped values. A parameter with several values is listed once for each.
    fn parameters(&self) -> impl Iterator<Item = (&str, &str)>;
    /// The unescaped value.
    fn text(&self) -> String;
}

/// The name of a property. Without a group, it matches the property in any group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PropertyName {
    group: Option<String>,
    /// In upper case.
    pub(crate) name: String,
}

impl PropertyName {
    pub(crate) fn of(element: &Element) -> Result<Self, Refusal> {
        let text = name_attribute(element)?;
        let (group, name) = text
            .rsplit_once('.')
            .map_or((None, &*text), |(group, name)| (Some(group), name));
        Ok(Self {
            group: group.map(str::to_owned),
            name: name.to_owned(),
        })
    }

    pub(crate) fn matches(&self, line: &impl ContentLine) -> bool {
        let has_group = |group: &str| line.group().is_some_and(|it| it.eq_ignore_ascii_case(group));
        line.name() == self.name && self.group.as_deref().is_none_or(has_group)
    }
}

/// How much of a property a report returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinePart {
    /// All of it.
    Whole,
    /// Its name, its parameters and the colon.
    WithoutValue,
    /// Nothing.
    Omitted,
}

/// The properties that a report returns of a card or a component.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineParts(Option<Vec<(PropertyName, LinePart)>>);

impl LineParts {
    pub(crate) const ALL: Self = Self(None);

    /// Reads the children of `address-data`.
    ///
    /// # Errors
    /// 400.
    pub fn of_address_data(element: &Element) -> Result<Self, Refusal> {
        ensure_few_parts(element)?;
        if !Protocol::CardDav.has_child(element, "prop") {
            return Ok(Self::ALL);
        }
        Self::listed_in(element, Protocol::CardDav)
    }

    pub(crate) fn listed_in(parent: &Element, protocol: Protocol) -> Result<Self, Refusal> {
        let listed = protocol.read_all(parent, "prop", |element| {
            let name = PropertyName::of(element)?;
            if is_yes(element, "novalue")? {
                return Ok((name, LinePart::WithoutValue));
            }
            Ok((name, LinePart::Whole))
        })?;
        Ok(Self(Some(listed)))
    }

    /// Whether every property is returned whole.
    #[must_use]
    pub fn is_all(&self) -> bool {
        self.0.is_none()
    }

    /// How much of this property is returned.
    #[must_use]
    pub fn part_of(&self, line: &impl ContentLine) -> LinePart {
        let Some(listed) = &self.0 else {
            return LinePart::Whole;
        };
        let found = listed.iter().find(|(name, _)| name.matches(line));
        found.map_or(LinePart::Omitted, |(_, part)| *part)
    }
}

/// Checks the size of `address-data` or `calendar-data`.
pub(crate) fn ensure_few_parts(element: &Element) -> Result<(), Refusal> {
    let too_many = || Refusal::bad_request(format!("{} names too many properties", element.name().local));
    (element.count_descendants() <= DAV_PROPERTIES_MAX)
        .then_some(())
        .ok_or_else(too_many)
}
