//! The reports on a calendar (RFC 4791 7.8 to 7.10).

use super::{CalendarFilter, TimeRange};
use crate::limits::DAV_TIME_ZONE_BYTES_MAX;
use crate::{Element, Name, Refusal, Selection};

/// The report that [`crate::Multiget`] reads.
pub const MULTIGET: Name<'static> = Name::caldav("calendar-multiget");

/// The report `calendar-query`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CalendarQuery {
    /// The properties to return.
    pub selection: Selection,
    /// `None` if all objects match.
    pub filter: Option<CalendarFilter>,
    /// The zone of dates and floating times. Without it, that of the calendar applies (7.3).
    pub zone: Option<ClientZone>,
}

impl CalendarQuery {
    /// Its element.
    pub const NAME: Name<'static> = Name::caldav("calendar-query");

    /// Reads the report.
    ///
    /// # Errors
    /// 400, and 403 for a filter that is invalid or beyond the limits.
    pub fn parse(body: &Element) -> Result<Self, Refusal> {
        let filter = body.child(Name::caldav("filter")).map(CalendarFilter::parse);
        let zone = |local| zone_text(body.child(Name::caldav(local)).map_or("", |it| it.text.as_str()));
        let definition = zone("timezone")?.map(ClientZone::Definition);
        let id = zone("timezone-id")?.map(ClientZone::Id);
        Ok(Self {
            selection: Selection::of_report(body)?,
            filter: filter.transpose()?.flatten(),
            zone: definition.or(id),
        })
    }
}

/// A time zone as a client gives it. The caller has to check it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientZone {
    /// An iCalendar object with one VTIMEZONE. Its lines may end without CR. An invalid one violates
    /// [`super::Precondition::ValidData`].
    Definition(String),
    /// A TZID (RFC 7809). An unknown one violates [`super::Precondition::ValidTimeZone`].
    Id(String),
}

/// The text of a [`ClientZone`] without the white space around it. `None` if it is empty.
pub(super) fn zone_text(text: &str) -> Result<Option<String>, Refusal> {
    let text = text.trim();
    if text.len() > DAV_TIME_ZONE_BYTES_MAX {
        let cause = format!("the time zone has more than {DAV_TIME_ZONE_BYTES_MAX} bytes");
        return Err(Refusal::bad_request(cause));
    }
    Ok((!text.is_empty()).then(|| text.to_owned()))
}

/// The report `free-busy-query`. Its response is a VFREEBUSY with the status 200.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FreeBusyQuery {
    /// The request gives both its start and its end.
    pub range: TimeRange,
}

impl FreeBusyQuery {
    /// Its element.
    pub const NAME: Name<'static> = Name::caldav("free-busy-query");

    /// Reads the report.
    ///
    /// # Errors
    /// 400.
    pub fn parse(body: &Element) -> Result<Self, Refusal> {
        let range = body.child(Name::caldav("time-range"));
        let range = range.ok_or_else(|| Refusal::bad_request("free-busy-query needs a time-range"))?;
        TimeRange::parse_closed(range).map(|range| Self { range })
    }
}
