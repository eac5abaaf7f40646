//! Carries out the instructions for the properties that only calendars have.

use std::collections::BTreeSet;

use dav_wire::caldav::{CalendarSetting, Precondition, PropertyFailure};
use mailstore::command::CollectionUpdate;
use mailstore::limits::{CALENDAR_TIME_ZONE_BYTES_MAX, COLLECTION_DESCRIPTION_BYTES_MAX};
use mailstore::record::{CollectionSettings, Component};
use scheduling::Scheduling;

use super::{component_name, zone};

/// Whether a reader can choose it for the calendar of another account.
pub(crate) fn is_readers_choice(setting: &CalendarSetting) -> bool {
    matches!(
        setting,
        CalendarSetting::Description(_) | CalendarSetting::Color(_) | CalendarSetting::Order(_)
    )
}

/// Adds a setting to `update`. What only a new calendar can get goes into `initial`.
pub(crate) fn add(
    scheduling: &Scheduling,
    setting: CalendarSetting,
    initial: &mut CollectionSettings,
    update: &mut CollectionUpdate,
) -> Result<(), PropertyFailure> {
    match setting {
        CalendarSetting::Description(text) if text.len() > COLLECTION_DESCRIPTION_BYTES_MAX => return Err((409, None)),
        CalendarSetting::Description(text) => update.description = Some(text),
        CalendarSetting::Color(color) => update.color = Some(color.as_ref().map_or("", |it| it.as_str()).to_owned()),
        CalendarSetting::Order(order) => update.sort_order = Some(order.unwrap_or(0)),
        CalendarSetting::IsTransparent(is_transparent) => update.is_transparent = Some(is_transparent),
        CalendarSetting::Zone(None) => update.time_zone = Some(String::new()),
        CalendarSetting::Zone(Some(sent)) => {
            let stored = zone::resolve(scheduling, sent).map_err(violation)?;
            if stored.len() > CALENDAR_TIME_ZONE_BYTES_MAX {
                return Err((507, None));
            }
            update.time_zone = Some(stored);
        }
        CalendarSetting::Components(names) => {
            initial.calendar.get_or_insert_default().only_component = only_component(&names)?;
        }
    }
    Ok(())
}

/// A client that also asks for journals gets a calendar without them.
fn only_component(names: &BTreeSet<String>) -> Result<Option<Component>, PropertyFailure> {
    let has = |component| names.contains(component_name(component));
    match (has(Component::Event), has(Component::Task)) {
        (true, false) => Ok(Some(Component::Event)),
        (false, true) => Ok(Some(Component::Task)),
        (false, false) if !names.is_empty() => Err(violation(Precondition::SupportedComponent)),
        _ => Ok(None),
    }
}

fn violation(precondition: Precondition) -> PropertyFailure {
    (403, Some(precondition.name()))
}
