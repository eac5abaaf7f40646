//! `alerts`, which are the `VALARM` components of an event. One that does nothing, or cannot be read, is not shown and stays.

use std::collections::HashSet;

use calendar::{Component, Duration, Property, Time, raw_property};
use serde_json::{Value, json};

use crate::json::{entries, numbered, optional_text, without_nulls};
use crate::times::{instant_of, parse_instant};

fn alert(alarm: &Component) -> Option<Value> {
    if alarm.name() != "VALARM" || alarm.has("ACTION", "NONE") {
        return None;
    }
    let property = alarm.first("TRIGGER")?;
    let is_of_end = property.parameter("RELATED").any(|it| it.eq_ignore_ascii_case("END"));
    let related = if is_of_end { "end" } else { "start" };
    let trigger = match Duration::parse(&property.value) {
        Some(offset) => json!({"@type": "OffsetTrigger", "offset": offset.to_string(), "relativeTo": related}),
        None => json!({"@type": "AbsoluteTrigger", "when": instant_of(alarm, "TRIGGER")?}),
    };
    let action = if alarm.has("ACTION", "EMAIL") {
        "email"
    } else {
        "display"
    };
    let acknowledged = instant_of(alarm, "ACKNOWLEDGED");
    let entry = json!({"@type": "Alert", "action": action, "trigger": trigger, "acknowledged": acknowledged});
    Some(without_nulls(entry))
}

pub(crate) fn view(item: &Component) -> Value {
    numbered(item.components().filter_map(alert))
}

fn trigger_line(trigger: &Value) -> Option<Property> {
    if !trigger["when"].is_null() {
        let time = Time::utc(parse_instant(&trigger["when"])?);
        return Some(time.to_property("TRIGGER").with("VALUE", "DATE-TIME"));
    }
    let property = raw_property("TRIGGER", &Duration::parse(trigger["offset"].as_str()?)?.to_string());
    match optional_text(&trigger["relativeTo"])? {
        None | Some("start") => Some(property),
        Some("end") => Some(property.with("RELATED", "END")),
        Some(_) => None,
    }
}

fn alarm(entry: &Value) -> Option<Component> {
    let action = match optional_text(&entry["action"])? {
        None | Some("display") => "DISPLAY",
        Some("email") => "EMAIL",
        Some(_) => return None,
    };
    let mut alarm = Component::new("VALARM");
    alarm.push(raw_property("ACTION", action));
    // RFC 5545 requires it. Clients show the title of the event.
    alarm.push(Property::text("DESCRIPTION", "Reminder"));
    alarm.push(trigger_line(&entry["trigger"])?);
    if !entry["acknowledged"].is_null() {
        alarm.push(Time::utc(parse_instant(&entry["acknowledged"])?).to_property("ACKNOWLEDGED"));
    }
    Some(alarm)
}

pub(crate) fn write(item: &mut Component, value: &Value) -> Option<()> {
    let wanted: Vec<Component> = entries(value)?.into_iter().map(alarm).collect::<Option<_>>()?;
    let text = |alarm: &Component| alert(alarm).map(|entry| entry.to_string());
    let texts = HashSet::<String>::from_iter(wanted.iter().filter_map(text));
    item.retain_components(|alarm| text(alarm).is_none_or(|text| texts.contains(&text)));
    let mut present = HashSet::<String>::from_iter(item.components().filter_map(text));
    for mut alarm in wanted {
        if text(&alarm).is_some_and(|text| present.insert(text)) {
            // Nothing sends alerts by mail, and such an alarm would need recipients.
            alarm.set(raw_property("ACTION", "DISPLAY"));
            item.push_component(alarm);
        }
    }
    Some(())
}
