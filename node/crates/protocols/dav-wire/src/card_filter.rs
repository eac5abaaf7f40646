//! The filter of `addressbook-query` (RFC 6352 10.5).

use crate::property_filter::PropertyFilter;
use crate::protocol::{Protocol, combine};
use crate::{ContentLine, Element, Refusal};

/// The conditions that a card has to meet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CardFilter {
    needs_all: bool,
    properties: Vec<PropertyFilter>,
}

impl CardFilter {
    /// Reads `filter`. `None` if it has no conditions, so that all cards match.
    ///
    /// # Errors
    /// 400, and 403 for an unknown collation or a filter beyond the limits.
    pub fn parse(element: &Element) -> Result<Option<Self>, Refusal> {
        let protocol = Protocol::CardDav;
        protocol.ensure_few_conditions(element)?;
        let filter = Self {
            needs_all: protocol.needs_all(element)?,
            properties: protocol.read_all(element, "prop-filter", |it| PropertyFilter::parse(it, protocol))?,
        };
        Ok(Some(filter).filter(|filter| !filter.properties.is_empty()))
    }

    /// Whether a card with these properties matches.
    #[must_use]
    pub fn matches(&self, lines: impl Iterator<Item = impl ContentLine> + Clone) -> bool {
        combine(
            self.needs_all,
            self.properties.iter().map(|it| it.matches(lines.clone())),
        )
    }
}
