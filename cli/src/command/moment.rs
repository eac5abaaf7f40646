//! Parses a time in the past from the command line. Without a zone it is in UTC, like all times that the tool shows.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};

const FORMAT_HINT: &str = "write how long ago it was, such as 90m, 12h or 7d; or today, yesterday, 2026-03-01 or \
    '2026-03-01 14:30', all in UTC; or with a zone, as in 'today Europe/Berlin' or '2026-03-01 14:30+01:00'";

/// Returns milliseconds since the Unix epoch.
pub(super) fn parse(text: &str) -> Result<u64, &'static str> {
    let moment = parse_relative_to(text.trim(), Timestamp::now());
    let ms = moment.and_then(|moment| u64::try_from(moment.as_millisecond()).ok());
    ms.ok_or(FORMAT_HINT)
}

/// Formats a time so that [`parse`] returns exactly the same value.
pub(super) fn format_exact(ms: u64) -> String {
    let moment = i64::try_from(ms)
        .ok()
        .and_then(|ms| Timestamp::from_millisecond(ms).ok());
    moment.unwrap_or(Timestamp::MAX).to_string()
}

/// Rejects a value of `--at` that is in the future.
pub(super) fn ensure_past(at_ms: u64) -> anyhow::Result<()> {
    anyhow::ensure!(is_past(at_ms), describe_future("--at", at_ms));
    Ok(())
}

/// Warns about a value of `--since` that is in the future. The usual cause is a local time east of Greenwich.
pub(super) fn warn_if_future(since_ms: u64) {
    if !is_past(since_ms) {
        super::note(&format!("warning: {}", describe_future("--since", since_ms)));
    }
}

/// Checks the values of `--since` and `--before`.
pub(super) fn check_period(since_ms: Option<u64>, before_ms: Option<u64>) -> anyhow::Result<()> {
    if let Some((since, before)) = since_ms.zip(before_ms) {
        let (from, to) = (crate::output::time(since), crate::output::time(before));
        anyhow::ensure!(
            since < before,
            "--since ({from} UTC) has to be earlier than --before ({to} UTC)"
        );
    }
    since_ms.into_iter().for_each(warn_if_future);
    Ok(())
}

fn is_past(ms: u64) -> bool {
    i128::from(ms) <= i128::from(Timestamp::now().as_millisecond())
}

fn describe_future(option: &str, ms: u64) -> String {
    format!(
        "{option} ({} UTC) lies in the future; for a local time, add its zone, as in '2026-03-01 14:30 Europe/Berlin'",
        crate::output::time(ms)
    )
}

/// Splits off a last word that names a time zone.
fn split_zone(text: &str) -> Option<(&str, TimeZone)> {
    let (time, name) = text.rsplit_once(' ')?;
    Some((time.trim_end(), TimeZone::get(name).ok()?))
}

fn parse_relative_to(text: &str, now: Timestamp) -> Option<Timestamp> {
    let (text, zone) = split_zone(text).unwrap_or((text, TimeZone::UTC));
    let now = now.to_zoned_datetime(zone.clone());
    let lower = text.to_lowercase();
    let moment = match lower.as_str() {
        "today" => now.start_of_day(),
        "yesterday" => now.yesterday().and_then(|day| day.start_of_day()),
        _ => match (text.parse::<Timestamp>(), lower.parse::<Span>()) {
            (Ok(moment), _) => return Some(moment),
            (_, Ok(span)) => now.checked_sub(span.abs()),
            // A time zone without an offset would be silently ignored.
            _ if text.contains('[') => return None,
            _ => text.parse::<DateTime>().and_then(|civil| civil.to_zoned_datetime(zone)),
        },
    };
    Some(moment.ok()?.timestamp())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_is_parsed_as_age_day_name_or_date() {
        let now = "2026-03-02T10:00:00Z".parse().unwrap();
        for (text, expected) in [
            ("90m", "2026-03-02T08:30:00Z"),
            ("2 hours ago", "2026-03-02T08:00:00Z"),
            ("7D", "2026-02-23T10:00:00Z"),
            ("Today", "2026-03-02T00:00:00Z"),
            ("yesterday", "2026-03-01T00:00:00Z"),
            ("2026-03-01", "2026-03-01T00:00:00Z"),
            ("2026-03-01 14:30", "2026-03-01T14:30:00Z"),
            ("2026-03-01 14:30:05", "2026-03-01T14:30:05Z"),
            ("2026-03-01 14:30+01:00", "2026-03-01T13:30:00Z"),
            ("2026-03-01 14:30 Europe/Berlin", "2026-03-01T13:30:00Z"),
            ("2025-07-01 14:30 europe/berlin", "2025-07-01T12:30:00Z"),
            ("2026-03-01 14:30 UTC", "2026-03-01T14:30:00Z"),
            ("yesterday Asia/Tokyo", "2026-02-28T15:00:00Z"),
        ] {
            assert_eq!(parse_relative_to(text, now), expected.parse().ok(), "{text}");
        }
        for text in [
            "",
            "7",
            "1.3.2026",
            "2026-02-30",
            "1969-01-01",
            "2026-03-01 14:30 Europe/Berln",
            "2026-03-01T14:30[Asia/Tokyo]",
        ] {
            assert_eq!(parse(text), Err(FORMAT_HINT), "{text}");
        }
    }
}
