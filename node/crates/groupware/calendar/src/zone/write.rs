//! Writes the `VTIMEZONE` of a zone of the database. Changes that recur on one weekday become a rule, as Outlook needs.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use vcard::Property;

use super::timestamp;
use crate::rule::WEEKDAYS;
use crate::time::{DAY, WRITABLE, day_of, weekday_of};
use crate::{Component, Form, Time, raw_property};

/// The database lists single changes up to 2087. A rule that holds in this year is taken to hold for ever.
const LAST_YEAR: i16 = 2100;

#[derive(PartialEq, Eq)]
struct Change {
    from: i64,
    to: i64,
    is_daylight: bool,
    abbreviation: String,
}

/// One change in consecutive years, in the same month, on the same weekday and at the same time.
struct Observance {
    change: Change,
    first: DateTime,
    last: DateTime,
    /// The least and the greatest day of the month.
    days: (i8, i8),
    /// Whether each is in the last seven days of the month.
    is_at_end: bool,
}

impl Observance {
    fn new(change: Change, wall: i64) -> Self {
        let civil = Time::utc(wall).civil();
        Self {
            change,
            first: civil,
            last: civil,
            days: (civil.day(), civil.day()),
            is_at_end: civil.day() + 7 > civil.days_in_month(),
        }
    }

    /// Adds a single change, if one rule can give both.
    fn absorb(&mut self, next: &Self) -> bool {
        let pattern = |civil: DateTime| (civil.month(), civil.weekday(), civil.time());
        let days = (self.days.0.min(next.days.0), self.days.1.max(next.days.1));
        let is_at_end = self.is_at_end && next.is_at_end;
        let fits = self.change == next.change
            && self.last.year() + 1 == next.last.year()
            && pattern(self.last) == pattern(next.last)
            && (is_at_end || days.1 - days.0 < 7);
        if fits {
            self.last = next.last;
            self.days = days;
            self.is_at_end = is_at_end;
        }
        fits
    }

    fn rule(&self, last_year: i16) -> String {
        let weekday = WEEKDAYS[weekday_of(day_of(self.first.date())) as usize];
        let (least, greatest) = self.days;
        let week = (least + 6) / 7;
        let days = if self.is_at_end {
            format!("-1{weekday}")
        } else if week == (greatest + 6) / 7 {
            format!("{week}{weekday}")
        } else {
            let days = Vec::from_iter((least..=(least + 6).min(31)).map(|day| day.to_string()));
            format!("{weekday};BYMONTHDAY={}", days.join(","))
        };
        let rule = format!("FREQ=YEARLY;BYMONTH={};BYDAY={days}", self.first.month());
        if self.last.year() >= last_year {
            return rule;
        }
        let until = Time::from_civil(self.last, Form::Floating).wall - self.change.from;
        format!("{rule};UNTIL={}", Time::utc(until))
    }

    fn to_component(&self, last_year: i16) -> Component {
        let change = &self.change;
        let mut component = Component::new(if change.is_daylight { "DAYLIGHT" } else { "STANDARD" });
        component.push(Time::from_civil(self.first, Form::Floating).to_property("DTSTART"));
        if self.first != self.last {
            component.push(raw_property("RRULE", &self.rule(last_year)));
        }
        component.push(raw_property("TZOFFSETFROM", &offset_text(change.from)));
        component.push(raw_property("TZOFFSETTO", &offset_text(change.to)));
        component.push(Property::text("TZNAME", &change.abbreviation));
        component
    }
}

/// A `VTIMEZONE` named `name`, which is right from the wall time `earliest` on.
pub(crate) fn write_zone(name: &str, zone: &TimeZone, earliest: i64) -> Component {
    let start = (earliest - 367 * DAY).max(WRITABLE.start);
    let last_year = LAST_YEAR.max(Time::utc(start).civil().year() + 40).min(9_998);
    let initial = zone.to_offset_info(timestamp(start));
    let mut offset = i64::from(initial.offset().seconds());
    let unchanged = Change {
        from: offset,
        to: offset,
        is_daylight: false,
        abbreviation: initial.abbreviation().to_owned(),
    };
    let mut observances = vec![Observance::new(unchanged, start.min(0))];
    let mut previous = i64::MIN;
    for transition in zone.following(timestamp(start)) {
        let utc = transition.timestamp().as_second();
        // jiff repeats the last transition without end if a zone's file has no rule for later years, as those in `right/`.
        if std::mem::replace(&mut previous, utc) >= utc {
            break;
        }
        let change = Change {
            from: offset,
            to: transition.offset().seconds().into(),
            is_daylight: transition.dst().is_dst(),
            abbreviation: transition.abbreviation().to_owned(),
        };
        let next = Observance::new(change, utc + offset);
        if next.first.year() > last_year {
            break;
        }
        if next.change.to == offset {
            continue;
        }
        offset = next.change.to;
        if utc < earliest - DAY {
            observances.retain(|observance| observance.change.from != observance.change.to);
        }
        if !observances.iter_mut().any(|observance| observance.absorb(&next)) {
            observances.push(next);
        }
    }
    let mut component = Component::new("VTIMEZONE");
    component.push(Property::text("TZID", name));
    for observance in &observances {
        component.push_component(observance.to_component(last_year));
    }
    component
}

fn offset_text(offset: i64) -> String {
    let sign = if offset < 0 { '-' } else { '+' };
    let total = offset.unsigned_abs();
    let text = format!("{sign}{:02}{:02}", total / 3_600, total / 60 % 60);
    match total % 60 {
        0 => text,
        seconds => format!("{text}{seconds:02}"),
    }
}
