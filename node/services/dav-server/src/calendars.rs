//! What only calendars need: iCalendar in reports, time zones, settings, writing through `scheduling`, and busy times.

pub(crate) mod data;
pub(crate) mod filter;
pub(crate) mod free_busy;
pub(crate) mod settings;
pub(crate) mod write;
pub(crate) mod zone;

use calendar::Window;
use dav_wire::caldav::TimeRange;
use mailstore::record::Component;

pub(crate) fn component_name(component: Component) -> &'static str {
    match component {
        Component::Event => calendar::Kind::Event.name(),
        Component::Task => calendar::Kind::Task.name(),
    }
}

pub(crate) fn window_of(range: TimeRange) -> Window {
    Window::new(range.start, range.end)
}
