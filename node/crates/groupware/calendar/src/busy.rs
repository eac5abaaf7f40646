//! Free and busy time (RFC 4791 7.10).

use crate::error::Result;
use crate::property::has_parameter;
use crate::series::Series;
use crate::{Calendar, Component, Expander, Kind, Time, Window, address_of, raw_property};

/// How certain a busy period is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum BusyKind {
    /// The event is confirmed, and the owner has not declined it or left it open.
    Busy,
    /// The event is tentative, or the owner has not accepted it yet.
    Tentative,
}

/// A period in which somebody is not free.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Busy {
    /// It is not empty.
    pub period: Window,
    /// How certain it is.
    pub kind: BusyKind,
}

impl Expander {
    /// The parts of `window` that the events take, in order. `owner` has the addresses whose answers to an invitation count.
    pub fn busy(&mut self, calendar: &Calendar, window: Window, owner: &[String]) -> Result<Vec<Busy>> {
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        let mut periods = Vec::new();
        for source in &series.sources {
            let Some(kind) = busy_kind(source.item.component, owner) else {
                continue;
            };
            series.scan(source, window, converter, &mut |instance, _| {
                let period = instance.utc.intersection(window);
                periods.extend((period.start < period.end).then_some(Busy { period, kind }));
                Ok(true)
            })?;
        }
        periods.sort_unstable();
        Ok(periods)
    }
}

fn busy_kind(item: &Component, owner: &[String]) -> Option<BusyKind> {
    if Kind::of(item) != Some(Kind::Event) || item.has("TRANSP", "TRANSPARENT") || item.has("STATUS", "CANCELLED") {
        return None;
    }
    let is_owner = |address: String| owner.iter().any(|own| own.eq_ignore_ascii_case(&address));
    let is_organizer = item.first("ORGANIZER").and_then(address_of).is_some_and(is_owner);
    let attendee = item
        .all("ATTENDEE")
        .find(|attendee| address_of(attendee).is_some_and(is_owner));
    let has_answered = |answer: &str| attendee.is_some_and(|attendee| has_parameter(attendee, "PARTSTAT", answer));
    if has_answered("DECLINED") || has_answered("DELEGATED") {
        return None;
    }
    let is_open = attendee.is_some() && !is_organizer && !has_answered("ACCEPTED");
    let is_tentative = is_open || has_answered("TENTATIVE") || item.has("STATUS", "TENTATIVE");
    Some(if is_tentative {
        BusyKind::Tentative
    } else {
        BusyKind::Busy
    })
}

/// Sorts periods, and joins those of one kind that overlap or touch. The result does not tell how many events there are.
#[must_use]
pub fn merge_busy(mut periods: Vec<Busy>) -> Vec<Busy> {
    periods.sort_unstable_by_key(|busy| (busy.kind, busy.period));
    periods.dedup_by(|next, kept| {
        let touches = next.kind == kept.kind && next.period.start <= kept.period.end;
        if touches {
            kept.period = kept.period.hull(next.period);
        }
        touches
    });
    periods.sort_unstable();
    periods
}

/// A `VFREEBUSY` for `window`, made at the instant `now`.
#[must_use]
pub fn free_busy(window: Window, periods: &[Busy], now: i64) -> Component {
    let mut component = Component::new("VFREEBUSY");
    for (name, time) in [("DTSTAMP", now), ("DTSTART", window.start), ("DTEND", window.end)] {
        component.push(Time::utc(time).to_property(name));
    }
    for Busy { period, kind } in periods {
        let value = format!("{}/{}", Time::utc(period.start), Time::utc(period.end));
        let kind = match kind {
            BusyKind::Busy => "BUSY",
            BusyKind::Tentative => "BUSY-TENTATIVE",
        };
        component.push(raw_property("FREEBUSY", &value).with("FBTYPE", kind));
    }
    component
}
