//! `CalendarEvent/get`. It reads and parses an event once, however many of its instances are wanted.

use std::collections::{BTreeMap, HashMap};

use calendar::{Calendar, CalendarError, Expander, Instance, Time, Window};
use jmap_wire::limits::JMAP_GET_OBJECTS_MAX;
use jmap_wire::{Arguments, GetResponse, JsonBudget, MethodError, Object, UtcDate};
use mail_model::ItemId;
use mailstore::query::Item;
use serde_json::Value;

use super::event::{Context, EventId, Opened, Renderer, is_event, wanted_properties};
use super::{is_too_long, take_zone};
use crate::call::Call;
use crate::error::Result;
use crate::limits::JMAP_SINGLE_INSTANCES_MAX;

/// The state of one call. It moves to another thread for each page.
struct Reader {
    renderer: Renderer,
    /// What is wanted of each stored event.
    ids: BTreeMap<ItemId, Vec<EventId>>,
}

pub(crate) async fn get(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let zone = take_zone(&mut arguments)?;
    // These three only make a response shorter.
    arguments.optional::<UtcDate>("recurrenceOverridesBefore")?;
    arguments.optional::<UtcDate>("recurrenceOverridesAfter")?;
    arguments.optional::<bool>("reduceParticipants")?;
    let get = call.get_arguments(arguments)?;
    let wanted = wanted_properties(get.properties)?;
    let state = call.events_state().await?;
    let texts = match get.ids {
        Some(texts) => texts,
        None => all_ids(call).await?,
    };
    let mut reader = Box::new(Reader {
        renderer: Renderer::new(Context::read(call, zone).await?, wanted),
        ids: BTreeMap::new(),
    });
    for id in texts.iter().filter_map(|text| EventId::parse(text)) {
        reader.ids.entry(id.item).or_default().push(id);
    }
    let items = Vec::from_iter(reader.ids.keys().copied());
    let (mut rest, mut found, mut budget) = (&items[..], HashMap::new(), call.budget);
    while !rest.is_empty() {
        let page = call.first_events(rest).await?;
        rest = &rest[page.len()..];
        let objects;
        (objects, reader) = call.run_heavy(move || (reader.read_page(page), reader)).await?;
        for (id, object) in objects? {
            budget.charge(&object)?;
            found.insert(id, object);
        }
    }
    let mut response = GetResponse::default();
    for text in texts {
        match found.remove(&text) {
            Some(object) => response.list.push(object),
            None => response.not_found.push(text),
        }
    }
    Ok(response.into_json(&state))
}

async fn all_ids(call: &Call<'_>) -> Result<Vec<String>> {
    let (mut ids, mut after) = (Vec::new(), None);
    loop {
        let page = call.account.calendars().list_items(None, after, false).await?;
        after = page.last().map(|item| item.row.place.clone());
        if after.is_none() {
            // An event that moves meanwhile may be on two pages.
            ids.sort_unstable();
            ids.dedup();
            return Ok(ids);
        }
        ids.extend(
            page.iter()
                .filter(|item| is_event(&item.row))
                .map(|item| item.row.id.to_string()),
        );
        MethodError::check_count(ids.len(), JMAP_GET_OBJECTS_MAX)?;
    }
}

impl Reader {
    /// The objects by their ids. An object can take far more memory than its text, so even one page has to fit into a response.
    fn read_page(&mut self, page: Vec<Option<Item>>) -> Result<Vec<(String, Value)>> {
        let (mut objects, mut budget) = (Vec::new(), JsonBudget::default());
        for item in page.into_iter().flatten() {
            let Some(event) = self.renderer.context.open(item) else {
                continue;
            };
            let ids = self.ids.remove(&event.row.id).unwrap_or_default();
            let expanded = unless_faulty(expand(&event.calendar, &ids, &mut self.renderer.expander))?;
            let expanded = expanded.unwrap_or_default();
            for id in ids {
                if let Some(object) = unless_faulty(self.object(&event, &id, &expanded))?.flatten() {
                    let object = Value::from(object);
                    budget.charge(&object)?;
                    objects.push((id.to_string(), object));
                }
            }
        }
        Ok(objects)
    }

    fn object(
        &mut self,
        event: &Opened,
        id: &EventId,
        expanded: &HashMap<String, Instance<'_>>,
    ) -> Result<Option<Object>, CalendarError> {
        let Some(key) = &id.key else {
            return self.renderer.event(event).map(Some);
        };
        if let Some(instance) = expanded.get(key) {
            return self.renderer.instance(event, instance, id).map(Some);
        }
        let found = jscalendar::find_instance(&event.calendar, key, &mut self.renderer.expander)?;
        found
            .map(|instance| self.renderer.instance(event, &instance, id))
            .transpose()
    }
}

/// `None` for an error that concerns only one event, such as a zone that this machine lacks.
fn unless_faulty<T>(result: Result<T, CalendarError>) -> Result<Option<T>> {
    match result {
        Err(error @ CalendarError::TooManySteps) => Err(error.into()),
        other => Ok(other.ok()),
    }
}

/// The instances around many wanted ones, by their keys. Each single lookup would read the whole series again.
fn expand<'c>(
    calendar: &'c Calendar,
    ids: &[EventId],
    expander: &mut Expander,
) -> Result<HashMap<String, Instance<'c>>, CalendarError> {
    let mut walls = Vec::from_iter(
        ids.iter()
            .filter_map(|id| Some(Time::parse(id.key.as_ref()?, None)?.wall)),
    );
    walls.sort_unstable();
    match walls[..] {
        [first, .., last] if walls.len() > JMAP_SINGLE_INSTANCES_MAX && !is_too_long(Window::new(first, last)) => {
            // No zone is a day away from UTC.
            let instances = expander.instances(calendar, Window::new(first - 86_400, last + 86_400))?;
            let keyed = instances
                .into_iter()
                .filter_map(|it| Some((jscalendar::instance_key(&it)?, it)));
            Ok(keyed.collect())
        }
        _ => Ok(HashMap::new()),
    }
}
