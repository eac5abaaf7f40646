//! The events of `bench calendars`: six a day from 2020 on, of about 700 bytes each with their time zone. One in 50 repeats weekly
//! ten times, and one in 1,000 does so without an end.

use jiff::ToSpan;
use jiff::civil::date;

use super::format::Format;
use crate::limits::{EVENTS_PER_DAY, MONTH_DAYS};

pub(super) static FORMAT: Format = Format {
    noun: "event",
    extension: "ics",
    media_type: "text/calendar",
    component: "VEVENT",
    text: |number| calendar(&event(number)),
    file: |count| calendar(&String::from_iter((0..count).map(event))),
    subcommand: "calendar",
    homes: "/dav/calendars",
    collection: "calendar",
    radicale_tag: "VCALENDAR",
    protocol: "caldav",
    multiget: "calendar-multiget",
    data: "calendar-data",
};

const ZONE: &str = "BEGIN:VTIMEZONE\r\nTZID:Europe/Berlin\r\n\
    BEGIN:DAYLIGHT\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0200\r\nTZNAME:CEST\r\nDTSTART:19700329T020000\r\n\
    RRULE:FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU\r\nEND:DAYLIGHT\r\n\
    BEGIN:STANDARD\r\nTZOFFSETFROM:+0200\r\nTZOFFSETTO:+0100\r\nTZNAME:CET\r\nDTSTART:19701025T030000\r\n\
    RRULE:FREQ=YEARLY;BYMONTH=10;BYDAY=-1SU\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";

fn calendar(events: &str) -> String {
    format!("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Holdfast//Bench//EN\r\n{ZONE}{events}END:VCALENDAR\r\n")
}

/// The date of a day, which is counted from the first event's.
fn day_text(day: usize) -> String {
    let date = date(2020, 1, 1).checked_add((day as i64).days());
    date.expect("no event is after the year 9999")
        .strftime("%Y%m%d")
        .to_string()
}

/// The number of its weekly instances. `None` if they have no end.
fn instance_count(number: usize) -> Option<usize> {
    match (number % 1_000, number % 50) {
        (0, _) => None,
        (_, 0) => Some(10),
        _ => Some(1),
    }
}

/// It takes an hour of the working day, so it has the same date in UTC.
fn event(number: usize) -> String {
    let (day, hour) = (day_text(number / EVENTS_PER_DAY), 9 + number % EVENTS_PER_DAY);
    let rule = match instance_count(number) {
        None => "RRULE:FREQ=WEEKLY\r\n".to_owned(),
        Some(1) => String::new(),
        Some(count) => format!("RRULE:FREQ=WEEKLY;COUNT={count}\r\n"),
    };
    format!(
        "BEGIN:VEVENT\r\nUID:event-{number}\r\nDTSTAMP:20200101T000000Z\r\n\
         DTSTART;TZID=Europe/Berlin:{day}T{hour:02}0000\r\nDTEND;TZID=Europe/Berlin:{day}T{hour:02}5900\r\n{rule}\
         SUMMARY:Meeting {number}\r\nLOCATION:Room {}\r\nCONTACT:person{number}@example.org\r\n\
         DESCRIPTION:Bring the report\\, and the figures of the last quarter.\r\nEND:VEVENT\r\n",
        number % 40
    )
}

/// The days that a query asks for.
pub(super) struct Month(std::ops::Range<usize>);

impl Month {
    pub(super) fn in_the_middle_of(event_count: usize) -> Self {
        let first = event_count / 2 / EVENTS_PER_DAY;
        Self(first..first + MONTH_DAYS)
    }

    /// Its start and its end in UTC.
    pub(super) fn bounds(&self) -> [String; 2] {
        [self.0.start, self.0.end].map(|day| day_text(day) + "T000000Z")
    }

    /// Whether an event has an instance in it.
    pub(super) fn has(&self, number: usize) -> bool {
        let days = (number / EVENTS_PER_DAY..self.0.end).step_by(7);
        days.take(instance_count(number).unwrap_or(usize::MAX))
            .any(|day| self.0.contains(&day))
    }
}
