//! What the filters and reports of CardDAV and CalDAV share. Both use the same elements, each in its own namespace.

use crate::limits::DAV_FILTER_TESTS_MAX;
use crate::{Element, Name, Refusal};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Protocol {
    CardDav,
    CalDav,
}

impl Protocol {
    pub(crate) fn name(self, local: &str) -> Name<'_> {
        match self {
            Self::CardDav => Name::carddav(local),
            Self::CalDav => Name::caldav(local),
        }
    }

    pub(crate) fn has_child(self, parent: &Element, local: &str) -> bool {
        parent.child(self.name(local)).is_some()
    }

    /// Reads the children of `parent` that have this name.
    pub(crate) fn read_all<T>(
        self,
        parent: &Element,
        local: &str,
        parse: impl Fn(&Element) -> Result<T, Refusal>,
    ) -> Result<Vec<T>, Refusal> {
        parent.all(self.name(local)).map(parse).collect()
    }

    /// Whether all conditions of a filter have to hold. In CalDAV, the attribute `test` is an extension by CalendarServer.
    pub(crate) fn needs_all(self, filter: &Element) -> Result<bool, Refusal> {
        needs_all(filter, self == Self::CalDav)
    }

    pub(crate) fn ensure_few_conditions(self, filter: &Element) -> Result<(), Refusal> {
        if filter.count_descendants() > DAV_FILTER_TESTS_MAX {
            return Err(self.too_complex(format!("the filter has more than {DAV_FILTER_TESTS_MAX} conditions")));
        }
        Ok(())
    }

    pub(crate) fn too_complex(self, text: String) -> Refusal {
        Refusal::new(403, text).violating(self.name("supported-filter"))
    }
}

/// Reads the attribute `test`.
pub(crate) fn needs_all(element: &Element, default: bool) -> Result<bool, Refusal> {
    match element.attribute("test") {
        None => Ok(default),
        Some("anyof") => Ok(false),
        Some("allof") => Ok(true),
        Some(_) => Err(invalid_attribute("test")),
    }
}

/// Whether all results are true, or one of them if not all are needed.
pub(crate) fn combine(needs_all: bool, mut results: impl Iterator<Item = bool>) -> bool {
    if needs_all {
        results.all(|it| it)
    } else {
        results.any(|it| it)
    }
}

/// Reads an attribute that is `yes` or `no`.
pub(crate) fn is_yes(element: &Element, attribute: &str) -> Result<bool, Refusal> {
    match element.attribute(attribute) {
        None | Some("no") => Ok(false),
        Some("yes") => Ok(true),
        Some(_) => Err(invalid_attribute(attribute)),
    }
}

/// The attribute `name`, in upper case.
pub(crate) fn name_attribute(element: &Element) -> Result<String, Refusal> {
    let name = element.attribute("name").filter(|name| !name.is_empty());
    name.map(str::to_ascii_uppercase)
        .ok_or_else(|| invalid_attribute("name"))
}

pub(crate) fn invalid_attribute(attribute: &str) -> Refusal {
    Refusal::bad_request(format!("the attribute {attribute} is absent or has an unknown value"))
}
