//! Picks the time for `backup restore --at`.

use std::thread::sleep;
use std::time::Duration;

/// Log time has a resolution of one millisecond, and a quick client gets a change into the same one.
const MARGIN: Duration = Duration::from_millis(10);

/// Returns a time that is later than every change so far, and earlier than the next one.
pub(crate) fn restore_point() -> String {
    sleep(MARGIN);
    let now = jiff::Timestamp::now();
    sleep(MARGIN);
    now.to_string()
}
