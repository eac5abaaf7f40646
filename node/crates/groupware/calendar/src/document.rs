//! One `VCALENDAR`. Its events and tasks are its *items*: a series, and the overrides of single instances.

use std::fmt;
use std::ops::{Deref, DerefMut};

use crate::error::Result;
use crate::{Component, Kind, raw_property};

/// `Display` gives its bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Calendar(Component);

impl Calendar {
    /// An empty calendar with `VERSION` and `PRODID`.
    #[must_use]
    pub fn new() -> Self {
        let mut root = Component::new("VCALENDAR");
        root.push(raw_property("VERSION", "2.0"));
        root.push(raw_property("PRODID", "-//Holdfast//Calendar//EN"));
        Self(root)
    }

    /// Reads the structure. [`crate::Expander::check`] says whether it can be stored.
    ///
    /// # Errors
    /// If it exceeds a limit, or is not one calendar of properly nested components.
    pub fn parse(text: &str) -> Result<Self> {
        Component::parse(text, "VCALENDAR").map(Self)
    }

    /// Its events and tasks.
    pub fn items(&self) -> impl Iterator<Item = &Component> {
        self.0.components().filter(|component| Kind::of(component).is_some())
    }

    /// The same, for editing.
    pub fn items_mut(&mut self) -> impl Iterator<Item = &mut Component> {
        self.0
            .components_mut()
            .filter(|component| Kind::of(component).is_some())
    }

    /// The item without `RECURRENCE-ID`, or else the first one.
    #[must_use]
    pub fn main(&self) -> Option<&Component> {
        let series = self.items().find(|item| item.first("RECURRENCE-ID").is_none());
        series.or_else(|| self.items().next())
    }

    /// The UID of [`Self::main`].
    #[must_use]
    pub fn uid(&self) -> Option<String> {
        self.main()?.text("UID")
    }

    /// The `VTIMEZONE` with this name, in any letter case.
    pub(crate) fn zone(&self, name: &str) -> Option<&Component> {
        let mut zones = self.0.components().filter(|component| component.name() == "VTIMEZONE");
        zones.find(|zone| zone.text("TZID").is_some_and(|other| other.eq_ignore_ascii_case(name)))
    }
}

impl Default for Calendar {
    fn default() -> Self {
        Self::new()
    }
}

impl Deref for Calendar {
    type Target = Component;

    fn deref(&self) -> &Component {
        &self.0
    }
}

impl DerefMut for Calendar {
    fn deref_mut(&mut self) -> &mut Component {
        &mut self.0
    }
}

impl fmt::Display for Calendar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}
