//! Shows the properties of cards and events to the filters of `dav-wire`.

use dav_wire::ContentLine;
use vcard::Property;

/// A property as `dav-wire` reads it.
pub(crate) struct PropertyView<'p>(pub(crate) &'p Property);

impl ContentLine for PropertyView<'_> {
    fn group(&self) -> Option<&str> {
        self.0.group.as_deref()
    }

    fn name(&self) -> &str {
        &self.0.name
    }

    fn parameters(&self) -> impl Iterator<Item = (&str, &str)> {
        (self.0.parameters.iter()).map(|(name, value)| (name.as_str(), value.as_str()))
    }

    fn text(&self) -> String {
        self.0.to_text()
    }
}
