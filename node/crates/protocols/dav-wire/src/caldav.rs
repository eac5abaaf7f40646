//! CalDAV (RFC 4791), its scheduling (RFC 6638), time zones by name (RFC 7809), and the extensions by Apple and CalendarServer.
//!
//! Invariant: nothing here reads iCalendar, a recurrence rule or a time zone. A filter asks its caller through [`Component`].

mod data;
mod filter;
mod precondition;
pub mod property;
mod query;
mod schedule;
mod setting;
mod time_range;

pub use self::data::{CalendarData, ComponentParts, Recurrences, ensure_icalendar};
pub use self::filter::{CalendarFilter, Component};
pub use self::precondition::Precondition;
pub use self::query::{CalendarQuery, ClientZone, FreeBusyQuery, MULTIGET};
pub use self::schedule::{FreeBusyAnswer, ScheduleTag, ensure_schedule_post, schedule_response};
pub use self::setting::{CalendarSetting, Color, PropertyFailure};
pub use self::time_range::TimeRange;
