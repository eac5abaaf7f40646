//! The names of the properties of CalDAV, and the content of those whose values are elements.

use crate::{Name, Xml};

/// Of a principal: the href of its calendar home (RFC 4791 6.2.1).
pub const HOME_SET: Name<'static> = Name::caldav("calendar-home-set");
/// Of a principal: its addresses, as hrefs with `mailto:` (RFC 6638 2.4.1).
pub const USER_ADDRESSES: Name<'static> = Name::caldav("calendar-user-address-set");
/// Of a principal: [`crate::UserType::name`].
pub const USER_TYPE: Name<'static> = Name::caldav("calendar-user-type");
/// Of a principal: the href of its scheduling inbox (RFC 6638 2.2.1).
pub const INBOX_URL: Name<'static> = Name::caldav("schedule-inbox-URL");
/// Of a principal: the href of its scheduling outbox (RFC 6638 2.1.1).
pub const OUTBOX_URL: Name<'static> = Name::caldav("schedule-outbox-URL");
/// Of a principal: see [`write_email_addresses`].
pub const EMAIL_ADDRESSES: Name<'static> = Name::calendar_server("email-address-set");
/// Of a principal: the given name.
pub const FIRST_NAME: Name<'static> = Name::calendar_server("first-name");
/// Of a principal: the family name.
pub const LAST_NAME: Name<'static> = Name::calendar_server("last-name");
/// Of a principal: [`crate::UserType::record_type`].
pub const RECORD_TYPE: Name<'static> = Name::calendar_server("record-type");

/// Of a calendar: a text (RFC 4791 5.2.1).
pub const DESCRIPTION: Name<'static> = Name::caldav("calendar-description");
/// Of a calendar: the zone of dates and floating times, as an iCalendar object (RFC 4791 5.2.2).
pub const TIME_ZONE: Name<'static> = Name::caldav("calendar-timezone");
/// Of a calendar: the TZID of [`TIME_ZONE`] (RFC 7809 5.2).
pub const TIME_ZONE_ID: Name<'static> = Name::caldav("calendar-timezone-id");
/// Of a calendar: see [`write_components`] (RFC 4791 5.2.3).
pub const COMPONENTS: Name<'static> = Name::caldav("supported-calendar-component-set");
/// Of a calendar: see [`write_media_types`] (RFC 4791 5.2.4).
pub const MEDIA_TYPES: Name<'static> = Name::caldav("supported-calendar-data");
/// Of a calendar: the most bytes of an object (RFC 4791 5.2.5).
pub const MAX_SIZE: Name<'static> = Name::caldav("max-resource-size");
/// Of a calendar: the earliest time that it takes (RFC 4791 5.2.6).
pub const MIN_DATE_TIME: Name<'static> = Name::caldav("min-date-time");
/// Of a calendar: the latest time that it takes (RFC 4791 5.2.7).
pub const MAX_DATE_TIME: Name<'static> = Name::caldav("max-date-time");
/// Of a calendar: the most instances of a series (RFC 4791 5.2.8).
pub const MAX_INSTANCES: Name<'static> = Name::caldav("max-instances");
/// Of a calendar: the most attendees of an instance (RFC 4791 5.2.9).
pub const MAX_ATTENDEES: Name<'static> = Name::caldav("max-attendees-per-instance");
/// Of a calendar: see [`write_collations`] (RFC 4791 7.5.1).
pub const COLLATIONS: Name<'static> = Name::caldav("supported-collation-set");
/// Of a calendar: see [`write_transparency`] (RFC 6638 9.1).
pub const TRANSPARENCY: Name<'static> = Name::caldav("schedule-calendar-transp");
/// Of a calendar: a [`super::Color`].
pub const COLOR: Name<'static> = Name::apple_ical("calendar-color");
/// Of a calendar: a number for its place in a list.
pub const ORDER: Name<'static> = Name::apple_ical("calendar-order");
/// Of a collection: a text that changes with its content.
pub const COLLECTION_TAG: Name<'static> = Name::calendar_server("getctag");

/// Of the inbox: the href of the calendar that receives invitations (RFC 6638 9.2).
pub const DEFAULT_CALENDAR_URL: Name<'static> = Name::caldav("schedule-default-calendar-URL");
/// Of an object: its [`super::ScheduleTag`] (RFC 6638 9.3).
pub const SCHEDULE_TAG: Name<'static> = Name::caldav("schedule-tag");

/// The content of `resourcetype` of a calendar.
pub const CALENDAR_TYPES: [Name<'static>; 2] = [Name::dav("collection"), Name::caldav("calendar")];
/// The content of `resourcetype` of a scheduling inbox.
pub const INBOX_TYPES: [Name<'static>; 2] = [Name::dav("collection"), Name::caldav("schedule-inbox")];
/// The content of `resourcetype` of a scheduling outbox.
pub const OUTBOX_TYPES: [Name<'static>; 2] = [Name::dav("collection"), Name::caldav("schedule-outbox")];

/// Writes the content of [`COMPONENTS`], such as VEVENT and VTODO.
pub fn write_components(xml: &mut Xml, names: &[&str]) {
    for name in names {
        xml.empty_with(Name::caldav("comp"), &[("name", *name)]);
    }
}

/// Writes the content of [`MEDIA_TYPES`].
pub fn write_media_types(xml: &mut Xml) {
    let attributes = [("content-type", "text/calendar"), ("version", "2.0")];
    xml.empty_with(super::CalendarData::NAME, &attributes);
}

/// Writes the content of [`COLLATIONS`].
pub fn write_collations(xml: &mut Xml) {
    for collation in crate::Collation::ALL {
        xml.text(Name::caldav("supported-collation"), collation.name());
    }
}

/// Writes the content of [`TRANSPARENCY`]. The events of a transparent calendar do not count as busy time.
pub fn write_transparency(xml: &mut Xml, is_transparent: bool) {
    xml.empty(Name::caldav(if is_transparent { "transparent" } else { "opaque" }));
}

/// Writes the content of [`EMAIL_ADDRESSES`]. The addresses have no `mailto:`.
pub fn write_email_addresses(xml: &mut Xml, addresses: &[String]) {
    for address in addresses {
        xml.text(Name::calendar_server("email-address"), address);
    }
}
