//! Scheduling (RFC 6638): the schedule tag, and the POST that asks when others are busy.

use std::fmt;

use super::{CalendarData, ensure_icalendar};
use crate::{Name, Refusal, Xml};

/// A schedule tag without its quotation marks (3.2.10). `Display` gives the value of the header and of the property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScheduleTag<'t>(pub &'t str);

impl<'t> ScheduleTag<'t> {
    /// The header of a response that has the tag (8.2).
    pub const HEADER: &'static str = "schedule-tag";
    /// The header that makes a request depend on the tag (8.3).
    pub const CONDITION_HEADER: &'static str = "if-schedule-tag-match";

    /// Reads [`Self::CONDITION_HEADER`]. It has one tag. Anything else gives a tag that no object has, so the request fails.
    #[must_use]
    pub fn of_condition(header: &'t str) -> Self {
        Self(header.trim().trim_matches('"'))
    }
}

impl fmt::Display for ScheduleTag<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "\"{}\"", self.0)
    }
}

/// Checks the media type of a POST to the outbox. Unlike that of a PUT, it must be present: a page of another site can make a
/// browser send a POST without one, along with a password that the browser remembers.
///
/// # Errors
/// 403.
pub fn ensure_schedule_post(media_type: Option<&str>) -> Result<(), Refusal> {
    ensure_icalendar(Some(media_type.unwrap_or_default()))
}

/// The result of a POST for one attendee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FreeBusyAnswer {
    /// An iCalendar object with `METHOD:REPLY` and a VFREEBUSY.
    Times(String),
    /// The server has no calendars for this address.
    UnknownUser,
    /// The user may not see this attendee's times.
    Forbidden,
    /// The times cannot be read at the moment.
    Unavailable,
}

impl FreeBusyAnswer {
    /// RFC 5546 3.6.
    fn request_status(&self) -> &'static str {
        match self {
            Self::Times(_) => "2.0;Success",
            Self::UnknownUser => "3.7;Invalid calendar user",
            Self::Forbidden => "3.8;No authority",
            Self::Unavailable => "5.1;Service unavailable",
        }
    }
}

/// The response to a POST, whose status is 200 (10.1). Each attendee has to be spelled as in the request: Thunderbird finds
/// the answer by that text.
#[must_use]
pub fn schedule_response(answers: &[(String, FreeBusyAnswer)]) -> String {
    Xml::document(Name::caldav("schedule-response"), |xml| {
        for (attendee, answer) in answers {
            xml.nest(Name::caldav("response"), |xml| {
                xml.nest(Name::caldav("recipient"), |xml| xml.text(Name::dav("href"), attendee));
                xml.text(Name::caldav("request-status"), answer.request_status());
                if let FreeBusyAnswer::Times(data) = answer {
                    xml.text(CalendarData::NAME, data);
                }
            });
        }
    })
}
