//! `recurrenceOverrides`: each `EXDATE`, each `RDATE`, and how each override differs from the series.

use calendar::{Calendar, CalendarError, Expander, Time};
use jmap_wire::Object;
use serde_json::{Value, json};

use crate::change::changes;
use crate::exceptions::{
    RECURRENCE_ID, WrittenBytes, dates, edit_dates, is_series, main_of, retain_overrides, series_mut,
};
use crate::fields;
use crate::instance::{override_of, put_override};
use crate::json::member;
use crate::participants::PARTICIPANTS;
use crate::refusal::{Refusal, Result};
use crate::times::{Clocks, Times, parse_local};

pub(crate) const OVERRIDES: &str = "recurrenceOverrides";

/// `times` are those of the main item.
pub(crate) fn view(times: &Times, clocks: &mut Clocks<'_>) -> Result<Object, CalendarError> {
    let calendar = clocks.calendar;
    let (main, mut all) = (main_of(calendar)?, Object::new());
    for (time, duration) in main.all("RDATE").flat_map(dates) {
        let patch = duration.map_or_else(|| json!({}), |duration| json!({"duration": duration.to_string()}));
        all.insert(clocks.text(&time, &times.start)?, patch);
    }
    let mut inherited = None;
    for item in calendar.items().filter(|item| !std::ptr::eq(*item, main)) {
        let Some(id) = item.first(RECURRENCE_ID) else {
            continue;
        };
        let id = clocks.on_clock(&Time::of(id)?, &times.start)?;
        let (key, mut patch) = (clocks.text(&id, &times.start)?, Object::new());
        let inherited = inherited.get_or_insert_with(|| fields::view(main, &|_| true));
        add_differences(&mut patch, "", inherited, &fields::view(item, &|_| true));
        let original = Times::new(id, times.duration).view(clocks)?;
        add_differences(&mut patch, "", &original, &Times::of(item, clocks)?.view(clocks)?);
        all.insert(key, patch.into());
    }
    for (time, _) in main.all("EXDATE").flat_map(dates) {
        all.insert(clocks.text(&time, &times.start)?, json!({"excluded": true}));
    }
    Ok(all)
}

/// Adds what turns `old` into `new`. Participants get a path for each difference, unless most of them are gone.
fn add_differences(patch: &mut Object, prefix: &str, old: &Object, new: &Object) {
    for name in new.keys().chain(old.keys().filter(|name| !new.contains_key(*name))) {
        let path = format!("{prefix}{name}");
        let is_detailed = path.starts_with(PARTICIPANTS) && name != "roles";
        match (member(old, name), member(new, name)) {
            (old, new) if old == new => {}
            (Value::Object(old), Value::Object(new)) if is_detailed && old.len() <= 2 * new.len() => {
                add_differences(patch, &format!("{path}/"), old, new);
            }
            (_, new) => drop(patch.insert(path, new.clone())),
        }
    }
}

fn is_excluded(patch: &Value) -> bool {
    patch["excluded"] == true
}

/// Whether a value of the map needs an item.
fn needs_item(patch: &Value) -> bool {
    !is_excluded(patch) && patch.as_object().is_some_and(|patch| !patch.is_empty())
}

/// The event with this value of the property.
pub(crate) fn write(calendar: &Calendar, value: &Value, expander: &mut Expander) -> Result<Calendar> {
    let invalid = || Refusal::invalid_value(OVERRIDES);
    let (main, none) = (main_of(calendar)?, Object::new());
    let wanted = if value.is_null() {
        &none
    } else {
        value.as_object().ok_or_else(invalid)?
    };
    let clocks = &mut Clocks::new(calendar, expander);
    let times = Times::of(main, clocks)?;
    let current = view(&times, clocks)?;
    if current == *wanted {
        return Ok(calendar.clone());
    }
    if !is_series(main) {
        return Err(Refusal::invalid(
            OVERRIDES,
            "this event has no series: change its instances by their ids",
        ));
    }
    let cleared = without_outdated(&current, wanted, &times.start, clocks)?;
    let (mut dated, mut patches) = (cleared.clone(), Vec::new());
    for (key, patch) in wanted.iter().filter(|(key, patch)| current.get(*key) != Some(*patch)) {
        let id = clocks.stored(parse_local(key).ok_or_else(invalid)?, &times.start.form)?;
        let properties = patch.as_object().ok_or_else(invalid)?;
        if is_excluded(patch) {
            series_mut(&mut dated)?.push(id.to_property("EXDATE"));
        } else if clocks.expander.instance(&cleared, &id)?.is_none() {
            series_mut(&mut dated)?.push(id.to_property("RDATE"));
        }
        patches.extend(needs_item(patch).then_some((id, properties)));
    }
    write_items(&dated, &times, patches, clocks.expander)
}

/// Removes the dates and the items that `wanted` no longer has.
fn without_outdated(current: &Object, wanted: &Object, start: &Time, clocks: &mut Clocks<'_>) -> Result<Calendar> {
    let mut calendar = clocks.calendar.clone();
    let series = series_mut(&mut calendar)?;
    edit_dates(series, "EXDATE", |time| {
        Ok(is_excluded(member(wanted, &clocks.text(time, start)?)).then(|| time.clone()))
    })?;
    edit_dates(series, "RDATE", |time| {
        Ok(wanted.contains_key(&clocks.text(time, start)?).then(|| time.clone()))
    })?;
    retain_overrides(&mut calendar, |id| {
        let key = clocks.text(id, start)?;
        Ok(current.get(&key) == wanted.get(&key) || needs_item(member(wanted, &key)))
    })?;
    Ok(calendar)
}

/// Makes each of these instances what its patch makes of the series.
fn write_items(
    calendar: &Calendar,
    times: &Times,
    patches: Vec<(Time, &Object)>,
    expander: &mut Expander,
) -> Result<Calendar> {
    let clocks = &mut Clocks::new(calendar, expander);
    let inherited = fields::view(main_of(calendar)?, &|_| true);
    let (mut result, mut written) = (calendar.clone(), WrittenBytes::default());
    for (id, patch) in patches {
        let instance = clocks.expander.instance(calendar, &id)?;
        let mut item = override_of(&instance.ok_or_else(|| Refusal::invalid_value(OVERRIDES))?, &id, clocks)?;
        let (original, mut current) = (Times::new(id, times.duration), inherited.clone());
        current.extend(original.view(clocks)?);
        let mut values = changes(current, patch.clone(), &[])?;
        original.changed(&values, clocks)?.write(&mut item, clocks)?;
        for name in fields::names() {
            values.entry(name).or_insert_with(|| member(&inherited, name).clone());
        }
        fields::write(&mut item, &values)?;
        written.add(&item)?;
        put_override(&mut result, item);
    }
    Ok(result)
}
