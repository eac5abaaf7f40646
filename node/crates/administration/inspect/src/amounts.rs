//! Formats sizes, durations, times and lists for humans.

use crate::limits::LISTED_NAMES_MAX;

/// Formats a size in binary units.
#[must_use]
pub fn bytes(bytes: u64) -> String {
    const UNITS: [&str; 5] = ["B", "KiB", "MiB", "GiB", "TiB"];
    let mut scaled = bytes;
    let mut remainder = 0;
    let mut unit = 0;
    while scaled >= 1_024 && unit + 1 < UNITS.len() {
        remainder = scaled % 1_024;
        scaled /= 1_024;
        unit += 1;
    }
    match unit {
        0 => format!("{scaled} B"),
        _ => format!("{scaled}.{} {}", remainder * 10 / 1_024, UNITS[unit]),
    }
}

/// Formats a duration in its largest useful unit.
#[must_use]
pub fn duration(seconds: u64) -> String {
    match seconds {
        0..60 => format!("{seconds} s"),
        60..3_600 => format!("{} min", seconds / 60),
        3_600..172_800 => format!("{} h", seconds / 3_600),
        _ => format!("{} d", seconds / 86_400),
    }
}

/// Formats milliseconds since the Unix epoch as a UTC time.
#[must_use]
pub fn time(ms: u64) -> String {
    let time = i64::try_from(ms)
        .ok()
        .and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    time.map_or_else(
        || format!("{ms} ms"),
        |time| time.strftime("%Y-%m-%d %H:%M:%S").to_string(),
    )
}

/// Lists the first few names, and says how many others there are.
#[must_use]
pub fn abridged(names: &[String]) -> String {
    let (shown, others) = names.split_at(names.len().min(LISTED_NAMES_MAX));
    match others.len() {
        0 => shown.join(", "),
        count => format!("{} and {count} more", shown.join(", ")),
    }
}
