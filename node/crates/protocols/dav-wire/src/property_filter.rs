//! `prop-filter` and `param-filter` (RFC 4791 9.7.2 and 9.7.3, RFC 6352 10.5.1 and 10.5.2). They work on any property and parameter.

use crate::content_line::PropertyName;
use crate::protocol::{Protocol, combine, name_attribute};
use crate::text_match::TextMatch;
use crate::{ContentLine, Element, Refusal};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PropertyFilter {
    property: PropertyName,
    pub(crate) is_not_defined: bool,
    needs_all: bool,
    texts: Vec<TextMatch>,
    parameters: Vec<ParameterFilter>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct ParameterFilter {
    /// In upper case.
    name: String,
    is_not_defined: bool,
    text: Option<TextMatch>,
}

impl PropertyFilter {
    pub(crate) fn parse(element: &Element, protocol: Protocol) -> Result<Self, Refusal> {
        Ok(Self {
            property: PropertyName::of(element)?,
            is_not_defined: protocol.has_child(element, "is-not-defined"),
            needs_all: protocol.needs_all(element)?,
            texts: protocol.read_all(element, "text-match", |it| TextMatch::parse(it, protocol))?,
            parameters: protocol.read_all(element, "param-filter", |it| ParameterFilter::parse(it, protocol))?,
        })
    }

    /// The name of its property, in upper case.
    pub(crate) fn name(&self) -> &str {
        &self.property.name
    }

    /// Whether a card or a component with these properties matches.
    pub(crate) fn matches(&self, mut lines: impl Iterator<Item = impl ContentLine>) -> bool {
        if self.is_not_defined {
            return !lines.any(|line| self.property.matches(&line));
        }
        lines.any(|line| self.accepts(&line))
    }

    /// Whether this one property has the name and meets the conditions.
    pub(crate) fn accepts(&self, line: &impl ContentLine) -> bool {
        let is_empty = self.texts.is_empty() && self.parameters.is_empty();
        let texts = self.texts.iter().map(|text| text.matches([line.text()]));
        let parameters = self.parameters.iter().map(|filter| filter.matches(line));
        self.property.matches(line) && (is_empty || combine(self.needs_all, texts.chain(parameters)))
    }

    /// False if a component whose property has this value cannot match, whatever the parameters are.
    pub(crate) fn may_accept(&self, value: &str) -> bool {
        self.is_not_defined || !self.needs_all || self.texts.iter().all(|text| text.matches([value]))
    }
}

impl ParameterFilter {
    fn parse(element: &Element, protocol: Protocol) -> Result<Self, Refusal> {
        let text = element.child(protocol.name("text-match"));
        Ok(Self {
            name: name_attribute(element)?,
            is_not_defined: protocol.has_child(element, "is-not-defined"),
            text: text.map(|it| TextMatch::parse(it, protocol)).transpose()?,
        })
    }

    fn matches(&self, line: &impl ContentLine) -> bool {
        let named = line.parameters().filter(|(name, _)| *name == self.name);
        let mut values = named.map(|(_, value)| value).peekable();
        if values.peek().is_none() {
            return self.is_not_defined;
        }
        !self.is_not_defined && self.text.as_ref().is_none_or(|text| text.matches(values))
    }
}
