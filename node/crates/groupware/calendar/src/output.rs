//! Writes instances as components, and calendars for a time range (RFC 4791 9.6.5, 9.6.6).

use std::collections::HashSet;

use crate::error::Result;
use crate::expander::Converter;
use crate::item::Shape;
use crate::property::zone_name;
use crate::series::Series;
use crate::{Calendar, Component, Duration, Expander, Form, Instance, Kind, Time, Window, raw_property, set_parameter};

impl Expander {
    /// An instance as an override of only itself: with its `RECURRENCE-ID` and its times, and without rules and `RANGE`.
    pub fn detach(&mut self, calendar: &Calendar, instance: &Instance) -> Result<Component> {
        detach(instance, &mut self.converter(calendar))
    }

    /// The calendar with one component for each instance in a time range. Times in a zone become times in UTC.
    pub fn expand(&mut self, calendar: &Calendar, window: Window) -> Result<Calendar> {
        let instances = self.instances(calendar, window)?;
        let converter = &mut self.converter(calendar);
        let mut expanded = calendar.clone();
        expanded.retain_components(|_| false);
        for mut instance in instances {
            for time in instance.start.iter_mut().chain(&mut instance.recurrence_id) {
                if time.is_fixed() {
                    *time = Time::utc(converter.utc_of(time)?);
                }
            }
            if instance.start.as_ref().is_some_and(Time::is_fixed) {
                let seconds = instance.utc.end - instance.utc.start;
                instance.length = Duration { days: 0, seconds };
            }
            let mut component = detach(&instance, converter)?;
            remove_zones(&mut component, converter)?;
            expanded.push_component(component);
        }
        Ok(expanded)
    }

    /// The calendar without the overrides that neither move an instance into a time range nor out of it.
    pub fn limit_recurrence_set(&mut self, calendar: &Calendar, window: Window) -> Result<Calendar> {
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        let mut needed = HashSet::new();
        // The source that would describe the next instance, if that had no override.
        let mut covering = None;
        for source in &series.sources {
            let was_in_window = match (&source.id, covering) {
                (None, _) => true,
                (Some(id), Some(covering)) => {
                    let original = series.without_override(covering, id, converter)?.extent();
                    original.overlaps(window) || (source.range.is_some() && original.start < window.end)
                }
                (Some(id), None) => window.contains(id.utc),
            };
            if was_in_window || !series.scan(source, window, converter, &mut |_, _| Ok(false))? {
                needed.insert(std::ptr::from_ref(source.item.component));
                if source.range.is_some() {
                    covering = Some(source);
                }
            }
        }
        let is_kept =
            |component: &Component| Kind::of(component).is_none() || needed.contains(&std::ptr::from_ref(component));
        let mut decisions = calendar.components().map(is_kept);
        let mut limited = calendar.clone();
        limited.retain_components(|_| decisions.next() == Some(true));
        Ok(limited)
    }
}

fn detach(instance: &Instance, converter: &mut Converter) -> Result<Component> {
    let mut component = instance.component.without(&["RRULE", "RDATE", "EXRULE", "EXDATE"]);
    converter.budget.spend(instance.component.lines().count() as u64)?;
    converter.budget.spend_memory(component.memory_bytes())?;
    if let Some(id) = &instance.recurrence_id {
        component.set(id.to_property("RECURRENCE-ID"));
    }
    let Some(start) = &instance.start else {
        return Ok(component);
    };
    if instance.shape == Shape::OnlyDue {
        component.set(start.to_property("DUE"));
        return Ok(component);
    }
    component.set(start.to_property("DTSTART"));
    let end_name = if instance.shape == Shape::Event { "DTEND" } else { "DUE" };
    let seconds = instance.length.total_seconds();
    if component.first(end_name).is_some() {
        let end = if start.is_fixed() {
            converter.time_of(instance.utc.end, &start.form)?
        } else {
            start.at(start.wall + seconds)
        };
        component.set(end.to_property(end_name));
        component.remove("DURATION");
    } else if seconds > 0 || component.first("DURATION").is_some() {
        component.set(raw_property("DURATION", &instance.length.to_string()));
    }
    Ok(component)
}

/// Other properties, mostly those of single programs, may name a zone too. One that cannot be converted loses its `TZID`.
fn remove_zones(component: &mut Component, converter: &mut Converter) -> Result<()> {
    if component.properties().all(|property| zone_name(property).is_none()) {
        return Ok(());
    }
    component.edit(|property| {
        if let Ok(time) = Time::of(property)
            && matches!(time.form, Form::Zoned(_))
            && let Ok(utc) = converter.utc_of(&time)
        {
            property.value = Time::utc(utc).to_string();
        }
        set_parameter(property, "TZID", None);
    });
    // This fails if a conversion has failed for lack of steps.
    converter.budget.spend(1)
}
