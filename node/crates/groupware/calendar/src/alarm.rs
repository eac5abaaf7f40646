//! When alarms trigger (RFC 5545 3.8.6, RFC 4791 9.9). An alarm whose trigger cannot be read never does.

use crate::error::Result;
use crate::expander::Converter;
use crate::limits::STEPS_PER_INSTANCE;
use crate::property::has_parameter;
use crate::series::{Series, Source, Visitor};
use crate::time::DAY;
use crate::{Calendar, Component, Duration, Expander, Instance, Time, Window};

/// One triggering of an alarm.
#[derive(Clone, Debug)]
pub struct Reminder<'c> {
    /// What it reminds of. An alarm at a fixed time belongs to the instance at its item's start.
    pub instance: Instance<'c>,
    /// The `VALARM`.
    pub alarm: &'c Component,
    /// When it triggers.
    pub time: i64,
}

enum Trigger {
    At(Time),
    AfterStart(Duration),
    AfterEnd(Duration),
}

struct Alarm<'c> {
    component: &'c Component,
    trigger: Trigger,
    repetitions: i64,
    /// In seconds, and at least 1.
    interval: i64,
}

impl<'c> Alarm<'c> {
    fn read(component: &'c Component) -> Option<Self> {
        let property = component.first("TRIGGER").filter(|_| component.name() == "VALARM")?;
        let trigger = match Duration::parse(&property.value) {
            Some(offset) if has_parameter(property, "RELATED", "END") => Trigger::AfterEnd(offset),
            Some(offset) => Trigger::AfterStart(offset),
            None => Trigger::At(Time::of(property).ok()?),
        };
        let interval = component.text("DURATION").and_then(|text| Duration::parse(&text));
        let interval = interval.map_or(0, Duration::total_seconds);
        let repetitions = component.text("REPEAT").and_then(|text| text.parse::<u16>().ok());
        Some(Self {
            component,
            trigger,
            repetitions: repetitions.filter(|_| interval > 0).map_or(0, i64::from),
            interval: interval.max(1),
        })
    }

    /// Visits the instances for which it may trigger in `window`. Returns whether `visit` wants more.
    fn scan(
        &self,
        series: &Series<'c>,
        source: &Source<'c>,
        window: Window,
        converter: &mut Converter,
        visit: &mut Visitor<'_, 'c>,
    ) -> Result<bool> {
        let offset = match self.trigger {
            Trigger::At(_) => return visit(series.own_instance(source, converter)?, converter),
            Trigger::AfterStart(offset) | Trigger::AfterEnd(offset) => offset.total_seconds(),
        };
        let near = window.widened(2 * DAY + offset + self.repetitions * self.interval, 2 * DAY - offset);
        series.scan(source, near, converter, visit)
    }

    /// When it triggers for an instance.
    fn times(&self, instance: &Instance, window: Window, converter: &mut Converter) -> Result<Vec<i64>> {
        let first = match (&self.trigger, &instance.start) {
            (Trigger::At(time), _) => match converter.utc_if_known(time)? {
                Some(utc) => utc,
                None => return Ok(Vec::new()),
            },
            (_, None) => return Ok(Vec::new()),
            (Trigger::AfterStart(offset), Some(start)) => add(instance.utc.start, *offset, start, converter)?,
            (Trigger::AfterEnd(offset), Some(start)) => add(instance.utc.end, *offset, start, converter)?,
        };
        let passed = window
            .start
            .saturating_sub(first)
            .saturating_sub(1)
            .div_euclid(self.interval)
            + 1;
        let times = (passed.max(0)..=self.repetitions).map(|number| first + number * self.interval);
        let times = Vec::from_iter(times.take_while(|time| *time < window.end));
        converter.budget.spend(times.len() as u64 * STEPS_PER_INSTANCE)?;
        Ok(times)
    }
}

/// Days pass on the clock of `model`.
fn add(utc: i64, offset: Duration, model: &Time, converter: &mut Converter) -> Result<i64> {
    if offset.days == 0 {
        return Ok(utc + offset.seconds);
    }
    let wall = converter.wall_of(utc, &model.form)? + offset.days * DAY;
    Ok(converter.utc_of(&model.at(wall))? + offset.seconds)
}

impl Expander {
    /// The alarms that trigger in a time range.
    pub fn triggered<'c>(&mut self, calendar: &'c Calendar, window: Window) -> Result<Vec<&'c Component>> {
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        let mut alarms = Vec::new();
        for source in &series.sources {
            for alarm in source.item.component.components().filter_map(Alarm::read) {
                let is_silent = alarm.scan(&series, source, window, converter, &mut |instance, converter| {
                    Ok(alarm.times(&instance, window, converter)?.is_empty())
                })?;
                alarms.extend((!is_silent).then_some(alarm.component));
            }
        }
        Ok(alarms)
    }

    /// Each triggering in a time range, in order. Cancelled items and alarms with `ACTION:NONE` remind nobody.
    pub fn reminders<'c>(&mut self, calendar: &'c Calendar, window: Window) -> Result<Vec<Reminder<'c>>> {
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        let mut reminders = Vec::<Reminder<'c>>::new();
        for source in &series.sources {
            let item = source.item.component;
            if item.has("STATUS", "CANCELLED") {
                continue;
            }
            let active = item.components().filter(|alarm| !alarm.has("ACTION", "NONE"));
            for alarm in active.filter_map(Alarm::read) {
                alarm.scan(&series, source, window, converter, &mut |instance, converter| {
                    for time in alarm.times(&instance, window, converter)? {
                        reminders.push(Reminder {
                            instance: instance.clone(),
                            alarm: alarm.component,
                            time,
                        });
                    }
                    Ok(true)
                })?;
            }
        }
        reminders.sort_by_key(|reminder| reminder.time);
        Ok(reminders)
    }
}
