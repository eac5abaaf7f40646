//! Tests of the crate `calendar`.

mod any_calendar;
mod costs;
mod files;
mod queries;
mod random;
mod recurrence;
mod refusals;
mod text;
mod views;
mod zones;

use calendar::{Calendar, Expander, Time, Window, parse_utc};

/// As Outlook defines a zone, under a name that no database has. Its offsets are those of Berlin.
const OFFICE_ZONE: &str = "BEGIN:VTIMEZONE\nTZID:Office\n\
    BEGIN:STANDARD\nDTSTART:16010101T030000\nTZOFFSETFROM:+0200\nTZOFFSETTO:+0100\n\
    RRULE:FREQ=YEARLY;INTERVAL=1;BYDAY=-1SU;BYMONTH=10\nEND:STANDARD\n\
    BEGIN:DAYLIGHT\nDTSTART:16010101T020000\nTZOFFSETFROM:+0100\nTZOFFSETTO:+0200\n\
    RRULE:FREQ=YEARLY;INTERVAL=1;BYDAY=-1SU;BYMONTH=3\nEND:DAYLIGHT\nEND:VTIMEZONE\n";

fn expander() -> Expander {
    Expander::new(jiff::tz::db())
}

/// The text of a calendar with these components. Line feeds become CRLF.
fn calendar_text(components: &str) -> String {
    format!("BEGIN:VCALENDAR\nVERSION:2.0\n{components}END:VCALENDAR\n").replace('\n', "\r\n")
}

fn parse(components: &str) -> Calendar {
    Calendar::parse(&calendar_text(components)).unwrap()
}

/// Components with the UID `a`. In `lines`, white space separates lines, and `|` separates components.
fn items(name: &str, lines: &str) -> String {
    let item = |lines: &str| {
        let lines = String::from_iter(lines.split_whitespace().flat_map(|line| [line, "\n"]));
        format!("BEGIN:{name}\nUID:a\n{lines}END:{name}\n")
    };
    lines.split('|').map(item).collect()
}

fn event(lines: &str) -> Calendar {
    parse(&items("VEVENT", lines))
}

fn task(lines: &str) -> Calendar {
    parse(&items("VTODO", lines))
}

/// An instant, of which the end may be left out: `20260301`, `20260301T09` or `20260301T0930`.
fn utc(text: &str) -> i64 {
    parse_utc(&format!("{text}{}", &"00000000T000000Z"[text.len()..])).unwrap()
}

fn window(start: &str, end: &str) -> Window {
    Window::new(utc(start), utc(end))
}

/// An instant to the minute, as [`utc`] reads it.
fn minute(seconds: i64) -> String {
    Time::utc(seconds).to_string()[..13].to_owned()
}

/// The starts of the instances, in UTC.
fn starts(calendar: &Calendar, window: Window) -> String {
    let instances = expander().instances(calendar, window).unwrap();
    Vec::from_iter(instances.iter().map(|instance| minute(instance.utc.start))).join(" ")
}

/// The starts of all instances in UTC, each with its length in minutes.
fn periods(calendar: &Calendar) -> String {
    let instances = expander().instances(calendar, Window::ALL).unwrap();
    let text = |utc: Window| format!("{}+{}", minute(utc.start), (utc.end - utc.start) / 60);
    Vec::from_iter(instances.iter().map(|instance| text(instance.utc))).join(" ")
}
