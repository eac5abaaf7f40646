//! Fuzzes iCalendar objects and files. Checks for no panic, that an object comes back byte for byte, and that all questions about
//! the instances of an imported object agree, and that writing its JSCalendar view back changes no byte.
//! As a scheduling message, the input must change no alarm, and nothing at all if it comes from a stranger.

// The crate's own tests run the same check.
#[path = "../../../node/crate-tests/tests/suite/calendar/any_calendar.rs"]
mod any_calendar;
#[path = "../../../node/crate-tests/tests/suite/jscalendar/any_event.rs"]
mod any_event;
#[path = "../../../node/crate-tests/tests/suite/itip/any_message.rs"]
mod any_message;

pub(crate) fn run(input: &[u8]) {
    any_calendar::check(input);
    any_message::check(input);
    any_event::check(input);
}
