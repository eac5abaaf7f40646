//! `calendar-data` in a request: the form and the parts of each object that a report returns (RFC 4791 9.6).

use super::{Precondition, TimeRange};
use crate::content_line::ensure_few_parts;
use crate::protocol::{Protocol, name_attribute};
use crate::{Element, LineParts, Name, Refusal};

const PROTOCOL: Protocol = Protocol::CalDav;

/// What a report returns of each object. `parts` applies last.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CalendarData {
    /// The form of a series.
    pub recurrences: Recurrences,
    /// Only FREEBUSY values that overlap this range are returned (9.6.7).
    pub free_busy_range: Option<TimeRange>,
    /// The parts of the VCALENDAR.
    pub parts: ComponentParts,
}

/// How a series is returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recurrences {
    /// As it is stored.
    Stored,
    /// As one component for each instance in the range, in UTC and without rules or VTIMEZONE (9.6.5).
    Expanded(TimeRange),
    /// With only those overrides whose former or present time overlaps the range (9.6.6).
    Limited(TimeRange),
}

/// The parts of a component that a report returns (9.6.1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComponentParts {
    /// Its properties.
    pub lines: LineParts,
    /// By their names in upper case. `None` for all, each of them whole.
    components: Option<Vec<(String, ComponentParts)>>,
}

static WHOLE: ComponentParts = ComponentParts {
    lines: LineParts::ALL,
    components: None,
};

impl CalendarData {
    /// Its element.
    pub const NAME: Name<'static> = Name::caldav("calendar-data");

    /// Reads the element.
    ///
    /// # Errors
    /// 400, and 403 for another format than iCalendar 2.0.
    pub fn parse(element: &Element) -> Result<Self, Refusal> {
        ensure_icalendar(element.attribute("content-type"))?;
        if !matches!(element.attribute("version"), None | Some("2.0")) {
            return Err(Precondition::SupportedData.refusal("the server has iCalendar only in version 2.0"));
        }
        ensure_few_parts(element)?;
        let range = |local| {
            element
                .child(Name::caldav(local))
                .map(TimeRange::parse_closed)
                .transpose()
        };
        let recurrences = match (range("expand")?, range("limit-recurrence-set")?) {
            (None, None) => Recurrences::Stored,
            (Some(range), None) => Recurrences::Expanded(range),
            (None, Some(range)) => Recurrences::Limited(range),
            _ => {
                return Err(Refusal::bad_request(
                    "expand and limit-recurrence-set exclude each other",
                ));
            }
        };
        let parts = match element.child(Name::caldav("comp")).map(named_parts).transpose()? {
            None => WHOLE.clone(),
            Some((name, parts)) if name == "VCALENDAR" => parts,
            Some(_) => return Err(Refusal::bad_request("the outermost comp is not VCALENDAR")),
        };
        Ok(Self {
            recurrences,
            free_busy_range: range("limit-freebusy-set")?,
            parts,
        })
    }

    /// Whether it asks for the stored bytes.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.recurrences == Recurrences::Stored && self.free_busy_range.is_none() && self.parts == WHOLE
    }
}

impl ComponentParts {
    /// The parts of a component inside this one, whose name is given in upper case. `None` if it is left out.
    #[must_use]
    pub fn component(&self, name: &str) -> Option<&Self> {
        let Some(listed) = &self.components else {
            return Some(&WHOLE);
        };
        listed.iter().find(|(other, _)| other == name).map(|(_, parts)| parts)
    }
}

/// Reads `comp`. An empty one stands for the whole component, like VTIMEZONE in the example of 7.8.1.
fn named_parts(element: &Element) -> Result<(String, ComponentParts), Refusal> {
    let has = |local| PROTOCOL.has_child(element, local);
    let is_empty = !["allprop", "prop", "allcomp", "comp"].into_iter().any(has);
    let mut parts = WHOLE.clone();
    if !is_empty && !has("allprop") {
        parts.lines = LineParts::listed_in(element, PROTOCOL)?;
    }
    if !is_empty && !has("allcomp") {
        parts.components = Some(PROTOCOL.read_all(element, "comp", named_parts)?);
    }
    Ok((name_attribute(element)?, parts))
}

/// Checks a media type, which may be absent.
///
/// # Errors
/// 403.
pub fn ensure_icalendar(media_type: Option<&str>) -> Result<(), Refusal> {
    let essence = media_type.and_then(|text| text.split(';').next());
    if essence.is_some_and(|essence| !essence.trim().eq_ignore_ascii_case("text/calendar")) {
        return Err(Precondition::SupportedData.refusal("the media type is not text/calendar"));
    }
    Ok(())
}
