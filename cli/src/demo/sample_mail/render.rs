//! Turns the template of a sample into a message, or into events. The same start time always gives the same bytes.
//!
//! | placeholder | value |
//! |---|---|
//! | `{{date}}` | when the message was sent, for the Date field |
//! | `{{sent FORMAT}}` | the same time, in a `strftime` format |
//! | `{{thursday FORMAT}}` | a Thursday 3 to 9 days after the start |
//! | `{{week DAY}}` | the date so many days after the Monday of the start's week, as in iCalendar |
//! | `{{week DAY HH:MM}}` | that local time on that day, in UTC |
//! | `{{base64 FILE}}` | an attachment |

use anyhow::{Context, bail};
use base64::prelude::{BASE64_STANDARD, Engine};
use jiff::civil::Weekday;
use jiff::fmt::{rfc2822, strtime};
use jiff::tz::TimeZone;
use jiff::{ToSpan, ZonedDateTime};
use mail_model::{FlagSet, InternalDate, Keyword, SystemFlags, Uid};
use mail_transfer::protocol::{Entry, Message};

use super::content::{ATTACHMENTS, Age, Sample};

pub(super) fn message(sample: &Sample, uid: Uid, start: &ZonedDateTime) -> anyhow::Result<Message> {
    let sent = match sample.age {
        Age::MinutesAgo(minutes) => start.checked_sub(minutes.minutes())?,
        Age::DaysAgo(days, hour, minute) => start
            .checked_sub(days.days())?
            .with()
            .hour(hour)
            .minute(minute)
            .build()?,
    };
    let text = filled(sample.template, &sent, start)?;
    let date = InternalDate {
        utc_seconds: sent.timestamp().as_second(),
        offset_minutes: i16::try_from(sent.offset().seconds() / 60)?,
    };
    let flags = parse_flags(sample.flags)?;
    Ok(Message {
        entry: Entry { uid, flags, date },
        uidl: None,
        bytes: text.into_bytes(),
    })
}

/// The template with its values, and with CRLF.
pub(super) fn filled(template: &str, sent: &ZonedDateTime, start: &ZonedDateTime) -> anyhow::Result<String> {
    let (mut text, mut rest) = (String::new(), template);
    while let Some((before, after)) = rest.split_once("{{") {
        let (placeholder, after) = after.split_once("}}").context("a placeholder is not closed")?;
        text += before;
        text += &expand(placeholder, sent, start)?;
        rest = after;
    }
    Ok(with_crlf(&(text + rest)))
}

pub(super) fn with_crlf(text: &str) -> String {
    text.lines().flat_map(|line| [line, "\r\n"]).collect()
}

fn expand(placeholder: &str, sent: &ZonedDateTime, start: &ZonedDateTime) -> anyhow::Result<String> {
    Ok(match placeholder.split_once(' ').unwrap_or((placeholder, "")) {
        ("date", "") => rfc2822::to_string(sent)?,
        ("sent", format) => strtime::format(format, sent)?,
        ("thursday", format) => {
            let thursday = start.checked_add(2.days())?.nth_weekday(1, Weekday::Thursday)?;
            strtime::format(format, &thursday)?
        }
        ("week", when) => time_in_week(when, start)?,
        ("base64", file) => {
            let attachment = ATTACHMENTS.iter().find(|(name, _)| *name == file);
            let (_, bytes) = attachment.with_context(|| format!("there is no attachment {file}"))?;
            // 57 bytes fill a line of 76 characters (RFC 2045, section 6.8).
            Vec::from_iter(bytes.chunks(57).map(|line| BASE64_STANDARD.encode(line))).join("\n")
        }
        _ => bail!("unknown placeholder {placeholder:?}"),
    })
}

fn time_in_week(when: &str, start: &ZonedDateTime) -> anyhow::Result<String> {
    let (day, time) = when.split_once(' ').unwrap_or((when, ""));
    let days = day.parse::<i64>()? - i64::from(start.weekday().to_monday_zero_offset());
    let day = start.checked_add(days.days())?;
    let Some((hour, minute)) = time.split_once(':') else {
        return Ok(strtime::format("%Y%m%d", &day)?);
    };
    let local = day.with().hour(hour.parse()?).minute(minute.parse()?).build()?;
    Ok(strtime::format("%Y%m%dT%H%M00Z", &local.with_time_zone(TimeZone::UTC))?)
}

fn parse_flags(names: &str) -> anyhow::Result<FlagSet> {
    let mut flags = FlagSet::from(SystemFlags::NONE);
    for name in names.split_whitespace() {
        match SystemFlags::by_name(name) {
            Some(flag) => flags.system |= flag,
            None => flags.add_keyword(Keyword::new(name)?),
        }
    }
    Ok(flags)
}

#[cfg(test)]
mod tests {
    use super::super::content::{FOLDERS, SAMPLES};
    use super::*;

    fn text_of(name: &str, start: &str) -> String {
        let sample = SAMPLES.iter().find(|sample| sample.name == name).unwrap();
        String::from_utf8(message(sample, Uid::MIN, &start.parse().unwrap()).unwrap().bytes).unwrap()
    }

    #[test]
    fn every_template_renders_and_the_dates_descend_at_any_time_of_day() {
        for start in ["2027-01-01T00:00:00+09:00[+09:00]", "2028-02-29T23:59:59-03:30[-03:30]"] {
            let start: ZonedDateTime = start.parse().unwrap();
            let mut newer = start.timestamp().as_second();
            for sample in SAMPLES {
                let (name, message) = (sample.name, message(sample, Uid::MIN, &start).unwrap());
                let text = String::from_utf8(message.bytes).unwrap();
                assert!(!text.contains("{{") && !text.contains("}}"), "{name}");
                assert_eq!(text.matches('\n').count(), text.matches("\r\n").count(), "{name}");
                assert!(text.split_once("\r\n\r\n").unwrap().0.is_ascii(), "{name}");
                assert!(FOLDERS.iter().any(|(folder, _)| *folder == sample.folder), "{name}");
                assert!(message.entry.date.utc_seconds < newer, "{name}");
                newer = message.entry.date.utc_seconds;
            }
        }
    }

    #[test]
    fn invitation_is_for_a_later_day() {
        let text = text_of("seminar", "2027-01-07T12:00:00+01:00[+01:00]");
        assert!(text.contains("\r\nDate: Thu, 7 Jan 2027 09:10:00 +0100\r\n"), "{text}");
        assert!(text.contains("\r\nDTSTART:20270114T130000Z\r\n"), "{text}");
    }

    /// Some editors remove the spaces that format=flowed needs at the ends of lines.
    #[test]
    fn flowed_text_keeps_its_trailing_spaces() {
        assert!(text_of("paper", "2027-01-07T12:00:00+01:00[+01:00]").contains("\r\n-- \r\n"));
    }
}
