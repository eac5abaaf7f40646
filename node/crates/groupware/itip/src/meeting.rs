//! A copy of a meeting, or a message about one, with its items by instance.

use std::borrow::Cow;
use std::collections::BTreeMap;

use calendar::{Calendar, Component, Form, Kind, Property, Time, set_parameter};

use crate::deletion::DELETED;
use crate::error::Result;
use crate::item::{Item, Version};
use crate::participant::{ANSWERED, COMMENT};
use crate::times::{DAY, Times, is_fixed, listed_times, start_of};

/// `None` for the series, and the position of its original start for an instance.
pub(crate) type Key = Option<i64>;

#[derive(Clone, Default)]
pub(crate) struct Meeting {
    /// The calendar without its items.
    pub(crate) frame: Calendar,
    pub(crate) items: BTreeMap<Key, Item>,
    /// The times of the series' `EXDATE`, by their positions.
    pub(crate) excluded: BTreeMap<i64, Time>,
}

/// The start of a series, which decides what a `RECURRENCE-ID` or `EXDATE` of another form means.
struct Clock<'c> {
    zones: &'c Calendar,
    start: Option<Time>,
}

impl Clock<'_> {
    fn position(&self, zones: &Calendar, time: &Time, times: &mut Times) -> Result<i64> {
        match &self.start {
            Some(start) if start.form == Form::Date => Ok(time.wall - time.wall.rem_euclid(DAY)),
            Some(start) if !is_fixed(start) || !is_fixed(time) => {
                let time_of_day = if time.form == Form::Date {
                    start.wall.rem_euclid(DAY)
                } else {
                    0
                };
                let (wall, form) = (time.wall + time_of_day, start.form.clone());
                times.position(self.zones, &Time { wall, form })
            }
            _ => times.position(zones, time),
        }
    }
}

fn series_of(calendar: &Calendar) -> Option<&Component> {
    calendar.main().filter(|main| main.first("RECURRENCE-ID").is_none())
}

impl Meeting {
    pub(crate) fn read(calendar: &Calendar, times: &mut Times) -> Result<Self> {
        Self::read_on(calendar, None, times)
    }

    /// Reads two versions so that an instance has the same key in both. The series of the first counts, if it has one.
    pub(crate) fn read_both(first: &Calendar, second: &Calendar, times: &mut Times) -> Result<(Self, Self)> {
        if series_of(first).and_then(start_of).is_some() {
            let first = Self::read(first, times)?;
            let second = Self::read_on(second, Some(first.clock()), times)?;
            return Ok((first, second));
        }
        let second = Self::read(second, times)?;
        let first = Self::read_on(first, Some(second.clock()), times)?;
        Ok((first, second))
    }

    fn read_on(calendar: &Calendar, clock: Option<Clock<'_>>, times: &mut Times) -> Result<Self> {
        let mut frame = calendar.clone();
        frame.retain_components(|component| Kind::of(component).is_none());
        let series = series_of(calendar);
        let own_clock = Clock {
            zones: &frame,
            start: series.and_then(start_of),
        };
        let clock = clock.as_ref().unwrap_or(&own_clock);
        let mut items = BTreeMap::<Key, Item>::new();
        for component in calendar.items() {
            let id = component.first("RECURRENCE-ID").map(Time::of).transpose()?;
            let key = id.map(|id| clock.position(&frame, &id, times)).transpose()?;
            let item = Item::read(component.clone(), &frame, times)?;
            if items
                .get(&key)
                .is_none_or(|other| other.version.sequence <= item.version.sequence)
            {
                items.insert(key, item);
            }
        }
        let mut excluded = BTreeMap::new();
        for (time, _) in series
            .into_iter()
            .flat_map(|series| series.all("EXDATE"))
            .flat_map(listed_times)
        {
            excluded.insert(clock.position(&frame, &time, times)?, time);
        }
        Ok(Self { frame, items, excluded })
    }

    fn clock(&self) -> Clock<'_> {
        Clock {
            zones: &self.frame,
            start: self.series().and_then(|series| start_of(&series.component)),
        }
    }

    pub(crate) fn position_of(&self, recurrence_id: &Time, times: &mut Times) -> Result<i64> {
        self.clock().position(&self.frame, recurrence_id, times)
    }

    /// The items come in the order of their keys.
    pub(crate) fn to_calendar(&self) -> Calendar {
        self.calendar_with(self.items.values())
    }

    fn calendar_with<'i>(&self, items: impl Iterator<Item = &'i Item>) -> Calendar {
        let mut calendar = self.frame.clone();
        for item in items {
            calendar.push_component(item.component.clone());
        }
        calendar
    }

    pub(crate) fn has_same_bytes(&self, other: &Self) -> bool {
        let mut pairs = self.items.values().zip(other.items.values());
        self.items.len() == other.items.len() && pairs.all(|(own, other)| own.component == other.component)
    }

    pub(crate) fn series(&self) -> Option<&Item> {
        self.items.get(&None)
    }

    pub(crate) fn organizer(&self) -> Option<&Property> {
        self.items.values().find_map(|item| item.component.first("ORGANIZER"))
    }

    /// The highest `SEQUENCE` and the latest `DTSTAMP`.
    pub(crate) fn version(&self) -> Version {
        self.items.values().fold(Version::default(), |highest, item| Version {
            sequence: highest.sequence.max(item.version.sequence),
            stamp: highest.stamp.max(item.version.stamp),
        })
    }

    pub(crate) fn excludes(&self, key: Key) -> bool {
        key.is_some_and(|position| self.excluded.contains_key(&position))
    }

    /// Whether the organizer's copy has this item, and it takes place. Clients mark only the series when they cancel everything.
    pub(crate) fn is_live(&self, key: Key) -> bool {
        let is_series_cancelled = self.series().is_some_and(|series| series.is_cancelled);
        !is_series_cancelled && !self.excludes(key) && self.items.get(&key).is_some_and(|item| !item.is_cancelled)
    }

    /// The item with this key, or else the override that the series implies.
    pub(crate) fn instance(&self, key: Key, times: &mut Times) -> Result<Option<Cow<'_, Item>>> {
        match self.items.get(&key) {
            Some(item) => Ok(Some(Cow::Borrowed(item))),
            None => Ok(self.derive(key, times)?.map(Cow::Owned)),
        }
    }

    /// The override that the series implies, if it has this instance. It has the answers for the series, and none of its own.
    pub(crate) fn derive(&self, key: Key, times: &mut Times) -> Result<Option<Item>> {
        let (Some(wall), Some(start)) = (key.filter(|_| !self.excludes(key)), self.clock().start) else {
            return Ok(None);
        };
        let ranges = self.items.values().filter(|item| item.has_range);
        let calendar = self.calendar_with(self.series().into_iter().chain(ranges));
        times.spend(calendar.to_string().len() + self.items.len())?;
        let form = if is_fixed(&start) { Form::Utc } else { Form::Floating };
        let instance = times.expander.instance(&calendar, &Time { wall, form })?;
        let Some(instance) = instance.filter(|instance| instance.recurrence_id.is_some()) else {
            return Ok(None);
        };
        let mut component = times.expander.detach(&calendar, &instance)?;
        component.remove(DELETED);
        component.edit(|line| {
            set_parameter(line, ANSWERED, None);
            set_parameter(line, COMMENT, None);
        });
        Item::read(component, &self.frame, times).map(Some)
    }

    /// Whether the series has times that `former` has not had (RFC 6638 3.2.8). An earlier end or a new `EXDATE` adds none.
    pub(crate) fn moves_series(&self, former: &Self, times: &mut Times) -> Result<bool> {
        let (Some(new), Some(old)) = (self.series(), former.series()) else {
            return Ok(false);
        };
        let has_other_end = new.timing.rule_ends != old.timing.rule_ends;
        if new.moves(old) || (has_other_end && self.series_end(times)? > former.series_end(times)?) {
            return Ok(true);
        }
        for key in former.excluded.keys().copied().map(Some) {
            if !self.items.contains_key(&key) && self.derive(key, times)?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn series_end(&self, times: &mut Times) -> Result<i64> {
        let calendar = self.calendar_with(self.series().into_iter());
        Ok(times.expander.check(&calendar)?.span.end)
    }

    /// Adds an `EXDATE`, if there is a series.
    pub(crate) fn exclude(&mut self, positions: impl Iterator<Item = i64>, times: &mut Times) -> Result<()> {
        let (Some(start), Some(series)) = (self.clock().start, self.items.get_mut(&None)) else {
            return Ok(());
        };
        let new = Vec::from_iter(positions.filter(|position| !self.excluded.contains_key(position)));
        for position in new {
            let time = times.time_like(&self.frame, position, &start)?;
            series.component.push(time.to_property("EXDATE"));
            self.excluded.insert(position, time);
        }
        Ok(())
    }

    /// Removes each `EXDATE` for whose position `is_included` is true.
    pub(crate) fn include(&mut self, is_included: impl Fn(i64) -> bool) {
        let count = self.excluded.len();
        self.excluded.retain(|position, _| !is_included(*position));
        if self.excluded.len() < count
            && let Some(series) = self.items.get_mut(&None)
        {
            series.component.remove("EXDATE");
            for time in self.excluded.values() {
                series.component.push(time.to_property("EXDATE"));
            }
        }
    }
}
