//! iCalendar (RFC 5545): its text, time zones and recurrences, and the rules of CalDAV for them (RFC 4791).
//!
//! Invariants
//! - A calendar that is read and written again has the same bytes. An edit changes only the lines that it names.
//! - An answer about instances is complete, or it is [`CalendarError::TooManySteps`].
//! - An instant is a number of seconds since 1970 in UTC.
//! - No clock, and no I/O but that of the zone database which the caller passes. No input causes a panic.
//!
//! Must not know: where events are stored, and any protocol.

mod alarm;
mod budget;
mod busy;
mod check;
mod component;
mod cost;
mod document;
mod duration;
mod error;
mod expander;
mod file;
mod item;
pub mod limits;
mod output;
mod property;
mod query;
mod rule;
mod series;
mod time;
mod view;
mod window;
mod zone;

pub use vcard::{Line, Property};

pub use self::alarm::Reminder;
pub use self::busy::{Busy, BusyKind, free_busy, merge_busy};
pub use self::check::{Kind, Summary};
pub use self::component::Component;
pub use self::cost::Cost;
pub use self::document::Calendar;
pub use self::duration::Duration;
pub use self::error::CalendarError;
pub use self::expander::Expander;
pub use self::file::{Entry, Export, File, Object, decode, decode_part, repair, split};
pub use self::item::Instance;
pub use self::property::{address_of, raw_property, set_parameter};
pub use self::time::{Form, Time, parse_utc};
pub use self::window::Window;
