//! The recurrence set of one calendar object, with its overrides (RFC 5545 3.8.4.4, 3.8.5).
//!
//! Invariants
//! - The instant of its original start identifies an instance, in whichever zone a property names it. It occurs at most once.
//! - `DTSTART` is an instance even if the rule does not match it. So is an override, unless it is excluded.
//! - Of two overrides of one instance, that with the higher `SEQUENCE` counts, or else the later one.
//! - A rule's time that the clock skips or repeats is read like any other time, and is not left out (RFC 5545 3.3.10, 3.3.5).

use std::collections::{BTreeMap, HashSet};

use vcard::Property;

use crate::error::Result;
use crate::expander::{Converter, Point};
use crate::item::{Item, fitted, length_up_to};
use crate::property::{has_parameter, list_items, zone_name};
use crate::rule::{Rule, Walk};
use crate::time::{DAY, WRITABLE};
use crate::{Calendar, Component, Duration, Form, Instance, Time, Window};

/// Is given an instance, and returns whether it wants more.
pub(crate) type Visitor<'v, 'c> = dyn FnMut(Instance<'c>, &mut Converter<'_>) -> Result<bool> + 'v;

/// An item, with the instances that it describes.
pub(crate) struct Source<'c> {
    pub(crate) item: Item<'c>,
    /// The `RECURRENCE-ID` of an override.
    pub(crate) id: Option<Point>,
    /// The original starts that take their properties from it, if it is the series or has `RANGE=THISANDFUTURE`.
    pub(crate) range: Option<Window>,
    /// With `RANGE=THISANDFUTURE`, its start on the clock on which the later instances move.
    moved_start: Option<Time>,
}

impl Source<'_> {
    /// By how many seconds it moves the wall times of its range.
    fn shift(&self) -> i64 {
        match (&self.id, &self.moved_start) {
            (Some(id), Some(start)) => start.wall - id.time.wall,
            _ => 0,
        }
    }
}

#[derive(Default)]
pub(crate) struct Series<'c> {
    /// The series if there is one, and then the overrides in the order of their original starts.
    pub(crate) sources: Vec<Source<'c>>,
    /// The start of the series.
    pub(crate) start: Option<Time>,
    recurs: bool,
    pub(crate) rules: Vec<Rule>,
    /// `DTSTART` and `RDATE` by their instants, each with its own length if it is a period.
    dates: BTreeMap<i64, (Point, Option<Duration>)>,
    excluded: HashSet<i64>,
    /// An `EXDATE` that is a date excludes all instances of that day.
    excluded_days: HashSet<i64>,
    /// `EXRULE` of RFC 2445.
    pub(crate) excluding_rules: Vec<Rule>,
}

impl<'c> Series<'c> {
    pub(crate) fn read(calendar: &'c Calendar, converter: &mut Converter) -> Result<Self> {
        converter.budget.spend_memory(bytes_to_read(calendar))?;
        let mut series = Self::default();
        if let Some(component) = calendar.main().filter(|main| main.first("RECURRENCE-ID").is_none()) {
            let item = Item::read(component, None, converter)?;
            if let Some(start) = &item.start {
                series.read_recurrence(component, start, converter)?;
            }
            series.sources.push(Source {
                id: None,
                range: item.start.is_some().then_some(Window::ALL),
                moved_start: None,
                item,
            });
        }
        // Each has its `SEQUENCE`, which is not searched again for every duplicate.
        let mut overrides = BTreeMap::<i64, (i64, Source<'c>)>::new();
        for component in calendar.items() {
            let Some(property) = component.first("RECURRENCE-ID") else {
                continue;
            };
            let id = series.original(Time::of(property)?, converter)?;
            let sequence = component.sequence();
            if overrides.get(&id.utc).is_none_or(|(other, _)| *other <= sequence) {
                let utc = id.utc;
                let has_range = has_parameter(property, "RANGE", "THISANDFUTURE");
                overrides.insert(utc, (sequence, read_override(component, id, has_range, converter)?));
            }
        }
        series.sources.extend(overrides.into_values().map(|(_, source)| source));
        // A range ends where the next one begins.
        let mut end = i64::MAX;
        for range in series
            .sources
            .iter_mut()
            .rev()
            .filter_map(|source| source.range.as_mut())
        {
            range.end = std::mem::replace(&mut end, range.start);
        }
        Ok(series)
    }

    fn read_recurrence(&mut self, component: &Component, start: &Point, converter: &mut Converter) -> Result<()> {
        self.start = Some(start.time.clone());
        self.rules = Rule::read_all(component.all("RRULE"), &start.time)?;
        self.excluding_rules = Rule::read_all(component.all("EXRULE"), &start.time)?;
        for property in component.all("RDATE") {
            self.read_dates(property, converter)?;
        }
        self.recurs = !self.rules.is_empty() || !self.dates.is_empty();
        self.dates.entry(start.utc).or_insert_with(|| (start.clone(), None));
        for property in component.all("EXDATE") {
            let zone = zone_name(property);
            for text in list_items(property) {
                let time = Time::of_item(property, text, zone.as_deref())?;
                if time.form == Form::Date {
                    self.excluded_days.insert(time.wall.div_euclid(DAY));
                } else {
                    let point = self.original(time, converter)?;
                    self.excluded.insert(point.utc);
                }
            }
        }
        Ok(())
    }

    fn read_dates(&mut self, property: &Property, converter: &mut Converter) -> Result<()> {
        let zone = zone_name(property);
        let time = |text: &str| Time::of_item(property, text, zone.as_deref());
        for text in list_items(property) {
            let (start, end) = text.split_once('/').unwrap_or((text, ""));
            let start = self.original(time(start)?, converter)?;
            let length = match Duration::parse(end) {
                _ if end.is_empty() => None,
                Some(length) => Some(fitted(length, &start.time.form)),
                None => Some(length_up_to(&start, &time(end)?, converter)?),
            };
            self.dates.entry(start.utc).or_insert((start, length));
        }
        Ok(())
    }

    /// Puts a time that names an instance on the clock of the series. It should be there already, but programs differ.
    pub(crate) fn original(&self, time: Time, converter: &mut Converter) -> Result<Point> {
        let time = match &self.start {
            None => time,
            Some(start) if time.form == Form::Date => start.at(time.wall + start.wall.rem_euclid(DAY)),
            Some(start) if !time.is_fixed() || !start.is_fixed() => start.at(time.wall),
            Some(start) => on_clock_of(start, time, converter)?,
        };
        converter.point(time)
    }

    /// Visits the instances of one source that match a time range, in no particular order. Returns whether `visit` wants more.
    pub(crate) fn scan(
        &self,
        source: &Source<'c>,
        window: Window,
        converter: &mut Converter,
        visit: &mut Visitor<'_, 'c>,
    ) -> Result<bool> {
        let has_own_instance = match &source.id {
            Some(id) => !self.is_excluded(id, converter)?,
            None => source.range.is_none(),
        };
        if has_own_instance {
            let instance = self.own_instance(source, converter)?;
            if instance.extent().overlaps(window) && !visit(instance, converter)? {
                return Ok(false);
            }
        }
        match source.range {
            Some(range) => self.scan_range(source, range, window, converter, visit),
            None => Ok(true),
        }
    }

    /// Like [`Self::scan`], for the instances that have no override, and whose original starts are in `range`.
    fn scan_range(
        &self,
        source: &Source<'c>,
        range: Window,
        window: Window,
        converter: &mut Converter,
        visit: &mut Visitor<'_, 'c>,
    ) -> Result<bool> {
        // One day is for the offset from UTC, and one for an override that turns times into dates.
        let before = 2 * DAY + source.shift() + source.item.length.total_seconds();
        let walls = window.widened(before, 2 * DAY - source.shift());
        let walls = walls.intersection(range.widened(DAY, DAY));
        let mut offer = |original: Point, length: Option<Duration>, converter: &mut Converter<'_>| -> Result<bool> {
            if self.override_at(original.utc).is_some() || self.is_excluded(&original, converter)? {
                return Ok(true);
            }
            let instance = self.place(source, original, length, converter)?;
            Ok(!instance.extent().overlaps(window) || visit(instance, converter)?)
        };
        for (_, (original, length)) in self.dates.range(range.start..range.end) {
            converter.budget.spend(1)?;
            let is_near = length.is_some() || walls.contains(original.time.wall);
            if is_near && !offer(original.clone(), *length, converter)? {
                return Ok(false);
            }
        }
        let Some(start) = &self.start else {
            return Ok(true);
        };
        let mut seen = HashSet::new();
        for rule in &self.rules {
            let mut walk = Walk::new(rule, walls, converter.budget)?;
            while let Some(wall) = walk.next(converter.budget)? {
                let original = converter.point(start.at(wall))?;
                let utc = original.utc;
                let is_wanted = rule.allows(utc) && range.contains(utc) && !self.dates.contains_key(&utc);
                if is_wanted && seen.insert(utc) && !offer(original, None, converter)? {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// The instance with this original start.
    pub(crate) fn find(&self, original: &Point, converter: &mut Converter) -> Result<Option<Instance<'c>>> {
        if self.is_excluded(original, converter)? {
            return Ok(None);
        }
        if let Some(source) = self.override_at(original.utc) {
            return self.own_instance(source, converter).map(Some);
        }
        let is_covering = |source: &&Source<'c>| source.range.is_some_and(|range| range.contains(original.utc));
        let Some(source) = self.sources.iter().find(is_covering) else {
            return Ok(None);
        };
        let mut found = None;
        let range = Window::new(original.utc, original.utc + 1);
        self.scan_range(source, range, Window::ALL, converter, &mut |instance, _| {
            found = Some(instance);
            Ok(false)
        })?;
        Ok(found)
    }

    /// The instance at the item's own start.
    pub(crate) fn own_instance(&self, source: &Source<'c>, converter: &mut Converter) -> Result<Instance<'c>> {
        let item = &source.item;
        let id = source.id.as_ref().or(item.start.as_ref().filter(|_| self.recurs));
        item.instance(id.map(|id| id.time.clone()), item.start.clone(), item.length, converter)
    }

    /// The instance that a source would make of an original start, if that had no override.
    pub(crate) fn without_override(
        &self,
        source: &Source<'c>,
        id: &Point,
        converter: &mut Converter,
    ) -> Result<Instance<'c>> {
        let (original, length) = self.dates.get(&id.utc).cloned().unwrap_or_else(|| (id.clone(), None));
        self.place(source, original, length, converter)
    }

    /// The instance that a source makes of an original start in its range.
    fn place(
        &self,
        source: &Source<'c>,
        original: Point,
        length: Option<Duration>,
        converter: &mut Converter,
    ) -> Result<Instance<'c>> {
        let id = self.recurs.then(|| original.time.clone());
        let start = match &source.moved_start {
            Some(start) => converter.point(start.at(original.time.wall + source.shift()))?,
            None => original,
        };
        let length = length.map_or(source.item.length, |length| fitted(length, &start.time.form));
        source.item.instance(id, Some(start), length, converter)
    }

    fn override_at(&self, utc: i64) -> Option<&Source<'c>> {
        let key = |source: &Source<'c>| source.id.as_ref().map(|id| id.utc);
        let index = self.sources.binary_search_by_key(&Some(utc), key).ok()?;
        self.sources.get(index)
    }

    fn is_excluded(&self, original: &Point, converter: &mut Converter) -> Result<bool> {
        let wall = original.time.wall;
        if self.excluded.contains(&original.utc) || self.excluded_days.contains(&wall.div_euclid(DAY)) {
            return Ok(true);
        }
        for rule in &self.excluding_rules {
            let mut walk = Walk::new(rule, Window::new(wall, wall + 1), converter.budget)?;
            if walk.next(converter.budget)?.is_some() && rule.allows(original.utc) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// A window that covers all instances, and a day on each side.
    pub(crate) fn span(&self, converter: &mut Converter) -> Result<Window> {
        let last_wall = self.last_wall(converter)?;
        let mut span = Window::new(i64::MAX, i64::MIN);
        for source in &self.sources {
            span = span.hull(self.own_instance(source, converter)?.extent());
            let Some(range) = source.range else {
                continue;
            };
            for (_, (original, length)) in self.dates.range(range.start..range.end) {
                span = span.hull(self.place(source, original.clone(), *length, converter)?.extent());
            }
            if let Some(wall) = last_wall {
                let is_endless = wall == WRITABLE.end;
                let end = wall + source.shift() + source.item.length.total_seconds();
                span.end = span.end.max(if is_endless { i64::MAX } else { end });
            }
        }
        Ok(span.widened(DAY, DAY))
    }

    /// No rule matches a later wall time.
    fn last_wall(&self, converter: &mut Converter) -> Result<Option<i64>> {
        let mut last = None::<i64>;
        for rule in &self.rules {
            if rule.count.is_none() {
                last = last.max(Some(rule.end));
                continue;
            }
            let mut walk = Walk::new(rule, Window::ALL, converter.budget)?;
            while let Some(wall) = walk.next(converter.budget)? {
                last = last.max(Some(wall));
            }
        }
        Ok(last)
    }
}

/// Each question about a calendar reads its series again: all lists and rules, and of other lines little more than the name.
fn bytes_to_read(calendar: &Calendar) -> usize {
    let of_property = |property: &Property| match property.name.as_str() {
        "RRULE" | "RDATE" | "EXRULE" | "EXDATE" => property.value.len(),
        _ => 2,
    };
    let of_component = |component: &Component| 16 + component.properties().map(of_property).sum::<usize>();
    calendar.lines().count() + calendar.components().map(of_component).sum::<usize>()
}

fn read_override<'c>(
    component: &'c Component,
    id: Point,
    has_range: bool,
    converter: &mut Converter,
) -> Result<Source<'c>> {
    let item = Item::read(component, Some(&id), converter)?;
    let moved_start = match item.start.as_ref().filter(|_| has_range) {
        Some(start) if start.time.is_fixed() && id.time.is_fixed() => {
            Some(on_clock_of(&id.time, start.time.clone(), converter)?)
        }
        start => start.map(|start| start.time.clone()),
    };
    Ok(Source {
        item,
        range: has_range.then_some(Window::new(id.utc, i64::MAX)),
        id: Some(id),
        moved_start,
    })
}

/// The same instant in the zone of `model`.
fn on_clock_of(model: &Time, time: Time, converter: &mut Converter) -> Result<Time> {
    if time.form == model.form {
        return Ok(time);
    }
    let utc = converter.utc_of(&time)?;
    converter.time_of(utc, &model.form)
}
