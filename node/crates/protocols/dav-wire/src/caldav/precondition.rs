//! The preconditions of CalDAV, each with its HTTP status.

use crate::{Name, Refusal};

/// A condition of RFC 4791 (5.3.1, 5.3.2.1, 7.8), RFC 6638 (3.2.4, 4.3, 5.2) or RFC 7809 (3.1.5) that a request may violate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Precondition {
    /// A calendar can be created at this URL.
    CalendarLocation,
    /// The media type is iCalendar 2.0.
    SupportedData,
    /// The data is valid iCalendar.
    ValidData,
    /// The object has one UID, one type of component and no METHOD.
    ValidObject,
    /// The calendar takes this type of component.
    SupportedComponent,
    /// No other object of the calendar has the UID. The refusal gives the href of that object.
    NoUidConflict,
    /// The object is not too large.
    MaxSize,
    /// No time is too early.
    MinDateTime,
    /// No time is too late.
    MaxDateTime,
    /// There are not too many instances.
    MaxInstances,
    /// No instance has too many attendees.
    MaxAttendees,
    /// The filter of a query is valid.
    ValidFilter,
    /// The server knows the name of the time zone.
    ValidTimeZone,
    /// No other calendar of the account has a meeting with the UID. The refusal gives the href of that meeting.
    UniqueSchedulingObject,
    /// All components of an object have the same organizer.
    SameOrganizer,
    /// An organizer may make this change.
    AllowedOrganizerChange,
    /// An attendee may make this change.
    AllowedAttendeeChange,
    /// The default calendar stays.
    DefaultCalendarNeeded,
    /// The new default calendar is a calendar of the account.
    ValidDefaultCalendar,
    /// The body of a POST is a request for free time.
    ValidSchedulingMessage,
    /// The organizer in a POST is the owner of the outbox.
    ValidOrganizer,
}

impl Precondition {
    /// Its element.
    #[must_use]
    pub fn name(self) -> Name<'static> {
        Name::caldav(match self {
            Self::CalendarLocation => "calendar-collection-location-ok",
            Self::SupportedData => "supported-calendar-data",
            Self::ValidData => "valid-calendar-data",
            Self::ValidObject => "valid-calendar-object-resource",
            Self::SupportedComponent => "supported-calendar-component",
            Self::NoUidConflict => "no-uid-conflict",
            Self::MaxSize => "max-resource-size",
            Self::MinDateTime => "min-date-time",
            Self::MaxDateTime => "max-date-time",
            Self::MaxInstances => "max-instances",
            Self::MaxAttendees => "max-attendees-per-instance",
            Self::ValidFilter => "valid-filter",
            Self::ValidTimeZone => "valid-timezone",
            Self::UniqueSchedulingObject => "unique-scheduling-object-resource",
            Self::SameOrganizer => "same-organizer-in-all-components",
            Self::AllowedOrganizerChange => "allowed-organizer-scheduling-object-change",
            Self::AllowedAttendeeChange => "allowed-attendee-scheduling-object-change",
            Self::DefaultCalendarNeeded => "default-calendar-needed",
            Self::ValidDefaultCalendar => "valid-schedule-default-calendar-URL",
            Self::ValidSchedulingMessage => "valid-scheduling-message",
            Self::ValidOrganizer => "valid-organizer",
        })
    }

    /// The refusal of a request that violates it.
    #[must_use]
    pub fn refusal(self, text: impl Into<String>) -> Refusal {
        Refusal::new(self.status(), text).violating(self.name())
    }

    /// Like [`Self::refusal`], with the object that the request conflicts with.
    #[must_use]
    pub fn refusal_with_href(self, text: impl Into<String>, href: &str) -> Refusal {
        Refusal::new(self.status(), text).violating_with(self.name(), |xml| xml.text(Name::dav("href"), href))
    }

    fn status(self) -> u16 {
        match self {
            Self::ValidSchedulingMessage => 400,
            Self::NoUidConflict => 409,
            Self::MaxSize => 413,
            _ => 403,
        }
    }
}
